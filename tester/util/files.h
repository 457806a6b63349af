/* files.h - a set of files in memory, and whole files on disk.
 * Layer: tester/util. */
#ifndef TESTER_UTIL_FILES_H
#define TESTER_UTIL_FILES_H

#include <dirent.h>
#include <jansson.h>

#include "base/bytes.h"

struct file {
    char *name;
    struct bytes content;
};

struct files {
    struct file *at;
    size_t count, bytes;
};

/* Add copies. A zero follows the content, so that a text is a string. */
void files_add(struct files *files, const char *name, struct bytes content);
void files_remove(struct files *files, size_t index);
void files_free(struct files *files);

/* NULL: there is no such file. */
const char *files_text(const struct files *files, const char *name);

bool file_exists(const char *folder, const char *name);

/* Do both paths exist, and lead to one file? */
bool file_is_same(const char *one, const char *other);

/* Is this file or folder closed to accounts outside its group, by its own mode
 * or by that of a folder above it? False if it does not exist. */
bool file_is_private(const char *path);

/* Read a regular file of at most `most` bytes, for the caller to free. False:
 * errno says why not. */
bool file_read(const char *path, size_t most, struct bytes *content);

/* The JSON in a regular file, for the caller to release, or NULL. */
json_t *file_json(const char *path);

/* Does a text file contain the phrase, in any case of letters, and with either
 * spaces or underscores between its words? False if it cannot be read. */
bool file_mentions(const char *path, const char *phrase);

/* What a format writes, for the caller to free. */
struct bytes bytes_formatted(void (*format)(const json_t *, FILE *),
                             const json_t *json);

struct listing {
    char *path;
    struct dirent **entries; /* sorted, without "." and ".." */
    int count;               /* -1: errno says why the folder cannot be read */
};

/* List a folder. The listing takes over the path, which is on the heap. */
struct listing listing_of(char *path);
void listing_free(struct listing *listing);

/* The count that a listing of the folder would have. */
int folder_count(const char *path);

/* The line of the last write or move below that has failed in this process,
 * borrowed until the next one fails; NULL if none has. */
const char *file_last_failure(void);

/* The others print a line if they fail. */

/* The file appears complete or not at all. */
bool file_replace(const char *path, struct bytes content);

/* The same for folder/name, whose folders are made. */
bool file_write(const char *folder, const char *name, struct bytes content);
bool file_format(const char *folder, const char *name,
                 void (*format)(const json_t *, FILE *), const json_t *json);

/* Make a folder that is closed to other accounts, unless it exists, and wait
 * until no other process holds it. Returns the descriptor that holds it, or -1.
 */
int folder_hold(const char *path);

/* Rename a file or a folder; the folders of its new path are made. */
bool file_move(const char *from, const char *to);

/* Make a copy as folder/name; its folders are made. */
bool file_copy(const char *from, const char *folder, const char *name);

/* The same, but a hard link will do. */
bool file_duplicate(const char *from, const char *folder, const char *name);

/* The same for each file below a folder that is not hidden, into another. A
 * folder that does not exist is an empty one. */
bool folder_duplicate(const char *from, const char *to);

/* Make a new folder such as $TMPDIR/raftlab-PURPOSE.a1B2c3, and return its
 * path for the caller to free, or NULL. */
char *folder_temporary(const char *purpose);

/* Remove the files of a folder whose names match a pattern. */
void folder_clear(const char *folder, const char *pattern);

#endif
