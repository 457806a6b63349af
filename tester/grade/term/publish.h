/* publish.h - writes the folder of a deadline in grades/.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why.
 *
 * All files there are derived, and those of the reports are hard links into the
 * record where the file system has them. So the folder may be deleted. */
#ifndef TESTER_GRADE_TERM_PUBLISH_H
#define TESTER_GRADE_TERM_PUBLISH_H

#include "tester/grade/class/batch.h"
#include "tester/grade/term/term.h"

/* The path of that folder, for the caller to free. */
char *publish_folder(const struct term *term, const struct due *due);

/* Would the deadlines replace only folders that a term has written? */
bool publish_is_possible(const struct term *term);

/* Bring the batch's `out` up to date, if it is not. */
[[nodiscard]] bool publish(struct batch *batch);

/* Remove the folders of the deadlines that the term no longer has. */
void publish_withdraw_others(const struct term *term);

#endif
