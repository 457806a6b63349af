/* watchdog.h - kills a child that gets by the limits of the system.
 * Layer: tester/run/process, internal to the runner. One thread. */
#ifndef TESTER_RUN_PROCESS_WATCHDOG_H
#define TESTER_RUN_PROCESS_WATCHDOG_H

#include <sys/resource.h>

#include "tester/run/process/runner_slot.h"

enum { WATCHDOG_MS = 100 }; /* look at least this often */

/* Call this before the first run. If runs may fork, this process adopts their
 * orphans from now on, so reap a run's whole group with child_wait_group(). */
void watchdog_begin(const struct runner_options *options);

/* Kill the slot's child if it overstays its time, or has too much memory or too
 * many copies, and note why in slot->stop. now: monotonic nanoseconds. */
void watchdog_look(const struct runner_options *options, struct slot *slot,
                   pid_t launcher, int64_t now);

/* The child has ended. If the system has killed it at the hard limit on CPU
 * time, before the next look, or after it had grown large, note that in
 * slot->stop. */
void watchdog_ended(const struct runner_options *options, struct slot *slot,
                    const struct rusage *used);

/* Send SIGXCPU to the child with the earliest job, and wait a few seconds for
 * its end, without reaping it. Returns its slot; NULL: there is no child, or it
 * has not ended. */
struct slot *watchdog_interrupt_first(struct slot *slots, size_t count);

#endif
