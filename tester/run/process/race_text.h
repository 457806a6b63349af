/* race_text.h - puts source lines into the sentence about a data race.
 * Layer: tester/run/process. For explain.c; nothing waits. */
#ifndef TESTER_RUN_PROCESS_RACE_TEXT_H
#define TESTER_RUN_PROCESS_RACE_TEXT_H

#include "tester/cluster/harness/verdict.h"

/* The simulator knew only the functions. Call this once the verdict's sites
 * have their lines. It leaves any other verdict alone. */
void race_text_add_lines(struct verdict *verdict);

#endif
