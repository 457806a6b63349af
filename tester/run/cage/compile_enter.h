/* compile_enter.h - the process of compile() enters its cage.
 * Layer: tester/run/cage, internal. */
#ifndef TESTER_RUN_CAGE_COMPILE_ENTER_H
#define TESTER_RUN_CAGE_COMPILE_ENTER_H

#include "tester/run/cage/compile.h"

/* Descriptors of the cage, beside the standard ones: standard output and error
 * are messages. The first byte says that the compiler is about to start; then
 * comes what it has written. */
enum { COMPILE_OUTPUT_FD = 3 };

/* Replace this process, which has no other descriptors open, by the compiler in
 * a cage. The copy's folder for output must exist. Errors are messages. */
_Noreturn void compile_enter(const struct compile_job *job);

/* Remove a folder with all that is in it. */
void remove_folder(const char *path);

/* The same, and free the path, which may be NULL. */
void discard_folder(char *path);

#endif
