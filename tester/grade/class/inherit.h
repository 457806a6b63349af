/* inherit.h - gives the standings of a roster what the term's earlier deadlines
 * mean for them.
 * Layer: tester/grade/class. Not thread-safe; prints remarks, and cannot fail.
 *
 * Call these in this order, once the class lists have been read. */
#ifndef TESTER_GRADE_CLASS_INHERIT_H
#define TESTER_GRADE_CLASS_INHERIT_H

#include "tester/grade/class/earlier_uploads.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/class/term.h"

/* Let the staff's tables name a person as an earlier deadline did. Those whom
 * the class lacks become the tables' `others`. */
void inherit_aliases(const struct staff_tables *tables, struct term *term);

/* While those are read: the grades in this file supply the times of a part, or
 * with NULL the free days, in place of any that were given so far. */
void inherit_in_place(const struct staff_tables *tables, struct term *term,
                      size_t deadline, const char *part);

/* Afterwards, enter the class into the record. Then give each standing its
 * "uploads", "teams" and the corrections of its parts (standing.h). A member of
 * a team whose own past differs also gets a standing of their own. */
void inherit_term(const struct staff_tables *tables, struct term *term,
                  const struct options *options);

#endif
