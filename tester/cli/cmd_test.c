/* cmd_test.c - raftlab test: runs tests with one seed or many.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tester/debug/variables/variables.h"
#include "tester/run/report/causes.h"
#include "tester/run/report/coverage.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/passes.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/report/rules.h"
#include "tester/run/setup/last_failure.h"
#include "tester/suite/closing.h"
#include "tester/suite/second_runs.h"
#include "tester/suite/step_list.h"
#include "tester/suite/timeline.h"

static bool many_seeds(const struct suite *suite)
{
    return suite->results.seed_count > 1;
}

static void print_heading(struct suite *suite)
{
    if (many_seeds(suite)) {
        table_test_heading(&suite->table);
    } else {
        table_run_heading(&suite->table);
    }
}

static bool plays_scenario(const struct options *options)
{
    return options->timeline || options->lists_steps;
}

/* The heading of the table comes after a log or a timeline. */
static bool is_heading_late(const struct suite *suite)
{
    return suite->live || suite->options->timeline;
}

static void heading(struct suite *suite)
{
    if (suite->options->lists_steps) {
        step_list_print(suite);
    }
    if (!is_heading_late(suite)) {
        print_heading(suite);
    }
}

static void print_result(struct suite *suite, const struct tally *result)
{
    if (suite->options->timeline) {
        timeline_print(suite, result,
                       suite->options->verbose ? TIMELINE_WHOLE
                                               : TIMELINE_SHORT);
    }
    if (is_heading_late(suite)) {
        print_heading(suite);
    }

    if (many_seeds(suite)) {
        table_test(&suite->table, &suite->results, result);
    } else {
        table_run(&suite->table, &suite->results, result);
    }
}

static enum detail detail_of(const struct suite *suite)
{
    if (suite->live) {
        return DETAIL_STATE; /* the output has been printed already */
    }
    return DETAIL_OUTPUT;
}

/* Only the first failure gets them, since they cost another run. */
static void print_variables(struct suite *suite, const struct tally *result)
{
    const struct outcome *outcome = result->detailed;
    if (suite->has_variables || suite->options->no_diagnosis ||
        !story_is_possible(outcome->kind)) {
        return;
    }
    suite->has_variables = true;
    struct variables variables;
    struct runner_job job = suite_job(suite, result->test, outcome);
    variables_take(&variables, suite->solution, job, outcome->hash,
                   outcome->steps, WANT_FINAL);
    variables_print_final(&variables, true, outcome->failure->blamed, stdout);
    variables_print_note(&variables, 2, stdout);
    if (variables.note || variables_exist(&variables)) {
        putchar('\n');
    }
    variables_free(&variables);
}

static void test_ended(struct suite *suite, const struct tally *result)
{
    print_result(suite, result);
    if (!result->detailed) {
        return;
    }
    const struct tally *before =
        suite->options->verbose ? NULL
                                : cause_shown_before(&suite->results, result);
    if (before) {
        printf("  as %s: %s\n", before->test->name, cause_text(result));
        print_picture(result->detailed->failure);
    } else {
        print_failure(&suite->look, suite->options, result->test,
                      result->detailed, detail_of(suite), many_seeds(suite));
        print_variables(suite, result);
    }
}

static bool has_printed_and_failed(const struct outcome *outcome)
{
    return outcome_has_printed(outcome) && !verdict_passed(outcome->kind);
}

static void print_replay_of(struct options options, const struct lab_test *test,
                            const struct outcome *outcome)
{
    options = options_to_repeat(&options, outcome);
    if (in_lab_folder() && !options.settings.race) {
        print_make(&options, "replay", test->name, stdout);
    } else {
        print_command(&options, "replay", test->name, &outcome->seed, stdout);
    }
    putchar('\n');
}

static void print_where_output_is(const struct suite *suite)
{
    const struct results *results = &suite->results;
    const struct lab_test *test;
    const struct outcome *outcome =
        results_find(results, has_printed_and_failed, &test);
    outcome =
        outcome ? outcome : results_find(results, outcome_has_printed, &test);
    if (outcome && !suite->options->log_topics && !suite->options->real) {
        fputs("to see what your code printed, replay a run: ", stdout);
        print_replay_of(*suite->options, test, outcome);
    }
}

static void print_revealed(const struct suite *suite)
{
    const struct lab_test *test;
    const struct outcome *outcome =
        results_find(&suite->results, outcome_is_unsafe, &test);
    if (!outcome) {
        return;
    }
    const struct rule *rule = revealed_rule(outcome);
    printf("lab_state() revealed a violation of %s (%s) in %s at seed %" PRIu64
           "\n",
           rule->name, rule->code, test->name, outcome->seed);
    if (!suite->options->real) {
        struct options strictly = *suite->options;
        strictly.settings.state_warns = false;
        fputs("  replay it as a failure: ", stdout);
        print_replay_of(strictly, test, outcome);
    }
}

static void print_left_out(const struct suite *suite)
{
    const char *unchecked =
        implementation_unchecked(suite->options, &suite->impl);
    if (unchecked) {
        printf("not checked: %s\n", unchecked);
    }
    if (suite->spared) {
        printf("not checked for races, because they take long: %s\n",
               suite->spared);
    }
    for (size_t i = 0; i < suite->results.test_count; i++) {
        passes_print_gaps(&suite->results.tests[i], suite->options->verbose);
    }
    if (suite->results.not_run > 0 && !suite->options->fail_fast) {
        printf("%" PRIu64 " runs were skipped, because %s.\n",
               suite->results.not_run,
               suite->style->one_failure
                   ? "an earlier one hung or ran for too long"
                   : "too many earlier ones hung or ran for too long. Fix the "
                     "first of those failures");
    }
}

/* The whole report of a failure is longer than a screen. */
static void repeat_headline(const struct suite *suite)
{
    const struct tally *first = suite_first_failed(suite);
    if (first && suite->look.terminal) {
        const struct failure *failure = first->detailed->failure;
        printf("the first failure, in %s at seed %" PRIu64 ":\n",
               first->test->name, first->detailed->seed);
        if (findings_mistake(failure->findings)) {
            printf("  mistake: %s\n", failure->findings->step);
        }
        printf("  %s%s%.*s\n", rule_as_broken(failure->rule).text,
               failure->rule[0] != '\0' ? ": " : "",
               (int)strcspn(failure->what, "\n"), failure->what);

        /* No seed repeats a run on real threads. */
        if (!suite->options->real) {
            closing_print_next(*suite->options, first->test, first->detailed);
        }
    }
}

/* The faults of an incident often provoke its mistake without letting it do
 * harm, so the runs of a timed scenario are checked even if they all pass. */
static bool is_passed_incident(const struct suite *suite)
{
    const struct options *options = suite->options;
    const struct lab_test *test;
    return options->timeline && options->impl && !options->no_diagnosis &&
           !suite_first_failed(suite) &&
           !results_find(&suite->results, outcome_is_unsafe, &test);
}

/* The faults of a report are seldom all that its bug needs. */
static void print_hunt(const struct suite *suite)
{
    const struct results *results = &suite->results;
    const struct lab_test *test = results->tests[0].test;
    if (plays_scenario(suite->options) && results->passed > 0 &&
        results->failed == 0 && test->scenario->form == SCENARIO_TIMED) {
        struct options options = *suite->options;
        options.settings = (struct run_settings){};
        fputs("Next, to search around this story: ", stdout);
        print_command(&options, "hunt", test->name, NULL, stdout);
        putchar('\n');
    }
}

static void all_ended(struct suite *suite)
{
    if (is_passed_incident(suite) && !suite->options->brief) {
        closing_print(suite);
    }
    causes_print(&suite->results);
    print_left_out(suite);
    if (suite->options->coverage || suite->options->explore ||
        suite->results.test_count > 1) {
        coverage_print(&suite->results, suite->options->coverage);
    }
    print_where_output_is(suite);
    print_revealed(suite);
    repeat_headline(suite);
    print_hunt(suite);
}

/* ---- With --brief -------------------------------------------------------*/

static void brief_test_ended(struct suite *suite, const struct tally *result)
{
    enum { SUMMARY_ROWS = 2 }; /* the code that ran, and the count of runs */
    const struct options *options = suite->options;

    if (!plays_scenario(options)) {
        table_brief(&suite->table, result);
    } else if (result->detailed) {
        suite->rows_kept =
            options->rows_above + SUMMARY_ROWS +
            (options->timeline
                 ? timeline_print(suite, result, TIMELINE_ABOVE_FAILURE)
                 : step_list_print_end(result));
    } else {
        heading(suite);
        print_result(suite, result);
    }
}

/* A failing scenario needs the whole screen, and its next command is another.
 */
static void brief_all_ended(struct suite *suite)
{
    print_left_out(suite);
    if (!plays_scenario(suite->options) || !suite_first_failed(suite)) {
        print_where_output_is(suite);
    }
    print_hunt(suite);
}

/* Without --brief, the passing runs of ordinary tests are not checked. */
static void closing(struct suite *suite)
{
    if (suite->options->brief || suite_first_failed(suite) ||
        is_passed_incident(suite)) {
        closing_print(suite);
    } else {
        print_revealed(suite);
    }
}

/* A scenario must not scroll off a terminal. An option that asks for more
 * output outweighs that, and --brief. */
static bool fits_a_screen(const struct options *options)
{
    bool is_wanted = options->brief ||
                     (plays_scenario(options) && look_now(options).terminal);
    return is_wanted && !options->verbose && !options->log_topics &&
           !options->explain_path && !options->coverage && !options->explore &&
           !options->real;
}

int cmd_test(const struct options *options)
{
    bool is_brief = fits_a_screen(options);
    const struct suite_style style = {
        .command = "test",
        .summarizes = true,
        .one_failure = is_brief,
        .heading = is_brief ? NULL : heading,
        .test_ended = is_brief ? brief_test_ended : test_ended,
        .all_ended = is_brief ? brief_all_ended : all_ended,
        .closing = options->brief || is_brief ? closing : NULL,
    };
    return suite_main(options, &style);
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(suite_options), OPT_ALSO(spare_option),
    OPT_FLAG("--explore", explore,
             "experimental: branch wherever a run reaches a new situation"),
    OPT_FLAG("--real", real,
             "use real threads and real time; such runs cannot be repeated, "
             "and --time-limit counts real seconds. A deadlock of all threads "
             "is reported after 1 s, any other at the time limit"));

const struct command command_test = {
    .summary = "run tests with one seed or many",
    .usage = "test [NAMES] [OPTIONS]",
    .about =
        "Runs tests. With one seed, it prints each test's verdict, statistics "
        "and hash. With many, it prints how many seeds passed and which ones "
        "failed. A failure names the broken rule and the commands that repeat "
        "and explain it. The last line, 'N passed, N failed', counts runs. "
        "With --lab-state=warn it also counts those that broke a safety rule "
        "without failing; they do not change the exit status. That is 3 if "
        "no run was applicable.\n\n"
        "Examples:\n"
        "  raftlab test 2A --impl raft.c\n"
        "  raftlab test 2 --seeds 400 --policy mixed",
    .notes = {about_names, about_verdicts},
    .options = option_rows,
    .defaults = {.interactive = true, .must_apply = true},
    .subject = SUBJECT_NAMES,
    .output = OUTPUT_WRAPPED,
    .run = cmd_test,
};
