/* old_tables.h - reads the decisions that a batch did not record.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk, and writes
 * nothing. */
#ifndef TESTER_GRADE_TERM_OLD_TABLES_H
#define TESTER_GRADE_TERM_OLD_TABLES_H

#include "tester/grade/class/staff_tables.h"
#include "tester/grade/term/old_batch.h"

/* Enter them into the standings from the files that the batch has named or
 * copied. False: a line says what is wrong. */
[[nodiscard]] bool old_tables_read(const struct old_batch *batch,
                                   struct staff_tables tables);

#endif
