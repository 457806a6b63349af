/* locks.h - steps of a test on the locks of kvsrv1/lock.h.
 * Layer: tester/cluster/harness/clients. Beside clients.h.
 *
 * A client holds a lock from the return of its acquire to the call of its
 * release. The test fails at the moment at which two hold the same. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_LOCKS_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_LOCKS_H

#include "tester/cluster/harness/clients/clients.h"

/* The first acquire of a name makes the client's handle. */
#define acquire(c, client, name)                                               \
    client_acquire(HERE(c), (client), bytes_of_text(name))
#define release(c, client, name)                                               \
    client_release(HERE(c), (client), bytes_of_text(name))
void client_acquire(struct cluster *c, struct client *client,
                    struct bytes name);
void client_release(struct cluster *c, struct client *client,
                    struct bytes name);

bool client_holds(const struct client *client, struct bytes name);

/* ---- For the harness ------------------------------------------------------*/

bool client_holds_any(const struct client *client);

/* The name of a lock that it holds, and another may wait for; NULL: none. */
const struct bytes *client_blocks(const struct cluster *c,
                                  const struct client *holder);

/* Free the handles of a client, before its clerk. */
void locks_free(struct cluster *c, struct client *client);

#endif
