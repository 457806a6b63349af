/* follow.c - repeats a failing run until its explanation has all its lines.
 * Layer: tester/debug/follow. See follow.h. */
#include "tester/debug/follow/follow.h"

#include <stdlib.h>

#include "tester/debug/follow/account.h"
#include "tester/debug/follow/messages.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/run/setup/interrupt.h"

enum {
    TRACES_MAX =
        3, /* all turns; the quoted ones; those that wrote their inputs */
    TRACED_STEPS =
        400000, /* of the scheduler, unless the write lies further back */
    RAFT_STEPS = 60000,  /* the same for a Raft, before the moment */
    MARGIN_STEPS = 2000, /* and after it */
    STALL_US = 15000000, /* of a longer stall, only so much is traced */
    LEAD_US = 300000,    /* before the write */
};

/* Choose the events to trace, and return the hash at the last one. */
static uint64_t choose_events(const struct survey *survey,
                              const struct inquiry *inquiry,
                              struct recorder_plan *plan, uint64_t *last_event)
{
    const struct checkpoint *points = survey->checkpoints;
    bool has_write =
        survey->question >= ASKS_LACK && survey->question <= ASKS_ORDER;
    size_t last = survey->checkpoint_count - 1, first = 0;
    uint64_t end =
        has_write || survey->question == ASKS_RESULT ? survey->failed.returned
        : survey->question == ASKS_STALL && points[last].steps > TRACED_STEPS
            ? survey->failed.called + STALL_US
            : NEVER;
    if (inquiry->kind != INTO_SERVICE) {
        while (inquiry->kind == INTO_STALL && inquiry->moment.at == 0 &&
               last > 0 &&
               points[last - 1].at > inquiry->last_fault + STALL_US) {
            last--;
        }
        uint64_t steps =
            inquiry->moment.at > 0 ? inquiry->moment.steps : points[last].steps;
        while (last > 0 && points[last - 1].steps > steps + MARGIN_STEPS) {
            last--;
        }
        plan->first_step = steps > RAFT_STEPS ? steps - RAFT_STEPS : 0;
        *last_event = points[last].events;
        return points[last].hash;
    }
    while (last > 0 && points[last - 1].at > end) {
        last--;
    }
    uint64_t begin = has_write ? survey->write.called
                               : (survey->subject.called + 999) / 1000;
    while (points[last].steps - points[first].steps > TRACED_STEPS &&
           first < last &&
           (begin == 0 || points[first + 1].at + LEAD_US < begin)) {
        first++;
    }
    plan->first_step = first > 0 ? points[first].steps : 0;
    *last_event = points[last].events;
    return points[last].hash;
}

/* Filled memory shows what was never set, but changes a run that reads it. */
static bool take_survey(struct survey *survey, struct followed_run *run)
{
    static const uint8_t fills[] = {UNSET_BYTE, 0};
    bool is_taken = false;
    for (size_t i = 0; i < sizeof(fills) && !is_taken; i++) {
        uint64_t hash;
        run->job.run.fill = fills[i];
        struct bytes written = variables_repeat(
            run->solution, run->job,
            (struct repetition){survey_begin, NULL, false}, &hash);
        is_taken = hash == run->hash && survey_read(survey, written);
        bytes_free(&written);
    }
    return is_taken;
}

static bool take_trace(struct journal *trace, const struct followed_run *run,
                       const struct recorder_plan *plan, uint64_t hash)
{
    struct bytes written = variables_repeat(
        run->solution, run->job,
        (struct repetition){recorder_begin, plan, true}, &(uint64_t){0});
    bool is_taken = journal_read(trace, written) && trace->hash == hash;
    bytes_free(&written);
    return is_taken;
}

static struct account account;

static bool follow(const struct followed_run *run, const struct survey *survey,
                   const struct inquiry *inquiry,
                   const struct source_lines *sources, struct screen screen,
                   FILE *to)
{
    struct tracing tracing = {
        .sought = {bytes_of(survey->value.data, survey->value.size),
                   survey->result_digest,
                   survey->value.size >= SHORTEST_NEEDLE},
        .is_service = inquiry->kind == INTO_SERVICE,
        .describe = message_describe,
        .context = survey};
    struct layout *layout =
        variables_layout(run->solution, run->job.test, tracing.is_service);
    struct recorder_plan plan = {layout, 0, true, &tracing};
    uint64_t hash = choose_events(survey, inquiry, &plan, &tracing.last_event);
    bool is_told = false;
    for (int i = 1, is_done = !layout; !is_done; i++) {
        struct journal trace;
        struct facts facts;
        size_t focused = tracing.focus.count;
        is_done = !take_trace(&trace, run, &plan, hash) || *interrupt_watch();
        if (!is_done) {
            facts_open(&facts, survey, &trace, run->job.test->servers);
            account_write(&account, inquiry, &facts, sources, &tracing.focus);
            is_done = i == TRACES_MAX || tracing.focus.count == focused;
            is_told = is_done && account.item_count > 0;
            if (is_told) {
                account_print(&account, screen, to);
            }
            facts_close(&facts);
        }
        journal_free(&trace);
    }
    free(layout);
    return is_told;
}

bool follow_print(struct followed_run run, const struct inquiry *inquiry,
                  struct screen screen, FILE *to)
{
    static struct survey survey;
    struct source_lines sources;
    bool is_told = false;
    source_lines_open(&sources, run.variables);
    if (sources.code && inquiry->kind == INTO_CRASH) {
        account_write(&account, inquiry, NULL, &sources, &(struct focus){0});
        is_told = account_print(&account, screen, to) > 0;
    } else if (sources.code && take_survey(&survey, &run)) {
        survey.question =
            inquiry->kind == INTO_SERVICE ? survey.question : ASKS_NOTHING;
        is_told = follow(&run, &survey, inquiry, &sources, screen, to);
    }
    if (!is_told) {
        account = (struct account){.item_count = 0};
        account_print(&account, screen, to);
    }
    source_lines_close(&sources);
    return is_told;
}
