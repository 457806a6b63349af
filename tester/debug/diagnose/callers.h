/* callers.h - repeats a run of C++ code to find the lines behind its library.
 * Layer: tester/debug/diagnose. One thread; not on a fiber. */
#ifndef TESTER_DEBUG_DIAGNOSE_CALLERS_H
#define TESTER_DEBUG_DIAGNOSE_CALLERS_H

#include "tester/run/process/runner.h"
#include "tester/run/report/results.h"

/* The flags for lab_run.callers with which a repeated run learns all that its
 * plug-ins hide: 0 for C. with_blocks: also who has allocated and freed. */
unsigned callers_needed(const struct lab_run *run, bool with_blocks);

/* If the job of this outcome has a C++ plug-in, run it again and reword the
 * outcome, so that it names the lines that have created its threads, taken its
 * locks, and allocated and freed its memory. Only texts change, and only if the
 * second run ends like the first. Waits for that run. */
void callers_add(struct outcome *outcome, struct runner_job job);

#endif
