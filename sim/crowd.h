/* crowd.h - names the threads that have piled up on a server.
 * Layer: sim, internal. One OS thread. Nothing here changes the run. */
#ifndef SIM_CROWD_H
#define SIM_CROWD_H

#include "sim/sched.h"

void crowd_begin(void);

/* The current thread has just created this one. */
void crowd_note_creation(struct thread *made);

/* If the run has ended at a limit while a server has a hundred threads with one
 * name, add a line about them to the sentence, and the place that has started
 * them as a site. Async-signal-safe. */
void crowd_explain(struct sim_result *result, enum sim_end end);

#endif
