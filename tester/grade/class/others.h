/* others.h - people whom a batch knows of, although neither its download nor a
 * list of its class has them.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails.
 *
 * They are at another deadline, or have an empty row in a table of times.
 * A decision about one of them is therefore no typing error. They are kept in a
 * roster of their own, which has no submissions. */
#ifndef TESTER_GRADE_CLASS_OTHERS_H
#define TESTER_GRADE_CLASS_OTHERS_H

#include "tester/grade/class/roster.h"

/* Add a person of the term's record (ids.h), or of a row (matching.h). The
 * first function also serves to add them to a class. */
void others_add_known(struct roster *others, const json_t *known);
void others_add_row(struct roster *others, const json_t *identity);

/* If a row means one of the others, find or add that person in the class, as
 * one who has handed in nothing. Returns their number there, or as
 * matching_find() does, MATCH_NOBODY or MATCH_SEVERAL. */
int others_enrol(const struct roster *others, const json_t *identity,
                 struct roster *class);

#endif
