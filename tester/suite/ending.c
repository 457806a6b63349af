/* ending.c - what a suite prints, writes and returns after its runs.
 * Layer: tester/suite. See ending.h. */
#include "tester/suite/ending.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "base/assert.h"
#include "tester/run/process/reuse.h"
#include "tester/suite/second_runs.h"
#include "tester/suite/stopped_run.h"

/* After Ctrl-C: print the tests of which some seeds have ended. */
static void show_interrupted(struct suite *suite)
{
    struct results *results = &suite->results;
    for (; suite->next_test < results->test_count; suite->next_test++) {
        struct tally *result = &results->tests[suite->next_test];
        if (result_ended(result) > 0 && suite->style->test_ended) {
            suite->style->test_ended(suite, result);
        }
    }
    fflush(stdout);
    complain("interrupted: %" PRIu64 " of %" PRIu64 " runs had ended%s",
             results_ended(results), results_asked(results),
             suite->options->json_path ? "; no report was written"
             : suite->recording.events ? "; no tape was written"
                                       : "");
}

/* Of all runs, or none: if the results cannot be printed, the runs end early.
 */
static bool keep_report(struct suite *suite)
{
    const struct results *results = &suite->results;
    const char *path = suite->options->json_path;
    bool complete =
        results_ended(results) + results->not_run == results_asked(results);
    LAB_ASSERT(ferror(stdout) || complete);
    if (path && !complete) {
        complain("no report was written to %s: the results could not be "
                 "printed, which ended the runs",
                 path);
        return false;
    }
    if (path && report_write(&suite->report, results) != LAB_OK) {
        complain("cannot write a report to %s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

/* Directed tests and scenarios do not work with each Raft. If none has applied,
 * nothing was tested, and a user who has asked for them has to know. */
static int status_of(const struct suite *suite)
{
    const struct results *results = &suite->results;
    if (results->failed + results->not_judged > 0) {
        return STATUS_FAILED;
    }

    struct code_ran code = results_code(results);
    return suite->options->must_apply &&
                   (results->passed == 0 || code_ran_left_out(&code))
               ? STATUS_NOT_APPLICABLE
               : STATUS_PASSED;
}

static void note_fallbacks(void)
{
    struct reuse_totals runs = reuse_totals;
    if (runs.unsuited + runs.unrewound + runs.repeated > 0) {
        fflush(stdout);
        complain(
            "note: some runs were slower because no process could be reused: "
            "%zu as the plug-in maps memory or sets limits, %zu as a rewind "
            "failed, %zu as a run was slow or did not pass in a reused one "
            "(docs/judge.md)",
            runs.unsuited, runs.unrewound, runs.repeated);
    }
}

int suite_end(struct suite *suite, const volatile sig_atomic_t *stop)
{
    if (!*stop && suite->style->all_ended) {
        suite->style->all_ended(suite); /* may take long, too */
    }
    if (*stop && suite->style->test_stopped) {
        stopped_run_name(suite);
    }
    int status = *stop ? STATUS_INTERRUPTED : status_of(suite);
    if (!suite->options->brief) {
        note_fallbacks();
    }
    if (!suite->style->unattended) {
        suite_remember_failure(suite);
    }
    if (suite->style->nested) {
        return *stop || recording_keep(&suite->recording) ? status
                                                          : STATUS_USAGE;
    }
    if (*stop) {
        show_interrupted(suite);
    } else if (!keep_report(suite) || !recording_keep(&suite->recording)) {
        status = STATUS_USAGE;
    }
    struct code_ran code = results_code(&suite->results);
    if (code.used != 0) {
        code_ran_print(suite->options, &code);
    }
    print_summary(&suite->results);
    if (suite->style->closing && !*stop) {
        suite->style->closing(suite);
    }
    return *stop ? STATUS_INTERRUPTED : status;
}
