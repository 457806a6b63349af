/* groups.h - what a scenario with groups may do.
 * Layer: scenario, internal. */
#ifndef SCENARIO_GROUPS_H
#define SCENARIO_GROUPS_H

#include "scenario/scenario.h"

/* Why a step of the scenario cannot follow those before it: static text. NULL:
 * it can. */
const char *groups_objection(const struct scenario *scenario,
                             const struct scenario_step *step);

#endif
