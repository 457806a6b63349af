/* fresh.h - runs a job in a freshly executed process, for --verify.
 * Layer: tester/suite. */
#ifndef TESTER_SUITE_FRESH_H
#define TESTER_SUITE_FRESH_H

#include "tester/run/process/runner.h"

/* Replace this child of a runner by a fresh process that runs the job with the
 * plug-in at this path. */
_Noreturn void fresh_execute(const struct runner_job *job,
                             const char *impl_path);

/* A run as one argument of a command line; the caller frees it. */
char *fresh_pack(const struct lab_run *run);

/* Read "raftlab WORD PLUG-IN TEST PACKED" into *run, and open the plug-in for
 * the rest of the process. NULL: that failed, and one line says why. */
const struct lab_test *fresh_unpack(int argc, char **argv, struct lab_run *run);

/* The main function of that process, "raftlab run-fresh ...". Not for users. */
#define FRESH_NAME "run-fresh"
_Noreturn void fresh_main(int argc, char **argv);

#endif
