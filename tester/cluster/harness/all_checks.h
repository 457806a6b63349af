/* all_checks.h - turns on every check that is sound for the solution.
 * Layer: tester/cluster/harness. Call it on the first thread of a simulated
 * test. Nothing here waits, so a run is the same with and without these checks
 * until one of them fails.
 *
 * A lab's test chooses its checks, because points depend on them. A user's own
 * scenario gets all of them, except in a grade. */
#ifndef TESTER_CLUSTER_HARNESS_ALL_CHECKS_H
#define TESTER_CLUSTER_HARNESS_ALL_CHECKS_H

#include "tester/cluster/harness/test.h"

/* Does this run get all checks? */
bool has_all_checks(const struct cluster *c);

/* Does one Raft group replicate an ordered log? Those checks are about that. */
bool has_one_raft(const struct cluster *c);

/* If it gets them, watch the saved logs (durable.h) and the timers (silences.h)
 * from now on, and note in the verdict's gaps what has to stay off. */
void watch_all(struct cluster *c);

#endif
