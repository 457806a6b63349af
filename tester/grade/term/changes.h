/* changes.h - lists the people whose scores have changed at a deadline.
 * Layer: tester/grade/term. Not thread-safe; prints remarks. */
#ifndef TESTER_GRADE_TERM_CHANGES_H
#define TESTER_GRADE_TERM_CHANGES_H

#include "tester/grade/class/batch.h"
#include "tester/grade/term/scorebook.h"

/* Compare a page that the batch has scored with what the staff were last told.
 * If the machine has failed on an upload, its result keeps the older `told`. */
void changes_list(const struct scorebook *scorebook, size_t page,
                  const struct batch *batch, const struct tally *last);

#endif
