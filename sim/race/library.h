/* library.h - conflicts that the compiled C++ library has ordered.
 * Layer: sim, internal to race/. */
#ifndef SIM_RACE_LIBRARY_H
#define SIM_RACE_LIBRARY_H

#include <stdint.h>

/* The current thread's access to this address conflicts with an earlier one,
 * given as a RACE_WORD. Is that no race, for a reason that the detector cannot
 * see? It is slow. */
bool race_is_of_library(uintptr_t address, uint64_t earlier);

/* libstdc++'s atomic<shared_ptr> locks by a compare-exchange that sets the low
 * bit of a pointer, and unlocks with relaxed order, which looks like a race. So
 * the thread's next change of such a word counts as a release. */
void race_exchanged(const volatile void *at, uintptr_t old, uintptr_t value);
bool race_unlocks_bit(const volatile void *at);

#endif
