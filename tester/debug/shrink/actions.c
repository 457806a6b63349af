/* actions.c - what a test did, at its times, with parts left out.
 * Layer: tester/debug/shrink. See actions.h. */
#include "tester/debug/shrink/actions.h"

#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/scenario/steer.h"
#include "tester/cluster/tape/script.h"
#include "tester/debug/shrink/action_text.h"
#include "tester/debug/shrink/ddmin.h"
#include "tester/debug/shrink/losses.h"
#include "tester/debug/shrink/premise.h"
#include "tester/debug/shrink/uses.h"
#include "tester/run/report/rules.h"

enum {
    AFTER_END_S = 2, /* the failure may come an election later */
    SLACK_S = 10,    /* calls may take longer than on the tape */
    PREMISE_S = 30,
    PROGRESS_S = PREMISE_S + 70, /* an agreement may take 60 s */
    END_PARTS = 12,
    KINDS_MAX = 64,
};

/* ---- Playing ------------------------------------------------------------*/

static const struct actions *playing; /* a body has no argument */

static void allow_losses(struct cluster *c)
{
    allow_loss(c,
               (struct labrpc_loss){.nth = 0}); /* none of them may be left */
    for (size_t i = 0; i < playing->loss_count; i++) {
        if (!playing->losses[i].left_out) {
            call_make(c, &(struct call_state){.thread = NULL},
                      &playing->losses[i]);
        }
    }
}

static bool has_premise(enum ending ending)
{
    return ending == ENDING_PROGRESS || ending == ENDING_LEADER;
}

static void play(struct cluster *c)
{
    sim_ns end = playing->end + AFTER_END_S * SIM_SECOND;
    if (playing->unreliable.left_out) {
        set_reliable(c, true);
    }
    if (playing->loss_count > 0) {
        allow_losses(c);
    }
    script_play_unchecked(c, playing->end, playing->hangs);
    if (has_premise(playing->ending)) {
        premise_make(c);
        if (sim_now() > end + (SLACK_S + PREMISE_S) * SIM_SECOND) {
            end_not_applicable(c, "end", "no time is left for progress");
        }
        c->lab->verdict->scenario_step = 1; /* see is_hit() of prober.c */
        if (playing->ending == ENDING_LEADER) {
            premise_demand_leader(c);
        } else {
            premise_demand_progress(c);
        }
        return;
    }
    if (sim_now() < end) {
        sleep_ns(end - sim_now());
    }
    if (role_info(c->lab->test->service)->model) {
        check_linearizable(c);
    }
    end_not_applicable(c, "end", "no rule was broken");
}

static struct lab_test test_of(void *state, struct lab_run *run)
{
    playing = state;
    struct lab_test test = *playing->test;
    test.tape = test.name;
    test.recorded = playing->test;
    test.body = script_play;
    run->branch = NULL; /* it is on the tape */
    if (playing->ending != ENDING_RECORDED) {
        test.body = play;
        run->time_limit_s = (int)(playing->end / SIM_SECOND) + AFTER_END_S +
                            SLACK_S +
                            (has_premise(playing->ending) ? PROGRESS_S : 0);
    }
    return test;
}

struct subject actions_subject(struct actions *actions)
{
    return (struct subject){actions, test_of};
}

/* ---- Reading ------------------------------------------------------------*/

static void list_calls(struct actions *actions)
{
    size_t count = 0;
    while (script_call(count)) {
        count++;
    }
    actions->calls = lab_xcalloc(count + 1, sizeof(struct call *));
    if (actions->test->unreliable) {
        actions->calls[actions->count++] = &actions->unreliable;
    }
    for (size_t i = 0; i < count; i++) {
        actions->watches_saves |=
            script_call(i)->kind->kind == STEP_WATCH_SAVES;
        if (is_action(script_call(i))) {
            actions->calls[actions->count++] = script_call(i);
        }
    }
}

static bool fails_with(struct actions *actions, struct prober *prober,
                       enum ending ending)
{
    actions->ending = ending;
    return probe(prober, actions_subject(actions));
}

static bool is_wrong_answer(enum verdict_kind kind, const char *rule)
{
    return kind == VERDICT_FAIL && rule_of(kind, rule)->symptom == WRONG_ANSWER;
}

/* What a test checks of a service's answers is a special case of
 * linearizability. No other rule stands in for the test's. */
static bool fails_by_history(struct actions *actions, struct prober *prober)
{
    if (fails_with(actions, prober, ENDING_HISTORY)) {
        return true;
    }
    if (!is_wrong_answer(prober->key.kind, prober->key.rule) ||
        !is_wrong_answer(prober->verdict.kind, prober->verdict.rule)) {
        return false;
    }
    prober->key = key_of(&prober->verdict);
    return true;
}

static bool fails_by_progress(struct actions *actions, struct prober *prober,
                              FILE *tape)
{
    enum role service = actions->test->service;
    if (service) {
        return service != ROLE_RSM &&
               fails_with(actions, prober, ENDING_PROGRESS);
    }
    return ((uses_of(tape, 0) & USES_COMMANDS) &&
            fails_with(actions, prober, ENDING_PROGRESS)) ||
           fails_with(actions, prober, ENDING_LEADER);
}

enum actions_fit actions_open(struct actions *actions, struct prober *prober,
                              FILE *file)
{
    char error[256];
    uint64_t hash = prober->verdict.run.hash;
    *actions = (struct actions){
        .test = prober->test,
        .end = prober->verdict.run.now,
        .hangs = prober->verdict.kind == VERDICT_TIMEOUT,
    };
    struct tape *tape = probed_tape(file);
    bool read = tape && script_read(tape, error, sizeof(error));
    tape_close(tape);
    if (!read) {
        return ACTIONS_DIFFER;
    }
    if (actions->hangs) {
        actions->end = script_last_call();
    }
    list_calls(actions);
    probe(prober, actions_subject(actions));
    if (prober->gave_up) {
        return ACTIONS_LATE;
    }
    if (prober->verdict.run.hash != hash) {
        return ACTIONS_DIFFER;
    }
    /* Without a release, a recovery or a restart of some group, right code
     * waits for ever, too. The controller has no keys that could show progress.
     */
    bool may_wait = actions->test->groups ||
                    (actions->test->service & (ROLE_LOCK | ROLE_CTRLER));
    if (may_wait && actions->hangs) {
        return ACTIONS_PASS;
    }
    bool fails = fails_by_history(actions, prober) ||
                 (!may_wait && !prober->gave_up &&
                  fails_by_progress(actions, prober, file));
    return prober->gave_up ? ACTIONS_LATE : fails ? ACTIONS_FAIL : ACTIONS_PASS;
}

void actions_close(struct actions *actions)
{
    free(actions->calls);
    free(actions->losses);
    script_forget();
}

/* ---- Leaving out --------------------------------------------------------*/

/* Take actions off the list: those that were played are left out from now on,
 * and the other way round. */
static void toggle(void *state, size_t from, size_t to)
{
    struct actions *actions = state;
    for (size_t i = from; i < to; i++) {
        actions->calls[i]->left_out = !actions->calls[i]->left_out;
    }
    memmove(actions->calls + from, actions->calls + to,
            (actions->count - to) * sizeof(struct call *));
    actions->count -= to - from;
}

struct kinds {
    struct actions *actions;
    const struct step_type *of[KINDS_MAX];
};

static void leave_out_kind(void *context, size_t number)
{
    const struct kinds *kinds = context;
    struct actions *actions = kinds->actions;
    size_t kept = 0;
    for (size_t i = 0; i < actions->count; i++) {
        struct call *call = actions->calls[i];
        call->left_out = call->kind == kinds->of[number];
        if (!call->left_out) {
            actions->calls[kept++] = call;
        }
    }
    actions->count = kept;
}

/* All polls at once, all losses of messages, all pauses: chunks in time would
 * need a run for each of them. */
static void leave_out_kinds(struct actions *actions, struct prober *prober)
{
    struct kinds kinds = {.actions = actions};
    struct changes changes = {.context = &kinds, .make = leave_out_kind};
    for (size_t i = 0; i < actions->count && changes.end < KINDS_MAX; i++) {
        size_t k = 0;
        kinds.of[changes.end] = actions->calls[i]->kind;
        while (kinds.of[k] != actions->calls[i]->kind) {
            k++;
        }
        changes.end += k == changes.end;
    }
    while (probe_changes(prober, actions_subject(actions), &changes)) {
        changes.first++;
    }
}

static void end_at_part(void *state, size_t parts)
{
    struct actions *actions = state;
    actions->end = actions->end / END_PARTS * parts;
    while (actions->count > 0 &&
           actions->calls[actions->count - 1]->at > actions->end) {
        actions->count--;
    }
}

/* A history is checked, and a lack of progress seen, long after the cause. */
static void end_earlier(struct actions *actions, struct prober *prober)
{
    struct changes ends = {1, END_PARTS, actions, end_at_part, NULL};
    if (!actions->hangs && actions->loss_count == 0) {
        probe_changes(prober, actions_subject(actions), &ends);
    }
}

bool actions_shrink(struct actions *actions, struct prober *prober)
{
    end_earlier(actions, prober);
    leave_out_kinds(actions, prober);
    return ddmin(prober, (struct ddmin_list){actions_subject(actions),
                                             &actions->count, 0, toggle});
}

/* Both lists are in the order of time. */
static void merge_losses(struct actions *actions)
{
    size_t calls = actions->count, losses = actions->loss_count;
    actions->count += losses;
    actions->calls =
        lab_xrealloc(actions->calls, actions->count * sizeof(struct call *));
    while (losses > 0) {
        struct call **last = &actions->calls[calls + losses - 1];
        if (calls > 0 &&
            actions->calls[calls - 1]->at > actions->losses[losses - 1].at) {
            *last = actions->calls[--calls];
        } else {
            *last = &actions->losses[--losses];
        }
    }
}

bool actions_single_out(struct actions *actions, struct prober *prober)
{
    FILE *file = probe_tape(prober, actions_subject(actions));
    struct tape *tape = probed_tape(file);
    if (tape) {
        actions->losses = lab_xcalloc(LOSSES_MAX, sizeof(struct call));
        actions->loss_count =
            losses_read(tape, actions->test->servers, actions->losses);
        tape_close(tape);
    }
    if (file) {
        fclose(file);
    }
    if (actions->loss_count == 0 || !probe(prober, actions_subject(actions))) {
        actions->loss_count = 0;
        return false;
    }
    merge_losses(actions);
    return true;
}

/* Any early change gives another run, and says little: play these first. */
static void toggle_from_the_front(void *state, size_t from, size_t to)
{
    const struct actions *actions = state;
    toggle(state, actions->count - to, actions->count - from);
}

bool actions_find_decisive(struct actions *actions, struct prober *prober)
{
    struct subject subject = actions_subject(actions);
    bool minimal = true;
    for (size_t i = 0; i < actions->count; i++) {
        actions->calls[i]->left_out = true;
    }
    prober->wants_pass = true;
    if (probe(prober, subject)) {
        minimal = ddmin(prober, (struct ddmin_list){subject, &actions->count, 1,
                                                    toggle_from_the_front});
    } else {
        actions->count = 0;
    }
    prober->wants_pass = false;
    return minimal;
}
