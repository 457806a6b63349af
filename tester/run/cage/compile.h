/* compile.h - runs a compiler that sees nothing but what it needs.
 * Layer: tester/run/cage.
 *
 * What a source includes (#include, .incbin) becomes part of the plug-in and of
 * the compiler's messages, so a source could carry away any file that the
 * compiler can read. Here it reads a private copy of the given files, and the
 * programs, headers and libraries that it has asked for (compiler_needs.h); it
 * writes to memory or to a folder of its own, has no network and an environment
 * of three variables, and ends after limits on time, memory and output. */
#ifndef TESTER_RUN_CAGE_COMPILE_H
#define TESTER_RUN_CAGE_COMPILE_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "tester/run/cage/private_copy.h"

enum {
    COMPILE_LIMIT_S = 120,     /* real time, for all files together */
    COMPILE_CPU_S = 60,        /* CPU time of each process */
    COMPILE_PROCESSES = 64,    /* not enforced for root */
    COMPILE_MEMORY_MIB = 4096, /* address space of each process */
    COMPILE_FILE_MIB = 64,     /* each file that is written */
    COMPILE_MESSAGE_KIB = 64   /* messages; the rest is left out */
};

/* In the order in which they are tried. */
enum compile_cage { COMPILE_BUBBLEWRAP, COMPILE_LANDLOCK, COMPILE_UNCAGED };

/* When may the compiler run without a cage? */
enum compile_trust {
    TRUST_NEVER,
    TRUST_IF_NO_CAGE_EXISTS,
    TRUST_IF_NO_CAGE_WORKS,
};

/* The command names each source and header through PRIVATE_COPY_LINK. */
struct compile_job {
    const struct private_copy *copy; /* has the labs' headers, too */
    bool is_cxx;                     /* the language of the compiler */
    enum compile_trust trust;
    const char *const *hidden;  /* real paths that no cage may show, and NULL */
    const char *const *command; /* ends with NULL; -o is added */
    size_t flag_count; /* its first words: the compiler and its flags */
    const volatile sig_atomic_t *stop; /* ends it when this is not 0 */
};

enum compile_end {
    COMPILE_DONE,
    COMPILE_REFUSED,  /* for the sources' errors: see messages */
    COMPILE_TOO_LONG, /* COMPILE_LIMIT_S */
    COMPILE_KILLED,   /* from outside, as when memory runs out */
    COMPILE_STOPPED,  /* by the job's flag */
    COMPILE_NO_ROOM,  /* the disk with the copy is full */
    COMPILE_NO_CAGE,  /* and the job is not trusted */
    COMPILE_BROKEN,   /* not even a correct file compiles: see messages */
};

struct compile_result {
    uint8_t *output; /* what was compiled, if it is done */
    size_t output_bytes;
    char *messages; /* name the originals; quotes sources, so clean it */
    bool messages_cut;
    enum compile_cage cage; /* in which that happened */
};

/* Does bubblewrap or Landlock stand? */
bool compile_has_cage(void);

/* What a cage is made of here, and what is missing, in words that complete
 * "compiled in". The next call may overwrite them. */
const char *compile_cage_text(enum compile_cage cage);

/* Compile, and wait for it. The end is COMPILE_REFUSED or COMPILE_TOO_LONG only
 * if a correct file then compiles with the same flags, from the same copy and
 * in the same cage. Otherwise the next cage is tried. Free the result in any
 * case. */
enum compile_end compile(const struct compile_job *job,
                         struct compile_result *result);
void compile_result_free(struct compile_result *result);

#endif
