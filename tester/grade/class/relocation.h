/* relocation.h - where the inputs of a batch are after its folder has moved.
 * Layer: tester/grade/class. Thread-safe; blocks on the disk; cannot fail. */
#ifndef TESTER_GRADE_CLASS_RELOCATION_H
#define TESTER_GRADE_CLASS_RELOCATION_H

#include <jansson.h>

/* The caller frees both paths. Neither need exist, and they may be equal. */
struct places {
    char *old;   /* where the batch found the file */
    char *moved; /* where it is if it has moved with the folder */
};

/* For a path in the command (out_folder.h) of the batch that is in `folder`. */
struct places relocation_places(const json_t *command, const char *folder,
                                const char *path);

/* The one of these two places that has the file, or else the second, as seen
 * from the current folder. After a whole term has been copied, that is the
 * copy's file. The caller frees it. */
char *relocation_find(const json_t *command, const char *folder,
                      const char *path);

/* The rest of a path that lies in this folder, from its slash on; or NULL. */
const char *relocation_below(const char *path, const char *folder);

/* A real path as seen from the current folder, if it lies in that. The caller
 * frees it. */
char *relocation_label(const char *real);

#endif
