/* failing_run.h - the failing run that a command line names.
 * Layer: tester/debug/shrink. For the commands that repeat such a run. */
#ifndef TESTER_DEBUG_SHRINK_FAILING_RUN_H
#define TESTER_DEBUG_SHRINK_FAILING_RUN_H

#include "tester/debug/shrink/story.h"

/* The test that a command line names, or else that of the last failure, which
 * then fills in the options. NULL: one line says what is wrong. */
const struct lab_test *failing_run_test(struct options *options,
                                        const char *command);

/* A lab's folder runs tests as a grade does, where a rule that only lab_state()
 * shows to be broken is a warning. If the run passes that way, let such a rule
 * end it, as it would end the last failure. This takes one run, and blocks. */
void failing_run_expose(struct options *options,
                        const struct implementation *impl,
                        const struct lab_test *test);

/* Store a path without its ending. False: one line says that it has another, or
 * that no file can be written there. */
bool failing_run_stem(const char *path, const char *ending,
                      char stem[PATH_MAX]);

/* Choose what interrupt_clock_s() counts, and return the command's limit: the
 * real time of --seconds, or else so much CPU time. */
int failing_run_limit(const struct options *options, int cpu_s);

/* Record the run, print its failure, shrink it, and draw the picture. Returns
 * the exit status. */
int failing_run_shrink(const struct options *options);

/* Print a line if the command line names a tape whose run has another hash. */
void failing_run_compare(uint64_t hash);

#endif
