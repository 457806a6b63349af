/* map_changes.h - random joins and leaves, for the controller of shardctrler.
 * Layer: tester/labs. */
#ifndef TESTER_LABS_MAP_CHANGES_H
#define TESTER_LABS_MAP_CHANGES_H

#include "tester/cluster/harness/clients/reconfigure.h"

/* Of these gids, let some join or leave in one call. `kept` groups remain.
 * *joined has a bit for each of them, and is updated. */
struct map_call draw_change(struct cluster *c, const int *gids, int count,
                            unsigned *joined, int kept);

/* The same among the groups of a sharded service, of which one remains. Bit i
 * stands for group i + 1. */
struct map_call draw_group_change(struct cluster *c, unsigned *joined);

#endif
