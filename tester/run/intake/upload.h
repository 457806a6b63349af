/* upload.h - all sources that a student has handed in, read into memory.
 * Layer: tester/run/intake. Not thread-safe; blocks on the disk. No link is
 * followed, and nothing is written. */
#ifndef TESTER_RUN_INTAKE_UPLOAD_H
#define TESTER_RUN_INTAKE_UPLOAD_H

#include <sys/stat.h>

#include "tester/run/intake/packing.h"

enum { UPLOAD_SOURCES_MAX = 2000, UPLOAD_NESTING_MAX = 3 };

struct upload {
    /* Sorted by their tidy names (names.h), each of which occurs once. A file
     * from an inner archive has a name such as "handin.zip/raft.c". */
    struct files sources;
    json_t *left_out; /* for each other name, the reason */
    json_t *unread;   /* those of them that may hold a solution */
    json_t *paths; /* for each source or archive that is a file on the disk */
    char problem[PACKING_ERROR_BYTES]; /* with the whole upload; "": none */
    bool keeps_archives_closed;
    /* Private: */
    struct files archives;                        /* not opened yet */
    struct files output_sources, output_archives; /* set aside */
    bool uses_output;
    const char *prefix;
    int nesting;
    struct unpacking unpacking;
};

/* Read a folder, an archive or a single source. False: the machine failed, and
 * errno says how. Free the upload in any case. */
[[nodiscard]] bool upload_read(struct upload *upload, const char *path);
void upload_free(struct upload *upload);

/* For a caller that finds the files itself: begin an empty upload, and add a
 * file under a tidy name. False: the machine failed, and errno says how. */
void upload_begin(struct upload *upload);
[[nodiscard]] bool upload_add_file(struct upload *upload, const char *path,
                                   const char *name, const struct stat *about);

/* Remove what "make handin" has written (lab_folders.h) from the sources and
 * archives, because it is older than the files from which it was made. */
void upload_set_output_aside(struct upload *upload);

/* The name of a file that was set aside, or NULL; borrowed. */
const char *upload_output(const struct upload *upload);

/* Put all of that back, for good. */
void upload_use_output(struct upload *upload);

/* Are there inner archives that can still be opened? */
bool upload_has_archives(const struct upload *upload);

/* Add their contents. All archives of an upload share one limit. */
[[nodiscard]] bool upload_open_archives(struct upload *upload);

/* The name of an archive that was not opened, or NULL; borrowed. */
const char *upload_closed_archive(const struct upload *upload);

/* The most bytes that are read of a file with this name; 0: none. */
size_t upload_limit_of(const char *name);

/* Would a file system refuse it, with what we put before it? */
bool upload_name_is_too_long(const char *name);

#endif
