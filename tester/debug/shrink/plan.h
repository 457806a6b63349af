/* plan.h - a scenario, as the shrinker changes it.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_PLAN_H
#define TESTER_DEBUG_SHRINK_PLAN_H

#include "tester/cluster/scenario/format/scenario.h"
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

/* Number the clerks in the order of their first mention, which changes their
 * ids and so the run. With first_groups, clerk 0 always exists. */
void plan_renumber_clerks(struct shrink_plan *plan);

/* Valid until the plan changes. */
const struct scenario *plan_scenario(struct shrink_plan *plan);

/* Would its file be read? An agreement needs a majority, for example. */
bool plan_is_valid(struct shrink_plan *plan);

struct subject plan_subject(struct shrink_plan *plan);

/* ---- lift.c --------------------------------------------------------------*/

/* It retells a recorded run as steps without times, and knows no message by
 * name. Who leads comes from lab_state(), voters are those who answered the
 * candidate, and a leader reaches a server if that saves or commits after its
 * request. The result is a guess that a run must confirm. */

/* Append the steps to a plan with as many servers as the tape has. clerks: the
 * run has a key/value service. */
void lift(struct tape *tape, bool clerks, struct shrink_plan *plan);

/* ---- simplify.c ----------------------------------------------------------*/

/* The plan has failed in the prober's last run. Leave out steps, servers and
 * members of sets, and call commands a, b, c. It is 1-minimal then, unless the
 * prober is spent. False: it fails only as a lenient plan. */
bool simplify(struct shrink_plan *plan, struct prober *prober);

/* Only leave out steps. */
void simplify_steps(struct shrink_plan *plan, struct prober *prober);

/* Let a correct Raft refuse any step, so that it plays the plan to its end. A
 * step that this Raft refuses, too, gets a note that says so. */
void allow_refusals(struct shrink_plan *plan, struct prober *prober);

/* Let repaired code pass by refusing what only the bug allows, such as the
 * election of a stale server. The first of several steps stays strict, so that
 * a Raft which does nothing is still not tested. No failing run changes. */
void allow_repair(struct shrink_plan *plan);

#endif
