/* interrupt.h - Ctrl-C, and limits on time.
 * Layer: tester/run/setup. */
#ifndef TESTER_RUN_SETUP_INTERRUPT_H
#define TESTER_RUN_SETUP_INTERRUPT_H

#include <signal.h>

/* Handle SIGINT, SIGTERM and SIGHUP from now on: the first one stores its
 * number in the flag that is returned (0 before), the second one ends the
 * program without leaving files behind. May be called again. */
const volatile sig_atomic_t *interrupt_watch(void);

/* The clock of all limits, in seconds. It shows real time at first. */
double interrupt_clock_s(void);

/* From now on, that clock shows the CPU time of this process and its
 * descendants, so a busy machine reaches no limit sooner. It never gets ahead
 * of real time, since runs in parallel use CPU time for results that are
 * discarded. Call it before any limit is set. */
void interrupt_count_cpu(void);

/* Set that flag to SIGALRM after so many seconds of that clock, unless it is
 * set. */
void interrupt_after(double seconds);

/* Stop that timer, and clear the flag if the timer has set it. */
void interrupt_cancel_timer(void);

#endif
