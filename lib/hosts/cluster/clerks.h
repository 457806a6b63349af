/* clerks.h - the solution's clerks, each with a thread of its own.
 * Layer: hosts/cluster. Only the front's main thread calls these, and none of
 * them blocks. */
#ifndef HOSTS_CLUSTER_CLERKS_H
#define HOSTS_CLUSTER_CLERKS_H

#include "hosts/cluster/session.h"

enum { CLERKS_MAX = 256 };

struct worker;

/* Load the service. The descriptor that is returned becomes readable when there
 * is something to collect. Gives up on failure. */
int clerks_open(void);

/* Have a clerk perform a copy of the operation. NULL: all are busy. */
struct worker *clerks_begin(const struct operation *operation, void *client);

/* The client has left. A clerk cannot be interrupted, so it goes on. */
void clerks_abandon(struct worker *worker);

/* Lend each finished operation that is not abandoned to the function. */
void clerks_collect(void (*finish)(void *client, const struct operation *done));

#endif
