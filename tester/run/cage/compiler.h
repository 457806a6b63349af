/* compiler.h - finds the compiler that CC or CXX names, and asks it questions.
 * Layer: tester/run/cage. For the main thread only. These functions may run
 * the compiler and wait for it. It reads no user's source then, so it needs no
 * cage. */
#ifndef TESTER_RUN_CAGE_COMPILER_H
#define TESTER_RUN_CAGE_COMPILER_H

#include <stdbool.h>

/* What CC or CXX says, or else "cc" or "c++". */
const char *compiler_named(bool cxx);

/* The real path of the driver behind that name, for the caller to free. This
 * looks through ccache and other wrappers, and ignores options. NULL: there is
 * no such program, or it does not tell which driver it starts. */
char *compiler_find(bool cxx);

/* Where a wrapper tells that driver to find the C library, for the caller to
 * free. NULL: there is no wrapper, or it names no such folder. */
char *compiler_sysroot(bool cxx);

bool compiler_is_clang(const char *compiler);

struct compiler_version {
    int major;     /* 0: unknown */
    char name[24]; /* such as "gcc 12", also for g++; "": unknown */
};

struct compiler_version compiler_version_of(const char *compiler);

/* The same for the compiler that CC or CXX names. */
struct compiler_version compiler_version(bool cxx);

/* The version that has exactly this name, or else an unknown one. */
struct compiler_version compiler_version_named(const char *name);

/* The path of a program in PATH or /usr/bin, for the caller to free, or NULL.
 * Relative folders are skipped, because they may hold a submission. */
char *compiler_find_program(const char *name, bool skips_scripts);

/* Run a command, whose first word is a path, and return whether it succeeded.
 * The caller frees `answer`, which is all that it has printed. Its environment
 * has our PATH and LD_LIBRARY_PATH, and then `settings`, which have the form
 * NAME=VALUE. Both lists end with NULL. */
bool compiler_ask(const char *const *command, const char *const *settings,
                  char **answer);

/* Cut the next word off a command that the option -### has printed, and remove
 * its quotes in place. NULL: the line has ended. */
char *compiler_next_word(char **line);

#endif
