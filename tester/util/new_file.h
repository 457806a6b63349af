/* new_file.h - a file that appears when it is complete, or not at all.
 * Layer: tester/util.
 *
 * It is written under another name in the same folder, ".NAME.raftlab0", and
 * renamed at the end: whatever ends this program, its path has the old file or
 * all of the new one. The writer holds a lock on that name, so the next program
 * that writes to the same path sees what a killed one has left, and removes it.
 * Special files (/dev/stdout, a pipe) are written directly. */
#ifndef TESTER_UTIL_NEW_FILE_H
#define TESTER_UTIL_NEW_FILE_H

#include <stdio.h>

#include "base/error.h"

struct new_file {
    FILE *stream;           /* to write to; NULL: not open */
    char *path, *temporary; /* temporary NULL: path is no regular file */
    struct new_file *next;  /* of those that are open */
};

/* Begin. A file that is replaced keeps its mode, and links are followed. On
 * LAB_EIO errno says why it cannot be written, and file holds nothing. The
 * struct may not move until it is kept or dropped. */
enum lab_err new_file_open(struct new_file *file, const char *path);

/* Close each file that this process begins from now on to other accounts,
 * whatever the mode of the one that it replaces. */
void new_file_make_private(void);

/* Give it its name. On LAB_EIO errno says why that failed, and the old file is
 * still there. Afterwards file holds nothing in either case. */
enum lab_err new_file_keep(struct new_file *file);

/* Copy all of another file into it, then keep it. */
enum lab_err new_file_keep_copy(struct new_file *file, FILE *from);

/* Write a document with sorted keys and these further flags of json_dumpf(),
 * then keep the file. */
struct json_t;
enum lab_err new_file_keep_json(struct new_file *file,
                                const struct json_t *json, size_t flags);

/* Give up: the old file stays. Nothing happens if it is not open. */
void new_file_drop(struct new_file *file);

/* Call it when a signal ends this process: removes what is not complete.
 * Async-signal-safe. */
void new_file_abandon(void);

#endif
