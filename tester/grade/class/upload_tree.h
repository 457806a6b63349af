/* upload_tree.h - hashes and copies the files of an upload.
 * Layer: tester/grade/class. Thread-safe; blocks on the disk. The path is that
 * of a folder or of one file. Links below it are not followed, and hidden files
 * are left out, as in a grade. */
#ifndef TESTER_GRADE_CLASS_UPLOAD_TREE_H
#define TESTER_GRADE_CLASS_UPLOAD_TREE_H

#include "tester/util/hash.h"

/* Of all that a grade can read: the sources, the archives, and the names of the
 * other files. A file that cannot be read counts as empty. */
struct hash upload_tree_hash(const char *path);

/* Of the whole content of every file, wherever the path itself leads. */
struct hash upload_tree_hash_all(const char *path);

/* The name that one file has in a copy, for the caller to free; NULL for a
 * folder. */
char *upload_tree_file(const char *path);

/* Replace a folder by one with all that a grade can read. The copy has the same
 * hash, and appears whole or not at all. False: a line says why it does not. */
[[nodiscard]] bool upload_tree_copy(const char *path, const char *folder);

#endif
