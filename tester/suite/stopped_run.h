/* stopped_run.h - the run that was under way when a test's time was used up.
 * Layer: tester/suite. Between them, these functions call the style's
 * test_stopped() at most once. Neither waits. */
#ifndef TESTER_SUITE_STOPPED_RUN_H
#define TESTER_SUITE_STOPPED_RUN_H

#include "tester/suite/suite.h"

/* For the runner's stopped(). The context is the suite. */
void stopped_run_describe(const struct runner_job *job,
                          const struct verdict *verdict, void *context);

/* If no run could describe itself, name the first seed that has not ended. */
void stopped_run_name(struct suite *suite);

#endif
