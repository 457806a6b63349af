/* coverage.h - the situations that the runs of a suite have reached.
 * Layer: tester/run/report. docs/faults.md. */
#ifndef TESTER_RUN_REPORT_COVERAGE_H
#define TESTER_RUN_REPORT_COVERAGE_H

#include "tester/run/report/results.h"

/* Print how many, in one line. each: before it a line for each situation, with
 * its definition and the first run that has reached it, or "never". */
void coverage_print(const struct results *results, bool each);

/* For a report: the number of runs that have reached each, by name. The caller
 * owns the object. */
struct json_t *coverage_json(const struct results *results);

#endif
