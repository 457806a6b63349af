/* ctrler_calls.h - calls of a clerk of shardctrler/shardctrler.h.
 * Layer: tester/cluster/harness/clients. Call it on fibers of the tester. Tests
 * use ctrler_history.h, which checks the calls against each other.
 *
 * A group joins with the names of its servers; one that the test does not run,
 * with invented names. */
#ifndef TESTER_CLUSTER_HARNESS_CLIENTS_CTRLER_CALLS_H
#define TESTER_CLUSTER_HARNESS_CLIENTS_CTRLER_CALLS_H

#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/shard_map.h"

/* "ctrler_join"; static. */
const char *ctrler_function(enum map_op op);

/* Wait until the clerk has returned. The result of a query is well-formed, or
 * the test fails; that of a change is zero. */
struct shard_map ctrler_call(struct cluster *c, struct client *client,
                             struct map_call call);

/* The same with the numbers as text, as a tape has them. Leaves out what is no
 * such call. */
void ctrler_repeat(struct cluster *c, struct client *client, enum map_op op,
                   const char *numbers);

#endif
