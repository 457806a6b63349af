/* import_book.h - adds a batch's grade book to the record.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_TERM_IMPORT_BOOK_H
#define TESTER_GRADE_TERM_IMPORT_BOOK_H

#include "tester/grade/term/old_batch.h"

/* Call it after import_batch() for all batches of the deadline. False: a line
 * says what is wrong. */
bool import_book(const struct term *term, const struct old_batch *batch);

#endif
