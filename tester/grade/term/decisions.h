/* decisions.h - reads the term's one table of extensions and corrections.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The columns: docs/deadlines.md. */
#ifndef TESTER_GRADE_TERM_DECISIONS_H
#define TESTER_GRADE_TERM_DECISIONS_H

#include "tester/grade/class/staff_rows.h"
#include "tester/grade/term/grants.h"

/* In the column "part": all deadlines of the lab, or the total of this one. */
#define DECISIONS_ALL   "all"
#define DECISIONS_TOTAL "total"

#define HEADINGS_OF_GRANTS  "until " HEADINGS_OF_DAYS " " HEADINGS_OF_LATE_DAYS
#define HEADINGS_OF_AMOUNTS "points score accept"

#define DECISIONS_ADVICE                                                       \
    "Restore it from a backup or from git. To withdraw every decision, leave " \
    "only this row of headings in it: " DECISIONS_HEADINGS

/* These two print nothing. The second asks whether a row has a cell filled in
 * under one of these headings, or with NULL under any. */
bool decisions_exist(const struct term *term);
bool decisions_have_cell(const struct table *table, size_t row,
                         const char *headings);

/* Check the headings and the deadline of each row, and say which rows wait. */
[[nodiscard]] bool decisions_check(const struct term *term, bool *has_rows);

/* Enter the corrections of one deadline into its standings. Add its extensions
 * and free days to the grants, for its people on that page of the scorebook. */
[[nodiscard]] bool decisions_read(const struct term *term,
                                  const struct due *due,
                                  const struct staff_tables *tables,
                                  size_t page, struct grants *grants);

#endif
