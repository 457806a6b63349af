/* sources.h - the files of a submission that is to be compiled.
 * Layer: tester/run/cage. */
#ifndef TESTER_RUN_CAGE_SOURCES_H
#define TESTER_RUN_CAGE_SOURCES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The compiler gets a copy of them. */
enum { SOURCES_MAX = 500, SOURCES_MIB_MAX = 16 };

/* The headers that a submission may include; the list ends with NULL. */
extern const char *lab_headers[];

/* Add that of a course's own lab, unless it is there, at the start of the
 * program. The path must outlive it. */
void lab_headers_add(const char *path);

/* The folder in which a header's path begins, for the caller to free: the root,
 * or for that of a shipped lab, course/ below it. */
char *lab_header_base(const char *root, const char *header);

struct sources {
    char **files; /* absolute; first those to be compiled */
    size_t compiled, count;
    char *folder;       /* in which they lie; absolute */
    char *real, *typed; /* how paths begin, and how messages begin them */
};

/* Begin an empty list of files in a folder. False: one line says why not. */
bool sources_open(struct sources *sources, const char *folder,
                  const char *typed);

/* Add a file that the compiler may read. */
void sources_add(struct sources *sources, const char *folder, const char *name);

void sources_free(struct sources *sources);

#endif
