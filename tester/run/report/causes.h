/* causes.h - groups the failures of a suite by their cause.
 * Layer: tester/run/report. One mistake often fails many tests. Failures have
 * the same cause if they break the same rule, or stop at the same place in the
 * code. */
#ifndef TESTER_RUN_REPORT_CAUSES_H
#define TESTER_RUN_REPORT_CAUSES_H

#include "tester/run/report/results.h"

/* The first earlier test whose failure has the same cause;
 * NULL: there is none. */
const struct tally *cause_shown_before(const struct results *results,
                                       const struct tally *result);

/* For the end of a suite: a line for each cause, if tests failed together. */
void causes_print(const struct results *results);

/* Has the run failed, rather than passed or stayed undecided? */
bool cause_exists(const struct outcome *outcome);

#endif
