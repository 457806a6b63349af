/* reference.h - the files of the reference solutions, beside this program.
 * Layer: tester/run/setup. For the main thread; blocks on the disk. */
#ifndef TESTER_RUN_SETUP_REFERENCE_H
#define TESTER_RUN_SETUP_REFERENCE_H

/* The path of a reference, which need not exist. The caller frees it. */
char *reference_path(const char *name, bool race);

/* Is the plug-in at this path, which has these roles, a reference or a copy of
 * one? A file that cannot be read counts as one. */
bool reference_has_copy(const char *path, unsigned roles);

#endif
