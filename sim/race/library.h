/* library.h - conflicts that the compiled C++ library has ordered.
 * Layer: sim, internal to race/. */
#ifndef SIM_RACE_LIBRARY_H
#define SIM_RACE_LIBRARY_H

#include <stdbool.h>
#include <stdint.h>

/* The current thread's access to this address conflicts with an earlier one.
 * Is that no race, for a reason that the detector cannot see? It is slow. */
bool race_is_of_library(uintptr_t address);

#endif
