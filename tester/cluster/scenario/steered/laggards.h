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

/* Call it when all faults have ended. If the run has all checks, wait until the
 * running, connected members have what their leader owes them, and fail the run
 * if that takes longer than a "catch_up" allows. If nobody lags, it neither
 * waits nor calls a server. */
void laggards_await(struct cluster *c);

/* Call it instead if the faults may never end. If a follower lags, a pass then
 * says that this was not checked. */
void laggards_leave(const struct cluster *c);

#endif
