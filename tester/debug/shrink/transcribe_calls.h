/* transcribe_calls.h - a test's calls and faults as steps of a scenario.
 * Layer: tester/debug/shrink, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_SHRINK_TRANSCRIBE_CALLS_H
#define TESTER_DEBUG_SHRINK_TRANSCRIBE_CALLS_H

#include "tester/debug/shrink/writing.h"

/* Add the step for w->event, if that is a call or a fault which needs one. */
void transcribe_call(struct writing *w);

/* Note that the call with this number returns at w->event. */
void transcribe_return(struct writing *w, int number);

#endif
