/* second_runs.c - repeats runs of a suite to say more about them.
 * Layer: tester/suite. See second_runs.h. */
#include "tester/suite/second_runs.h"

#include <string.h>

#include "tester/debug/diagnose/callers.h"
#include "tester/debug/diagnose/diagnosis.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/last_failure.h"

struct runner_job suite_job(const struct suite *suite,
                            const struct lab_test *test,
                            const struct outcome *outcome)
{
    const struct options *options = suite->options;
    struct runner_job job = {
        test, run_of(options, &suite->impl, test, outcome->seed), 0};
    job.run.settings.policy = outcome->policy;
    job.run.real = options->real;
    job.run.settings.branch =
        outcome->failure ? outcome->failure->branch : NULL;
    return job;
}

const struct tally *suite_first_failed(const struct suite *suite)
{
    for (size_t i = 0; i < suite->results.test_count; i++) {
        if (suite->results.tests[i].detailed) {
            return &suite->results.tests[i];
        }
    }
    return NULL;
}

/* One mistake often fails many tests, and only the first of them get guard
 * pages. They are counted in the order of the tests, so -j changes nothing. */
static enum diagnosis_scope scope_of(const struct suite *suite,
                                     const struct tally *result)
{
    enum { GUARDED_TESTS = 2 };
    const char *cause = result->detailed->failure->cause;
    size_t earlier = 0;
    if (suite->options->no_diagnosis) {
        return DIAGNOSE_NOTHING;
    }
    for (size_t i = 0; i < suite->style->earlier_count; i++) {
        earlier += strcmp(suite->style->earlier_causes[i], cause) == 0;
    }
    for (const struct tally *at = suite->results.tests; at < result; at++) {
        earlier +=
            at->detailed && strcmp(at->detailed->failure->cause, cause) == 0;
    }
    return earlier < GUARDED_TESTS ? DIAGNOSE_ALL : DIAGNOSE_KNOWN_CAUSE;
}

void suite_diagnose(const struct suite *suite, const struct tally *result)
{
    const struct suite_style *style = suite->style;
    struct outcome *failed = result->detailed;
    bool is_alone = style->one_failure && result == suite_first_failed(suite);
    bool is_shown = !style->undiagnosed && (!style->one_failure || is_alone ||
                                            suite->options->json_path);
    if (failed && failed->kind == VERDICT_UNKNOWN) {
        failed = NULL; /* a second run would take as long, and find nothing */
    }
    if (failed) { /* this may change its cause */
        callers_add(failed, suite_job(suite, result->test, failed));
    }
    if (failed && is_shown) {
        const struct diagnosis_options asked = {
            .outcome = failed,
            .scope = scope_of(suite, result),
            .with_place = is_alone || suite->recording.events,
            .is_graded = suite->options->graded,
            .solution = suite->solution};
        diagnosis_of(suite_job(suite, result->test, failed), asked);
    }
    for (size_t k = 0; result->warned > 0 && k < result->planned; k++) {
        struct outcome *outcome = &result->outcomes[k];
        if (outcome->kind == VERDICT_PASS && outcome->notes) {
            callers_add(outcome, suite_job(suite, result->test, outcome));
            break;
        }
    }
}

static void remember(const struct suite *suite, const struct tally *result)
{
    const struct outcome *failed = result->detailed;
    if (failed) {
        struct options options = options_to_repeat(suite->options, failed);
        last_failure_save(&options, result->test, failed->seed,
                          suite->impl.path, failed->failure->broken->code);
    }
}

void suite_remember_failure(const struct suite *suite)
{
    const struct tally *first = suite_first_failed(suite);
    const struct lab_test *test;
    const struct outcome *unsafe =
        results_find(&suite->results, outcome_is_unsafe, &test);
    if (first) {
        for (size_t i = 0; in_lab_folder() && i < suite->results.test_count;
             i++) {
            remember(suite, &suite->results.tests[i]);
        }
        remember(suite, first);
    } else if (unsafe && suite->style->summarizes) {
        struct options options = options_to_repeat(suite->options, unsafe);
        options.settings.state_warns = false;
        last_failure_save(&options, test, unsafe->seed, suite->impl.path,
                          revealed_rule(unsafe)->code);
    }
}
