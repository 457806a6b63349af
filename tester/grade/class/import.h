/* import.h - recovers a deadline (deadline.h) from the outputs of a batch that
 * kept no record, as none did up to version 0.8.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_IMPORT_H
#define TESTER_GRADE_CLASS_IMPORT_H

#include <jansson.h>

#include "tester/grade/class/table_text.h"
#include "tester/util/timestamp.h"

/* `folder` is that of the batch, or NULL if its grades.csv has been copied out
 * of it. The caller owns the result. NULL: a line says what is wrong. */
json_t *import_deadline(struct table_file grades, const char *folder,
                        struct time_hints hints);

#endif
