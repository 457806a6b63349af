/* asserts.c - a wrapper (../plant.py): a server aborts just before it would
 * hand over an index out of order, so the tester never sees it do that. */
#include "raftapi/raftapi.h"

__typeof__(apply_put) outer_apply_put;

static uint64_t applied; /* 0 until the first message after a start */

bool outer_apply_put(struct apply_channel *ch, struct apply_msg msg)
{
    if (msg.is_snapshot) {
        LAB_ASSERT(msg.index >= applied);
    } else {
        LAB_ASSERT(applied == 0 || msg.index == applied + 1);
    }
    applied = msg.index;
    return apply_put(ch, msg);
}
