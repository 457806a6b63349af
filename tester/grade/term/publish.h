/* publish.h - writes the folder of a deadline in grades/.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why.
 *
 * All files there are derived from the record and the decisions, so the folder
 * may be deleted. Its stamp (outbox.h) also has the "revision" of the recorded
 * deadline, and a hash of the "content" from which the files were made. */
#ifndef TESTER_GRADE_TERM_PUBLISH_H
#define TESTER_GRADE_TERM_PUBLISH_H

#include "tester/grade/class/batch.h"
#include "tester/grade/term/term.h"

/* The path of that folder, for the caller to free. */
char *publish_folder(const struct term *term, const struct due *due);

/* Is each such folder a term's, and does the record still have all that it was
 * made from? Call it before the record changes. */
[[nodiscard]] bool publish_prepare(const struct term *term);

/* Bring the batch's `out` up to date, if it is not. */
[[nodiscard]] bool publish(const struct term *term, struct batch *batch,
                           double revision);

#endif
