/* objections.h - what the keys of a step must mean together.
 * Layer: tester/cluster/scenario/format, internal. */
#ifndef TESTER_CLUSTER_SCENARIO_FORMAT_OBJECTIONS_H
#define TESTER_CLUSTER_SCENARIO_FORMAT_OBJECTIONS_H

#include "tester/cluster/scenario/format/scenario.h"

/* Say what is wrong with a step of the scenario, given the steps before it, and
 * what to do; NULL: nothing. Static text. */
const char *step_objection(const struct scenario *scenario,
                           const struct scenario_step *step);

/* The same for a step of like_steps.def. */
const char *like_objection(const struct scenario *scenario,
                           const struct scenario_step *step);

/* What to say about a step of this kind in a scenario without groups. */
const char *groups_missing(enum scenario_kind kind);

/* Why a file cannot have this key with or without "like"; NULL: it can. */
const char *key_objection(const char *name, bool is_like);

#endif
