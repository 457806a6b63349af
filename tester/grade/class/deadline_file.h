/* deadline_file.h - the file that holds one deadline (deadline.h).
 * Layer: tester/grade/class. Not thread-safe. The format:
 * tester/grade/README.md, "The record of a term". */
#ifndef TESTER_GRADE_CLASS_DEADLINE_FILE_H
#define TESTER_GRADE_CLASS_DEADLINE_FILE_H

#include <jansson.h>

#include "base/bytes.h"

#define DEADLINE_FORMAT   "raftlab-term/2"
#define DEADLINE_OF_BATCH ".term.json"

enum { DEADLINE_ERROR_BYTES = 256 };

/* Return the deadline, which the caller owns. Each known member has its type
 * and range, and each submission has an upload. Of the list in version 1, it is
 * the last. NULL: error says what is wrong. */
json_t *deadline_file_parse(struct bytes text,
                            char error[DEADLINE_ERROR_BYTES]);

/* The same for a file, on which it blocks. NULL: a line says why, and ends with
 * the advice. If that is NULL, nothing is printed. */
json_t *deadline_file_read(const char *folder, const char *name,
                           const char *advice);

/* Replace that file atomically. False: a line says why the old one remains. */
[[nodiscard]] bool deadline_file_write(const char *folder, const char *name,
                                       json_t *deadline);

/* Is it an object, and has each member that it has the type that a deadline's
 * has? */
bool deadline_file_has_types(json_t *deadline);

#endif
