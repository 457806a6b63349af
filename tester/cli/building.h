/* building.h - compiles a submission in the cage.
 * Layer: tester/cli. Not thread-safe. */
#ifndef TESTER_CLI_BUILDING_H
#define TESTER_CLI_BUILDING_H

#include "tester/cli/options.h"

/* Compile names[0], a folder or a .c file, into output_path. Blocks, prints the
 * compiler's messages, and returns the exit status of "raftlab build". */
int building_run(const struct options *options);

#endif
