/* shell_limits.h - are the limits of the shell (ulimit) wide enough?
 * Layer: tester/util. */
#ifndef TESTER_UTIL_SHELL_LIMITS_H
#define TESTER_UTIL_SHELL_LIMITS_H

/* Raise soft limits that are too low for `parallel` runs at a time. Return
 * NULL, or one line that names a hard limit that is too low, and what to do; it
 * is valid until the next call. */
const char *shell_limits_problem(int parallel);

#endif
