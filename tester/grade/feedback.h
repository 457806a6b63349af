/* feedback.h - the part of a report that a student may see.
 * Layer: tester/grade. All files for students are made of this and of nothing
 * else (formats.h), so here is the one place that decides what they learn. */
#ifndef TESTER_GRADE_FEEDBACK_H
#define TESTER_GRADE_FEEDBACK_H

#include <jansson.h>
#include <stdbool.h>

/* The caller owns the result. names_files: it will lie beside the pictures and
 * cases, so it may refer to them. */
json_t *feedback_of(const json_t *report, bool names_files);

/* Lines about the whole submission, for the caller to free. */
char *feedback_summary(const json_t *report);

/* Likewise, all that is said about a refused submission. */
char *feedback_of_refusal(const json_t *report);

/* How many bytes of a failure's "message" come before its commands. */
size_t feedback_body_length(const json_t *failure);

#endif
