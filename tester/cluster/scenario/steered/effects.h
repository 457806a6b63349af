/* effects.h - finds the faults of a steered or timed scenario that did nothing.
 * Layer: tester/cluster/scenario/steered. Call it on the first thread of a
 * simulated test; a process has one run. Nothing here waits.
 *
 * Such steps go into the gaps of the verdict, if the run has all checks. In
 * doubt, a fault counts as having had an effect. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_EFFECTS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_EFFECTS_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Call it just before playing step `at`, from 0, which has no aliases. The step
 * is borrowed for the call. */
void effects_watch(struct cluster *c, size_t at,
                   const struct scenario_step *step);

/* The step has been skipped. The reason is a clause, and is copied. */
void effects_skipped(struct cluster *c, size_t at, const char *why);

/* All faults end now. A second call does nothing. */
void effects_finish(struct cluster *c);

#endif
