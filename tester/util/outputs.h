/* outputs.h - the guard that decides which files a command may replace.
 * Layer: tester/util. For the main thread; each function may read the disk.
 *
 * One slip on a command line, such as "--report raft.c", must not cost the user
 * a file. So an output never replaces an input of the command, another of its
 * outputs, or a file of another kind. An empty file, a pipe or a device has
 * nothing to lose. Files are compared by identity, whatever links or spellings
 * lead to them. */
#ifndef TESTER_UTIL_OUTPUTS_H
#define TESTER_UTIL_OUTPUTS_H

#include "tester/util/file_kind.h"

/* Note an input of this process. Anything but a regular file is ignored. */
void outputs_spare(const char *input);
bool outputs_is_spared(const char *path);

/* Ask before writing; the kind must be static. False: one line says why the
 * path is refused, and that the option chooses another. */
bool outputs_claim(const char *path, const struct file_kind *kind,
                   const char *option);

#endif
