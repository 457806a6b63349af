/* changes.h - offers the changes of members that a timed scenario asks for.
 * Layer: tester/cluster/scenario/timed, internal. Call it on fibers of a
 * simulated test; a process has one run. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_CHANGES_H
#define TESTER_CLUSTER_SCENARIO_TIMED_CHANGES_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Play a step that changes members, has no aliases, and is step `at` from 0.
 * Blocks while the server refuses, for about 2 s, or is paused. Returns NULL,
 * or static text that says why the step was left out. */
const char *changes_offer(struct cluster *c, const struct scenario_step *step,
                          size_t at);

/* Offer none again. A call that is open is not awaited. */
void changes_stop(void);

#endif
