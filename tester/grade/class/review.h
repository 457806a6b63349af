/* review.h - finds what the staff should see before they publish the grades.
 * Layer: tester/grade/class. Not thread-safe. It adds remarks (remarks.h), and
 * so prints them. */
#ifndef TESTER_GRADE_CLASS_REVIEW_H
#define TESTER_GRADE_CLASS_REVIEW_H

#include "tester/grade/class/records.h"

/* The class (outputs.h) has all of its rows, and the grade book all scores.
 * `out` is the folder of the batch. Everything is borrowed. */
void review_class(const json_t *class, const struct records *records,
                  const char *out);

/* Only name those who have handed in nothing. */
void review_missing(const struct roster *roster);

#endif
