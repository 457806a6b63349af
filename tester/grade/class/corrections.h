/* corrections.h - reads the staff's corrections into the standings of a roster.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. The columns:
 * docs/deadlines.md.
 *
 * The rows of one file all count. Files may overlap, as when one is a copy of
 * another with more rows, so what several files say about the same person, part
 * and reason counts once, and must be the same. */
#ifndef TESTER_GRADE_CLASS_CORRECTIONS_H
#define TESTER_GRADE_CLASS_CORRECTIONS_H

#include "tester/grade/class/staff_rows.h"

/* Read all files of --corrections. False: a line says which row is wrong. */
[[nodiscard]] bool corrections_read(const struct staff_tables *tables);

/* For another table with their columns. The first function adds the current row
 * to r->collected, as one about r->part and r->tests. The second applies that
 * list. False: likewise. */
[[nodiscard]] bool corrections_collect(struct reading *r);
[[nodiscard]] bool corrections_apply(const json_t *collected);

/* Does no row of that list repeat the points and the reason of another? False:
 * likewise. */
[[nodiscard]] bool corrections_differ(const json_t *collected);

/* How many "tests" two corrections have in common. */
size_t corrections_shared_tests(const json_t *one, const json_t *other);

#endif
