/* run.h - how a run ends, for the rest of sim/.
 * Layer: sim, internal. Public face: sim_run, sim_fail. */
#ifndef SIM_RUN_H
#define SIM_RUN_H

#include "sim/sim.h"

/* Write the result of the run, with this sentence, if it has none yet.
 * Async-signal-safe. */
void run_conclude(enum sim_end end, const char *what);

/* That of the present or last run. */
const struct sim_result *run_result(void);

/* Has run_conclude() begun, and not finished? It reads memory that the code
 * under test may have damaged. A second call then completes the result of the
 * first, without describing heaps and threads. Async-signal-safe. */
bool run_is_concluding(void);

/* Called by all runs before that: debuggers stop here, while everything is
 * as it was. */
void run_ends(enum sim_end end, const char *what);

/* Name the rule that was broken, if the run has no result yet: run_conclude()
 * comes next. Async-signal-safe. */
void run_note_rule(const char *rule);

/* Keep these places for the result; sim_fail() comes next. */
void run_note_sites(const struct sim_site *sites, uint32_t count);

/* End the run because the machine has no memory for `what`. */
_Noreturn void run_starve(const char *what);

#endif
