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
 * is to fail when it is repeated. */
void suite_remember_failure(const struct suite *suite);

/* ---- Where two runs of a seed diverge, for --verify -----------------------*/

/* Run a job twice more, in a child of this process and by `fresh` (with its
 * context), with traces of every step. Write what differs first to text, so
 * that it continues a sentence; unchanged if the traces cannot be written. */
void divergence_find(const struct runner_job *job, runner_child fresh,
                     void *context, char *text, size_t room);

/* ---- Stories for the failures ---------------------------------------------*/

/* With --explain DIR the first failure of each test gets one. Without it, the
 * first failure of `raftlab test` on a terminal does. */

/* Make the folder of --explain. False: one line says why it cannot be used. */
bool stories_prepare(const struct options *options);

/* A test has ended: give its failure a story and a picture, if one is due. That
 * changes no verdict, even if it goes wrong. */
void stories_add(struct suite *suite, const struct tally *result);

#endif
