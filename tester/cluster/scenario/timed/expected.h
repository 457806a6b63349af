/* expected.h - checks what the author of a timed scenario demands during a
 * span. Layer: tester/cluster/scenario/timed. Call the functions on the first
 * thread of a simulated test; a process has one run. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_EXPECTED_H
#define TESTER_CLUSTER_SCENARIO_TIMED_EXPECTED_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Begin an "expect" without aliases, which is step `at` of the scenario, from
 * 0. Threads of its own check it while the later steps are played. For "no
 * lag", its `server` must be the leader. */
void expected_begin(struct cluster *c, const struct scenario_step *step,
                    size_t at);

/* Let no "expect" fail any more, because the run has left out a fault, and so
 * is not the one that its author meant. */
void expected_waive(void);

/* When the last span that has begun ends; 0: none has begun. */
sim_ns expected_last_end(void);

#endif
