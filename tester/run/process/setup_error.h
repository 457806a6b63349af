/* setup_error.h - why the machine could not start or cage a run.
 * Layer: tester/run/process. One thread. */
#ifndef TESTER_RUN_PROCESS_SETUP_ERROR_H
#define TESTER_RUN_PROCESS_SETUP_ERROR_H

#include <errno.h>

/* The errno of runner_run() when setup_error() has the reason. */
#define SETUP_ERRNO ENOTRECOVERABLE

/* Keep the first line of a child's output as the reason, and set errno. */
void setup_error_keep(const char *output);

/* The reason that was kept last, safe to print. */
const char *setup_error(void);

/* Why runner_run() has failed with this errno. */
const char *runs_error(int error);

/* Print why runner_run() has failed with this errno. */
void complain_of_runs(int error);

#endif
