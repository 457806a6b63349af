/* person_rows.h - gives each person of a deadline a row, a score and feedback.
 * Layer: tester/grade/term. Not thread-safe; prints remarks. */
#ifndef TESTER_GRADE_TERM_PERSON_ROWS_H
#define TESTER_GRADE_TERM_PERSON_ROWS_H

#include "tester/grade/class/batch.h"
#include "tester/grade/term/tally.h"

/* After batch_grade(), add the class's "people" (class/outputs.h), and enter
 * their scores into the tally. Whoever has no upload, or a standing that
 * differs from their team's, gets a name for their own `feedback`. */
void person_rows_add(struct batch *batch, struct tally *tally);

/* Write that feedback into the batch's `out`, which blocks on the disk. False:
 * a line says why that failed. */
[[nodiscard]] bool person_rows_write_feedback(const struct batch *batch);

#endif
