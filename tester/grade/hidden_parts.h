/* hidden_parts.h - takes the names of hidden parts out of a report.
 * Layer: tester/grade. Thread-safe; nothing blocks or fails.
 *
 * A part's name, such as "stale-candidate", may tell what its tests do. So a
 * student learns it only from a report that has a visible test of that part. */
#ifndef TESTER_GRADE_HIDDEN_PARTS_H
#define TESTER_GRADE_HIDDEN_PARTS_H

#include <jansson.h>

/* A copy whose tests and corrections have "(not shown)" for every other part.
 * The caller owns it. It shares its remaining members with the report. */
json_t *hidden_parts_removed(const json_t *report);

#endif
