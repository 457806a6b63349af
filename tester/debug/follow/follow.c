/* follow.c - repeats a failing run until its explanation has all its lines.
 * Layer: tester/debug/follow. See follow.h. */
#include "tester/debug/follow/follow.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/debug/follow/account.h"
#include "tester/debug/follow/functions.h"
#include "tester/debug/follow/layers.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/follow/places.h"
#include "tester/debug/follow/unset.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/text.h"

enum {
    TRACES_MAX =
        3, /* all turns; the quoted ones; those that wrote their inputs */
    TRACED_STEPS =
        400000, /* of the scheduler, unless the write lies further back */
    RAFT_STEPS = 60000,  /* the same for a Raft, before the moment */
    MARGIN_STEPS = 2000, /* and after it */
    STALL_US = STUCK_S * 1000000,
    DELETION_US = 2000000, /* of the wait for it; the rest is the same */
    LEAD_US = 300000,      /* before the write */
};

/* A trace begins at a step of the scheduler. It ends at a checkpoint, whose
 * hash shows that the run was the same. */
struct window {
    uint64_t first_step;
    const struct checkpoint *last;
};

static const struct checkpoint *end_of_run(const struct survey *survey)
{
    LAB_ASSERT(survey->checkpoint_count > 0);
    return &survey->checkpoints[survey->checkpoint_count - 1];
}

/* Returns the first checkpoint after a time, or else the end of the run. */
static const struct checkpoint *checkpoint_after(const struct survey *survey,
                                                 uint64_t at_us)
{
    const struct checkpoint *point = end_of_run(survey);
    while (point > survey->checkpoints && point[-1].at > at_us) {
        point--;
    }
    return point;
}

/* The window lies around the inquiry's moment. Without one, it ends with the
 * run, or when a stall has lasted long enough to show its cause. */
static struct window window_of_moment(const struct survey *survey,
                                      const struct inquiry *inquiry)
{
    bool has_moment = inquiry->moment.at > 0;
    const struct checkpoint *last = end_of_run(survey);
    if (inquiry->stuck_since > 0 && !has_moment) {
        last =
            checkpoint_after(survey, inquiry->stuck_since / SIM_US + STALL_US);
    }

    uint64_t steps = has_moment ? inquiry->moment.steps : last->steps;
    while (last > survey->checkpoints &&
           last[-1].steps > steps + MARGIN_STEPS) {
        last--;
    }

    return (struct window){
        .first_step = steps > RAFT_STEPS ? steps - RAFT_STEPS : 0,
        .last = last,
    };
}

static bool asks_about_write(const struct survey *survey)
{
    return survey->question == ASKS_LACK || survey->question == ASKS_REPEAT ||
           survey->question == ASKS_ORDER;
}

/* Returns when the operations in question begin, or 0 if that is unknown. */
static uint64_t question_begin_us(const struct survey *survey)
{
    if (asks_about_write(survey)) {
        return survey->write.called;
    }
    return (survey->subject.called + SIM_US - 1) / SIM_US;
}

/* Returns NEVER if everything up to the end of the run may matter. */
static uint64_t question_end_us(const struct survey *survey,
                                const struct inquiry *inquiry)
{
    if (survey->subject.role == SUBJECT_OLD_SHARD &&
        survey->subject.called > 0) {
        return survey->subject.called / SIM_US + DELETION_US;
    }
    if (asks_about_write(survey) || survey->question == ASKS_RESULT) {
        return survey->failed.returned;
    }
    if (survey->question == ASKS_STALL) {
        uint64_t since = inquiry->stuck_since / SIM_US;
        return (since > survey->failed.called ? since : survey->failed.called) +
               STALL_US;
    }
    return NEVER;
}

/* The window covers a service's operations in question, however long they take,
 * and as much before them as TRACED_STEPS allows. */
static struct window window_of_question(const struct survey *survey,
                                        const struct inquiry *inquiry)
{
    const struct checkpoint *first = survey->checkpoints;
    const struct checkpoint *last =
        checkpoint_after(survey, question_end_us(survey, inquiry));
    uint64_t begin_us = question_begin_us(survey);

    while (first < last && last->steps - first->steps > TRACED_STEPS &&
           (begin_us == 0 || first[1].at + LEAD_US < begin_us)) {
        first++;
    }

    return (struct window){
        .first_step = first > survey->checkpoints ? first->steps : 0,
        .last = last,
    };
}

/* Filled memory shows what was never set, but changes a run that reads it. */
static bool take_survey(struct survey *survey, struct followed_run *run)
{
    static const uint8_t fills[] = {UNSET_BYTE, 0};
    bool is_taken = false;
    for (size_t i = 0; i < sizeof(fills) && !is_taken; i++) {
        struct bytes written;
        run->job.run.fill = fills[i];
        enum repeat_result result =
            variables_repeat(run->solution, run->job,
                             (struct repetition){survey_begin, NULL, false},
                             run->hash, &written);
        is_taken = result == REPEAT_SAME && survey_read(survey, written);
        bytes_free(&written);
    }
    return is_taken;
}

static bool take_trace(struct journal *trace, const struct followed_run *run,
                       const struct recorder_plan *plan, uint64_t hash)
{
    /* The trace ends at a checkpoint, so only its own hash can be compared. */
    struct bytes written;
    (void)variables_repeat(run->solution, run->job,
                           (struct repetition){recorder_begin, plan, true},
                           run->hash, &written);
    bool is_taken = journal_read(trace, written) && trace->hash == hash;
    bytes_free(&written);
    return is_taken;
}

static void note_unreadable(struct excerpt *excerpt, const char *member)
{
    for (size_t i = 0; i < excerpt->count; i++) {
        struct quote *quote = &excerpt->at[i];
        if (has_word(quote->statement.text, member)) {
            text_put(&TEXT_IN(quote->values), "%s cannot be read", member);
            quote->is_unreadable = true;
        }
    }
}

/* The layout comes from the cage, so its texts may hold anything. */
static void note_all_unreadable(struct explanation *to, struct layout *layout)
{
    for (size_t i = 0; i < LAYOUT_UNREAD && layout->unread[i][0]; i++) {
        journal_make_printable(layout->unread[i], LAYOUT_NAME_BYTES);
        for (size_t k = 0; k < to->item_count; k++) {
            note_unreadable(&to->items[k].excerpt, layout->unread[i]);
        }
    }
}

static void follow(const struct followed_run *run, const struct survey *survey,
                   const struct inquiry *inquiry,
                   const struct source_lines *sources, struct explanation *to)
{
    static struct account account;
    struct window window = inquiry->kind == INTO_SERVICE
                               ? window_of_question(survey, inquiry)
                               : window_of_moment(survey, inquiry);
    struct tracing tracing = {
        .sought = {bytes_of(survey->value.data, survey->value.size),
                   survey->result_digest,
                   survey->value.size >= SHORTEST_NEEDLE},
        .is_service = inquiry->kind == INTO_SERVICE,
        .last_event = window.last->events,
        .describe = message_describe,
        .context = survey};
    OWNED struct layout *layout =
        variables_layout(run->solution, run->job.test, tracing.is_service);
    struct recorder_plan plan = {layout, window.first_step, true, &tracing};
    uint64_t hash = window.last->hash;

    for (int i = 1, is_done = !layout; !is_done; i++) {
        struct journal trace;
        struct facts facts;
        size_t focused = tracing.focus.count;
        is_done = !take_trace(&trace, run, &plan, hash) || *interrupt_watch();
        if (!is_done) {
            facts_open(&facts, survey, &trace, run->job.test->servers);
            account_write(&account, inquiry, &facts, sources, &tracing.focus);
            is_done = i == TRACES_MAX || tracing.focus.count == focused;
            account_quote(&account, to);
            note_all_unreadable(to, layout);
            facts_close(&facts);
        }
        journal_free(&trace);
    }
}

static void explain_with_sources(struct followed_run *run,
                                 const struct inquiry *inquiry,
                                 const struct source_lines *sources,
                                 struct explanation *to)
{
    static struct survey survey;
    OWNED struct locals *locals =
        variables_locals(run->solution, inquiry->fenced.has_access
                                            ? inquiry->place
                                            : &inquiry->verdict->sites.end);

    /* A trace is of use only if the instrumented build repeats the run. */
    if (inquiry->kind == INTO_CRASH) {
        explain_places(to, run, inquiry, sources, locals);
    } else if (inquiry->kind != INTO_PASS && run->variables->code &&
               take_survey(&survey, run)) {
        to->faults = survey.faults;
        to->has_faults = true;
        to->is_of_cost = survey.subject.role == SUBJECT_COST;
        survey.question =
            inquiry->kind == INTO_SERVICE ? survey.question : ASKS_NOTHING;
        follow(run, &survey, inquiry, sources, to);
    }

    explain_unset(to, run, inquiry, sources, locals);
}

void follow_run(struct followed_run run, const struct inquiry *inquiry,
                struct explanation *to)
{
    struct variables own = {.note = NULL};
    uint32_t block = run.variables->unrepeated_block;
    if (!run.variables->code && block > 0) {
        variables_take_sources(&own, run.solution, block);
    }

    struct source_lines sources;
    source_lines_open(&sources, own.code ? &own : run.variables);
    layers_find(&sources, run.job.test);
    if (sources.code) {
        explain_with_sources(&run, inquiry, &sources, to);
        functions_list(to, &sources);
    }

    source_lines_close(&sources);
    variables_free(&own);
}
