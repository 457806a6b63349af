/* draft.c - episodes as plans.
 * Layer: tester/debug/shrink. See draft.h. */
#include "tester/debug/shrink/draft.h"

#include <stdlib.h>
#include <string.h>

#include "base/random.h"

static const struct draft *playing; /* a body has no argument */

static void play_draft(struct cluster *c)
{
    const struct shrink_plan *plan = playing->plan;
    episode_play(c, (struct episode){random_key_text(playing->number, "plan"),
                                     plan->may_use, plan->head.watch_saves,
                                     playing->is_steered});
}

/* The one step only makes the plan a scenario. */
static struct lab_test test_of(void *state, struct lab_run *run)
{
    playing = state;
    playing->plan->count = 0;
    plan_add(playing->plan, (struct scenario_step){.kind = DO_RESTART});
    struct subject plain = plan_subject(playing->plan);
    struct lab_test test = plain.test(plain.state, run);
    test.heavy = true;
    test.body = play_draft;
    return test;
}

struct subject draft_subject(struct draft *draft)
{
    return (struct subject){draft, test_of};
}

/* The text of the last such event, to be freed with free(); NULL: none. */
static char *episode_text(FILE *file)
{
    struct tape *tape = probed_tape(file);
    const struct event *event;
    char *text = NULL;
    while (tape && (event = tape_next(tape))) {
        if (event->kind == EVENT_THREAD &&
            strcmp(event->step.name, EPISODE_EVENT) == 0 &&
            event->step.args[0].name && event->step.args[0].text) {
            free(text);
            text = lab_xstrdup(event->step.args[0].text);
        }
    }
    tape_close(tape);
    return text;
}

/* The code under test can write to the tape, so only plain data is taken, and
 * only for the cluster that the plan has. */
static bool take_steps(struct shrink_plan *plan, const struct scenario *read)
{
    struct scenario *head = &plan->head;
    if (read->servers != head->servers || read->voters != head->voters ||
        read->form != SCENARIO_STEERED || read->clerks > 0) {
        return false;
    }
    head->network = read->network;
    head->watch_saves = read->watch_saves;
    head->watch_silences = read->watch_silences;
    head->no_snapshots = read->no_snapshots;
    head->snapshot_every = read->snapshot_every;
    head->max_raft_state = read->max_raft_state;
    plan->count = 0;
    for (size_t i = 0; i < read->count; i++) {
        struct scenario_step step = read->steps[i];
        step.note = NULL;
        plan_add(plan, step);
    }
    plan->lenient = plan->is_episode = true;
    return read->service == head->service;
}

bool draft_recall(struct shrink_plan *plan, FILE *file)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario read;
    char *text = episode_text(file);
    bool valid =
        text && scenario_parse("episode", bytes_of_text(text), &read, error);
    free(text);
    if (valid) {
        valid = take_steps(plan, &read);
        scenario_release(&read);
    }
    return valid;
}
