/* confirm.c - makes sure of what a search has found.
 * Layer: tester/debug/search. See confirm.h. */
#include "tester/debug/search/confirm.h"

#include "tester/cluster/scenario/scenario_test.h"

struct scenario finding_scenario(const struct finding *finding,
                                 const struct lab_run *run)
{
    return (struct scenario){.form = SCENARIO_STEERED,
                             .title = "search",
                             .servers = finding->servers,
                             .voters = finding->voters,
                             .seed = run->seed,
                             .policy = (int)run->settings.policy,
                             .steps = (struct scenario_step *)finding->steps,
                             .count = finding->count};
}

static bool seed_done(const struct runner_job *job,
                      const struct verdict *verdict, void *context)
{
    struct finding *finding = context;
    bool failed =
        !verdict_passed(verdict->kind) && verdict->kind != VERDICT_NOT_JUDGED;
    finding->seeds++;
    finding->failed += failed;
    if (failed && (finding->failed == 1 || job->run.seed < finding->seed)) {
        finding->seed = job->run.seed;
        finding->verdict = *verdict;
    }
    return !verdict_is_costly(verdict->kind) && verdict->kind != VERDICT_MEMORY;
}

enum lab_err finding_confirm(struct finding *finding,
                             const struct search_bounds *bounds,
                             const struct schedule *schedule,
                             const struct lab_run *run,
                             struct runner_options options)
{
    static struct moves moves;
    struct runner_job jobs[CONFIRM_SEEDS];
    struct path path = {.length = 0};
    moves_list(bounds, &moves);
    *finding = (struct finding){.servers = bounds->servers,
                                .voters = bounds_voters(bounds)};
    /* Code under test may have written to the board, so only the numbers of
     * steps are taken from there. */
    for (int i = 0; i < schedule->length && i < SEARCH_DEPTH_MAX; i++) {
        if (schedule->moves[i] < moves.count) {
            struct scenario_step *step = &finding->steps[finding->count++];
            *step = moves.steps[schedule->moves[i]];
            path_add(&path, step);
        }
    }
    if (finding->count == 0) {
        return LAB_OK;
    }
    options.copies = bounds->servers + 1; /* one for clerks */
    options.tick = NULL;
    struct scenario scenario = finding_scenario(finding, run);
    struct lab_test test = scenario_as_test("search", "search", &scenario);
    for (int i = 0; i < CONFIRM_SEEDS; i++) {
        jobs[i] = (struct runner_job){.test = &test, .run = *run};
        jobs[i].run.seed += (uint64_t)i;
    }
    return runner_run(&options, jobs, CONFIRM_SEEDS, seed_done, finding);
}
