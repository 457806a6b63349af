/* outline.h - what a C or C++ source defines, uses and includes.
 * Layer: tester/run/intake. Thread-safe; nothing blocks.
 *
 * This is a scan, not a compiler: it expands no macro, and of all conditions it
 * evaluates only "#if 0". It accepts any bytes. */
#ifndef TESTER_RUN_INTAKE_OUTLINE_H
#define TESTER_RUN_INTAKE_OUTLINE_H

#include <jansson.h>

#include "base/bytes.h"

enum { OUTLINE_INCLUDES_MAX = 256, OUTLINE_NAMES_MAX = 20000 };

/* The name between the quotes or angle brackets of an #include. */
struct include {
    size_t at, length;
    bool is_angled;
};

struct outline {
    /* Functions and initialized variables that other files can use. The value
     * is false if the definition depends on an #if. */
    json_t *defines;
    json_t *declares; /* at file scope */
    json_t *mentions; /* in functions and macros, except its static names */
    struct include *includes;
    size_t include_count;
    bool computes_include; /* it has "#include MACRO" */
    bool is_unbalanced;    /* a brace is still open at its end */
    uint64_t hash;         /* of the code, without comments and layout */
    const char *opt_out;   /* the first name of opt_out.h in it, or NULL */
    size_t opt_out_at;     /* the offset of that token */
};

/* Release the result with outline_free(). */
struct outline outline_of(struct bytes source);

/* The same for a file that is compiled as C++. Overloads and members may share
 * a name, so a plain name counts as conditional there. Each function has a
 * second entry for its whole head, which only a copy of it would repeat. */
struct outline outline_of_cxx(struct bytes source);
void outline_free(struct outline *outline);

#endif
