/* wide_atomics.c - atomic objects for which compilers call a library.
 * Layer: sim. Exported to plug-ins; any thread.
 *
 * These functions stand in for libatomic, which chooses a mutex by the object's
 * address, and which the flags for plug-ins cannot link only where it is
 * needed. The interface is that of "Atomic Instructions and Concurrency Guide"
 * (LLVM), section "Libcalls: __atomic_*". The memory orders that follow the
 * other arguments are ignored: every operation is sequentially consistent. */
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "sim/race/race.h"

/* In C these names belong to the compiler's built-in functions. */
#define EXPORTED(type, name, parameters)                                       \
    type wide_##name parameters __asm__("__atomic_" #name);                    \
    type wide_##name parameters

__extension__ typedef unsigned __int128 wide;

/* Only real threads ever find it taken. */
static atomic_flag locked = ATOMIC_FLAG_INIT;

static void lock(void)
{
    while (atomic_flag_test_and_set(&locked)) {
    }
}

static void unlock(void)
{
    atomic_flag_clear(&locked);
}

EXPORTED(bool, is_lock_free, (size_t size, const void *at))
{
    return size <= sizeof(uint64_t) && (size & (size - 1)) == 0 &&
           ((uintptr_t)at & (size - 1)) == 0;
}

/* ---- Objects of any size -------------------------------------------------*/

EXPORTED(void, load, (size_t size, const void *at, void *value))
{
    lock();
    memcpy(value, at, size);
    unlock();
    race_acquire(at);
}

EXPORTED(void, store, (size_t size, void *at, const void *value))
{
    lock();
    memcpy(at, value, size);
    unlock();
    race_release(at);
}

/* `value` and `old` may be the same buffer. */
EXPORTED(void, exchange, (size_t size, char *at, const char *value, char *old))
{
    lock();
    for (size_t i = 0; i < size; i++) {
        char former = at[i];
        at[i] = value[i];
        old[i] = former;
    }
    unlock();
    race_acquire(at);
    race_release(at);
}

EXPORTED(bool, compare_exchange,
         (size_t size, void *at, void *expected, const void *value))
{
    lock();
    bool equal = memcmp(at, expected, size) == 0;
    memcpy(equal ? at : expected, equal ? value : at, size);
    unlock();
    race_acquire(at);
    if (equal) {
        race_release(at);
    }
    return equal;
}

/* ---- Objects of 16 bytes -------------------------------------------------*/

EXPORTED(wide, load_16, (const wide *at))
{
    wide value;
    wide_load(sizeof(value), at, &value);
    return value;
}

EXPORTED(void, store_16, (wide * at, wide value))
{
    wide_store(sizeof(value), at, &value);
}

EXPORTED(bool, compare_exchange_16, (wide * at, wide *expected, wide value))
{
    return wide_compare_exchange(sizeof(value), at, expected, &value);
}

#define CHANGE(name, result)                                                   \
    EXPORTED(wide, name##_16, (wide * at, wide value))                         \
    {                                                                          \
        wide old = 0;                                                          \
        while (!wide_compare_exchange_16(at, &old, result)) {                  \
        }                                                                      \
        return old;                                                            \
    }

CHANGE(exchange, value)
CHANGE(fetch_add, old + value)
CHANGE(fetch_sub, old - value)
CHANGE(fetch_and, (old & value))
CHANGE(fetch_or, old | value)
CHANGE(fetch_xor, old ^ value)
CHANGE(fetch_nand, ~(old &value))
