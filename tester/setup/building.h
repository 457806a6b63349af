/* building.h - compiles a submission in the cage.
 * Layer: tester/setup. Not thread-safe. */
#ifndef TESTER_SETUP_BUILDING_H
#define TESTER_SETUP_BUILDING_H

#include "tester/setup/options.h"

/* Compile names[0], a folder or a .c file, into output_path. Blocks, prints the
 * compiler's messages, and returns the exit status of "raftlab build". */
int building_run(const struct options *options);

#endif
