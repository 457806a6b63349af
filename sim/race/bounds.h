/* bounds.h - is this memory the code's to access at all?
 * Layer: sim, internal to race/. A build for the address sanitizer leaves the
 * heap and the stacks to that. */
#ifndef SIM_RACE_BOUNDS_H
#define SIM_RACE_BOUNDS_H

#include "sim/heap/heap_blocks.h"
#include "sim/race/state.h"

/* Does the address lie below the frames of another thread, on its stack? */
bool race_has_returned(struct race_thread *owner, uintptr_t address);

/* The stack of a thread that has ended is nobody's: end the run if the address
 * is in one. Its pages went with it, so looking when a page is made finds the
 * next access. */
void race_check_ended(uintptr_t address);

/* End the run if a watched thread writes a range that begins in a global
 * variable and ends outside of it. */
void race_check_global(const void *at, size_t size);

/* End the run if the string that a watched thread reads, of this many bytes,
 * begins in a block of the heap and does not end there. */
void race_check_string(const char *text, size_t size);

/* End the run if a watched thread has this function copy between ranges that
 * overlap. */
void race_check_apart(const char *function, const void *to, const void *from,
                      size_t size);

#ifdef SIM_ADDRESS_SANITIZER

static inline bool race_is_on_heap(const void *)
{
    return false;
}
static inline bool race_is_in_block(const void *, size_t)
{
    return false;
}
static inline void race_check_heap(uintptr_t, size_t, enum race_kind)
{
}
static inline void race_check_stack(const struct race_thread *, uintptr_t,
                                    size_t, enum race_kind)
{
}

#else

static inline bool race_is_on_heap(const void *address)
{
    return heap_owns(address);
}

static inline bool race_is_in_block(const void *address, size_t size)
{
    return heap_holds(address, size);
}

/* The memory is not the code's to access: a race report would say less. */
[[noreturn]] void race_report_use(uintptr_t address, size_t size,
                                  enum race_kind kind);

static inline void race_check_heap(uintptr_t address, size_t size,
                                   enum race_kind kind)
{
    if (heap_owns((void *)address) && !heap_holds((void *)address, size)) {
        race_report_use(address, size, kind);
    }
}

/* Below the frames of the thread that runs nothing on its stack is in use. The
 * frame address would not do: on arm64 it is the bottom of this frame, not its
 * top. */
static inline void race_check_stack(struct race_thread *me, uintptr_t address,
                                    size_t size, enum race_kind kind)
{
    uintptr_t low = (uintptr_t)me->thread->stack;
    me->floor = (uintptr_t)__builtin_dwarf_cfa();
    if (address - low < me->floor - low) {
        race_report_use(address, size, kind);
    }
}

#endif

#endif
