/* livelock.h - keeps a runner from waiting for several endless loops where the
 * first one decides (ends_at_livelock in runner.h).
 * Layer: tester/run/process, internal to the runner. One thread. The slots are
 * those of the runs, without those of their judges. */
#ifndef TESTER_RUN_PROCESS_LIVELOCK_H
#define TESTER_RUN_PROCESS_LIVELOCK_H

#include "tester/run/process/runner_slot.h"

/* Should this free slot wait, because an earlier job may make its next job
 * needless? The earliest of all jobs never waits. */
bool livelock_holds_up(const struct slot *slots, size_t count,
                       const struct slot *slot);

/* Drop the jobs that are no longer wanted. Returns how many of them ran. */
size_t livelock_drop_unwanted(struct slot *slots, size_t count,
                              runner_wanted wanted, void *context);

#endif
