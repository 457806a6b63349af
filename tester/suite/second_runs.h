/* second_runs.h - repeats runs of a suite to say more about them.
 * Layer: tester/suite. The functions wait for processes in the cage, and change
 * no verdict. */
#ifndef TESTER_SUITE_SECOND_RUNS_H
#define TESTER_SUITE_SECOND_RUNS_H

#include "tester/run/process/runner.h"
#include "tester/suite/suite.h"

/* The job that repeats a run which has ended. */
struct runner_job suite_job(const struct suite *suite,
                            const struct lab_test *test,
                            const struct outcome *outcome);

/* The first test with a failure; NULL: there is none. */
const struct tally *suite_first_failed(const struct suite *suite);

/* A test has ended: diagnose the failure and the warning that are printed. */
void suite_diagnose(const struct suite *suite, const struct tally *result);

/* For `raftlab replay` without arguments, remember the failure that was printed
 * first. If there is none, a run that broke a safety rule takes its place, and
 * is to fail when it is repeated. A lab's folder keeps one of each test. */
void suite_remember_failure(const struct suite *suite);

#endif
