/* confirm.c - makes sure of what a search has found.
 * Layer: tester/debug/search. See confirm.h. */
#include "tester/debug/search/confirm.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/scenario_test.h"

void finding_take(struct finding *finding, const struct search_bounds *bounds,
                  const struct schedule *schedule)
{
    static struct moves moves;
    struct path path = {.length = 0};
    moves_list(bounds, &moves);
    memset(finding, 0, sizeof(*finding));
    finding->servers = bounds->servers;
    finding->voters = bounds_voters(bounds);
    for (int i = 0; i < schedule->length && i < SEARCH_DEPTH_MAX; i++) {
        if (schedule->moves[i] < moves.count) {
            struct scenario_step *step = &finding->steps[finding->count++];
            *step = moves.steps[schedule->moves[i]];
            path_add(&path, step);
        }
    }
}

/* ---- Runs ---------------------------------------------------------------*/

/* Several seeds of one list of steps. */
struct trial {
    const struct finding *finding;
    int seeds, ended, failed;
    uint64_t first; /* the lowest seed that has failed, and its verdict */
    struct verdict *verdict;
};

static bool takes_long(const struct verdict *verdict)
{
    return verdict_is_costly(verdict->kind) || verdict->kind == VERDICT_MEMORY;
}

static bool trial_done(const struct runner_job *job,
                       const struct verdict *verdict, void *context)
{
    struct trial *trial = context;
    bool failed =
        !verdict_passed(verdict->kind) && verdict->kind != VERDICT_NOT_JUDGED;
    trial->ended++;
    trial->failed += failed;
    if (failed && (trial->failed == 1 || job->run.seed < trial->first)) {
        trial->first = job->run.seed;
        memcpy(trial->verdict, verdict, sizeof(*verdict));
    }
    return !takes_long(verdict);
}

static enum lab_err try(struct trial *trial, const struct lab_run *run,
                        const struct runner_options *options)
{
    struct runner_job jobs[CONFIRM_SEEDS];
    struct scenario scenario = {
        .title = "search",
        .servers = trial->finding->servers,
        .voters = trial->finding->voters,
        .steps = lab_xcalloc(SEARCH_DEPTH_MAX, sizeof(scenario.steps[0])),
        .count = trial->finding->count,
    };
    LAB_ASSERT(trial->seeds <= CONFIRM_SEEDS);
    memcpy(scenario.steps, trial->finding->steps,
           trial->finding->count * sizeof(scenario.steps[0]));
    const struct lab_test *test = scenario_test("search", "search", &scenario);
    for (int i = 0; i < trial->seeds; i++) {
        jobs[i] = (struct runner_job){.test = test, .run = *run};
        jobs[i].run.seed += (uint64_t)i;
    }
    return runner_run(options, jobs, (size_t)trial->seeds, trial_done, trial);
}

enum lab_err finding_confirm(struct finding *finding, const struct lab_run *run,
                             const struct runner_options *options)
{
    struct trial trial = {.finding = finding,
                          .seeds = CONFIRM_SEEDS,
                          .verdict = &finding->verdict};
    enum lab_err err = try(&trial, run, options);
    finding->failed = trial.failed;
    finding->seed = trial.first;
    finding->seeds = trial.ended;
    return err;
}
