/* passes.h - what the passes of a scenario file have not tested.
 * Layer: tester/run/report. Thread-safe; only printing blocks.
 *
 * A step counts only if it had no effect in any pass. If a run has failed, that
 * is the result, and these functions have nothing to say. */
#ifndef TESTER_RUN_REPORT_PASSES_H
#define TESTER_RUN_REPORT_PASSES_H

#include "tester/run/report/results.h"

/* Print a line for the checks that were off, and one for each such step: for
 * all of them if verbose, and else for the first few. */
void passes_print_gaps(const struct tally *result, bool verbose);

/* Add the same facts to the test's row of a report. */
void passes_put_gaps(struct json_t *row, const struct tally *result);

#endif
