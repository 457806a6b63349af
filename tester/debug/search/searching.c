/* searching.c - a search, from its bounds to what it says.
 * Layer: tester/debug/search. See searching.h. */
#include "tester/debug/search/searching.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/kinds.h"
#include "tester/cluster/scenario/play.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/cluster/scenario/steer.h"
#include "tester/debug/search/search.h"
#include "tester/debug/shrink/ddmin.h"
#include "tester/debug/shrink/plan.h"
#include "tester/run/process/explain.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/wall_clock.h"

/* ---- The bounds ---------------------------------------------------------*/

enum {
    RAFT_STEPS = 1 << DO_ELECT | 1 << DO_SUBMIT | 1 << DO_RESTART,
    CLERK_STEPS = 1 << DO_ELECT | 1 << DO_LEAD | 1 << DO_APPEND | 1 << DO_GET,
    MESSAGE_STEPS = 1 << DO_STAND | 1 << DO_LEAD | 1 << DO_RELEASE,
};

static bool read_bounds(const struct options *options,
                        const struct implementation *impl,
                        struct search_bounds *bounds)
{
    *bounds = (struct search_bounds){
        .servers = options->search.servers,
        .depth = options->search.depth,
        .commands = options->search.commands,
        .faults = options->search.faults,
        .kinds = impl->roles & ROLE_RAFT ? RAFT_STEPS : CLERK_STEPS,
    };
    char error[KINDS_ERROR_BYTES];
    if (options->search.members) { /* the least that has a bug of two changes */
        bounds->kinds = 1 << DO_ELECT | 1 << DO_CHANGE;
        bounds->faults = options->search.only ? bounds->faults : 0;
        bounds->servers = options->search.servers_given ? bounds->servers : 4;
        bounds->depth = options->search.depth_given ? bounds->depth : 5;
    }
    if (options->search.only &&
        !kinds_read(options->search.only, &bounds->kinds, error)) {
        complain("--only: %s", error);
        return false;
    }
    if (options->search.messages) {
        bounds->kinds |= MESSAGE_STEPS;
    }
    return true;
}

static bool has_functions(const struct sim_plugin *raft, unsigned kinds)
{
    static const struct {
        enum scenario_kind kind;
        const char *function;
    } needs[] = {{DO_CHANGE, "raft_change"},
                 {DO_TRANSFER, "raft_transfer"},
                 {DO_READ_INDEX, "raft_read"}};
    for (size_t i = 0; i < sizeof(needs) / sizeof(needs[0]); i++) {
        if (kinds >> needs[i].kind & 1 &&
            !sim_plugin_defines(raft, needs[i].function)) {
            complain("a search with the step %s needs %s (raftapi/members.h), "
                     "which the plug-in does not define",
                     step_word(needs[i].kind), needs[i].function);
            return false;
        }
    }
    if (kinds >> DO_DISK & 1 && !sim_plugin_uses(raft, "persister_begin")) {
        complain("a search with the step disk needs a Raft that calls "
                 "persister_begin() (persister/persister.h)");
        return false;
    }
    return true;
}

/* All kinds of steps together would reach hardly three steps. So by default,
 * narrow passes for late messages and snapshots follow the main one. */
static void plan_passes(struct searching *search)
{
    enum { ELECT = 1 << DO_ELECT, RELEASE = 1 << DO_RELEASE };
    static const struct search_pass narrow[] = {
        {.name = "one late request or reply of a vote",
         .bounds = {.depth = 4,
                    .one_hold = true,
                    .kinds = ELECT | 1 << DO_STAND | RELEASE}},
        {.name = "one late request or reply of a leader",
         .bounds = {.depth = 4,
                    .one_hold = true,
                    .kinds = ELECT | 1 << DO_SUBMIT | RELEASE}},
        {.name = "snapshots",
         .bounds = {.depth = 4,
                    .kinds = ELECT | 1 << DO_SUBMIT | 1 << DO_SNAPSHOT}},
        {.name = "one disk that holds or fails its writes",
         .bounds = {.depth = 5,
                    .faults = 1,
                    .kinds = RAFT_STEPS | 1 << DO_DISK}},
    };
    size_t count = sizeof(narrow) / sizeof(narrow[0]) -
                   !sim_plugin_uses(search->run.impl, "persister_begin");
    const struct options *options = search->options;
    bool by_default = !options->search.only && !options->search.messages &&
                      !options->search.members &&
                      !bounds_have_clerks(&search->bounds);
    search->passes[search->pass_count++].bounds = search->bounds;
    for (size_t i = 0; by_default && i < count; i++) {
        struct search_pass *pass = &search->passes[search->pass_count++];
        *pass = narrow[i];
        pass->bounds.servers = search->bounds.servers;
        pass->bounds.commands = search->bounds.commands;
        if (pass->bounds.depth > search->bounds.depth) {
            pass->bounds.depth = search->bounds.depth;
        }
    }
}

/* The main pass may take three quarters; the others share what it leaves. They
 * need about half of that in a grade, but their steps cost twice as much. */
static uint64_t budget_of(const struct searching *search, size_t pass)
{
    uint64_t all = search->options->search.states;
    uint64_t left = all > search->judged ? all - search->judged : 0;
    return pass > 0                 ? left / (search->pass_count - pass)
           : search->pass_count > 1 ? all - all / 4
                                    : all;
}

/* ---- Progress -----------------------------------------------------------*/

/* Called ten times a second. The estimate is one until two levels are done. */
static void show_progress(void *context)
{
    struct searching *search = context;
    struct board *board = search->board;
    int seconds = search->options->search.seconds;
    double passed_s = wall_s() - search->began_s;
    double judged = (double)(search->judged + board->judged);
    double all =
        (double)search->judged + board_estimate(board, search->bounds.depth);
    double most = (double)search->options->search.states;
    all = all < most ? all : most;
    if (seconds > 0 && passed_s >= seconds) {
        board->stop = search->late = true;
    }
    if (search->look->error_terminal && board->level >= 2 && passed_s > 0.3) {
        double left_s = passed_s * (all - judged) / judged;
        left_s = left_s < 1e6 ? left_s : 1e6;
        fprintf(stderr,
                "\r%.0f steps judged, %.0f/s  depth %d of %d  about %.0f %% of "
                "all, %.0f:%02d left\033[K",
                judged, judged / passed_s, board->level + 1,
                search->bounds.depth, 100 * judged / all,
                (double)(int)(left_s / 60), (int)left_s % 60);
        fflush(stderr);
    }
}

/* ---- Can this Raft be searched at all? ------------------------------------*/

/* A search finds nothing in a cluster whose steps are all refused. The trial is
 * one ordinary run of the steps that every Raft must take, so its result
 * depends neither on the budget nor on the board. */

static struct search_bounds tried; /* of this process */

static void must(struct cluster *c, struct scenario_step step)
{
    char why[PLAY_WHY_BYTES];
    if (play_step(c, &step, why, sizeof(why)) != PLAYED) {
        end_not_applicable(c, step_word(step.kind), "%s", why);
    }
}

static void commit(struct cluster *c, int leader, unsigned others)
{
    enum { LEADS_MOST = 3 }; /* more than the 2 s of B6 */
    uint64_t before = oracle_highest(c->lab->oracle);
    struct scenario_step step = {
        .kind = bounds_have_clerks(&tried) ? DO_APPEND : DO_SUBMIT,
        .server = leader,
        .reach = others,
        .command = {(char)('a' + leader)},
    };
    must(c, step);
    step.kind = DO_LEAD;
    for (int i = 0; oracle_highest(c->lab->oracle) == before; i++) {
        if (i == LEADS_MOST) {
            end_not_applicable(c, "submit",
                               "server %d led and reached all others, but no "
                               "server applied its command",
                               leader);
        }
        must(c, step);
    }
}

static void play_trial(struct cluster *c)
{
    const unsigned commands =
        1U << DO_SUBMIT | 1U << DO_APPEND | 1U << DO_CHANGE;
    play_begin(c);
    for (int i = 0; i < 2 && i < tried.servers; i++) {
        unsigned others = all_servers(c) & ~SERVER(i);
        must(c, (struct scenario_step){
                    .kind = DO_ELECT, .server = i, .with = others});
        if (tried.commands > 0 && (tried.kinds & commands) != 0) {
            commit(c, i, others);
        }
    }
}

/* Elect one server and then another, each by all votes; if the bounds have
 * commands, each leader must commit one. Waits for the run, and returns its
 * verdict as runner_run_one() does: a pass, or else why not. */
static struct verdict *search_trial(const struct search_bounds *bounds,
                                    const struct lab_run *run,
                                    struct runner_options options)
{
    struct lab_test test = search_test(bounds, play_trial);
    struct runner_job job = {.test = &test, .run = *run};
    options.copies = lab_test_copies(&test);
    options.tick = NULL;
    tried = *bounds;
    return runner_run_one(options, &job, NULL);
}

/* ---- Making sure of a finding ---------------------------------------------*/

struct scenario finding_scenario(const struct finding *finding,
                                 const struct lab_run *run)
{
    return (struct scenario){.title = "search",
                             .servers = finding->servers,
                             .voters = finding->voters,
                             .seed = run->seed,
                             .policy = (int)run->policy,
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

/* Take the steps that a search within these bounds has found, and play them as
 * an ordinary scenario, at seeds from that of *run on. One that hangs or eats
 * memory is tried at one seed. Returns what runner_run() does. */
static enum lab_err finding_confirm(struct finding *finding,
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

/* ---- Searching ----------------------------------------------------------*/

static bool search_done(const struct runner_job *job,
                        const struct verdict *verdict, void *context)
{
    (void)job;
    ((struct searching *)context)->verdict = *verdict;
    return true;
}

/* A failure of raftlab or of the machine is no finding. */
static int status_of_failure(const struct verdict *verdict)
{
    if (verdict->kind != VERDICT_INTERNAL) {
        return STATUS_FAILED;
    }
    complain("the search could not be completed: %s", verdict->what);
    return STATUS_USAGE;
}

/* Let the shrinker leave out steps. Its result stands if it fails at all seeds.
 */
static void shorten(struct searching *search)
{
    /* This limit is never reached, so results do not depend on speed. */
    enum { SECONDS = 3600 };
    static struct prober prober;
    static struct shrink_plan plan;
    struct finding *finding = &search->finding;
    prober = (struct prober){.run = search->run,
                             .parallel = search->options->parallel,
                             .interrupted = interrupt_watch(),
                             .key = key_of(&finding->verdict),
                             .work = INT64_MAX};
    plan.head = finding_scenario(finding, &search->run);
    plan.count = finding->count;
    memcpy(plan.steps, finding->steps, sizeof(finding->steps));
    prober_open(&prober, SECONDS);
    ddmin(&prober, (struct ddmin_list){plan_subject(&plan), &plan.count, 1,
                                       plan_remove});
    if (plan.count < finding->count &&
        probe_seeds(&prober, plan_subject(&plan), CONFIRM_SEEDS) ==
            CONFIRM_SEEDS) {
        explain(prober.explainer, &prober.verdict);
        memcpy(finding->steps, plan.steps, sizeof(finding->steps));
        finding->count = plan.count;
        finding->seed = search->run.seed;
        finding->failed = CONFIRM_SEEDS;
        finding->verdict = prober.verdict;
    }
    prober_close(&prober);
}

static int confirm(struct searching *search,
                   const struct runner_options *options)
{
    if (finding_confirm(&search->finding, &search->bounds,
                        &search->board->finding, &search->run,
                        *options) != LAB_OK) {
        complain_of_runs(errno);
        return STATUS_USAGE;
    }
    if (search->finding.failed > 0 &&
        story_is_possible(search->finding.verdict.kind)) {
        shorten(search);
    }
    return search->finding.failed > 0
               ? status_of_failure(&search->finding.verdict)
               : STATUS_PASSED;
}

static int search_once(struct searching *search,
                       const struct runner_options *options)
{
    enum lab_err err = search_schedules(search->board, &search->run, options,
                                        search_done, search);
    int error = errno;
    if (search->look->error_terminal) {
        fputs("\r\033[K", stderr);
    }
    if (err != LAB_OK) {
        complain_of_runs(error);
        return STATUS_USAGE;
    }
    if (*options->stop) {
        return STATUS_INTERRUPTED;
    }
    return verdict_passed(search->verdict.kind)
               ? confirm(search, options)
               : status_of_failure(&search->verdict);
}

/* What was found, but is none: a step that needs more memory than a copy has,
 * for instance. */
static void rule_out(struct board *board, const struct board *before)
{
    int count = before->ruled_out_count;
    if (before->finding.length != 0 && count >= 0 && count < RULED_OUT_MAX) {
        memcpy(board->ruled_out, before->ruled_out, sizeof(board->ruled_out));
        board->ruled_out[count] = before->finding;
        board->ruled_out_count = count + 1;
    }
}

static int run_pass(struct searching *search, size_t number,
                    const struct runner_options *runner)
{
    struct search_pass *pass = &search->passes[number];
    uint64_t budget = budget_of(search, number);
    int status = STATUS_PASSED;
    bool again = true;
    search->bounds = pass->bounds;
    /* Counted here: the code under test can write to the board. */
    for (int round = 0; again && status == STATUS_PASSED; round++) {
        const struct board *before = pass->board;
        search->board = pass->board =
            board_new(&pass->bounds, budget, runner->parallel);
        if (!pass->board) {
            complain("no memory for a search of %" PRIu64 " states: %s", budget,
                     strerror(errno));
            return STATUS_USAGE;
        }
        if (before) {
            rule_out(pass->board, before);
        }
        status = search_once(search, runner);
        again = pass->board->finding.length > 0 && !search->late &&
                round < RULED_OUT_MAX;
    }
    search->judged +=
        pass->board->judged < budget ? pass->board->judged : budget;
    return status;
}

static int try_out(struct searching *search,
                   const struct runner_options *options)
{
    struct verdict *verdict =
        search_trial(&search->passes[0].bounds, &search->run, *options);
    if (*options->stop) {
        free(verdict);
        return STATUS_INTERRUPTED;
    }
    if (!verdict) {
        complain_of_runs(errno);
        return STATUS_USAGE;
    }
    search->trial = *verdict;
    free(verdict);
    if (search->trial.kind == VERDICT_INTERNAL) {
        return status_of_failure(&search->trial);
    }
    if (search->trial.kind == VERDICT_FAIL &&
        rule_is(rule_of(VERDICT_FAIL, search->trial.rule), SAFETY)) {
        memcpy(&search->verdict, &search->trial, sizeof(search->verdict));
        return STATUS_FAILED;
    }
    return search->trial.kind == VERDICT_PASS ? STATUS_PASSED
                                              : STATUS_NOT_APPLICABLE;
}

int searching_run(struct searching *search, const struct options *options,
                  const struct look *look, const struct implementation *impl)
{
    const struct runner_options runner = {
        .parallel = options->parallel,
        .tick = show_progress,
        .stop = interrupt_watch(),
    };
    struct lab_test needed = {.name = "a search with clerks"};
    int status = STATUS_PASSED;
    search->options = options;
    search->look = look;
    search->began_s = wall_s();
    if (!read_bounds(options, impl, &search->bounds)) {
        return STATUS_USAGE;
    }
    needed.service = bounds_have_clerks(&search->bounds) ? ROLE_KV : 0;
    needed.voters = bounds_voters(&search->bounds);
    if (!implementation_has(impl, &needed) ||
        !has_functions(implementation_raft(impl, &needed),
                       search->bounds.kinds)) {
        return STATUS_USAGE;
    }
    search->impl_path = implementation_path(impl, &needed);
    search->run = run_of(options, impl, &needed, options->seed);
    search->run.policy = options->policy; /* never the mix of a hunt */
    plan_passes(search);
    for (size_t i = 0;
         i < search->pass_count && status == STATUS_PASSED && !search->late;
         i++) {
        status = run_pass(search, i, &runner);
    }
    if (status == STATUS_PASSED) {
        status = try_out(search, &runner);
    }
    search->wall_s = wall_s() - search->began_s;
    return status;
}
