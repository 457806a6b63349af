/* watch.h - shows the oracle of each group what happens on its servers.
 * Layer: tester/harness, internal. */
#ifndef TESTER_HARNESS_WATCH_H
#define TESTER_HARNESS_WATCH_H

#include "tester/harness/lab.h"

/* Make the oracles, after groups_begin() and before any server starts. */
void watch_begin(struct lab *lab);

#endif
