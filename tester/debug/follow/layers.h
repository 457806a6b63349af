/* layers.h - tells the files of the tested lab from those of the labs below it.
 * Layer: tester/debug/follow. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_LAYERS_H
#define TESTER_DEBUG_FOLLOW_LAYERS_H

#include "tester/cluster/harness/test.h"
#include "tester/debug/follow/statements.h"

/* Fill in sources->is_below. In doubt, a file is the lab's own. */
void layers_find(struct source_lines *sources, const struct lab_test *test);

#endif
