/* plugin_flags.h - the compiler flags for a plug-in.
 * Layer: tester/run/cage. */
#ifndef TESTER_RUN_CAGE_PLUGIN_FLAGS_H
#define TESTER_RUN_CAGE_PLUGIN_FLAGS_H

#include <stdbool.h>

/* Words with one blank between them. The compiler also needs -isystem with the
 * root of the lab headers (program_path.h). */
const char *plugin_flags(bool race);

#endif
