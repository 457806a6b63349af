/* vanished.h - stops a term whose inputs have vanished, since that is more
 * often an accident than a decision. Layer: tester/grade/term. Not thread-safe;
 * blocks on the disk. Functions that return false have printed why.
 * docs/deadlines.md, "Accidents".
 *
 * The record remembers what there was. Two commands write the same there, so
 * that git can merge their work. */
#ifndef TESTER_GRADE_TERM_VANISHED_H
#define TESTER_GRADE_TERM_VANISHED_H

#include "tester/grade/term/term.h"

/* Are the decisions, the key and the tables in uploads/ still there, and is
 * there no copy of the decisions that might have other rows? */
[[nodiscard]] bool vanished_check(const struct term *term);

/* Once the deadlines have been graded, remember their tables, and whether that
 * of the decisions has rows. No preview may call it. */
[[nodiscard]] bool vanished_remember(const struct term *term,
                                     bool has_decisions);

#endif
