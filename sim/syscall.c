/* syscall.c - syscall() as plug-ins see it.
 * Layer: sim. Libraries ask for the number of a thread by it, because glibc had
 * no gettid() before 2.30. Unlike the names of calls/ it is not interposed: the
 * allocator, the sanitizers and the cage need the real one at any time. */
#include "sim/syscall.h"

#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/image/imports.h"
#include "sim/sim.h"

static long simulated(long number, ...)
{
    if (number != SYS_gettid) {
        sim_fail(SIM_MISUSE,
                 "thread %s calls syscall(%ld), but only SYS_gettid is "
                 "simulated: call the libc function for it",
                 sim_thread_name(), number);
    }
    return gettid();
}

static uintptr_t replacement(const char *name)
{
    return strcmp(name, "syscall") == 0 ? (uintptr_t)simulated : 0;
}

void syscall_redirect(const struct link_map *map)
{
    imports_redirect(map, replacement);
}
