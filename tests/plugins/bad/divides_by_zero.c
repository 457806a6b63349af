/* divides_by_zero.c - server 0 takes a remainder modulo 0, which arm64 alone
 * would not notice. Layer: tests. */
#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    static volatile int timeout = 300;
    timeout = timeout % rf->me;
}
