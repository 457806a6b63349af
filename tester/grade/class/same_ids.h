/* same_ids.h - recognizes a column of ids by its numbers.
 * Layer: tester/grade/class. Not thread-safe; nothing blocks or fails.
 *
 * One student number is Gradescope's "sid", Canvas's "SIS User ID" and Moodle's
 * "ID number", while "ID" means something else on each platform. So the
 * headings do not decide. A column whose numbers agree for most people with an
 * id that the roster has is that id, unless a column that agrees at least as
 * well contradicts it. */
#ifndef TESTER_GRADE_CLASS_SAME_IDS_H
#define TESTER_GRADE_CLASS_SAME_IDS_H

#include "tester/grade/class/roster.h"
#include "tester/grade/class/table.h"

/* Set table->same_ids, unless it has no such column. Call this before
 * matching_identity(). Columns for which `other` is true are left out. */
void same_ids_find(const struct roster *roster, struct table *table,
                   const bool *other);

/* The roster's kind of the id in a column, borrowed; NULL if it is no such one.
 */
const char *same_ids_kind(const struct table *table, size_t column);

/* The identity of a row in the roster's terms, for the caller to release. If
 * the table has such columns, their ids have the roster's kinds, and its other
 * numbers are left out, because they could fit somebody only by chance. */
json_t *same_ids_translate(const struct table *table, json_t *identity);

#endif
