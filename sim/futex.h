/* futex.h - futexes, on which futures, latches and atomic::wait() block.
 * Layer: sim, internal. One OS thread. */
#ifndef SIM_FUTEX_H
#define SIM_FUTEX_H

#include <stdint.h>
#include <time.h>

/* FUTEX_WAIT and FUTEX_WAKE, also with a bit set, as futex(2) defines them. Any
 * other operation ends the run. A scheduling point; -1 sets errno. */
long futex_call(uint32_t *word, int operation, uint32_t value,
                const struct timespec *time, uint32_t bits);

#endif
