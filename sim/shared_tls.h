/* shared_tls.h - notices when linked code changes a thread-local variable.
 * Layer: sim; for harnesses. On the OS thread of a simulated run.
 *
 * Only a plug-in gets such variables for each simulated thread (tls.h). Linked
 * code finds them without a call, so all threads share those of the OS thread.
 * Their mere presence proves nothing, as they may be the program's own. */
#ifndef SIM_SHARED_TLS_H
#define SIM_SHARED_TLS_H

/* Before a run, at most twice: watch the variables of the executable or shared
 * library that contains this address. */
void sim_tls_watch(const void *code);

/* After it: undo what servers have changed, and return whether they have. */
bool sim_tls_unwatch(void);

/* For the scheduler, when a thread stops running. */
extern bool shared_tls_is_watched;
void shared_tls_look(bool was_server);

#endif
