/* outbox.h - a folder in grades/, in which a term replaces only its own files.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why.
 *
 * A hidden stamp there has the hashes of the files that the term has written.
 * Any other file is set aside (aside.h), and litter stays where it is. */
#ifndef TESTER_GRADE_TERM_OUTBOX_H
#define TESTER_GRADE_TERM_OUTBOX_H

#include "tester/grade/term/term.h"

#define OUTBOX_STAMP ".derived"

/* The stamp, which the caller owns; NULL if it is missing or damaged. Its
 * "files" are an inventory (grade/inventory.h). Nothing is printed. */
json_t *outbox_stamp(const char *folder);
[[nodiscard]] bool outbox_set_stamp(const char *folder, const json_t *stamp);

/* Has the folder exactly the files of its stamp, and are they all there are to
 * be? Nothing is printed. */
bool outbox_is_whole(const char *folder, const json_t *stamp);

/* Make the folder a copy of `draft`. `stamp` has the caller's own members of
 * the new stamp, and gains the others. */
[[nodiscard]] bool outbox_fill(const struct term *term, const char *folder,
                               const char *draft, json_t *stamp);

/* The same for one file of a folder, whose other entries stay. */
[[nodiscard]] bool outbox_write(const struct term *term, const char *folder,
                                const char *name, struct bytes content);

#endif
