/* bounds.c - accesses to memory that is not the code's to access.
 * Layer: sim; part of the race detector. See bounds.h. */
#include "sim/race/bounds.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/backtrace.h"
#include "sim/fiber.h"
#include "sim/heap/heap_report.h"
#include "sim/image/symbols.h"
#include "sim/race/report.h"

#ifdef SIM_ADDRESS_SANITIZER

bool race_has_returned(struct race_thread *, uintptr_t)
{
    return false;
}

void race_check_ended(uintptr_t)
{
}

void race_check_string(const char *, size_t)
{
}

#else

void race_report_use(uintptr_t address, size_t size, enum race_kind kind)
{
    char does[128];
    bool heap = heap_owns((void *)address);
    snprintf(does, sizeof(does), "%s %zu byte%s%s",
             kind & RACE_WRITE ? "writes" : "reads", size, size == 1 ? "" : "s",
             heap ? "" : " of a local variable whose function has returned");
    race_on = false; /* the end of the run may execute instrumented code */
    if (heap) {
        heap_report_use((void *)address, does);
    }
    heap_report_stack(does);
}

void race_check_ended(uintptr_t address)
{
    if (!heap_owns((void *)address) && fiber_stack_is_free((void *)address)) {
        race_on = false; /* as in race_report_use() */
        heap_report_stack("uses a local variable of a thread that has ended");
    }
}

/* Its size says nothing, since it depends on what lies behind the block. */
void race_check_string(const char *text, size_t size)
{
    if (race_me() && heap_holds(text, 1) && !heap_holds(text, size)) {
        race_on = false; /* as in race_report_use() */
        heap_report_use(text, "reads a string that lacks its final zero");
    }
}

/* Only unwinding tells where its frames end now. Until one of them returns they
 * can only grow, so the last answer still clears the addresses above it. */
bool race_has_returned(struct race_thread *owner, uintptr_t address)
{
    if (owner->reach == 0 || address < owner->reach) {
        /* A check of memory alone runs the build with lines, which has -O0. */
        owner->reach = backtrace_floor(owner->thread, race_only_memory);
    }
    return address < owner->reach;
}

#endif

/* Globals have no guards between them, but the symbol table has their sizes. */
void race_check_global(const void *at, size_t size)
{
    const struct race_thread *me = race_me();
    uintptr_t from = (uintptr_t)at;
    if (!me || size < 2 || race_is_on_heap(at) ||
        from - (uintptr_t)me->thread->stack < FIBER_STACK_BYTES) {
        return;
    }
    const char *symbol = symbols_at(symbols_place(from));
    if (symbol && symbol != symbols_at(symbols_place(from + size - 1))) {
        char name[64], does[160];
        bool is_named = symbols_readable(at, name, sizeof(name));
        snprintf(does, sizeof(does),
                 "writes %zu bytes, which go beyond the end of %s%s", size,
                 is_named ? "the variable " : "a global variable",
                 is_named ? name : "");
        race_report_here("out of bounds", does);
    }
}

void race_check_apart(const char *function, const void *to, const void *from,
                      size_t size)
{
    uintptr_t gap = (uintptr_t)to - (uintptr_t)from;
    gap = gap < -gap ? gap : -gap;
    /* With an absurd size all ranges overlap, and the size is the mistake. */
    if (gap < size && size <= UINT32_MAX && race_me()) {
        char does[160];
        snprintf(does, sizeof(does),
                 "copies %zu bytes with %s() between ranges that are only "
                 "%" PRIuPTR " apart\nuse memmove() where they may overlap",
                 size, function, gap);
        race_report_here("overlapping copy", does);
    }
}
