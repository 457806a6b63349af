/* import_uploads.h - recovers the sources and times of a batch's uploads.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_TERM_IMPORT_UPLOADS_H
#define TESTER_GRADE_TERM_IMPORT_UPLOADS_H

#include "tester/grade/class/staff_tables.h"
#include "tester/grade/term/due_terms.h"
#include "tester/grade/term/old_batch.h"

/* Give each submission the hash in its report, and copy its sources into the
 * record if the batch's download still has that code. False: a line says why
 * that failed. */
[[nodiscard]] bool import_sources(const struct old_batch *batch,
                                  const struct due_terms *own,
                                  struct roster *roster);

/* Leave each submission with only the times that are its own. */
void import_times(const struct term *term, const struct old_batch *batch,
                  const struct staff_tables *tables);

#endif
