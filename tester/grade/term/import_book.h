/* import_book.h - adds the grade book of imported batches to the record.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_TERM_IMPORT_BOOK_H
#define TESTER_GRADE_TERM_IMPORT_BOOK_H

#include "tester/grade/term/old_batch.h"

/* Join the books of those batches that belong to this deadline, after
 * import_batch() for each of them. False: a line says what is wrong. */
[[nodiscard]] bool import_book(const struct term *term, const struct due *due,
                               const struct old_batch *all, size_t count);

#endif
