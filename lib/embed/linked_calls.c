/* linked_calls.c - what linked code calls past the simulator.
 * Layer: embed. Any thread. A plug-in never comes here, because its loader
 * redirects these calls. The definitions are weak, so a program may have its
 * own, and they change nothing for threads that belong to no peer. */
#include <linux/futex.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/assert.h"
#include "sim/real/libc.h"
#include "sim/sim.h"

#define WEAK [[gnu::weak]]

static bool is_simulated_peer(void)
{
    return !sim_is_real() && sim_server() >= 0;
}

/* A real futex would block the one OS thread on which all peers run. Like
 * libc's own function, this reads six arguments, whatever was passed. */
WEAK long syscall(long number, ...)
{
    long a[6];
    va_list arguments;
    va_start(arguments, number);
    for (int i = 0; i < 6; i++) {
        a[i] = va_arg(arguments, long);
    }
    va_end(arguments);

    if (number == SYS_futex && is_simulated_peer()) {
        int operation = (int)a[1] & FUTEX_CMD_MASK;
        if (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) {
            sim_fail(SIM_MISUSE,
                     "linked code cannot wait for a future, a latch or another "
                     "futex, so load it as a plug-in with the option impl");
        }
    }
    return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

/* The allocator calls syscall() while it waits for its lock, when the dynamic
 * linker must not be asked for anything. */
[[gnu::constructor]] static void look_up_syscall(void)
{
    syscall(SYS_getpid);
}

/* NOLINTBEGIN(bugprone-reserved-identifier): glibc prescribes the name */
int __cxa_thread_atexit_impl(void (*run)(void *), void *object, void *image);

/* What a peer does to thread-local objects is undone (sim/shared_tls.h), so the
 * OS thread must not destroy them when it ends. */
WEAK int __cxa_thread_atexit_impl(void (*run)(void *), void *object,
                                  void *image)
{
    return is_simulated_peer()
               ? 0
               : REAL(__cxa_thread_atexit_impl)(run, object, image);
}
/* NOLINTEND(bugprone-reserved-identifier) */

/* The function of libstdc++'s ABI behind std::random_device::operator(). The
 * first name hides that of the shared library, and --wrap that of the static.
 */
#define DEVICE_NAME "_ZNSt13random_device9_M_getvalEv"
WEAK unsigned device_value(void *device) __asm__(DEVICE_NAME);
unsigned wrapped_device_value(void *device) __asm__("__wrap_" DEVICE_NAME);

/* It draws as raftapi/cxx/random does, so a plug-in gets the same numbers. */
unsigned wrapped_device_value(void *)
{
    unsigned value;
    int error = getentropy(&value, sizeof(value));
    LAB_ASSERT(error == 0);
    return value;
}

unsigned device_value(void *device)
{
    return wrapped_device_value(device);
}
