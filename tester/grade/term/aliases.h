/* aliases.h - lets a deadline know its people as the other deadlines do.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or fails. */
#ifndef TESTER_GRADE_TERM_ALIASES_H
#define TESTER_GRADE_TERM_ALIASES_H

#include "tester/grade/class/people.h"
#include "tester/grade/class/staff_tables.h"

/* Let the staff's decisions name a person as any deadline does. `people` joins
 * the list `all`, and the class is that of the deadline at `now`. People whom
 * it lacks become the tables' `others`. But unless a grade book lists the
 * class, those from earlier deadlines of the lab join it. */
void aliases_add(const struct staff_tables *tables, const json_t *all,
                 const struct people *people, size_t now);

#endif
