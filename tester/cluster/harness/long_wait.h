/* long_wait.h - lets up to an hour pass for little CPU time.
 * Layer: tester/cluster/harness. For one fiber of the tester at a time, in
 * virtual time. */
#ifndef TESTER_CLUSTER_HARNESS_LONG_WAIT_H
#define TESTER_CLUSTER_HARNESS_LONG_WAIT_H

#include "sim/sim.h"
#include "tester/cluster/harness/test_thread.h"

enum { LONG_WAIT_S_MOST = 3600 };

/* Wait, as one step of a tape. At first all servers run, so that they use up
 * any limit on retries. After that, the clerks and all servers outside the set
 * `awake` are mostly paused. It returns early if they work too hard meanwhile,
 * and records that in the run's statistics. The wait does not count against the
 * time limit. */
void pass_time(struct cluster *c, uint64_t seconds, unsigned awake);

/* The sum of these waits so far. */
sim_ns time_passed(void);

#endif
