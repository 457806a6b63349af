/* turns.c - OS threads that begin runs at the same time take turns.
 * Layer: sim. See turns.h. This is a ticket lock, because a mutex would let a
 * loop over seeds starve the other threads. */
#include "sim/turns.h"

#include <stdatomic.h>
#include <unistd.h>

#include "base/assert.h"
#include "sim/real/libc.h"

enum { POLL_US = 200 };

static atomic_uint next_ticket, served;
static thread_local bool has_turn;
static int depth; /* of the calls within that turn */

void sim_turn_begin(void)
{
    if (has_turn) {
        depth++;
        return;
    }

    unsigned ticket = next_ticket++;
    while (served != ticket) {
        REAL(usleep)(POLL_US);
    }
    has_turn = true;
    depth = 1;
}

void sim_turn_end(void)
{
    LAB_ASSERT(has_turn);
    if (--depth == 0) {
        has_turn = false;
        served++;
    }
}
