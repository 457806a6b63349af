/* compile.h - runs a compiler that sees nothing but what it needs.
 * Layer: tester/run/cage.
 *
 * What a source includes (#include, .incbin) becomes part of the plug-in and of
 * the compiler's messages, so a source could carry away any file that the
 * compiler can read. Here it reads the given files and the folders of the
 * system in which compilers, their headers and libraries lie; it writes to
 * memory or to a folder of its own, has no network and an environment of three
 * variables, and ends after limits on time, memory and output. */
#ifndef TESTER_RUN_CAGE_COMPILE_H
#define TESTER_RUN_CAGE_COMPILE_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    COMPILE_LIMIT_S = 120,     /* real time, for all files together */
    COMPILE_CPU_S = 60,        /* CPU time of each process */
    COMPILE_PROCESSES = 64,    /* not enforced for root */
    COMPILE_MEMORY_MIB = 4096, /* address space of each process */
    COMPILE_FILE_MIB = 64,     /* each file that is written */
    COMPILE_MESSAGE_KIB = 64   /* messages; the rest is left out */
};

struct compile_job {
    const char *folder;       /* in which the compiler starts */
    const char *const *files; /* to be seen, with absolute paths */
    size_t file_count;
    bool is_cxx;                /* the language of the compiler */
    bool trusted;               /* compile even if there is no cage */
    const char *const *command; /* ends with NULL; -o is added */
    size_t flag_count; /* its first words: the compiler and its flags */
    const volatile sig_atomic_t *stop; /* ends it when this is not 0 */
};

enum compile_end {
    COMPILE_DONE,
    COMPILE_REFUSED,     /* by the compiler: messages say why */
    COMPILE_TOO_LONG,    /* COMPILE_LIMIT_S */
    COMPILE_KILLED,      /* from outside, as when memory runs out */
    COMPILE_STOPPED,     /* by the job's flag */
    COMPILE_NOT_STARTED, /* no cage or no working compiler: see messages */
};

struct compile_result {
    uint8_t *output; /* what was compiled, if it is done */
    size_t output_bytes;
    char *messages; /* with absolute paths; quotes sources, so clean it */
    bool messages_cut;
};

/* What the cage is made of here, and what is missing, in words that complete
 * "compiled in". NULL: neither bubblewrap nor Landlock stands. */
const char *compile_cage_text(void);

/* Compile, and wait for it. Free the result in any case. */
enum compile_end compile(const struct compile_job *job,
                         struct compile_result *result);
void compile_result_free(struct compile_result *result);

#endif
