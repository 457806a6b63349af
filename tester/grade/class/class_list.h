/* class_list.h - joins a list of the class with its submissions.
 * Layer: tester/grade/class. Not thread-safe; may read submissions. */
#ifndef TESTER_GRADE_CLASS_CLASS_LIST_H
#define TESTER_GRADE_CLASS_CLASS_LIST_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"

/* Find or add the person of each row, and give the members of a team its
 * submission. `scores` is the column for them if this is a grade book, in which
 * people then remember their row; otherwise it is -1. False: a line says what
 * is wrong. */
[[nodiscard]] bool class_list_merge(struct roster *roster, struct table *table,
                                    int scores);

/* The platform that exported this table, or LAYOUT_PLAIN. */
enum layout class_list_origin(const struct table *table);

/* Canvas heads an assignment "Lab 2 (4711)". Its totals have no such number. */
bool class_list_is_assignment(const char *heading);

/* Is this row of a Canvas export the one that holds the points possible? */
bool class_list_is_maximum(const struct table *table, size_t row);

#endif
