/* plugin_flags.c - the compiler flags for a plug-in.
 * Layer: tester/run/cage. */
#include "tester/run/cage/plugin_flags.h"

#include <string.h>

/* Flags for --race: they make every use of libc a call that can be observed,
 * and clang must not implement 16-byte atomics by its library. Not linked with
 * the library of the thread sanitizer: hence no default libraries, but libc. */
#ifdef __x86_64__
#define FLAGS_WIDE "-mcx16 "
#else
#define FLAGS_WIDE ""
#endif
#define FLAGS_RACE                                                             \
    "-fsanitize=thread -fno-builtin " FLAGS_WIDE                               \
    "-nodefaultlibs -Wl,--no-as-needed -lc"

/* What would compile otherwise, and crash later. With -isystem, a mistake in
 * the use of a macro is reported at the line of the student, without the macro.
 * The last flag keeps a large frame from jumping over the guard of its stack.
 */
#define FLAGS_WARN                                                             \
    "-Wall -Wextra -Werror=incompatible-pointer-types "                        \
    "-Werror=implicit-function-declaration -fstack-protector-strong "          \
    "-fstack-clash-protection"

/* For the same run on every processor. On arm64 char is unsigned by default,
 * a * b + c may be fused, and a division by zero yields 0 and no signal. */
#ifdef __aarch64__
#define FLAGS_DIVISION                                                         \
    "-fsanitize=integer-divide-by-zero -fsanitize-undefined-trap-on-error "
#else
#define FLAGS_DIVISION ""
#endif
#define FLAGS_SAME "-fsigned-char -ffp-contract=off " FLAGS_DIVISION

/* Everyday C includes usleep(), random() and typeof. It also has variables
 * named linux and unix, which GNU C would define as macros. */
#define FLAGS_DIALECT                                                          \
    "-std=gnu11 -D_DEFAULT_SOURCE -D_POSIX_C_SOURCE=200809L -Ulinux -Uunix "

#define FLAGS FLAGS_DIALECT "-g -fPIC -shared -pthread " FLAGS_SAME FLAGS_WARN

const char *plugin_flags(bool race)
{
    return race ? FLAGS " " FLAGS_RACE : FLAGS;
}

/* The hooks of --race report stores. Left to itself, clang reports only the
 * blocks from which it can infer the others, and gcc knows no such option. */
#define FLAGS_LINES FLAGS " " FLAGS_RACE " -w -fsanitize-coverage=trace-pc"

const char *plugin_flags_for_lines(const char *compiler)
{
    const char *slash = strrchr(compiler, '/');
    return strstr(slash ? slash : compiler, "clang") ? FLAGS_LINES
               ",bb,no-prune"
                                                     : FLAGS_LINES;
}
