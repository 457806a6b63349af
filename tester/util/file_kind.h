/* file_kind.h - tells a file of one kind from the user's other files.
 * Layer: tester/util. Any thread; reads the disk. The library for programs uses
 * it too, so it must need no other library. */
#ifndef TESTER_UTIL_FILE_KIND_H
#define TESTER_UTIL_FILE_KIND_H

#include <stdbool.h>

/* A file is of a kind if it passes either test. Each may be NULL. */
struct file_kind {
    const char *name;   /* with its article, as in "a report" */
    const char *begins; /* a pattern of fnmatch() for its first kilobyte */
    bool (*fits)(const char *path); /* gets a regular file */
};

/* Is the path free, or would this kind replace only its own kind there? Prints
 * nothing, and changes no state. */
bool file_kind_may_replace(const struct file_kind *kind, const char *path);

#endif
