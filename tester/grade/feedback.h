/* feedback.h - the part of a report that a student may see.
 * Layer: tester/grade. All files for students are made of this and of nothing
 * else (formats.h), so here is the one place that decides what they learn. */
#ifndef TESTER_GRADE_FEEDBACK_H
#define TESTER_GRADE_FEEDBACK_H

#include "tester/grade/sheet.h"

/* The caller owns the result. names_files: it will lie beside the pictures and
 * cases, so it may refer to them. */
json_t *feedback_of(const json_t *report, bool names_files);

/* The same for a platform that shows each result at its own time, given the
 * sheet that the report was made of. Nothing that it shows depends on a result
 * that it shows later:
 *
 *   - The "visibility" of a row is that of rubric_shown().
 *   - A row has no points if later tests decide whether it is excused.
 *   - Unless all rows are visible, "output" says nothing about results. Those
 *     lines go to "summary", which has its own "visibility" and "output".
 *
 * Such a platform must withhold the score while it withholds any row. */
json_t *feedback_in_stages(const struct sheet *sheet, const json_t *report);

/* Lines about the whole submission, for the caller to free. */
char *feedback_summary(const json_t *report);

/* Likewise, all that is said to somebody for whom no test has run, given a
 * report with only "title", "max_score", "problem" and their corrections. */
char *feedback_of_absence(const json_t *report);

/* Likewise, all that is said about a refused submission. */
char *feedback_of_refusal(const json_t *report);

/* As feedback_in_stages(), for a platform that shows no score as 0 points. */
json_t *feedback_of_refusal_in_stages(const json_t *report);

/* How many bytes of a failure's "message" come before its commands. */
size_t feedback_body_length(const json_t *failure);

#endif
