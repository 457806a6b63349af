/* action_text.h - which calls of a script are actions, and their sentences.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_ACTION_TEXT_H
#define TESTER_DEBUG_SHRINK_ACTION_TEXT_H

#include <stdio.h>

#include "tester/cluster/tape/calls.h"

/* Others only carry a test: its threads, sleeps and clerks. */
bool is_action(const struct call *call);

/* Does it only offer a command, ask for a state, or call a clerk? */
bool is_workload(const struct call *call);

/* "at 1.250 s: server 0 crashes". A call without a kind is the network that is
 * unreliable from the start. */
void action_print(const struct call *call, FILE *to);

#endif
