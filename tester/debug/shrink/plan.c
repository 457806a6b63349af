/* plan.c - a scenario, as the shrinker changes it.
 * Layer: tester/debug/shrink. See plan.h. */
#include "tester/debug/shrink/plan.h"

#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/scenario/format/table.h"
#include "tester/cluster/scenario/like/like.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/cluster/scenario/steered/play.h"
#include "tester/cluster/scenario/steered/steer.h"

void plan_add(struct shrink_plan *plan, struct scenario_step step)
{
    if (step.command[0] == '\0' &&
        (step.kind == DO_SUBMIT || step.kind == DO_APPEND ||
         step.kind == DO_AGREE || step.kind == DO_CHANGE)) {
        snprintf(step.command, sizeof(step.command), "n%zu", plan->named++);
    }
    if (plan->count < PLAN_STEPS_MAX) {
        plan->steps[plan->count++] = step;
    }
}

void plan_remove(void *state, size_t from, size_t to)
{
    struct shrink_plan *plan = state;
    memmove(plan->steps + from, plan->steps + to,
            (plan->count - to) * sizeof(plan->steps[0]));
    plan->count -= to - from;
}

const struct scenario *plan_scenario(struct shrink_plan *plan)
{
    plan->head.steps = plan->steps;
    plan->head.count = plan->count;
    return &plan->head;
}

bool plan_is_valid(struct shrink_plan *plan)
{
    enum { TITLE_ROOM = 4096 }; /* and for what else its file will have */
    char error[SCENARIO_ERROR_BYTES];
    struct scenario read;
    char *text = scenario_text(plan_scenario(plan));
    bool valid = strlen(text) < SCENARIO_BYTES_MAX - TITLE_ROOM &&
                 scenario_parse("plan", bytes_of_text(text), &read, error);
    if (valid) {
        valid = read.form != SCENARIO_LIKE ||
                like_bind(&read, plan->head.test, "plan", error);
        scenario_release(&read);
    }
    free(text);
    return valid;
}

/* Without one election most of the steps behind it cannot be played. If that
 * ended the run, hardly any chunk could be left out. */
static void play_leniently(struct cluster *c)
{
    const struct scenario *scenario = c->lab->test->scenario;
    char why[PLAY_WHY_BYTES];
    scenario_begin(c, scenario);
    play_begin(c);
    for (size_t i = 0; i < scenario->count; i++) {
        c->lab->verdict->scenario_step = (int)i + 1;
        play_step(c, &scenario->steps[i], why, sizeof(why));
    }
    play_end(c);
}

static struct lab_test test_of(void *state, struct lab_run *run)
{
    struct shrink_plan *plan = state;
    const char *name =
        plan->head.form == SCENARIO_LIKE ? "the scenario" : plan->head.title;
    struct lab_test test =
        scenario_as_test(name, "shrunk", plan_scenario(plan));
    if (plan->lenient) {
        test.body = play_leniently;
    }
    run->seed = plan->head.seed;
    run->settings.policy = (enum sim_policy)plan->head.policy;
    run->settings.time_limit_s = 0;
    run->settings.branch = NULL;
    return test;
}

struct subject plan_subject(struct shrink_plan *plan)
{
    return (struct subject){plan, test_of};
}

void plan_renumber_clerks(struct shrink_plan *plan)
{
    int known = plan->head.first_groups != 0;
    int places[LIKE_CLERKS_MAX] = {known}; /* from 1 */
    for (size_t i = 0; i < plan->count; i++) {
        struct scenario_step *step = &plan->steps[i];
        if (step->caller < 0) {
            int *place = &places[HOST_CLERK(step->caller)];
            *place = *place ? *place : ++known;
            step->caller = HOST_CLERK(*place - 1);
        } else if (step_key(step->kind, "clerk")) {
            int *place = &places[step->clerk];
            *place = *place ? *place : ++known;
            step->clerk = *place - 1;
        }
    }
}
