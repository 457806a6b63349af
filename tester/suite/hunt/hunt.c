/* hunt.c - makes the runs and searches of a hunt, and writes its report.
 * Layer: tester/suite/hunt. See hunt.h. */
#include "tester/suite/hunt/hunt.h"

#include <math.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/labs/registry.h"
#include "tester/run/rubric/description.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/privacy.h"
#include "tester/run/setup/selection.h"
#include "tester/util/files.h"
#include "tester/util/text.h"
#include "tester/util/wall_clock.h"

enum {
    DEFAULT_S = 60,
    SHRINK_S = 30,
    LAB_SHRINK_S = 120,
    ROUND_SEEDS = 10,        /* of a random test, for one of a directed test */
    EPISODES_PER_SEED = 10,  /* episodes then get about half of the time */
    STATES_PER_SEED = 200,   /* of a search, with --seeds */
    STATES_PER_SECOND = 120, /* of a search, for each job */
    STATES_MOST = OPTIONS_STATES_MAX / 10,
};

/* A hunt in a lab or around a story counts scheduling steps, so that it makes
 * the same runs on every machine. LAB_WORK takes about a minute of CPU time. */
enum {
    LAB_WORK = 80000000,
    RUN_WORK = 1000,  /* starting a run costs about as much as so many steps */
    LAB_S_MOST = 600, /* for servers that compute much in each step */
};

/* The first directed runs and each search get at most these parts of the time.
 */
static const double directed_share = 0.4, search_share = 0.2;

/* ---- Set-up -------------------------------------------------------------*/

/* The other parts of the Raft lab are mostly about its budgets and pace. */
static bool suits_a_library(const struct lab_test *test)
{
    static const char *const parts[] = {"2C",      "E",     "S",
                                        "W",       "joint", "members",
                                        "partial", "reads", "transfer"};
    for (size_t i = 0; i < countof(parts); i++) {
        if (strcmp(test->part, parts[i]) == 0) {
            return !test->service;
        }
    }
    return false;
}

/* Any test on labapi/ may draw faults from its seed, so all count as random. */
static bool choose_tests(struct hunt *hunt)
{
    struct selection of_lab = {.tests = NULL};
    if (hunt->lab && !selection_make(&hunt->options, &of_lab)) {
        return false;
    }
    size_t count = of_lab.count;
    const struct lab_test *const *all =
        hunt->lab || hunt->story ? of_lab.tests : lab_tests(&count);
    hunt->test_room = count + HUNT_SCENARIOS + hunt->baseline.count;
    hunt->tests = lab_xcalloc(hunt->test_room, sizeof(*hunt->tests));
    for (size_t i = 0; i < count; i++) {
        if (hunt->lab || suits_a_library(all[i])) {
            bool is_random = hunt->lab || all[i]->random;
            privacy_follow_test(all[i]);
            hunt->tests[hunt->test_count++] = (struct hunted){
                .test = all[i],
                .kind = is_random ? HUNTED_RANDOM : HUNTED_DIRECTED};
        }
    }
    free(of_lab.tests);
    return true;
}

static bool has_what_tests_need(const struct hunt *hunt)
{
    if (hunt->story) {
        return implementation_has(&hunt->impl, hunt->story);
    }

    /* With a mere Raft, the lab's tests would pass on the reference. */
    bool has = hunt->lab ? !hunt->options.impl || hunt->impl.service
                         : hunt->impl.roles & ROLE_RAFT;
    if (!has && hunt->lab) {
        complain("%s has no server of the lab %s; to hunt in a Raft, leave out "
                 "--lab",
                 hunt->options.impl, hunt->lab);
    } else if (!has) {
        complain("%s has no Raft; hunt needs the functions of "
                 "raftapi/raftapi.h, or --lab with a lab on labapi/",
                 hunt->options.impl);
    }
    for (size_t i = 0; has && hunt->lab && i < hunt->test_count; i++) {
        has = implementation_has(&hunt->impl, hunt->tests[i].test);
    }
    return has;
}

/* False: errno says why the path is not an empty folder to write into. */
static bool is_empty_folder(const char *path)
{
    int entries = folder_count(path);
    if (entries > 0) {
        errno = ENOTEMPTY;
    }
    return entries == 0 && access(path, W_OK | X_OK) == 0;
}

/* A hunt replaces no file, not even one of an earlier hunt. */
static char *make_folder(const char *given)
{
    for (unsigned number = 1;; number++) {
        char *path = given ? text_of("%s", given) : text_of("hunt-%u", number);
        if (mkdir(path, 0777) == 0 ||
            (given && errno == EEXIST && is_empty_folder(path))) {
            return path;
        }
        bool is_final = given || errno != EEXIST;
        if (is_final) {
            complain("cannot write into %s: %s; name a new or empty folder "
                     "with -o",
                     path, strerror(errno));
        }
        free(path);
        if (is_final) {
            return NULL;
        }
    }
}

/* ---- Runs ---------------------------------------------------------------*/

static bool is_over(const struct hunt *hunt)
{
    return *hunt->interrupted || wall_s() >= hunt->deadline_s;
}

static bool is_wanted(const struct runner_job *job, void *context)
{
    const struct hunt *hunt = context;
    return !is_over(hunt) && !hunt->tests[job->tag].is_finished;
}

static void keep_first_line(char **kept, const char *text)
{
    if (!*kept) {
        *kept = text_of("%.*s", (int)strcspn(text, "\n"), text);
    }
}

static void count_inapplicable(struct hunted *hunted, uint64_t seed,
                               const char *why)
{
    if (hunted->inapplicable++ == 0 || seed < hunted->inapplicable_seed) {
        free(hunted->why_inapplicable);
        hunted->why_inapplicable = NULL;
        keep_first_line(&hunted->why_inapplicable, why);
        hunted->inapplicable_seed = seed;
    }
}

static bool run_done(const struct runner_job *job,
                     const struct verdict *verdict, void *context)
{
    struct hunt *hunt = context;
    LAB_ASSERT(job->tag < hunt->test_count);
    struct hunted *hunted = &hunt->tests[job->tag];
    if (hunted->kind == HUNTED_RANDOM &&
        job->run.settings.by_kind != hunt->options.settings.by_kind) {
        /* known_replay() only asks whether an earlier hunt's run still fails.
         */
        hunted->known_failures +=
            known_see(hunt, hunted, job->run.seed, verdict);
        return true;
    }

    hunted->runs++;
    hunt->work += RUN_WORK + (uint64_t)(uint32_t)verdict->run.steps;
    coverage_see(hunt, verdict);
    hunted->is_finished |= verdict_is_costly(verdict->kind);
    if (known_see(hunt, hunted, job->run.seed, verdict)) {
        hunted->known_failures++;
    } else if (verdict->kind == VERDICT_PASS) {
        hunted->passed++;
        for (int why = 0; why < UNCHECKED_KINDS; why++) {
            hunt->unchecked[why] += verdict->gaps.unchecked >> why & 1;
        }
        for (uint32_t i = 0; i < verdict->noted.count; i++) {
            if (strcmp(verdict->noted.at[i].rule, "partly tested") == 0) {
                keep_first_line(&hunted->partly, verdict->noted.at[i].what);
            }
        }
    } else if (verdict->kind == VERDICT_NOT_APPLICABLE) {
        count_inapplicable(hunted, job->run.seed, verdict->what);
    } else if (is_finding(hunt, job->test, verdict)) {
        causes_add(hunt, hunted, job->run.seed, verdict);
    } else if (hunted->set_aside++ == 0 || job->run.seed < hunted->aside_seed) {
        hunted->aside_seed = job->run.seed;
        hunted->aside_rule = rule_of(verdict->kind, verdict->rule);
    }
    return true;
}

struct options hunt_options(const struct hunt *hunt,
                            const struct hunted *hunted, uint64_t seed)
{
    struct options options = hunt->options;
    options.seed = seed;
    if (hunted->kind >= HUNTED_FOUND) {
        options.settings.policy =
            (enum sim_policy)hunted->test->scenario->policy;
        options.mixed = false;
        options.settings.by_kind = false; /* a scenario says so itself */
    }
    return options;
}

struct runner_job hunt_job(const struct hunt *hunt, const struct hunted *hunted,
                           uint64_t seed)
{
    struct options options = hunt_options(hunt, hunted, seed);
    return (struct runner_job){
        hunted->test, run_of(&options, &hunt->impl, hunted->test, seed),
        (uint64_t)(hunted - hunt->tests)};
}

bool hunt_run(struct hunt *hunt, const struct runner_job *jobs, size_t count)
{
    struct runner_options runner = {.parallel = hunt->options.parallel,
                                    .wanted = is_wanted,
                                    .reuse = true,
                                    .stop = hunt->interrupted};
    for (size_t i = 0; i < count; i++) {
        int copies = lab_test_copies(jobs[i].test);
        runner.copies = copies > runner.copies ? copies : runner.copies;
    }
    bool ran = count == 0 || is_over(hunt) ||
               runner_run(&runner, jobs, count, run_done, hunt) == LAB_OK;
    if (!ran) {
        complain_of_runs(errno);
    }
    return ran;
}

/* Run the tests of one kind from `first` on, each with so many seeds. */
static bool run_tests(struct hunt *hunt, size_t first, enum hunted_kind kind,
                      uint64_t seed, uint64_t seeds)
{
    const struct options *options = &hunt->options;
    OWNED struct runner_job *jobs = lab_xcalloc(
        hunt->test_count * (seeds + 1) * EPISODES_PER_SEED, sizeof(*jobs));
    size_t count = 0;
    for (uint64_t k = 0; k < seeds; k++) {
        for (size_t i = first; i < hunt->test_count; i++) {
            const struct hunted *hunted = &hunt->tests[i];
            if (hunted->kind != kind || hunted->is_finished) {
                continue;
            }
            uint64_t runs = hunted->test->episode ? EPISODES_PER_SEED : 1;
            uint64_t own = options->seed + (seed + k - options->seed) * runs;
            for (uint64_t n = 0; n < runs; n++) {
                jobs[count++] = hunt_job(hunt, hunted, own + n);
            }
        }
    }
    return hunt_run(hunt, jobs, count);
}

static bool is_for_this_hunt(const struct hunt *hunt, struct lab_test test)
{
    return hunt->lab ? role_is_own(test.service)
                     : test.service == (hunt->story ? hunt->story->service : 0);
}

const struct lab_test *hunt_write_scenario(const struct hunt *hunt,
                                           const char *name, const char *text)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    if (!file_write(hunt->folder, name, bytes_of_text(text))) {
        return NULL;
    }

    OWNED char *path = text_of("%s/%s", hunt->folder, name);
    if (!scenario_read(path, &scenario, error) ||
        !lab_scenario_bind(&scenario, path, error)) {
        complain("%s", error);
        return NULL;
    }
    if (!is_for_this_hunt(hunt, scenario_as_test(path, path, &scenario))) {
        complain("%s is for another lab than %s; remove this scenario from the "
                 "known findings",
                 path,
                 hunt->lab     ? hunt->lab
                 : hunt->story ? "the story"
                               : "raft");
        scenario_release(&scenario);
        return NULL;
    }

    scenario.checks_all = hunt->story != NULL; /* as "run" would play it */
    return scenario_test(path, path, &scenario);
}

struct hunted *hunt_add_scenario(struct hunt *hunt, enum hunted_kind kind,
                                 const char *name, const char *text)
{
    LAB_ASSERT(kind == HUNTED_FOUND || kind == HUNTED_KNOWN);
    const struct lab_test *test = hunt_write_scenario(hunt, name, text);
    if (!test) {
        return NULL;
    }

    LAB_ASSERT(hunt->test_count < hunt->test_room);
    hunt->tests[hunt->test_count] = (struct hunted){.test = test, .kind = kind};
    return &hunt->tests[hunt->test_count++];
}

/* ---- Searches -----------------------------------------------------------*/

/* What a search has found counts as the only run of one more test. */
static bool add_search_result(struct hunt *hunt, const struct searching *search,
                              const char *name)
{
    char *text = searching_scenario(search);
    struct hunted *hunted = hunt_add_scenario(hunt, HUNTED_FOUND, name, text);
    free(text);
    if (!hunted) {
        return false;
    }
    struct runner_job job = hunt_job(hunt, hunted, search->finding.seed);
    run_done(&job, &search->finding.verdict, hunt);
    hunted->is_finished = true;
    return true;
}

static void describe_search(struct hunt *hunt, const struct searching *search)
{
    json_auto_t *facts = searching_json(search);
    if (search->finding.failed > 0) {
        text_add(&hunt->searched, "stopped at its first failure, %s\n",
                 hunt->tests[hunt->test_count - 1].test->name);
    } else if (!verdict_passed(search->verdict.kind) ||
               !member_flag(facts, "searchable")) {
        const char *why = verdict_passed(search->verdict.kind)
                              ? search->trial.what
                              : search->verdict.what;
        text_add(&hunt->searched, "not searched: %.*s\n",
                 (int)strcspn(why, "\n"), why);
    } else {
        text_add(&hunt->searched, "schedules longer than %.0f\n",
                 member_number(facts, "complete_to_depth"));
        for (size_t i = 0; member_at(facts, "also", i); i++) {
            const json_t *pass = member_at(facts, "also", i);
            double depth = member_number(pass, "complete_to_depth");
            text_add(&hunt->searched,
                     depth > 0 ? "    with %s: longer than %.0f\n"
                               : "    with %s: not reached\n",
                     member_text(pass, "with"), depth);
        }
    }
}

static bool run_search(struct hunt *hunt, bool members)
{
    static struct searching searches[HUNT_SCENARIOS];
    struct searching *search = &searches[members];
    struct options options = hunt->options;
    struct look look = look_now(&options);
    options.settings.policy = SIM_RANDOM;
    options.search.members = members;
    options.search.seconds = (int)ceil(options.search.seconds * search_share);
    /* The passes divide steps among themselves, not time. So that the last one
     * gets its turn, the steps usually end well before the time does. */
    options.search.states = options.seeds_given
                                ? options.seeds * STATES_PER_SEED
                                : (uint64_t)options.search.seconds *
                                      (uint64_t)options.parallel *
                                      STATES_PER_SECOND;
    if (options.search.states > STATES_MOST) {
        options.search.states = STATES_MOST;
    }
    text_add(&hunt->searched, "  the search of %s: ",
             members ? "membership changes"
                     : "elections, commands and restarts");
    if (members && !sim_plugin_defines(hunt->impl.raft, "raft_change")) {
        text_add(&hunt->searched, "the plug-in has no raft_change\n");
        return true;
    }
    int status = is_over(hunt)
                     ? STATUS_INTERRUPTED
                     : searching_run(search, &options, &look, &hunt->impl);
    if (status == STATUS_INTERRUPTED || status == STATUS_USAGE) {
        text_add(&hunt->searched,
                 search->pass_count > 0 ? "not completed\n" : "not reached\n");
        return status == STATUS_INTERRUPTED;
    }
    if (search->finding.failed > 0 &&
        !add_search_result(hunt, search,
                           members ? "search-members.json" : "search.json")) {
        return false;
    }
    describe_search(hunt, search);
    return true;
}

/* ---- The whole ----------------------------------------------------------*/

static bool has_tests_left(const struct hunt *hunt)
{
    for (size_t i = 0; i < hunt->test_count; i++) {
        if (!hunt->tests[i].is_finished) {
            return true;
        }
    }
    return false;
}

/* How short a run becomes is a matter of luck, so a rare finding is worth a few
 * more examples. */
static bool has_work_left(const struct hunt *hunt)
{
    uint64_t enough = hunt->cause_count > 0 ? LAB_WORK / 10 : LAB_WORK;
    for (size_t i = 0; i < hunt->cause_count; i++) {
        if (hunt->lab && hunt->causes[i].example_count < CAUSE_EXAMPLES) {
            enough = LAB_WORK / 2;
        }
    }
    return !hunt->counts_work || hunt->work < enough;
}

/* Directed tests and searches come first, because their failures are short. */
static bool run_all(struct hunt *hunt)
{
    const struct options *options = &hunt->options;
    double began_s = wall_s();
    double all_s = options->seeds_given ? HUGE_VAL : options->search.seconds;
    uint64_t most = options->seeds_given ? options->seeds : UINT64_MAX;
    size_t resume = 0;
    hunt->deadline_s = began_s + all_s * directed_share;
    bool ok = run_tests(hunt, 0, HUNTED_DIRECTED, options->seed, 1);
    hunt->deadline_s = began_s + all_s;
    ok = ok && (hunt->lab || hunt->story ||
                (run_search(hunt, false) && run_search(hunt, true)));
    while (resume < hunt->test_count &&
           (hunt->tests[resume].kind == HUNTED_RANDOM ||
            hunt->tests[resume].runs > 0)) {
        resume++;
    }
    for (uint64_t done = 0; ok && done < most && !is_over(hunt) &&
                            has_tests_left(hunt) && has_work_left(hunt);
         done += ROUND_SEEDS) {
        uint64_t seeds = most - done < ROUND_SEEDS ? most - done : ROUND_SEEDS;
        ok = (!hunt->story || around_run(hunt, done, seeds)) &&
             run_tests(hunt, 0, HUNTED_RANDOM, options->seed + done, seeds) &&
             run_tests(hunt, done == 0 ? resume : 0, HUNTED_DIRECTED,
                       options->seed + done / ROUND_SEEDS, 1);
    }
    return ok;
}

static bool is_code_of_rule(const char *word)
{
    const struct rule *rule = rule_find(word);
    return rule && strcmp(rule->code, word) == 0;
}

static bool read_known(struct hunt *hunt)
{
    char error[BASELINE_ERROR_BYTES];
    hunt->baseline.is_code = is_code_of_rule;
    for (int i = 0; i < hunt->options.hunt.known_count; i++) {
        privacy_follow_file(hunt->options.hunt.known[i]); /* it has scenarios */
        if (!baseline_read(&hunt->baseline, hunt->options.hunt.known[i],
                           error)) {
            complain("%s", error);
            return false;
        }
    }
    return true;
}

/* Before the runs, so that a wrong path costs no time. */
static bool open_outputs(struct hunt *hunt)
{
    const char *junit = hunt->options.hunt.junit;
    hunt->folder = make_folder(hunt->options.output_path);
    if (hunt->folder && junit && new_file_open(&hunt->junit, junit) != LAB_OK) {
        complain("cannot write %s: %s", junit, strerror(errno));
        if (!hunt->options.output_path) {
            rmdir(hunt->folder);
        }
        return false;
    }
    return hunt->folder != NULL;
}

static void announce(const struct hunt *hunt)
{
    if (hunt->story) {
        puts("hunting with the story and variations of it");
    } else {
        printf("hunting with %zu test%s%s\n", hunt->test_count,
               hunt->test_count == 1 ? "" : "s",
               hunt->lab ? "" : " and the search");
    }
    fflush(stdout);
}

int hunt_main(const struct options *options)
{
    static struct hunt hunt; /* what it owns lasts until the program ends */
    int status = STATUS_USAGE;
    const char *lab = options->grade.lab;
    hunt.options = *options;
    hunt.lab = lab && !lab_built_in(lab) ? lab : NULL;
    if (!hunt.lab && options->name_count > 0 && !around_read(&hunt)) {
        return STATUS_USAGE;
    }

    /* That limit on messages suits a Raft, but "run" does not have it. */
    hunt.options.settings.small_storms = !hunt.lab && !hunt.story;
    hunt.options.settings.by_kind = hunt.lab && !options->hunt.no_by_kind;
    if (options->hunt.shrink_s < 0) {
        hunt.options.hunt.shrink_s = hunt.lab ? LAB_SHRINK_S : SHRINK_S;
    }
    if (!hunt.lab && !hunt.story && !options->impl) {
        complain("hunt needs a Raft, as in: raftlab hunt --impl lib.so "
                 "(docs/hosting.md), or --lab with a lab on labapi/");
        return STATUS_USAGE;
    }
    if (!options->seeds_given && options->search.seconds == 0) {
        hunt.counts_work = hunt.lab || hunt.story;
        hunt.options.search.seconds = hunt.counts_work ? LAB_S_MOST : DEFAULT_S;
    }
    if (!read_known(&hunt) || !choose_tests(&hunt)) {
        return STATUS_USAGE;
    }
    coverage_begin(&hunt);
    hunt.interrupted = interrupt_watch();
    if (options->opened) {
        hunt.impl = *options->opened;
    } else if (!implementation_open(options, &hunt.impl)) {
        return *hunt.interrupted ? STATUS_INTERRUPTED : STATUS_USAGE;
    }
    if (has_what_tests_need(&hunt) && open_outputs(&hunt) &&
        (!hunt.story || around_begin(&hunt))) {
        announce(&hunt);
        /* What was found before the machine failed is still reported. */
        bool ran = run_all(&hunt) && known_replay(&hunt);
        status = hunt_report(&hunt);
        status = ran ? status : STATUS_USAGE;
    }
    if (!options->opened) {
        implementation_close(&hunt.impl);
    }
    return status;
}
