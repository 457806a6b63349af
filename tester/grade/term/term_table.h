/* term_table.h - writes grades/term.csv, which has a row for each person.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The columns: docs/deadlines.md. */
#ifndef TESTER_GRADE_TERM_TERM_TABLE_H
#define TESTER_GRADE_TERM_TERM_TABLE_H

#include "tester/grade/term/term.h"

/* Call it once all deadlines have handed over their results. */
[[nodiscard]] bool term_table_write(const struct term *term);

#endif
