/* repeat.h - lets "replay" and "why" repeat the failures of a grade.
 * Layer: tester/grade. Not thread-safe; blocks on the disk. Rows and failures
 * are those of a report on the given terms, and are borrowed. */
#ifndef TESTER_GRADE_REPEAT_H
#define TESTER_GRADE_REPEAT_H

#include "tester/grade/terms.h"

/* The options that repeat a failure of an item on this machine. They borrow
 * from the terms and the failure. */
struct options repeat_options(const struct terms *terms,
                              const struct item *item, const json_t *failure);

/* Make the failure of a row the last failure (last_failure.h). False: the row
 * is NULL, or has none that can be repeated. Grading sources leaves no seed of
 * a closed test outside the reports. */
bool repeat_remember(const struct terms *terms, const json_t *row);

/* The same for the first row of a report for which that is possible. */
void repeat_remember_first(const struct terms *terms, const json_t *report);

/* In a lab's folder, keep one failure of each test. */
void repeat_remember_each(const struct terms *terms, const json_t *rows);

#endif
