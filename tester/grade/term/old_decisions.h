/* old_decisions.h - moves the decisions of imported batches into one table.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_TERM_OLD_DECISIONS_H
#define TESTER_GRADE_TERM_OLD_DECISIONS_H

#include <jansson.h>
#include <stdio.h>

#include "tester/run/rubric/course.h"

/* Take the extensions and corrections out of a deadline (class/deadline.h), and
 * write them as rows under these headings. `seen` is an object that begins
 * empty for each lab, by which a row that a later batch repeats counts once. */
#define OLD_DECISIONS_HEADINGS                                                 \
    DECISIONS_HEADINGS ",part,late days,student,submission"
void old_decisions_move(json_t *deadline, json_t *seen, FILE *to);

#endif
