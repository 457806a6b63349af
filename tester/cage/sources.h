/* sources.h - the files of a submission that is to be compiled.
 * Layer: tester/cage. */
#ifndef TESTER_CAGE_SOURCES_H
#define TESTER_CAGE_SOURCES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The cage holds a copy in memory. */
enum { SOURCES_MAX = 500, SOURCES_MIB_MAX = 16 };

/* The headers that a submission may include; the list ends with NULL. */
extern const char *const lab_headers[];

struct sources {
    char **files; /* absolute; first those to be compiled */
    size_t compiled, count;
    uint64_t bytes;     /* of all of them */
    char *folder;       /* in which they lie; absolute */
    char *real, *typed; /* how paths begin, and how the user has begun them */
};

/* Find the sources in a folder, or take one .c file. Symbolic links are left
 * out: they could lead anywhere. root: where the lab headers are. False: there
 * is nothing to compile, and one line says why. */
bool sources_find(struct sources *sources, const char *path, const char *root);

/* Is a file of this name compiled, or may it be included? */
bool sources_has_suffix(const char *name);

/* Add a file that may be included. */
void sources_add(struct sources *sources, const char *folder, const char *name);

void sources_free(struct sources *sources);

#endif
