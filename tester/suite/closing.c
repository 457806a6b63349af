/* closing.c - the last screen of `raftlab test --brief`.
 * Layer: tester/suite. See closing.h. */
#include "tester/suite/closing.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/owned.h"
#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/run/report/findings.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/interrupt.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/untouched.h"
#include "tester/suite/second_runs.h"

/* The budget for passing runs is about half a second. It counts scheduling
 * steps, so the same runs are checked on every machine. Long logs make the end
 * of a run expensive, so of a heavy run only the first seconds are checked. */
enum {
    PASSES_WORK = 500000,
    PROCESS_WORK = 15000,
    BYTES_PER_STEP = 20,
    HEAVY_WORK = 50000,
    HEAVY_SECONDS = 4,
    SEEDS_MAX = 3,
};

void closing_print_next(struct options options, const struct lab_test *test,
                        const struct outcome *outcome)
{
    const struct failure *failure =
        outcome->kind == VERDICT_NOT_APPLICABLE ? NULL : outcome->failure;
    bool is_erratic = failure && failure->findings &&
                      failure->findings->is_erratic && !options.settings.race;
    const char *command =
        failure && !story_is_possible(outcome->kind) ? "debug" : "why";
    options = options_to_repeat(&options, outcome);
    if (failure && (options.judge || options.verify)) {
        command = "replay"; /* only this command repeats such a check */
    }
    if (lab_folder_is_untouched()) {
        command = "next";
    }
    options.settings.race |= is_erratic;
    fputs("Next: ", stdout);
    if (!in_lab_folder()) {
        print_command(&options, is_erratic ? "test" : command, test->name,
                      &outcome->seed, stdout);
    } else if (is_erratic) {
        print_make(&options, "race", test->name, stdout);
    } else {
        printf("make %s", command);
    }
    putchar('\n');
}

static void print_heading(const struct suite *suite,
                          const struct lab_test *test,
                          const struct outcome *outcome, const char *verdict,
                          const char *code)
{
    printf("\n%s, seed %" PRIu64 ": ", test->name, outcome->seed);
    print_word_of_verdict(&suite->look, verdict, false, 0);
    printf(" (%s)\n", code);
}

/* Repeat the run so that it ends where lab_state() reveals the violation. */
static void print_unsafe(const struct suite *suite, const struct lab_test *test,
                         const struct outcome *unsafe, size_t rows)
{
    struct runner_job job = suite_job(suite, test, unsafe);
    struct options strictly = *suite->options;
    struct results again;
    job.run.settings.state_warns = strictly.settings.state_warns = false;
    OWNED struct verdict *verdict =
        runner_run_one((struct runner_options){.copies = lab_test_copies(test),
                                               .stop = interrupt_watch()},
                       &job, NULL);
    results_init(&again, &test, 1, unsafe->seed, 1);
    struct tally *result = &again.tests[0];
    if (verdict) {
        results_add(&again, result, &result->outcomes[0], verdict);
    }
    const struct rule *rule = result->detailed
                                  ? result->detailed->failure->broken
                                  : revealed_rule(unsafe);
    print_heading(suite, test, unsafe,
                  "the test passed, but lab_state() revealed a broken rule",
                  rule->code);
    if (result->detailed) {
        callers_add(result->detailed, job);
        diagnosis_of(job, (struct diagnosis_options){
                              .outcome = result->detailed, .with_place = true});
        print_screen(test, result->detailed, rows + 1); /* a long heading */
    }
    closing_print_next(strictly, test, unsafe);
    results_release(&again);
}

/* False: the whole run does not confirm the step. */
static bool print_step(const struct suite *suite, const struct lab_test *test,
                       const struct outcome *outcome)
{
    static struct diagnosis found;
    const struct rule *rule = rule_built_in("forbidden step");
    struct options options = options_to_repeat(suite->options, outcome);
    found = diagnosis_of(
        suite_job(suite, test, outcome),
        (struct diagnosis_options){.outcome = outcome, .with_place = true});
    if (found.findings.step[0] == '\0') {
        return false;
    }
    OWNED char *lines = findings_text(&found.findings, "", 2);
    bool has_passed = outcome->kind == VERDICT_PASS;
    print_heading(suite, test, outcome,
                  has_passed
                      ? "warning: it passed, but a server made a mistake"
                      : "warning: not applicable, and a server made a mistake",
                  rule->code);
    fputs(lines, stdout);
    print_step_place(&found.findings);
    if (has_passed) {
        puts("  It did no harm in this run, but with other timing it can.");
    }
    closing_print_next(options, test, outcome);
    last_failure_save(&options, test, outcome->seed, suite->impl.path,
                      rule->code);
    return true;
}

/* The later tests of a part have the most faults, so they come first. False: no
 * step was found, and `unread` has the last findings that lack a check. */
static bool check_runs(const struct suite *suite, enum verdict_kind kind,
                       struct findings *unread)
{
    static struct diagnosis found;
    const struct results *results = &suite->results;
    uint64_t left = PASSES_WORK;
    for (uint64_t k = 0; k < SEEDS_MAX && k < results->seed_count; k++) {
        for (size_t i = results->test_count; i-- > 0 && !*interrupt_watch();) {
            const struct lab_test *test = results->tests[i].test;
            const struct outcome *outcome = &results->tests[i].outcomes[k];
            uint64_t work = PROCESS_WORK + outcome->steps +
                            outcome->stats.rpc_bytes / BYTES_PER_STEP;
            bool is_heavy = work > HEAVY_WORK;
            work = is_heavy ? HEAVY_WORK : work;
            if (outcome->kind != kind || test->service || work > left) {
                continue;
            }
            struct runner_job job = suite_job(suite, test, outcome);
            job.run.settings.time_limit_s =
                is_heavy ? HEAVY_SECONDS : job.run.settings.time_limit_s;
            left -= work;
            found = diagnosis_of(
                job, (struct diagnosis_options){.scope = DIAGNOSE_STEPS});
            if (found.findings.step[0] != '\0' &&
                print_step(suite, test, outcome)) {
                return true;
            }
            *unread = found.findings.unread[0] ? found.findings : *unread;
        }
    }
    return false;
}

/* A mistake may be the very reason why a test could not set its stage. */
bool closing_print_inapplicable(const struct suite *suite)
{
    struct findings unread;
    return check_runs(suite, VERDICT_NOT_APPLICABLE, &unread);
}

bool outcome_has_printed(const struct outcome *outcome)
{
    return outcome->printed && outcome->kind != VERDICT_CRASH &&
           outcome->kind != VERDICT_INTERNAL;
}

void closing_print(struct suite *suite)
{
    enum { UNREAD_LINES = 4, HEADING_ROWS = 2 };
    const struct tally *first = suite_first_failed(suite);
    const struct lab_test *test;
    const struct outcome *unsafe =
        results_find(&suite->results, outcome_is_unsafe, &test);
    struct findings unread = {.server = 0};
    bool is_screen = suite->style->one_failure;
    size_t rows = suite->rows_kept + HEADING_ROWS;
    fflush(stdout);
    if (first && is_screen) {
        const struct outcome *failed = first->detailed;
        print_heading(suite, first->test, failed, verdict_text(failed->kind),
                      failed->failure->broken->code);
        print_screen(first->test, failed, rows);
        if (suite->style->names_task && lab_folder_is_untouched()) {
            puts("Next, after you have written that task: make next");
        } else {
            closing_print_next(*suite->options, first->test, failed);
        }
    } else if (unsafe && is_screen) {
        print_unsafe(suite, test, unsafe, rows);
    } else if (!first && !unsafe && !suite->options->real &&
               !closing_print_inapplicable(suite) &&
               !check_runs(suite, VERDICT_PASS, &unread)) {
        unread.seen[0] = '\0';
        findings_shorten(&unread, UNREAD_LINES);
        OWNED char *lines = findings_text(&unread, "", 2);
        if (is_screen) {
            json_auto_t *warnings = json_array();
            for (size_t i = 0; i < suite->results.test_count; i++) {
                warnings_collect(warnings, &suite->results.tests[i]);
            }
            warnings_print(warnings);
        }
        printf("%s%s", lines[0] ? "Some mistakes would go unnoticed:\n" : "",
               lines);
    }
}
