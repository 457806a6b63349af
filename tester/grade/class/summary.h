/* summary.h - the little of a report that the outputs for a class need.
 * Layer: tester/grade/class. Thread-safe; nothing blocks. */
#ifndef TESTER_GRADE_CLASS_SUMMARY_H
#define TESTER_GRADE_CLASS_SUMMARY_H

#include <jansson.h>

/* Between the items of a cell of grades.csv, such as the members of a team. */
#define SUMMARY_SEPARATOR "; "
#define NOT_PASSED_ALL    "all tests"

/* The caller owns the result. It has the report's totals and parts, and:
 *
 *     note      one line for the CSV
 *     for_staff  much was not tested, or its servers may share memory
 *     alternative  a file that the student may have meant instead
 *     not_passed  the tests whose runs earned nothing, or NOT_PASSED_ALL
 *     failed    for each test that failed, its mistake or the rule that it
 * broke
 *
 * It also has the members of troubles.h. */
json_t *summary_of(const json_t *report);

/* Append an item to such a cell, which is a member of an object. */
void summary_add_item(json_t *object, const char *member, const char *text);

#endif
