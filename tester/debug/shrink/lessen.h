/* lessen.h - makes the numbers in a step about shards smaller.
 * Layer: tester/debug/shrink. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_SHRINK_LESSEN_H
#define TESTER_DEBUG_SHRINK_LESSEN_H

#include "tester/cluster/scenario/format/scenario.h"

enum { LESSEN_WAYS = 4 };

/* Lessen it in one of the ways, which may be repeated. False: that would change
 * nothing. The step stays fair. */
bool lessen_step(struct scenario_step *step, int way);

#endif
