/* sample.h - the policies that look at what each thread touches next.
 * Layer: sim, internal. One OS thread. */
#ifndef SIM_SAMPLE_H
#define SIM_SAMPLE_H

#include "sim/sched.h"

/* Begin a run, whose seed and policy sched has. profile: see sim_options. */
void sample_begin(struct sim_profile *profile);

/* Has the run one of these policies? Only then call what follows. */
static inline bool sample_on(void)
{
    return __builtin_expect(sched.policy == SIM_POS || sched.policy == SIM_SURW,
                            false);
}

/* A thread is new; or it says that it cannot go on before others have. */
void sample_created(struct thread *thread);
void sample_yields(const struct thread *thread);

/* The thread to run next, of all that are ready: at least one. */
struct thread *sample_choose(const struct sim_queue *ready);

/* This thread runs next, whoever chose it; the others stay ready. */
void sample_taken(struct thread *thread, const struct sim_queue *others);

#endif
