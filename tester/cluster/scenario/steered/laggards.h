/* laggards.h - demands that followers catch up without any new command.
 * Layer: tester/cluster/scenario/steered. tester/cluster/oracle/README.md,
 * "Followers catch up by themselves", has the argument. Call it on a fiber of
 * the tester, in a run with one group.
 *
 * A new command can repair a follower that is stuck, for example by causing a
 * newer snapshot. So a run must look at the followers before it submits one. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_LAGGARDS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_LAGGARDS_H

#include "tester/cluster/harness/test.h"

/* Those of these servers that have certainly not applied an index. */
unsigned laggards_among(const struct cluster *c, unsigned servers,
                        uint64_t index);

/* Does the run check its followers? It needs all checks, and a single Raft. */
bool laggards_count(const struct cluster *c);

/* Does the time limit leave room to wait for them, and then for a demand? */
bool laggards_have_time(const struct cluster *c);

/* Call it when all faults have ended. If laggards count, wait until the
 * running, connected members have what their leader owes them, and fail the run
 * if that takes longer than a "catch_up" allows. If nobody lags, it neither
 * waits nor calls a server. */
void laggards_await(struct cluster *c);

#endif
