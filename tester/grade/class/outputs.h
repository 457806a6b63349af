/* outputs.h - the grades of a class, as CSV and as pages.
 * Layer: tester/grade/class. Thread-safe; errors are left in the stream.
 *
 * A class is the report of a blank sheet, which gives the columns, with a list
 * "submissions" of summaries (summary.h). Each of those also has "submission",
 * "submitted", and the "name" and "id" of its people. The class also
 * has the list of "remarks" (remarks.h), and in a term its "deadline".
 * The list "uploads" leaves out the rows that merely stand for a person, such
 * as one who has handed in nothing.
 *
 * In a term, its tables show the list "people" instead. That has such a row for
 * each person, with the points of their "corrections", and the "adjustment" by
 * the cap, by scaling and by rounding. */
#ifndef TESTER_GRADE_CLASS_OUTPUTS_H
#define TESTER_GRADE_CLASS_OUTPUTS_H

#include <jansson.h>

/* One cell of CSV that no spreadsheet executes, and what follows it. */
void outputs_field(const char *text, const char *end, FILE *to);

/* The rows of its tables, borrowed. */
const json_t *outputs_rows(const json_t *class);

void outputs_csv(const json_t *class, FILE *to);
void outputs_page(const json_t *class, FILE *to);

/* A page without names, hidden tests, or any text that a student has chosen. */
void outputs_lecture(const json_t *class, FILE *to);

#endif
