/* suite.h - runs tests over seeds, for the commands test and grade.
 * Layer: tester/suite. */
#ifndef TESTER_SUITE_SUITE_H
#define TESTER_SUITE_SUITE_H

#include "tester/run/process/runner.h"
#include "tester/run/report/print_table.h"
#include "tester/run/report/progress.h"
#include "tester/run/report/report.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/recording.h"
#include "tester/suite/fingerprint.h"

struct recordable;
struct suite;

/* How a command shows results. */
struct suite_style {
    const char *command; /* for the report */
    bool only_races;     /* a run that fails otherwise is not applicable */
    uint64_t spare;      /* graded: so many costly runs do not end a test yet */
    bool replaces;       /* another seed replaces an "unknown" run */
    bool undiagnosed;    /* it shows only the first line of a failure */
    bool one_failure;    /* it shows only the first test's failure */
    bool names_task;     /* and the task of the lab that it belongs to */
    bool nested;         /* for another command, which prints the last line */
    bool unattended;     /* its failures are not "the last failure" of replay */
    /* After test_ended, results_thin() may be applied unless there is a report.
     */
    bool summarizes;
    /* The cause of each test that failed in earlier suites of the same grade.
     */
    char *const *earlier_causes;
    size_t earlier_count;
    /* Each of these may be NULL. The first is called before the runs. */
    void (*heading)(struct suite *suite);
    /* The last run of a test has ended; called in the order of the tests. */
    void (*test_ended)(struct suite *suite, const struct tally *result);
    /* A signal has ended the runs of the first unfinished test. The tally holds
     * only the run that was stopped (stopped_run.h). */
    void (*test_stopped)(struct suite *suite, const struct tally *result);
    /* After all runs, before the last line. */
    void (*all_ended)(struct suite *suite);
    /* After that line. */
    void (*closing)(struct suite *suite);
};

struct suite {
    const struct options *options;
    const struct suite_style *style;
    struct look look;
    struct results results;
    struct table table;
    struct implementation impl;
    struct recordable *solution; /* the same, for second runs */
    struct new_file report;
    struct recording recording;
    struct progress progress;
    char *spared;     /* tests that --spare has left out; owned; NULL: none */
    size_t job_count; /* numbered test by test, seed by seed */
    size_t first_job; /* the one that the current runner knows as number 0 */
    uint64_t seed_offset; /* while a run is replaced: added to its first seed */
    size_t next_test;     /* the first whose end has not been shown */
    struct fingerprint *first; /* --verify: of the fresh process, by job */
    uint64_t verified;         /* the number of them that are known */
    size_t rows_kept;     /* above the closing failure, to stay on the screen */
    bool explained;       /* a failure has got its story */
    bool has_stopped_run; /* test_stopped() has been called */
    bool has_variables;   /* a failure has been shown with them */
    bool live; /* one run with --log: print its output as it arrives */
};

/* Execute a command, from the names on the command line to the exit status. */
int suite_main(const struct options *options, const struct suite_style *style);

#endif
