/* names.h - what the name of a file in a submission says about it.
 * Layer: tester/run/intake. Thread-safe; nothing blocks. The caller frees each
 * string that is returned. */
#ifndef TESTER_RUN_INTAKE_NAMES_H
#define TESTER_RUN_INTAKE_NAMES_H

#include <stddef.h>

/* Turn any name into a relative path that cannot leave its folder. Backslashes
 * become slashes, "." and ".." are resolved or dropped, and what cannot be
 * printed or put into an #include becomes '?'. A name that is not UTF-8 is read
 * as code page 437. The result may be "". */
char *name_tidy(const char *name);

/* A folder's name, or a file's without its ending, without what file managers,
 * browsers and synchronization add to a copy: "raft - Kopie (2)", "raft copy"
 * and "raft (conflicted copy)" all become "raft". */
char *name_without_copy_marks(const char *stem);

/* The base name in lower case, without what browsers and editors add to it:
 * "Raft (1).C.txt", "raft-2.c" and "raft-UUID.c" all become "raft.c". */
char *name_canonical(const char *name);

/* With ".c" in place of an ending of C++. The caller frees it. */
char *name_as_c(const char *name);

/* These expect a tidy name. */
bool name_is_unit(const char *name); /* it is compiled, as C or as C++ */
bool name_is_cxx(const char *name);
bool name_is_source(const char *name); /* also headers */
bool name_is_archive(const char *name);

/* "raft.c" for "a/raft.c.gz"; NULL unless it is one compressed source. */
char *name_uncompressed(const char *name);

/* Is it hidden, or an operating system's litter, or part of the tester that
 * comes with a handout? Such files are not even listed. */
bool name_is_ignored(const char *name);

/* Does any part of the path suggest a backup, a copy or a test? */
bool name_is_spare(const char *name);

/* Does the path name a part such as "2B", as in "lab2b/raft.c"? */
bool name_has_part(const char *name, const char *part);

/* The length of the folder at its start, including the last slash. */
size_t name_folder_length(const char *name);

/* The same for the folder with which both names begin. */
size_t name_common_folder(const char *a, const char *b);

/* The number of folders in it. */
int name_depth(const char *name);

#endif
