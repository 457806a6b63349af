/* fatal.h - fatal signals, and threads that compute without end.
 * Layer: sim, internal. */
#ifndef SIM_FATAL_H
#define SIM_FATAL_H

#include "sim/sim.h"

enum { EXIT_FATAL = 3 };

/* Watch the process during a run: a fatal signal, an endless loop or the limit
 * on CPU time ends the run, calls cannot_return of the options (NULL: prints
 * the result), and ends the process. */
void fatal_watch(const struct sim_options *options);
void fatal_unwatch(void);

/* In a new process that is a copy of a watched one: watch this one, too. */
void fatal_watch_copy(void);

/* Write the result of the run, and call cannot_return. The caller ends the
 * process with status 3. */
void fatal_conclude(enum sim_end end, const char *what);

#endif
