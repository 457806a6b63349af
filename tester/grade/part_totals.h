/* part_totals.h - the points of a grade by the parts of the lab's text.
 * Layer: tester/grade. Thread-safe; nothing blocks.
 *
 * A rubric groups its further tests by kind, such as "strict", but a student
 * works part by part. So each of them counts under the part at whose
 * deadline it earns its points (due_tests.h). */
#ifndef TESTER_GRADE_PART_TOTALS_H
#define TESTER_GRADE_PART_TOTALS_H

#include "tester/run/rubric/rubric.h"

/* A list like the "parts" of a report on this rubric, which the caller owns.
 * Each has "name", "points" and "points_earned". If it has "further" tests,
 * that member and "basic" have these two numbers as well. */
json_t *part_totals(const struct rubric *rubric, const json_t *report);

#endif
