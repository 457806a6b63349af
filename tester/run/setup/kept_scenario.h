/* kept_scenario.h - keeps a scenario that options have built, so that replay,
 * why and shrink can name it.
 * Layer: tester/run/setup. Not thread-safe; blocks on the disk.
 *
 * The file lies beside the last failure (last_failure.h), or in the current
 * folder if nothing can be written there. Its name, faults-1a2b3c4d.json, is a
 * hash of its content, so a later run does not change what a command means. */
#ifndef TESTER_RUN_SETUP_KEPT_SCENARIO_H
#define TESTER_RUN_SETUP_KEPT_SCENARIO_H

#include "tester/cluster/scenario/format/scenario.h"

enum { KEPT_NAME_BYTES = sizeof("faults-1a2b3c4d.json") };

/* Write it to this path. False: one line was printed. */
[[nodiscard]] bool scenario_save(const struct scenario *scenario,
                                 const char *path);

/* Write it, and store its name. False: one line was printed. */
[[nodiscard]] bool scenario_keep(const struct scenario *scenario,
                                 char name[KEPT_NAME_BYTES]);

/* The path of the scenario with this name, for the caller to free. NULL: none
 * lies beside the last failure, or the current folder has a file of that name.
 */
char *kept_scenario_path(const char *word);

#endif
