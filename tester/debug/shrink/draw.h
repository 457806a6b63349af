/* draw.h - random plans, for a search that wants one failure only.
 * Layer: tester/debug/shrink.
 *
 * The exhaustive search of tester/debug/search ends at the first rule that is
 * broken, whichever it is, and takes long beyond six steps. A long random plan
 * meets a deep failure sooner, and simplify.h makes it short. */
#ifndef TESTER_DEBUG_SHRINK_DRAW_H
#define TESTER_DEBUG_SHRINK_DRAW_H

#include "tester/debug/shrink/plan.h"

/* Replace the steps by those that follow from the number. */
void draw_plan(struct shrink_plan *plan, bool clerks, uint64_t number);

#endif
