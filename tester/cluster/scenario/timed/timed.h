/* timed.h - plays the steps of a scenario at given times.
 * Layer: tester/cluster/scenario/timed; includes scenario and
 * tester/cluster/harness. Call it on a fiber of the tester.
 *
 * The timed form of a scenario: clocks run, servers are connected, and what
 * happens between the steps follows from the seed. So it repeats a run; at
 * another seed it may show something else, or nothing. from_options.h builds
 * such scenarios. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_TIMED_H
#define TESTER_CLUSTER_SCENARIO_TIMED_TIMED_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* The scenario is borrowed to the end of the run. If a fault of the leader has
 * found none, a run that breaks no rule ends as not applicable. */
void play_times(struct cluster *c, const struct scenario *scenario);

#endif
