/* condense.h - a transcribed scenario of shardkv1, in the lab's own words.
 * Layer: tester/debug/shrink. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_SHRINK_CONDENSE_H
#define TESTER_DEBUG_SHRINK_CONDENSE_H

#include "tester/cluster/scenario/format/scenario.h"

/* Replace the first starts of servers and the first configuration by
 * first_groups, and each packed configuration by what it changes. The result is
 * another run, which may pass. False: the scenario has no configurations, and
 * is unchanged. */
bool condense(struct scenario *scenario);

#endif
