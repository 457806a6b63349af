/* library.c - conflicts that the compiled C++ library has ordered.
 * Layer: sim; part of the race detector.
 *
 * Only the library's headers are instrumented, so the atomic operations in its
 * compiled part are invisible. The names here are those of the standard and of
 * the Itanium C++ ABI, as that ABI mangles them. */
#include "sim/race/library.h"

#include <string.h>

#include "sim/backtrace.h"
#include "sim/image/symbols.h"
#include "sim/node_internal.h"
#include "sim/race/state.h"

static bool has_one_of(const char *symbol, const char *const *parts)
{
    while (symbol && *parts && !strstr(symbol, *parts)) {
        parts++;
    }
    return symbol && *parts;
}

/* Threads share an exception, its text or a locale by counting references.
 * Whoever drops the last one destroys it, after all the others. */
static bool destroys_counted(void)
{
    static const char *const destroyers[] = {"__cxa_end_catch",
                                             "_Unwind_DeleteException",
                                             "13exception_ptr",
                                             "St13runtime_errorD",
                                             "St11logic_errorD",
                                             "St6locale5_ImplD",
                                             NULL};
    struct sim_stack stack;
    backtrace_take(sched.current, &stack);
    for (uint32_t i = 0; i < stack.frame_count; i++) {
        const char *symbol = symbols_at(stack.frames[i]);
        /* A destructor has no parameters. Others have such types as theirs. */
        if (symbol && has_one_of(symbol, destroyers) &&
            (symbol[1] != 'Z' || strcmp(strchr(symbol, '\0') - 2, "Ev") == 0)) {
            return true;
        }
    }
    return false;
}

/* [iostream.objects.overview] lets threads share the standard streams. The
 * classic locale's ctype<char> fills a cache without a lock, always with the
 * same values (GCC bug 77704); std::regex uses it. */
static bool is_shared_object(uintptr_t address)
{
    static const char *const objects[] = {"_ZSt4cout",
                                          "_ZSt4cerr",
                                          "_ZSt4clog",
                                          "_ZN12_GLOBAL__N_17ctype_cE",
                                          "_ZN12_GLOBAL__N_1L7ctype_cE",
                                          NULL};
    return has_one_of(symbols_at(symbols_place(address)), objects);
}

/* The destructor of a key, in namespace std, is how the library implements the
 * functions named *_at_thread_exit(). Nobody can tell which atomic it releases,
 * so it counts for all. In a stripped file, any destructor may be that one. */
void race_key_ends(void (*destructor)(void *))
{
    struct race_thread *me = race_me();
    if (!me || !sched.current->node->is_cxx) {
        return;
    }
    const char *symbol = symbols_at(symbols_place((uintptr_t)destructor));
    me->is_leaving = !symbol || strncmp(symbol, "_ZNSt", strlen("_ZNSt")) == 0;
    if (me->is_leaving) {
        race_clock_join(&me->node->unseen, &me->clock);
    }
}

void race_exchanged(const volatile void *at, uintptr_t old, uintptr_t value)
{
    struct race_thread *me = race_me();
    if (me && sched.current->node->is_cxx && old % sizeof(void *) == 0 &&
        value == old + 1) {
        me->bit_lock = at;
    }
}

bool race_unlocks_bit(const volatile void *at)
{
    struct race_thread *me = race_me();
    bool unlocks = me && me->bit_lock == at;
    if (unlocks) {
        me->bit_lock = NULL;
    }
    return unlocks;
}

bool race_is_of_library(uintptr_t address, uint64_t earlier)
{
    struct race_thread *me = race_me();
    if (!sched.current->node->is_cxx) {
        return false;
    }
    if (me->is_leaving || is_shared_object(address)) {
        return true;
    }
    if (!destroys_counted()) {
        return false;
    }

    /* Keep that order. A destructor may free its last block by a tail call, and
     * is then no longer on the stack. */
    race_clock_reach(&me->clock, RACE_SLOT(earlier) + 1);
    me->clock.at[RACE_SLOT(earlier)] = RACE_TIME(earlier);
    return true;
}
