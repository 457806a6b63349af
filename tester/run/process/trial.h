/* trial.h - the trial run that policy surw needs: docs/faults.md.
 * Layer: tester/run/process. */
#ifndef TESTER_RUN_PROCESS_TRIAL_H
#define TESTER_RUN_PROCESS_TRIAL_H

#include "tester/cluster/harness/test.h"

/* If the run has policy surw, run the test in a silent copy of this process,
 * wait for it, and set run->profile. Call it before the process enters the cage
 * (launched: the last stage of it, launcher.h); the copy enters it by itself.
 * `shared` is the verdict of the run to come, in memory that a child shares: a
 * caged process can get no other, so the counts come back through it. */
void trial_run(const struct lab_test *test, struct lab_run *run,
               struct verdict *shared, bool launched);

#endif
