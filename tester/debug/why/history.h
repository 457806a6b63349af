/* history.h - why --var and --branches: plain lists about one run.
 * Layer: tester/debug/why. Not on a fiber, and not thread-safe. */
#ifndef TESTER_DEBUG_WHY_HISTORY_H
#define TESTER_DEBUG_WHY_HISTORY_H

#include "tester/debug/why/evidence.h"

/* Record the run, print what options->variable asks for, and store whether the
 * run has passed. It blocks and fails as evidence_gather() does. */
bool why_print_history(const struct why_request *request, bool *has_passed,
                       FILE *to);

#endif
