/* from_source.h - lets --impl name sources in place of a plug-in.
 * Layer: tester/run/setup. Not thread-safe. */
#ifndef TESTER_RUN_SETUP_FROM_SOURCE_H
#define TESTER_RUN_SETUP_FROM_SOURCE_H

#include "tester/run/setup/options.h"

/* Is this path a folder, a .c file or an archive? */
bool from_source_applies(const char *path);

/* Compile options->impl as a grade would, and block until that is done. Returns
 * the path of the plug-in, or NULL after printing why there is none. The caller
 * frees it, and passes *scratch to discard_folder() in either case. */
char *from_source_build(const struct options *options, char **scratch);

#endif
