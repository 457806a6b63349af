/* freed_pointer.c - follows a pointer that lies in a freed block.
 * Layer: tests. */
#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    volatile int **volatile block = malloc(40);
    block[0] = &rf->me;
    free(block);   /* freed */
    *block[0] = 1; /* followed */
}
