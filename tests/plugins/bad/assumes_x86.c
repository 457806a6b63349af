/* assumes_x86.c - relies on what x86-64 does by default and arm64 does not.
 * With the options of "raftlab flags" it aborts on neither. Layer: tests. */
#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    static volatile char voted_for = -1;
    static volatile double tenth = 0.1;
    static _Thread_local volatile int calls;
    (void)rf;
    if (voted_for != -1 || tenth * 10 - 1 != 0 || ++calls != 1) {
        abort();
    }
}
