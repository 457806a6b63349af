/* compile_enter.h - the process of compile() enters its cage.
 * Layer: tester/run/cage, internal. */
#ifndef TESTER_RUN_CAGE_COMPILE_ENTER_H
#define TESTER_RUN_CAGE_COMPILE_ENTER_H

#include "tester/run/cage/compiler_needs.h"

/* What the compiler writes in the copy's folder for output. */
#define COMPILE_OUTPUT "plugin.so"

/* The exit status if the compiler was not started. The dynamic linker uses the
 * same one. */
enum { COMPILE_NOT_STARTED = 127 };

/* Run the compiler in a cage, and exit as a shell would. Only the standard
 * descriptors may be open, and the copy's folder for output must exist. Errors
 * go to standard error. */
_Noreturn void compile_enter(const struct compile_job *job,
                             const struct compiler_needs *needs,
                             enum compile_cage cage);

/* Remove a folder with all that is in it. */
void remove_folder(const char *path);

/* The same, and free the path, which may be NULL. */
void discard_folder(char *path);

#endif
