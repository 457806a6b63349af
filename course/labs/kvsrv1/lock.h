/* lock.h - a lock for clients that share nothing but a kvsrv1 server.
 * Layer: kvsrv1; public to labs. docs/labs.md §10.3.
 *
 * Put it into one plug-in with that server and its clerk. Clients do not
 * crash, so a lock needs no lease. */
#ifndef KVSRV1_LOCK_H
#define KVSRV1_LOCK_H

#include "kvsrv1/kvsrv1.h"

#ifdef __cplusplus
extern "C" {
#endif

struct kvlock; /* yours: one client's handle on one lock */

/* Handles with the same name (borrowed) stand for one lock, which may use the
 * key of that name; another client may hold it already. id is any 64-bit
 * number, but unique among these handles. The clerk outlives the handle, and
 * serves the test and other locks between your calls. A name may contain any
 * bytes, or none. */
struct kvlock *kvlock_make(struct kvsrv1_clerk *ck, struct bytes name,
                           uint64_t id);
void kvlock_free(struct kvlock *lock);

/* Wait until this handle, and no other, holds the lock. Never called on a
 * handle that holds it. */
void kvlock_acquire(struct kvlock *lock);

/* Let others have it. Only called on the handle that holds it. May wait for the
 * server, but for no other client, even one that has taken the lock since. */
void kvlock_release(struct kvlock *lock);

#ifdef __cplusplus
}
#endif

#endif
