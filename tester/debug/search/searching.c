/* searching.c - a search, from its bounds to what it says.
 * Layer: tester/debug/search. See searching.h. */
#include "tester/debug/search/searching.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/kinds.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/debug/search/confirm.h"
#include "tester/debug/search/search.h"
#include "tester/debug/search/trial.h"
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
    search->code = code_ran_with(impl->code, &needed);
    search->run = run_of(options, impl, &needed, options->seed);
    search->run.settings.policy =
        options->settings.policy; /* never the mix of a hunt */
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

/* ---- The diagnosis ------------------------------------------------------*/

const struct outcome *searching_diagnose(struct searching *search)
{
    const struct finding *finding = &search->finding;
    bool found = finding->failed > 0;
    struct scenario scenario = finding_scenario(finding, &search->run);
    struct lab_test test = scenario_as_test("search", "search", &scenario);
    struct runner_job job = {.test = &test, .run = search->run};
    job.run.seed = found ? finding->seed : search->run.seed;

    LAB_ASSERT(!search->failed.tests);
    results_init(&search->failed, &job.test, 1, job.run.seed, 1);
    struct tally *tally = search->failed.tests;
    struct outcome *outcome = tally->outcomes;
    outcome->policy = job.run.settings.policy;
    results_add(&search->failed, tally, outcome,
                found ? &finding->verdict : &search->verdict);
    tally->test = NULL; /* it ends with this call */
    LAB_ASSERT(outcome->failure);

    if (found) {
        const struct options *options = search->options;
        const struct diagnosis_options asked = {
            .outcome = outcome,
            .scope = options->no_diagnosis ? DIAGNOSE_NOTHING : DIAGNOSE_ALL,
            .is_graded = options->graded};
        callers_add(outcome, job);
        diagnosis_of(job, asked);
    }
    return outcome;
}
