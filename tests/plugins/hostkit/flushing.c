/* flushing.c - raftcore as a library that calls host_flush() within an event,
 * and then lets other threads run.
 * Layer: tests. */
#include <sched.h>

#define library_flush flush_in_raftcore
/* NOLINTNEXTLINE(bugprone-suspicious-include): it wraps that adapter */
#include "examples/hostkit/raftcore.c"
#undef library_flush

struct library_state library_flush(void)
{
    host_flush();
    sched_yield();
    return flush_in_raftcore();
}
