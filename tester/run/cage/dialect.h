/* dialect.h - the versions of C and C++ in which a solution may be written.
 * Layer: tester/run/cage. Thread-safe; nothing blocks. setup/dialect_choice.h
 * decides which one applies. */
#ifndef TESTER_RUN_CAGE_DIALECT_H
#define TESTER_RUN_CAGE_DIALECT_H

#include <jansson.h>

#include "tester/run/cage/compiler.h"

/* The default of new work comes first, so a struct that is all zero has it. */
enum dialect { DIALECT_C23, DIALECT_C11, DIALECTS };

/* What a file means that names none. */
#define DIALECT_UNRECORDED DIALECT_C11

/* The words of "std" and --std. The list ends with NULL. */
extern const char *const dialect_words[];
#define DIALECT_CHOICES "c23 or c11"

/* What a dialect is in one language. */
struct standard {
    const char *name; /* as in "C++23" */
    const char *flag;
    const char *strict_flag; /* without GNU's extensions; only for C */
    const char *cure;        /* for code that compiles only in the other one */
};

/* Static. */
const struct standard *dialect_standard(enum dialect dialect, bool cxx);

enum dialect dialect_other(enum dialect dialect);

/* False: the word names none, and *dialect is unchanged. */
[[nodiscard]] bool dialect_named(const char *word, enum dialect *dialect);

/* The member "std" of a course, a report or another object, or of NULL. */
enum dialect dialect_recorded(const json_t *object);
void dialect_record(json_t *object, enum dialect dialect);

/* The oldest version of this C compiler's family that reads the dialect. */
struct compiler_version dialect_oldest(enum dialect dialect,
                                       struct compiler_version compiler);

/* Is this C compiler known to be older than that? */
bool dialect_is_beyond(enum dialect dialect, struct compiler_version compiler);

#endif
