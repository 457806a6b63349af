/* maps_memory.c - asks for a mapping, which would outlive its run.
 * Layer: tests. */
#include <sys/mman.h>

#include "tests/plugins/bad/fixed.h"

static void misbehave(struct raft *rf)
{
    (void)rf;
    (void)mmap(NULL, 4096, PROT_READ, MAP_PRIVATE, 0, 0);
}
