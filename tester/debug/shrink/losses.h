/* losses.h - the single faults of messages in a run, as actions.
 * Layer: tester/debug/shrink. */
#ifndef TESTER_DEBUG_SHRINK_LOSSES_H
#define TESTER_DEBUG_SHRINK_LOSSES_H

#include "tester/cluster/calls/calls.h"
#include "tester/cluster/tape/read.h"

enum { LOSSES_MAX = 1000 };

/* Read the rest of a tape, and store an "allow_loss" for each message that the
 * unreliable network has lost, and a "strike" for each fault of
 * message_faults.h, by time. Return how many there are; 0 if too many. */
size_t losses_read(struct tape *tape, int servers,
                   struct call losses[LOSSES_MAX]);

#endif
