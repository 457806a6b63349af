/* nearness.h - orders the statements of a turn by what they have decided.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_NEARNESS_H
#define TESTER_DEBUG_FOLLOW_NEARNESS_H

#include "tester/debug/follow/explanation.h"

/* Choose the statement that the excerpt is about, and give those that have led
 * to it the bearings up to GUARDS_CALL. If it is about data, so is each
 * statement that supplies some. The caller sorts the excerpt afterwards. */
void nearness_assign(struct excerpt *excerpt, bool is_about_data);

#endif
