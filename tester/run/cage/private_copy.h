/* private_copy.h - the only sources and headers that a caged compiler can read.
 * Layer: tester/run/cage. For the main thread only; blocks on the disk.
 *
 * A Landlock rule belongs to an inode. It grants nothing on a file system that
 * makes a new inode for each lookup, such as 9p, through which Docker shares a
 * Windows folder. So the compiler reads no file where it lies, but a copy in a
 * new temporary folder. There each file keeps its whole absolute path below one
 * prefix, so relative includes find what they would find among the originals,
 * and removing the prefix gives the path that the user knows.
 *
 * All paths are absolute and have no "..". After a failure, one line has said
 * why. */
#ifndef TESTER_RUN_CAGE_PRIVATE_COPY_H
#define TESTER_RUN_CAGE_PRIVATE_COPY_H

#include <stdbool.h>

#include "base/bytes.h"

struct private_copy {
    char *scratch; /* holds the other two; only its owner may enter it */
    char *prefix;  /* of every copy's path; the compiler may only read there */
    char *output;  /* for a compiler to write to; exists only while one runs */
};

/* Begin an empty copy. Close it in any case, which removes all of it. */
bool private_copy_open(struct private_copy *copy);
void private_copy_close(struct private_copy *copy);

/* Copy a regular file. A symbolic link is refused. */
bool private_copy_add(const struct private_copy *copy, const char *path);

/* Add a file that has no original. */
bool private_copy_write(const struct private_copy *copy, const char *path,
                        struct bytes content);

/* Where the copy of a file or folder is, for the caller to free. */
char *private_copy_path(const struct private_copy *copy, const char *path);

/* Make a compiler's messages name the originals, in place. */
void private_copy_name_originals(const struct private_copy *copy, char *text);

#endif
