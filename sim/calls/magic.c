/* magic.c - the failure of a thread that uses a copied or destroyed object.
 * Layer: sim/calls. */
#include "sim/calls/magic.h"

#include <stdio.h>

#include "base/assert.h"
#include "sim/heap/heap.h"

void magic_fail(const struct magic *magic, const char *does, const char *thing)
{
    LAB_ASSERT(magic->word != (uintptr_t)magic);
    char who[128];
    snprintf(who, sizeof(who), "%s %s", sim_thread_name(), does);
    heap_check_object(magic, who, thing);
    bool destroyed = magic->word == MAGIC_DESTROYED;
    sim_fail(SIM_MISUSE, "thread %s %s %s that %s", sim_thread_name(), does,
             thing,
             destroyed
                 ? "was destroyed\ndestroy it only when no thread will "
                   "use it any more"
                 : "is a copy of another, or was never initialized\ninitialize "
                   "each object itself, and never copy one");
}
