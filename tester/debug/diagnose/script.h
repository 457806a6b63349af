/* script.h - the steps of a directed test, in words.
 * Layer: tester/debug/diagnose, internal. In the process of one run.
 *
 * A script plays steps of scenarios, and between them moves single messages.
 * The former are told as in a scenario, the latter by what they do. */
#ifndef TESTER_DEBUG_DIAGNOSE_SCRIPT_H
#define TESTER_DEBUG_DIAGNOSE_SCRIPT_H

#include "tester/debug/diagnose/witness.h"

/* Before the run, and after the witness has begun to listen. */
void script_follow(const struct witness *w);

/* After it: write numbered lines for the steps that lead to a lapse, which
 * may be NULL, and for the last ones. "": the test has played no step. */
void script_tell(const struct claim *cause, char *lines, size_t size);

#endif
