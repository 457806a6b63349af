/* stopped_run.h - the run that was under way when a signal ended a suite.
 * Layer: tester/suite. Between them, these functions call the style's
 * test_stopped() at most once. None waits. */
#ifndef TESTER_SUITE_STOPPED_RUN_H
#define TESTER_SUITE_STOPPED_RUN_H

#include "tester/suite/suite.h"

/* Have the runner describe that run. A style without test_stopped() prints it,
 * if the user has been offered that. The runner's context is the suite. */
void stopped_run_watch(struct suite *suite, struct runner_options *options);

/* Call progress_offer_interrupt() if this suite can keep its promise. */
void stopped_run_offer(struct suite *suite, uint64_t done);

/* If no run could describe itself, name the first seed that has not ended. */
void stopped_run_name(struct suite *suite);

#endif
