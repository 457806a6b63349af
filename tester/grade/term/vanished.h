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

/* Remember that the table of decisions has rows. */
[[nodiscard]] bool vanished_note_decisions(const struct term *term);

/* Enter the tables that it has in uploads/ into a deadline for the record. */
void vanished_note_tables(const struct due *due, json_t *deadline);

#endif
