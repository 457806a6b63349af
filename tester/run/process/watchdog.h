/* watchdog.h - kills a child that gets by the limits of the system.
 * Layer: tester/run/process, internal to the runner. One thread. */
#ifndef TESTER_RUN_PROCESS_WATCHDOG_H
#define TESTER_RUN_PROCESS_WATCHDOG_H

#include "tester/run/process/runner_slot.h"

enum { WATCHDOG_MS = 100 }; /* look at least this often */

/* Kill the slot's child if it is blocked, or has too much memory or too many
 * copies, and note why in slot->stop. now: monotonic nanoseconds. */
void watchdog_look(const struct runner_options *options, struct slot *slot,
                   pid_t launcher, int64_t now);

#endif
