/* members.h - what a scenario with links or changing members may do.
 * Layer: tester/cluster/scenario, internal. */
#ifndef TESTER_CLUSTER_SCENARIO_MEMBERS_H
#define TESTER_CLUSTER_SCENARIO_MEMBERS_H

#include "tester/cluster/scenario/scenario.h"

/* Why a step does not fit the head of its scenario, or contradicts itself:
 * static text that says what to do. NULL: it fits. */
const char *members_objection(const struct scenario *scenario,
                              const struct scenario_step *step);

#endif
