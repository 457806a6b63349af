/* kernel.h - the seccomp and Landlock calls that the cages and the survey
 * share, so that the survey tries exactly what a cage will do. Layer:
 * tester/run/cage, internal. Failures set errno. */
#ifndef TESTER_RUN_CAGE_KERNEL_H
#define TESTER_RUN_CAGE_KERNEL_H

#include <linux/filter.h>
#include <stdint.h>

/* Add a seccomp filter to this thread, which must have set no_new_privs. */
[[nodiscard]] bool kernel_load_filter(const struct sock_fprog *filter);

/* The kernel's Landlock ABI version, or -1. */
int kernel_landlock_version(void);

/* The file access rights that both the kernel and raftlab know. */
uint64_t kernel_file_rights(void);

/* A new Landlock rule set that denies all of those rights, or -1. */
[[nodiscard]] int kernel_deny_files(void);

/* Allow access to a file, or to everything in a directory. */
[[nodiscard]] bool kernel_allow_path(int rules, const char *path,
                                     uint64_t rights);

/* Enforce the rule set on this thread, and close it. */
[[nodiscard]] bool kernel_enforce(int rules);

/* Write to a file that exists, such as /proc/self/uid_map. */
[[nodiscard]] bool kernel_write_file(const char *path, const char *text);

#endif
