/* inherit.h - gives the standings of a roster what the term's other deadlines
 * mean for them.
 * Layer: tester/grade/class. Not thread-safe; prints remarks. A single batch is
 * a term of one deadline. */
#ifndef TESTER_GRADE_CLASS_INHERIT_H
#define TESTER_GRADE_CLASS_INHERIT_H

#include "tester/grade/class/staff_tables.h"

/* Let the staff's decisions name a person as any deadline does. `all` lists
 * those, and the class is that of the one at `now`. People whom it lacks become
 * the tables' `others`. But unless a grade book lists the class, those from
 * earlier deadlines of the lab join it. */
void inherit_aliases(const struct staff_tables *tables, const json_t *all,
                     size_t now);

/* After the decisions, enter the class into the last of these deadlines. Then
 * give each standing its "uploads", "teams" and the corrections of its parts
 * (standing.h). A member of a team whose own past differs also gets a standing
 * of their own. False: a line says which corrections contradict each other. */
bool inherit_term(const struct staff_tables *tables, const json_t *deadlines);

#endif
