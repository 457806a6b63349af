/* shrunk_files.h - protects the files that a shrunk failure would replace.
 * Layer: tester/debug/shrink. For the main thread; each function uses the disk.
 *
 * A shrunk failure is kept in STEM.json, STEM.tape and STEM.html. The user may
 * have made the first a regression test, and the second may be the only record
 * of a rare failure. Unless the user has chosen the name, both must outlast the
 * next one. */
#ifndef TESTER_DEBUG_SHRINK_SHRUNK_FILES_H
#define TESTER_DEBUG_SHRINK_SHRUNK_FILES_H

#include <limits.h>

/* Claim all three (util/outputs.h). False: one line was printed. */
[[nodiscard]] bool shrunk_files_claim(const char *stem, const char *option);

/* If one of them is an input of the command, change STEM to a free STEM-N. */
void shrunk_files_avoid_inputs(char stem[PATH_MAX]);

/* All zeros is a backup of nothing. */
struct shrunk_backup {
    const char *stem; /* borrowed */
    char copy[PATH_MAX];
};

/* Copy those that exist to a free STEM-N, before they are written. End the
 * backup in any case. False: one line was printed. */
[[nodiscard]] bool shrunk_backup_begin(struct shrunk_backup *backup,
                                       const char *stem);

/* Remove the copies of what has not changed, and print one line if any remain.
 * A picture is kept only with its scenario or tape. */
void shrunk_backup_end(struct shrunk_backup *backup);

#endif
