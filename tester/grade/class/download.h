/* download.h - reads a class's submissions as a platform delivers them.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. No link is
 * followed, and only the scratch folder is written. */
#ifndef TESTER_GRADE_CLASS_DOWNLOAD_H
#define TESTER_GRADE_CLASS_DOWNLOAD_H

#include "tester/grade/class/roster.h"

enum { DOWNLOAD_MIB_MAX = 8192, DOWNLOAD_FILES_MAX = 500000 };

struct download {
    const char *path; /* a folder or an archive */
    const char
        *scratch; /* a folder to replace and use; NULL: a temporary one */
    bool quiet;   /* do not say what was found and what was ignored */
    const json_t *skipped; /* a set of a folder's entries; or NULL */
};

/* Fill an empty roster, which may stay empty. False: a line says what is wrong.
 * Free the roster in any case. */
[[nodiscard]] bool download_read(struct roster *roster,
                                 const struct download *download);

/* The layout of the entries that lie directly in a folder. */
enum layout download_layout(const char *folder);

/* The name of the student for an entry of a plain folder: "ada" for
 * "ada.tar.gz". The caller frees it. */
char *download_plain_name(const char *entry);

#endif
