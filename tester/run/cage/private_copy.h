/* private_copy.h - the only sources and headers that a caged compiler can read.
 * Layer: tester/run/cage. For the main thread only; blocks on the disk.
 *
 * A Landlock rule belongs to an inode. It grants nothing on a file system that
 * makes a new inode for each lookup, such as 9p, through which Docker shares a
 * Windows folder. So the compiler reads no file where it lies, but a copy in a
 * new temporary folder. There each file keeps its whole absolute path, so that
 * relative includes find what they would find among the originals.
 *
 * The compiler is not told that folder's random name, which the sanitizers
 * would write into the plug-in despite -ffile-prefix-map. It reaches the copy
 * by a link in the folder where it runs.
 *
 * A `path` is that of an original: it is absolute and has no "..". After a
 * failure, one line has said why. */
#ifndef TESTER_RUN_CAGE_PRIVATE_COPY_H
#define TESTER_RUN_CAGE_PRIVATE_COPY_H

#include "base/bytes.h"

/* The name of that link. Followed by a path, it names the file's copy. */
#define PRIVATE_COPY_LINK ".raftlab-copy"

struct private_copy {
    char *scratch; /* holds the others; only its owner may enter it */
    char *files;   /* all copies; the compiler may only read there */
    char *start;   /* the folder among them in which the compiler runs */
    char *output;  /* for a compiler to write to; exists only while one runs */
};

/* Begin an empty copy, for a compiler that is to run in the copy of `folder`.
 * Close it in any case, which removes all of it. */
[[nodiscard]] bool private_copy_open(struct private_copy *copy,
                                     const char *folder);
void private_copy_close(struct private_copy *copy);

/* Copy a regular file. A symbolic link is refused. */
[[nodiscard]] bool private_copy_add(const struct private_copy *copy,
                                    const char *path);

/* Add a file that has no original. */
[[nodiscard]] bool private_copy_write(const struct private_copy *copy,
                                      const char *path, struct bytes content);

/* Read a regular file in `output`, and follow no link. The caller frees the
 * content in any case. False: errno says why, and nothing was printed. */
[[nodiscard]] bool private_copy_read_output(const struct private_copy *copy,
                                            const char *name,
                                            struct bytes *content);

/* Make a compiler's messages name the originals, in place. */
void private_copy_name_originals(const struct private_copy *copy, char *text);

#endif
