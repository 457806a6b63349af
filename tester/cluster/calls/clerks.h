/* clerks.h - the steps of a tape that concern clerks, locks and controllers.
 * Layer: tester/cluster/calls, internal. The table of calls.c names them, and
 * has checked their arguments. */
#ifndef TESTER_CLUSTER_TAPE_CLERKS_H
#define TESTER_CLUSTER_TAPE_CLERKS_H

#include "tester/cluster/calls/making.h"
#include "tester/cluster/harness/clients/shard_map.h"

void do_client_new(const struct making *m);
void do_client_new_as(const struct making *m);
void do_client_connect(const struct making *m);
void do_client_free(const struct making *m);
void do_clerk_get(const struct making *m);
void do_clerk_put(const struct making *m);
void do_clerk_append(const struct making *m);
void do_versioned_get(const struct making *m);
void do_versioned_put(const struct making *m);
void do_kvlock_acquire(const struct making *m);
void do_kvlock_release(const struct making *m);
void do_change(const struct making *m);
void do_configuration(const struct making *m);
void do_ctrler(const struct making *m, enum map_op op);
void do_shardkv1_init(const struct making *m);
void do_shardkv1_change(const struct making *m);
void do_shardkv1_recover(const struct making *m);
void do_shardkv1_query(const struct making *m);

#endif
