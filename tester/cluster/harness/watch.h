/* watch.h - shows the oracle of each group what happens on its servers.
 * Layer: tester/cluster/harness, internal. */
#ifndef TESTER_CLUSTER_HARNESS_WATCH_H
#define TESTER_CLUSTER_HARNESS_WATCH_H

#include "tester/cluster/harness/lab.h"

/* Make the oracles, after groups_begin() and before any server starts. */
void watch_begin(struct lab *lab);

#endif
