/* wide_atomics.c - atomic objects for which compilers call a library.
 * Layer: sim. Exported to plug-ins; any thread.
 *
 * These functions stand in for libatomic, which chooses a mutex by the object's
 * address, and which the flags for plug-ins cannot link only where it is
 * needed. The interface is that of "Atomic Instructions and Concurrency Guide"
 * (LLVM), section "Libcalls: __atomic_*". The memory orders that follow the
 * other arguments are ignored: every operation is sequentially consistent.
 * tests/e2e/atomics.sh checks that no function of libatomic is missing. */
#include <fenv.h>
#include <stdatomic.h>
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

/* ---- Objects of 1 to 16 bytes --------------------------------------------*/

/* Compilers call those for less than 16 bytes if an object may be misaligned.
 */

#define ACCESSES(size, type)                                                   \
    EXPORTED(type, load_##size, (const void *at))                              \
    {                                                                          \
        type value;                                                            \
        wide_load(size, at, &value);                                           \
        return value;                                                          \
    }                                                                          \
    EXPORTED(void, store_##size, (void *at, type value))                       \
    {                                                                          \
        wide_store(size, at, &value);                                          \
    }                                                                          \
    EXPORTED(type, exchange_##size, (void *at, type value))                    \
    {                                                                          \
        wide_exchange(size, at, (char *)&value, (char *)&value);               \
        return value;                                                          \
    }                                                                          \
    EXPORTED(bool, compare_exchange_##size,                                    \
             (void *at, void *expected, type value))                           \
    {                                                                          \
        return wide_compare_exchange(size, at, expected, &value);              \
    }                                                                          \
    EXPORTED(bool, test_and_set_##size, (void *at))                            \
    {                                                                          \
        return (atomic_flag_test_and_set)(at);                                 \
    }

/* fetch_add returns the old value, and add_fetch the new one. */
#define CHANGE(size, type, name, result)                                       \
    EXPORTED(type, fetch_##name##_##size, (void *at, type value))              \
    {                                                                          \
        type old = 0;                                                          \
        while (!wide_compare_exchange_##size(at, &old, (type)(result))) {      \
        }                                                                      \
        return old;                                                            \
    }                                                                          \
    EXPORTED(type, name##_fetch_##size, (void *at, type value))                \
    {                                                                          \
        type old = wide_fetch_##name##_##size(at, value);                      \
        return (type)(result);                                                 \
    }

#define SIZE(size, type)                                                       \
    ACCESSES(size, type)                                                       \
    CHANGE(size, type, add, old + value)                                       \
    CHANGE(size, type, sub, old - value)                                       \
    CHANGE(size, type, and, (old & value))                                     \
    CHANGE(size, type, or, old | value)                                        \
    CHANGE(size, type, xor, old ^ value)                                       \
    CHANGE(size, type, nand, ~(old & value))

SIZE(1, uint8_t)
SIZE(2, uint16_t)
SIZE(4, uint32_t)
SIZE(8, uint64_t)
SIZE(16, wide)

/* ---- Floating point ------------------------------------------------------*/

/* A compound assignment such as "d += 1" may take several tries. gcc holds back
 * their exceptions, and raises those of the last one (C11, 6.5.16.2). It passes
 * the processor's status bits, of which FE_ALL_EXCEPT are the standard ones. */
EXPORTED(void, feraiseexcept, (int exceptions))
{
    feraiseexcept(exceptions & FE_ALL_EXCEPT);
}

/* ---- The functions behind the macros of <stdatomic.h> --------------------*/

/* A program reaches them by a pointer, or by a name in parentheses. It may use
 * the macros on the same flag, so these must not rely on our lock. */

bool(atomic_flag_test_and_set)(volatile atomic_flag *flag)
{
    bool was_set = atomic_flag_test_and_set(flag);
    race_acquire((const void *)flag);
    race_release((const void *)flag);
    return was_set;
}

bool(atomic_flag_test_and_set_explicit)(volatile atomic_flag *flag,
                                        memory_order)
{
    return (atomic_flag_test_and_set)(flag);
}

void(atomic_flag_clear)(volatile atomic_flag *flag)
{
    atomic_flag_clear(flag);
    race_release((const void *)flag);
}

void(atomic_flag_clear_explicit)(volatile atomic_flag *flag, memory_order)
{
    (atomic_flag_clear)(flag);
}

/* In race/atomic.c. It is a fence for the processor and for the detector. */
void __tsan_atomic_thread_fence(int order);

void(atomic_thread_fence)(memory_order order)
{
    __tsan_atomic_thread_fence((int)order);
}

/* The call itself keeps the compiler from moving accesses across it. */
void(atomic_signal_fence)(memory_order)
{
}
