/* old_links.h - follows the links between batches of versions up to 0.9.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk, and writes
 * nothing.
 *
 * A link is --previous, or a grades.csv that was given to --submitted or
 * --extensions. It is only a path, and folders may have moved since. */
#ifndef TESTER_GRADE_TERM_OLD_LINKS_H
#define TESTER_GRADE_TERM_OLD_LINKS_H

#include "tester/grade/term/old_batch.h"

/* Does each link lead to one of these batches, with an earlier deadline? A
 * batch that has also graded later parts first gets the deadline that a link
 * names for it. False: a line says what is missing. */
[[nodiscard]] bool old_links_settle(const struct term *term,
                                    struct old_batch *all, size_t count);

#endif
