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

/* Threads share an exception and its text by counting references. Whoever drops
 * the last one destroys it, after all the others. */
static bool destroys_exception(void)
{
    static const char *const destroyers[] = {
        "__cxa_end_catch",    "_Unwind_DeleteException", "13exception_ptr",
        "St13runtime_errorD", "St11logic_errorD",        NULL};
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

/* [iostream.objects.overview] lets threads share the standard streams. */
static bool is_standard_stream(uintptr_t address)
{
    static const char *const streams[] = {"_ZSt4cout", "_ZSt4cerr", "_ZSt4clog",
                                          NULL};
    return has_one_of(symbols_at(symbols_place(address)), streams);
}

/* The destructor of a key is how the library implements the functions named
 * *_at_thread_exit(). Nobody can tell which atomic it releases, so it counts
 * for all. */
void race_thread_leaves(void)
{
    struct race_thread *me = race_me();
    if (me && sched.current->node->is_cxx) {
        race_clock_join(&me->node->unseen, &me->clock);
        me->is_leaving = true;
    }
}

bool race_is_of_library(uintptr_t address)
{
    return sched.current->node->is_cxx &&
           (race_me()->is_leaving || is_standard_stream(address) ||
            destroys_exception());
}
