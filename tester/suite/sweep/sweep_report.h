/* sweep_report.h - shows the merged results of a sweep, complete or not.
 * Layer: tester/suite/sweep. */
#ifndef TESTER_SUITE_SWEEP_SWEEP_REPORT_H
#define TESTER_SUITE_SWEEP_SWEEP_REPORT_H

#include "tester/run/setup/options.h"
#include "tester/suite/sweep/merge.h"

/* Ask util/outputs.h for the report's file. False: one line was printed. */
bool sweep_report_claim(const struct options *options, const char *folder);

/* Print them, write report.json in the folder (or what --json names), and
 * return the exit status. */
int sweep_report(const struct options *options, const char *folder,
                 const struct merge *merge);

#endif
