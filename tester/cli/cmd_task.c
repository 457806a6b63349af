/* cmd_task.c - what a worker does.
 * Layer: tester/cli. See worker.h.
 *
 *     raftlab grade-task TASK SPARE [--no-judge] ARGUMENTS...
 *                        [--earlier-causes CAUSE...]
 *
 * SPARE runs of each test may have to be stopped before its other seeds are
 * left out. The tasks "tests" and "search" print four fields for each result,
 * each ended by a zero: notes on the seeds, the message of the first failure,
 * the commands that end it, and JSON. What a submission says is clean text, and
 * so has no zero. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <string.h>

#include "tester/cluster/harness/traits.h"
#include "tester/debug/search/searching.h"
#include "tester/grade/cap.h"
#include "tester/run/report/coverage.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/building.h"
#include "tester/run/setup/policy.h"
#include "tester/suite/suite.h"
#include "tester/util/text.h"

static uint64_t spare;
static char **earlier_causes;
static size_t earlier_count;
static const struct options *task_options;

static void send(json_t *result, struct capping_runs capping)
{
    capping_write(capping, result);
    putchar('\0');
    json_dumpf(result, stdout, JSON_COMPACT);
    putchar('\0');
    json_decref(result);
}

static json_t *failure_json(const struct outcome *outcome)
{
    const struct rule *rule = outcome->failure->broken;
    struct run_settings settings =
        options_to_repeat(task_options, outcome).settings;
    unsigned ignored_traits = settings.ignored_traits;
    json_t *failure = json_pack(
        "{s:o*, s:s, s:s, s:s, s:s, s:s, s:o, s:o*, s:o}", "ignored_traits",
        ignored_traits ? json_integer(ignored_traits) : NULL, "verdict",
        verdict_text(outcome->kind), "code", rule->code, "rule", rule->name,
        "says", rule->says, "policy", policy_text(outcome->policy), "seed",
        json_sprintf("%" PRIu64, outcome->seed), "hash",
        outcome->costly ? NULL /* it ended at a random place */
                        : json_sprintf("%016" PRIx64, outcome->hash),
        "settings", settings_json(settings));

    member_set_text(failure, "cause", outcome->failure->cause);
    member_set_text(failure, "what", outcome->failure->what);
    json_t *diagnosis = findings_json(outcome->failure->findings);
    if (diagnosis) {
        json_object_set_new(failure, "diagnosis", diagnosis);
    }
    member_set_number(failure, "steps", (double)(uint32_t)outcome->steps);
    return failure;
}

static json_t *run_json(const struct tally *tally,
                        const struct outcome *outcome)
{
    json_t *failure = failure_json(outcome);
    member_set_text(failure, "test", tally->test->name);
    return failure;
}

/* Count a run for the cap. Returns the member of a result under which such a
 * run appears at any seed, not only at the first that fails. NULL: none. */
static const char *classify(struct capping_runs *capping,
                            enum verdict_kind kind, const char *rule,
                            bool tests_kill)
{
    enum cap_reason reason = cap_of_run(kind, rule, tests_kill);
    capping->unsafe += reason == CAP_UNSAFE;
    capping->crashed += reason == CAP_CRASH;
    return kind == VERDICT_INTERNAL ? "internal" : cap_words[reason].word;
}

/* Only a run that has passed has its figures from the judge. */
static void add_unexplained(json_t *result, const struct tally *tally)
{
    for (uint64_t k = 0; k < tally->planned; k++) {
        const struct outcome *outcome = &tally->outcomes[k];
        struct unexplained_value value = outcome->stats.unexplained;
        if (outcome->kind == VERDICT_PASS && value.size > 0) {
            json_t *found =
                json_pack("{s:s, s:o, s:s}", "test", tally->test->name, "seed",
                          json_sprintf("%" PRIu64, outcome->seed), "policy",
                          policy_text(outcome->policy));
            member_set_number(found, "server", value.server);
            member_set_number(found, "bytes", value.size);
            member_set_number(found, "bytes_received", value.received);
            json_object_set_new(result, "unexplained_value", found);
            return;
        }
    }
}

static bool lacks_verdict(const struct outcome *outcome)
{
    return outcome->kind == VERDICT_UNCONFIRMED ||
           outcome->kind == VERDICT_UNKNOWN ||
           (outcome->failure && outcome->kind != VERDICT_FAIL &&
            strcmp(outcome->failure->rule, TEST_DAMAGE_RULE) == 0);
}

/* The runs that the staff must hear of. */
static void add_undecided(json_t *result, const struct tally *tally)
{
    for (uint64_t k = 0; k < tally->planned; k++) {
        const struct outcome *outcome = &tally->outcomes[k];
        if (lacks_verdict(outcome)) {
            member_set_number(result, "no_verdict",
                              member_number(result, "no_verdict") + 1);
        } else if (outcome_blames_test(outcome) &&
                   !json_object_get(result, "test_fault")) {
            json_object_set_new(result, "test_fault", run_json(tally, outcome));
        }
    }
    /* Seeds that were left out after the test's own loop cost nothing either.
     */
    if (outcome_blames_test(&tally->outcomes[tally->planned - 1])) {
        member_set_number(
            result, "not_applicable",
            (double)(tally->not_applicable + tally->seeds - tally->planned));
        member_set_number(result, "not_run", 0);
    }
}

/* End the field of notes, and print those of the message and its commands. */
static void add_failure(json_t *result, const struct suite *suite,
                        const struct tally *tally)
{
    const struct outcome *first = tally->detailed;
    putchar('\0');
    if (first) {
        json_object_set_new(result, "failure", run_json(tally, first));
        struct options marking = *suite->options;
        marking.marks_commands = true;
        print_failure(&suite->look, &marking, tally->test, first, DETAIL_STATE,
                      true);
    } else {
        putchar('\0');
    }
}

/* Count the finished runs that cause the cap, and add the first of each kind.
 */
static struct capping_runs add_capping(json_t *result,
                                       const struct tally *tally)
{
    struct capping_runs capping = {0, 0};
    for (uint64_t k = 0; k < tally->planned; k++) {
        const struct outcome *outcome = &tally->outcomes[k];
        const char *class =
            outcome->failure
                ? classify(&capping, outcome->kind, outcome->failure->rule,
                           tally->test->orderly_end)
                : NULL;
        if (class && !json_object_get(result, class)) {
            json_object_set_new(result, class, run_json(tally, outcome));
        }
    }
    return capping;
}

static void test_ended(struct suite *suite, const struct tally *tally)
{
    struct tally copy = *tally;
    json_t *result = report_test(&suite->results, tally);
    json_object_set_new(
        result, "situations",
        coverage_json(&(struct results){.tests = &copy, .test_count = 1}));
    struct capping_runs capping = add_capping(result, tally);
    for (uint64_t k = 0; k < tally->planned; k++) {
        const struct outcome *outcome = &tally->outcomes[k];
        if (outcome->costly && !outcome_blames_test(outcome)) {
            json_object_set_new(result, "stopped", json_true());
        }
    }
    if (tally->warned > 0) {
        json_object_set_new(result, "warnings", json_array());
        warnings_collect(json_object_get(result, "warnings"), tally);
    }
    add_undecided(result, tally);
    add_unexplained(result, tally);
    member_set_text(result, "not_checked",
                    implementation_unchecked(suite->options, &suite->impl));
    table_test_notes(&suite->results, tally);
    add_failure(result, suite, tally);
    send(result, capping);
}

/* The grader may begin the test again, so this result counts no passes. But a
 * violation or a crash in one of its finished runs is proven. */
static void test_stopped(struct suite *suite, const struct tally *tally)
{
    json_t *result = json_pack("{s:b}", "over_budget", true);
    struct capping_runs capping =
        add_capping(result, &suite->results.tests[suite->next_test]);
    add_failure(result, suite, tally);
    send(result, capping);
}

static int run_tests(const struct options *options, bool only_races)
{
    const struct suite_style style = {
        .command = "grade",
        .only_races = only_races,
        .spare = spare,
        .replaces = true,
        .nested = true,
        .unattended = true, /* the grader chooses among all its workers */
        .earlier_causes = earlier_causes,
        .earlier_count = earlier_count,
        .test_ended = test_ended,
        .test_stopped = test_stopped,
    };
    return suite_main(options, &style);
}

static int task_tests(const struct options *options)
{
    return run_tests(options, false);
}

static int task_races(const struct options *options)
{
    return run_tests(options, true);
}

static void send_search(struct searching *search, int status)
{
    struct capping_runs capping = {0, 0};
    json_t *result = searching_json(search);
    bool found = search->finding.failed > 0;
    const char *count = status == STATUS_PASSED ? "passed" : "not_applicable";
    if (status == STATUS_FAILED) {
        count = found || !verdict_is_undecided(search->verdict.kind)
                    ? "failed"
                    : "not_judged";
    }
    member_set_number(result, count, 1);
    if (status != STATUS_FAILED) {
        searching_print(search);
        putchar('\0');
    } else {
        const struct outcome *outcome = searching_diagnose(search);
        json_t *failure = failure_json(outcome);
        const char *class =
            classify(&capping, outcome->kind, outcome->failure->rule, false);
        json_object_set_new(result, "failure", failure);
        if (class) {
            json_object_set(result, class, failure);
        }
        putchar('\0');
        searching_print(search);
    }
    putchar('\0');
    send(result, capping);
}

static int task_search(const struct options *options)
{
    static struct searching search;
    struct look look = look_now(options);
    struct implementation impl;
    if (!implementation_open(options, &impl)) {
        return STATUS_USAGE;
    }
    int status = searching_run(&search, options, &look, &impl);
    if (status == STATUS_PASSED || status == STATUS_FAILED ||
        status == STATUS_NOT_APPLICABLE) {
        send_search(&search, status);
    }
    implementation_close(&impl);
    return status;
}

/* Prints the roles, traits and toolchain of the plug-in, or why it is refused.
 */
static int task_load(const struct options *options)
{
    struct implementation impl;
    if (!implementation_open(options, &impl)) {
        return implementation_machine_failed() ? STATUS_USAGE : STATUS_FAILED;
    }
    printf("roles=%u %u\t%s\t%s", impl.roles, impl.traits,
           impl.toolchain.compiler, impl.toolchain.library);
    implementation_close(&impl);
    return STATUS_PASSED;
}

/* Here SPARE is the number of files to compile. */
static int task_build(const struct options *options)
{
    return building_run_listed(options, spare);
}

/* Cut the causes off the command line, and return its new length. */
static int take_causes(int argc, char **argv)
{
    for (int i = 0; i < argc; i++) {
        if (strcmp(argv[i], CMD_TASK_CAUSES) == 0) {
            earlier_causes = argv + i + 1;
            earlier_count = (size_t)(argc - i - 1);
            argv[i] = NULL;
            return i;
        }
    }
    return argc;
}

int cmd_task(int argc, char **argv)
{
    static struct {
        const char *name;
        char command[8]; /* whose arguments it takes */
        int (*run)(const struct options *options);
    } tasks[] = {
        {"build", "build", task_build},    {"load", "test", task_load},
        {"tests", "test", task_tests},     {"races", "test", task_races},
        {"search", "search", task_search},
    };
    static struct options options;
    argc = take_causes(argc, argv);
    for (size_t i = 0; argc >= 4 && i < sizeof(tasks) / sizeof(tasks[0]); i++) {
        if (strcmp(argv[2], tasks[i].name) == 0 &&
            options_number(argv[3], &spare)) {
            bool unjudged = argc > 4 && strcmp(argv[4], "--no-judge") == 0;
            int first = unjudged ? 3 : 2;
            argv[first] = argv[0];
            argv[first + 1] = tasks[i].command;
            if (!command_parse(&options, argc - first, argv + first)) {
                return STATUS_USAGE;
            }
            options.unjudged = unjudged;
            options.graded = true;
            task_options = &options;
            if (!options.traits_given) { /* whatever it declares in a run */
                options.settings.ignored_traits = TRAITS_EXCUSING;
            }
            options.interactive = false;
            return tasks[i].run(&options);
        }
    }
    complain(CMD_TASK_NAME " is for raftlab itself; see 'raftlab help grade'");
    return STATUS_USAGE;
}
