/* loops_at_end.c - a raft_kill() that never returns, because it computes.
 * Layer: tests. */
#define MISBEHAVE_AT_END(rf) compute_for_ever()
static void compute_for_ever(void);

#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    (void)rf;
}

static void compute_for_ever(void)
{
    volatile uint64_t turns = 0;
    for (;;) {
        turns = turns + 1;
    }
}
