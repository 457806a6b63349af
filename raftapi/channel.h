/* channel.h - creates and ends the apply channels of raftapi.h.
 * Layer: raftapi; includes base and sim. For harnesses, on threads of the
 * tester. Nothing here waits. */
#ifndef RAFTAPI_CHANNEL_H
#define RAFTAPI_CHANNEL_H

#include "raftapi/raftapi.h"
#include "sim/sim.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Create an unbuffered channel, in the framework's heap. server: the index of
 * the server that puts, for reports. */
struct apply_channel *apply_channel_new(int server);

/* Let every put and take return false, those that wait and all later ones. */
void apply_channel_close(struct apply_channel *ch);

/* Let a take wait this much virtual time before it accepts a message; at first
 * 0. A take that is waiting begins again with the new value. */
void apply_channel_delay(struct apply_channel *ch, sim_ns delay);

/* Free a channel that nobody uses any more: its server has crashed or ended,
 * and its taker has seen false; or else the run is over. */
void apply_channel_free(struct apply_channel *ch);

#ifdef __cplusplus
}
#endif

#endif
