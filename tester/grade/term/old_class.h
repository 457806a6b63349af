/* old_class.h - recovers who handed in what from a batch's files.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk, and writes
 * nothing. */
#ifndef TESTER_GRADE_TERM_OLD_CLASS_H
#define TESTER_GRADE_TERM_OLD_CLASS_H

#include "tester/grade/term/old_batch.h"

/* Its "people" and "uploads" (class/deadline.h), with all that it has recorded
 * of the staff's decisions. The caller owns the result. NULL: a line says what
 * is wrong. */
json_t *old_class_read(const struct old_batch *batch);

#endif
