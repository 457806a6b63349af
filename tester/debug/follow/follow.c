/* follow.c - repeats a failing run until its explanation has all its lines.
 * Layer: tester/debug/follow. See follow.h. */
#include "tester/debug/follow/follow.h"

#include <stdlib.h>

#include "tester/debug/follow/account.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/run/setup/interrupt.h"

enum {
    TRACES_MAX =
        3, /* all turns; the quoted ones; those that wrote their inputs */
    TRACED_STEPS =
        400000, /* of the scheduler, unless the write lies further back */
    STALL_US = 15000000, /* of a longer stall, only so much is traced */
    LEAD_US = 300000,    /* before the write */
};

/* Choose the events to trace, and return the hash at the last one. */
static uint64_t choose_events(struct tracer_plan *plan)
{
    const struct survey *survey = plan->survey;
    const struct checkpoint *points = survey->checkpoints;
    bool has_write =
        survey->question >= ASKS_LACK && survey->question <= ASKS_ORDER;
    size_t last = survey->checkpoint_count - 1, first = 0;
    uint64_t end =
        has_write || survey->question == ASKS_RESULT ? survey->failed.returned
        : survey->question == ASKS_STALL && points[last].steps > TRACED_STEPS
            ? survey->failed.called + STALL_US
            : NEVER;
    while (last > 0 && points[last - 1].at > end) {
        last--;
    }
    while (
        points[last].steps - points[first].steps > TRACED_STEPS &&
        first < last &&
        (!has_write || points[first + 1].at + LEAD_US < survey->write.called)) {
        first++;
    }
    plan->first_event = first > 0 ? points[first].events : 0;
    plan->last_event = points[last].events;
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
                       const struct tracer_plan *plan, uint64_t hash)
{
    struct bytes written = variables_repeat(
        run->solution, run->job, (struct repetition){tracer_begin, plan, true},
        &(uint64_t){0});
    bool is_taken = journal_read(trace, written) && trace->hash == hash;
    bytes_free(&written);
    return is_taken;
}

static size_t follow(const struct followed_run *run, struct tracer_plan *plan,
                     size_t rows, size_t width, int *server, FILE *to)
{
    struct account *account = lab_xmalloc(sizeof(*account));
    uint64_t hash = choose_events(plan);
    size_t used = 0;
    bool is_done = false;
    struct source_lines sources;
    source_lines_open(&sources, run->variables);
    for (int i = 1; !is_done; i++) {
        struct journal trace;
        struct facts facts;
        size_t focused = plan->focus.count;
        is_done = !take_trace(&trace, run, plan, hash) || *interrupt_watch();
        if (!is_done) {
            facts_open(&facts, plan->survey, &trace, run->job.test->servers);
            account_write(account, &facts, &sources, &plan->focus);
            is_done = i == TRACES_MAX || plan->focus.count == focused;
            if (is_done) {
                used = account_print(account, rows, width, to);
                *server = account_server(account, *server);
            }
            facts_close(&facts);
        }
        journal_free(&trace);
    }
    source_lines_close(&sources);
    free(account);
    return used;
}

size_t follow_print(struct followed_run run, size_t rows, size_t width,
                    int *server, FILE *to)
{
    size_t used = 0;
    if (!run.variables->code || !run.job.test->service) {
        return 0;
    }
    struct survey *survey = lab_xmalloc(sizeof(*survey));
    struct tracer_plan plan = {.survey = survey};
    struct layout *layout =
        variables_service_layout(run.solution, run.job.test);
    plan.layout = layout;
    if (layout && take_survey(survey, &run)) {
        used = follow(&run, &plan, rows, width, server, to);
    }
    free(layout);
    free(survey);
    return used;
}
