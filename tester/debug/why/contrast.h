/* contrast.h - the conditions that set a stuck run apart from passing runs.
 * Layer: tester/debug/why, internal. Not on a fiber, and not thread-safe.
 *
 * This is spectrum-based fault localization, with Ochiai's formula. It proves
 * nothing: a condition may only react to the bug, or to the test's faults. */
#ifndef TESTER_DEBUG_WHY_CONTRAST_H
#define TESTER_DEBUG_WHY_CONTRAST_H

#include "tester/debug/why/evidence.h"

/* Is it a timeout, or the failure of a rule about progress? */
bool lacks_progress(enum verdict_kind kind, const char *name);

/* Play other seeds and tests in the cage, and compare them with the job, which
 * is the story's whole run. Fill in explanation.conditions, unless the
 * variables lack their lines or the time runs out. */
void contrast_runs(struct evidence *evidence, struct runner_job job);

#endif
