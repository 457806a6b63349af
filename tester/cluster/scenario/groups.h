/* groups.h - what a scenario with groups may do.
 * Layer: tester/cluster/scenario, internal. */
#ifndef TESTER_CLUSTER_SCENARIO_GROUPS_H
#define TESTER_CLUSTER_SCENARIO_GROUPS_H

#include "tester/cluster/scenario/scenario.h"

/* Why a step of the scenario cannot follow those before it: static text. NULL:
 * it can. */
const char *groups_objection(const struct scenario *scenario,
                             const struct scenario_step *step);

/* What to say about a step of this kind in a scenario without groups. */
const char *groups_missing(enum scenario_kind kind);

#endif
