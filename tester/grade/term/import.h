/* import.h - turns the folders of batches into the record of a term.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The folders are the names of the command after
 * the course, and are only read.
 *
 * The record and the table of decisions are made in the scratch folder, where
 * term_open() then finds them. They move into the course only at the end. */
#ifndef TESTER_GRADE_TERM_IMPORT_H
#define TESTER_GRADE_TERM_IMPORT_H

#include "tester/grade/term/term.h"

/* Begin both, and add the labs of the batches to a set. It stays empty if the
 * record has been made from these batches already. */
[[nodiscard]] bool import_begin(const struct term *term, json_t *labs);

/* Add the batches of a lab, after those of the earlier labs. It needs the lab's
 * program. */
[[nodiscard]] bool import_lab(const struct term *term, const char *lab);

/* Complete the record. Unless this is a preview, move it into the course. */
[[nodiscard]] bool import_finish(const struct term *term);

#endif
