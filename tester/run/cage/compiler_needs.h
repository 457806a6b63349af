/* compiler_needs.h - asks a compiler which files it needs in its cage.
 * Layer: tester/run/cage, internal. For the main thread only; blocks.
 *
 * A course's secrets may lie below the same prefix as the compiler, even in its
 * bin/ or lib/. So programs and libraries are granted one by one, and only the
 * standard headers as folders. No question involves a file of the submission,
 * which therefore cannot change the answers. */
#ifndef TESTER_RUN_CAGE_COMPILER_NEEDS_H
#define TESTER_RUN_CAGE_COMPILER_NEEDS_H

#include "tester/run/cage/compile.h"
#include "tester/run/cage/file_view.h"

struct compiler_needs {
    struct file_view view;
    char *programs, *libraries; /* the values of PATH and LD_LIBRARY_PATH */
    char *problem; /* lines that say why no cage can be made; NULL: one can */
};

/* Ask the job's compiler, with the job's flags. It writes to the copy's scratch
 * folder. Free the result in any case. */
struct compiler_needs compiler_needs_of(const struct compile_job *job);
void compiler_needs_free(struct compiler_needs *needs);

#endif
