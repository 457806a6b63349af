/* grading.h - grades one submission, from its path to its files.
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_GRADING_H
#define TESTER_GRADE_GRADING_H

#include "tester/grade/terms.h"

/* Grade --impl, print the sheet, and write --report and --out, where
 * report.json appears last. Returns the report, which the caller owns. NULL:
 * there is no grade, and a line says why. */
json_t *grading_run(struct terms *terms, time_t submitted);

/* The exit status for that result. */
int grading_status(const json_t *report);

#endif
