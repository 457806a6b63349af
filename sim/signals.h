/* signals.h - the signals that a run borrows from its program.
 * Layer: sim, internal. On the OS thread of the run. */
#ifndef SIM_SIGNALS_H
#define SIM_SIGNALS_H

#include <signal.h>

typedef void (*signal_handler)(int number, siginfo_t *info, void *context);

/* Begin a run. If it shares its process with a user's program, the signals of
 * other threads and timers still reach that program's handlers. */
void signals_begin(bool is_shared);

/* Handle a signal on the alternate stack, until signals_end(). */
void signals_take(int number, signal_handler handler);

/* Send SIGPROF once, when the run has used this much more CPU time, which is
 * less than a second. Take that signal first. Async-signal-safe. */
void signals_set_alarm(long ms);

/* In a forked copy of the run, which has neither other threads nor timers. */
void signals_forked(void);

/* Cancel the alarm, and restore the program's handlers. */
void signals_end(void);

#endif
