/* library.c - correct C for which compilers call libatomic.
 * Layer: tests; for tests/e2e/atomics.sh. It wraps a Raft whose raft_make() is
 * renamed, and runs at the start of each server's life. */
#include <assert.h>
#include <fenv.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>

#include "raftapi/raftapi.h"

static void compute_in_floating_point(void)
{
    static _Atomic float small;
    static _Atomic double usual;
    static _Atomic int whole;
    small += 1;
    usual += 3;
    usual *= small + 1;
    whole += 2.5;
    assert(small == 1 && usual == 6 && whole == 2);

    assert(feclearexcept(FE_ALL_EXCEPT) == 0);
    usual /= small - 1;
    assert(fetestexcept(FE_ALL_EXCEPT) == FE_DIVBYZERO);
}

/* Which size goes to the library depends on the compiler, so call each by its
 * symbol. The neighbour shows an access that is too wide. */
#define TRY_SIZE(size, type)                                                   \
    type load_##size(void *, int) __asm__("__atomic_load_" #size);             \
    type exchange_##size(void *, type,                                         \
                         int) __asm__("__atomic_exchange_" #size);             \
    type fetch_add_##size(void *, type,                                        \
                          int) __asm__("__atomic_fetch_add_" #size);           \
    type sub_fetch_##size(void *, type,                                        \
                          int) __asm__("__atomic_sub_fetch_" #size);           \
    static void try_size_##size(void)                                          \
    {                                                                          \
        type cells[] = {5, 7}, most = (type) - 1;                              \
        assert(exchange_##size(cells, most, __ATOMIC_SEQ_CST) == 5);           \
        assert(fetch_add_##size(cells, 3, __ATOMIC_SEQ_CST) == most);          \
        assert(load_##size(cells, __ATOMIC_SEQ_CST) == 2);                     \
        assert(sub_fetch_##size(cells, 3, __ATOMIC_SEQ_CST) == most);          \
        assert(cells[1] == 7);                                                 \
    }

__extension__ typedef unsigned __int128 wide;
TRY_SIZE(1, uint8_t)
TRY_SIZE(2, uint16_t)
TRY_SIZE(4, uint32_t)
TRY_SIZE(8, uint64_t)
TRY_SIZE(16, wide)

/* ---- Functions in place of macros; --race must see that they order -------*/

static atomic_flag taken = ATOMIC_FLAG_INIT;
static atomic_bool is_published;
static int count, published;

static void *count_under_flag(void *argument)
{
    while ((atomic_flag_test_and_set)(&taken)) {
        sched_yield();
    }
    count++;
    sched_yield();
    (atomic_flag_clear_explicit)(&taken, memory_order_release);
    return argument;
}

static void *publish_by_fence(void *argument)
{
    published = 1;
    (atomic_thread_fence)(memory_order_release);
    atomic_store_explicit(&is_published, true, memory_order_relaxed);
    return argument;
}

static void order_by_functions(void)
{
    pthread_t counter, publisher;
    assert(pthread_create(&counter, NULL, count_under_flag, NULL) == 0);
    count_under_flag(NULL);
    assert(pthread_join(counter, NULL) == 0 && count == 2);

    assert(pthread_create(&publisher, NULL, publish_by_fence, NULL) == 0);
    while (!atomic_load_explicit(&is_published, memory_order_relaxed)) {
        sched_yield();
    }
    (atomic_thread_fence)(memory_order_acquire);
    assert(published == 1);
    assert(pthread_join(publisher, NULL) == 0);
}

struct raft *inner_make(const struct raft_config *config);

struct raft *raft_make(const struct raft_config *config)
{
    compute_in_floating_point();
    try_size_1();
    try_size_2();
    try_size_4();
    try_size_8();
    try_size_16();
    order_by_functions();
    return inner_make(config);
}
