/* kv_special.h - the bodies of the other key/value tests.
 * Layer: tester/labs. docs/labs.md §4.4. */
#ifndef TESTER_LABS_KV_SPECIAL_H
#define TESTER_LABS_KV_SPECIAL_H

#include "tester/cluster/harness/test_thread.h"

/* So many calls ("puts") took at most 33 ms each. */
bool is_fast_enough(int count, sim_ns took);
void require_speed(struct cluster *c, int count, const char *calls,
                   sim_ns took);

/* A thousand appends, at most 33 ms each. */
void speed_test(struct cluster *c);

/* Five clients append to one key concurrently. */
void one_key_test(struct cluster *c);

/* A majority makes progress, a minority waits until the partition heals. */
void one_partition_test(struct cluster *c);

/* A server misses entries that the others have trimmed. */
void snapshot_rpc_test(struct cluster *c);

/* Snapshots contain no more than values and the latest call of each client. */
void snapshot_size_test(struct cluster *c);

/* Check the sizes, and fail unless a server saves a snapshot. Small commands
 * may not have reached the limit of S4, so a clerk that reaches `side` (NULL:
 * all servers) writes more if there is no snapshot yet. */
void fill_until_snapshot(struct cluster *c, const bool *side);

#endif
