/* building.h - compiles a submission in the cage.
 * Layer: tester/run/setup. Not thread-safe. */
#ifndef TESTER_RUN_SETUP_BUILDING_H
#define TESTER_RUN_SETUP_BUILDING_H

#include "tester/run/cage/sources.h"
#include "tester/run/intake/submission.h"
#include "tester/run/setup/options.h"

#define BUILDING_UNCAGED                                                       \
    "the compiler has no cage here, so these sources can include any file "    \
    "that you can read"

/* Read the submission names[0] for the rubric that the options name, if any,
 * and say which files it has. False: one line says why it cannot be compiled.
 * Free it in any case. */
[[nodiscard]] bool building_read(const struct options *options,
                                 struct submission *submission);

/* These block, print the compiler's messages, write options->output_path, and
 * return the exit status of "raftlab build". */

/* Compile the submission names[0], for the lab of the rubric if one is named.
 */
int building_run(const struct options *options);

/* The same. Sources that cannot be compiled where they are go below scratch,
 * and stay there for a debugger. */
int building_run_in(const struct options *options, const char *scratch);

/* Compile sources that have been chosen, and free them. */
int building_run_sources(const struct options *options,
                         struct sources *sources);

/* names[0] is a folder, and the other names are all files that the compiler may
 * read in it. The first `compiled` of them are compiled. If that happens
 * without a cage, it says so by an empty file whose path is that of the output
 * with the first suffix. If they compile only in the other dialect, the file
 * with the second has the advice on that. */
#define BUILDING_UNCAGED_SUFFIX ".uncaged"
#define BUILDING_DIALECT_SUFFIX ".dialect"
int building_run_listed(const struct options *options, size_t compiled);

#endif
