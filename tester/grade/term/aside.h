/* aside.h - keeps the files that a term would otherwise delete or replace,
 * although it cannot tell that they are still its own.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. No preview may call them. */
#ifndef TESTER_GRADE_TERM_ASIDE_H
#define TESTER_GRADE_TERM_ASIDE_H

#include "tester/grade/term/term.h"
#include "tester/grade/terms.h"

#define TERM_ASIDE "set-aside"

/* Move a file or a folder of the course to the same place in the first folder
 * COURSE/set-aside/NUMBER that lacks it, and say so. Its path must begin with
 * that of the course. Nothing happens if it does not exist. */
[[nodiscard]] bool aside_move(const struct term *term, const char *path);

/* Before the intake, do that with each damaged copy of an upload or a grade
 * book that uploads/ may supply again, and with a damaged list of scores. */
[[nodiscard]] bool aside_damaged_copies(const struct term *term);

/* Before a deadline is graded, do that with the copies of its rubric and of
 * this program, unless they are as the grade would write them. */
[[nodiscard]] bool aside_damaged_terms(const struct term *term,
                                       const struct due *due,
                                       const struct terms *terms);

#endif
