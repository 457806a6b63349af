/* claims_too_much.c - sends a record whose size was never set.
 * Layer: tests. */
#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    struct forward_args args = {.index = 1, .command = bytes_of_text("x")};
    struct forward_reply reply = {.taken = false};
    uint8_t *block = malloc(24); /* allocated */
    args.command = (struct bytes){block, 82458760327404};
    (void)call_Forward(rf->peers[1], &args, &reply); /* sent */
}
