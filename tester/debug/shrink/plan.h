/* plan.h - a scenario, as the shrinker changes it.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_PLAN_H
#define TESTER_DEBUG_SHRINK_PLAN_H

#include "tester/cluster/scenario/scenario.h"
#include "tester/debug/shrink/prober.h"
#include "tester/debug/shrink/uses.h"

enum { PLAN_STEPS_MAX = 400 };

/* Plain data: assignment copies it. */
struct shrink_plan {
    struct scenario head; /* all but its steps; texts are borrowed */
    struct scenario_step steps[PLAN_STEPS_MAX];
    size_t count;
    size_t named;     /* commands that plan_add() has named */
    bool lenient;     /* a step that cannot be played is skipped */
    bool is_episode;  /* a refused step may stay, if the failure needs it */
    unsigned may_use; /* enum use: no step may be added that uses more */
};

/* Append a step, unless the plan is full. A submit, append or agree without a
 * command gets a new one. */
void plan_add(struct shrink_plan *plan, struct scenario_step step);

/* plan: a struct shrink_plan, as ddmin.h passes it. */
void plan_remove(void *plan, size_t from, size_t to);

/* Valid until the plan changes. */
const struct scenario *plan_scenario(struct shrink_plan *plan);

/* Would its file be read? An agreement needs a majority, for example. */
bool plan_is_valid(struct shrink_plan *plan);

struct subject plan_subject(struct shrink_plan *plan);

#endif
