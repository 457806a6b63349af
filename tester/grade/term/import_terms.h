/* import_terms.h - recovers the terms on which a batch has graded.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. It needs the
 * program of the lab. */
#ifndef TESTER_GRADE_TERM_IMPORT_TERMS_H
#define TESTER_GRADE_TERM_IMPORT_TERMS_H

#include "tester/grade/term/old_batch.h"

/* A pinned deadline (due_terms.h) with the batch's seeds and options, and no
 * people yet. The caller owns it. */
json_t *import_terms_deadline(const struct term *term,
                              const struct old_batch *batch);

/* Write the batch's rubric and its scenarios into the deadline's folder of the
 * record. False: a line says why that failed. */
[[nodiscard]] bool import_terms_rubric(const struct term *term,
                                       const struct old_batch *batch,
                                       const char *folder);

#endif
