/* old_batch.h - reads the folder of a batch of any release, for the importer.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk, and writes
 * nothing. Functions that return false or NULL have printed why. */
#ifndef TESTER_GRADE_TERM_OLD_BATCH_H
#define TESTER_GRADE_TERM_OLD_BATCH_H

#include "tester/grade/term/term.h"
#include "tester/util/hash.h"

struct old_batch {
    const char *folder; /* borrowed */
    json_t *command;    /* class/out_folder.h; NULL before version 0.3 */
    json_t *results;    /* class/results.h */
    json_t *rubric;     /* the kept one; NULL in version 0.1 */
    json_t *report;     /* any that has tests */
    struct due *due;    /* the deadline that it is */
};

/* Free the batch in any case. */
[[nodiscard]] bool old_batch_open(struct old_batch *batch,
                                  const struct term *term, const char *folder);
void old_batch_free(struct old_batch *batch);

/* Has it recorded its corrections, as from 0.9 on; its extensions, as from 0.8?
 */
bool old_batch_has_record(const struct old_batch *batch);
bool old_batch_has_extensions(const struct old_batch *batch);

/* The hash by which the batch in a folder is known, wherever that lies. */
struct hash old_batch_mark(const char *folder);

/* Where a file that it has named lies now, for the caller to free. NULL: it is
 * gone, or the path is NULL; nothing is printed. */
char *old_batch_find(const struct old_batch *batch, const char *path);

#endif
