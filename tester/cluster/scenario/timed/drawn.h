/* drawn.h - what a timed scenario leaves to the seed of its run.
 * Layer: tester/cluster/scenario/timed. Thread-safe; nothing blocks.
 *
 * These are pure functions, so a timeline finds the same values as its run. */
#ifndef TESTER_CLUSTER_SCENARIO_TIMED_DRAWN_H
#define TESTER_CLUSTER_SCENARIO_TIMED_DRAWN_H

#include "tester/cluster/scenario/format/scenario.h"

enum { DRAWN_STATE_BYTES_MOST = 4000 };

/* With "draw_snapshots": the entries between two snapshots of a server, and the
 * max_raft_state of a service. 0: there are no snapshots. */
int drawn_snapshot_every(uint64_t seed, int server);
int drawn_state_bytes(uint64_t seed);

/* The pause of a "load": its "ms", or one from there to its "most_ms". */
int drawn_pause_ms(const struct scenario_step *load, uint64_t seed);

/* With "draw_delay_ms": a "delay" for the whole run. Its most_ms is 0 for none.
 */
struct scenario_step drawn_delay(const struct scenario *scenario,
                                 uint64_t seed);

/* Does a call hang whose server is down or cut off? */
bool drawn_calls_hang(const struct scenario *scenario, uint64_t seed);

#endif
