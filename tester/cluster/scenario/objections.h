/* objections.h - what the keys of a step must mean together, for services,
 * bursts and spans. Layer: tester/cluster/scenario, internal. */
#ifndef TESTER_CLUSTER_SCENARIO_OBJECTIONS_H
#define TESTER_CLUSTER_SCENARIO_OBJECTIONS_H

#include "tester/cluster/scenario/scenario.h"

/* Say what is wrong with a step of the scenario, given the steps before it, and
 * what to do; NULL: nothing. Static text. */
const char *step_objection(const struct scenario *scenario,
                           const struct scenario_step *step);

#endif
