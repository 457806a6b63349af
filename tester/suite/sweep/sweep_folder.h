/* sweep_folder.h - makes the plan and the folder of a sweep from the command
 * line.
 * Layer: tester/suite/sweep. What the folder holds: docs/hunt.md. */
#ifndef TESTER_SUITE_SWEEP_SWEEP_FOLDER_H
#define TESTER_SUITE_SWEEP_SWEEP_FOLDER_H

#include "tester/run/setup/options.h"
#include "tester/suite/sweep/plan.h"

/* Begin the sweep that the options describe, or find it in its folder; without
 * names, take whichever is there. The folder stays locked until this process
 * ends. False: a line says what is wrong. */
bool sweep_folder_open(const struct options *options, struct plan *plan);

/* Does the file at path have the hash that the plan names? False: a line says
 * that it does not. */
bool sweep_folder_verify(const char *path, struct plan_file file);

#endif
