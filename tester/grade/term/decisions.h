/* decisions.h - reads the term's one table of extensions and corrections.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The columns: docs/deadlines.md. */
#ifndef TESTER_GRADE_TERM_DECISIONS_H
#define TESTER_GRADE_TERM_DECISIONS_H

#include "tester/grade/class/staff_tables.h"
#include "tester/grade/term/term.h"

/* In the column "part": all deadlines of the lab, or the total of this one. */
#define DECISIONS_ALL   "all"
#define DECISIONS_TOTAL "total"

/* Check the headings and the deadline of each row, and say which rows wait. */
bool decisions_check(const struct term *term);

/* Enter the rows of one deadline into the standings. `earlier` lists the
 * deadlines before it as they were graded, and `lab` is the whole rubric. */
bool decisions_read(const struct term *term, const struct due *due,
                    const struct staff_tables *tables, const json_t *earlier,
                    const struct rubric *lab);

#endif
