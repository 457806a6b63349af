/* import_batch.h - adds one batch to the record that an import is making.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. It needs the
 * program of the lab. Functions that return false have printed why. */
#ifndef TESTER_GRADE_TERM_IMPORT_BATCH_H
#define TESTER_GRADE_TERM_IMPORT_BATCH_H

#include "tester/grade/term/old_batch.h"

/* Copy its reports, rubrics, programs and sources, and add its class to the
 * `recorded` of its deadline, which is made if need be. The standings there
 * still have the staff's decisions. */
[[nodiscard]] bool import_batch(const struct term *term,
                                const struct old_batch *batch);

#endif
