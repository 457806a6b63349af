/* slow.h - the step that slows down a part of a server.
 * Layer: tester/cluster/scenario/steered. Call it on a fiber of the tester. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_SLOW_H
#define TESTER_CLUSTER_SCENARIO_STEERED_SLOW_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Let one part of a server need so long, in all of its lives; 0 ends that. */
void set_slow_part(struct cluster *c, int server, enum slow_part part,
                   uint64_t ms);

/* Play a "slow". It lasts across restarts, and does not wait. */
void slow_down_part(struct cluster *c, const struct scenario_step *step);

/* Undo all such steps of a server. False: there were none. */
bool end_slowness(struct cluster *c, int server);

/* For how long a delay of these steps may still be under way, once all have
 * been undone. */
uint64_t slowness_most_ms(void);

#endif
