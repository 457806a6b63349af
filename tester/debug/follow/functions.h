/* functions.h - lists the whole functions that ran in an explanation's items.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_FUNCTIONS_H
#define TESTER_DEBUG_FOLLOW_FUNCTIONS_H

#include "tester/debug/follow/explanation.h"

/* Fill in the explanation's code, which must be empty. Each item is one of its
 * steps, and an item's functions have the order of their best quotes. */
void functions_list(struct explanation *explanation,
                    const struct source_lines *sources);

#endif
