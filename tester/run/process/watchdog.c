/* watchdog.c - kills a child that gets by the limits of the system.
 * Layer: tester/run/process. See watchdog.h. */
#include "tester/run/process/watchdog.h"

#include <time.h>

#include "tester/run/cage/cage.h"
#include "tester/run/process/family.h"

static void stop_child(struct slot *slot, enum runner_stop why)
{
    if (slot->stop == RUNNER_STOP_NONE) {
        slot->stop = why;
        kill(-slot->pid, SIGKILL);
    }
}

/* Kill a child that neither computes nor ends. One that waits for a processor
 * gets some CPU time in minutes, however busy the machine is. */
static void kill_blocked(const struct runner_options *options,
                         struct slot *slot, int64_t now)
{
    clockid_t clock;
    struct timespec cpu = {0, 0};
    int64_t patience_ns = INT64_C(1000000000) * runner_limit_s(options);
    if (clock_getcpuclockid(slot->pid, &clock) != 0 ||
        clock_gettime(clock, &cpu) != 0) {
        return; /* it has just ended */
    }
    int64_t used_ns = (int64_t)cpu.tv_sec * 1000000000 + cpu.tv_nsec;
    if (used_ns != slot->used_ns) {
        slot->used_ns = used_ns;
        slot->changed_ns = now;
        if (slot->partner) { /* it may wait for this one, at the pipe */
            slot->partner->changed_ns = now;
        }
    } else if (now - slot->changed_ns > patience_ns) {
        stop_child(slot, RUNNER_STOP_BLOCKED);
    }
}

/* Each copy of a run has limits of its own, so code that jumps to the
 * instruction that makes them could multiply all of these. Time is counted in
 * looks: it stands still while raftlab is suspended. */
static void kill_prolific(const struct runner_options *options,
                          struct slot *slot, pid_t launcher)
{
    enum { PROCESSES = 64, LIVES = 4 }; /* a search has one for each level */
    const uint64_t bytes = UINT64_C(2) << 30;
    uint64_t lines = (uint64_t)options->forks;
    uint64_t limit_s = (uint64_t)runner_limit_s(options);
    struct family family = family_count(slot->pid, launcher);
    if (family.processes > lines * PROCESSES || family.bytes > lines * bytes ||
        ++slot->looks > LIVES * limit_s * (1000 / WATCHDOG_MS)) {
        stop_child(slot, RUNNER_STOP_COPIES);
    }
}

/* Kill a child that has found memory which its limit does not count. Most runs
 * are over before the first look. */
static void kill_greedy(const struct runner_options *options, struct slot *slot,
                        pid_t launcher, int64_t now)
{
    if (CAGE_SANITIZED || now - slot->weighed_ns < WATCHDOG_MS * 1000000L) {
        return;
    }
    slot->weighed_ns = now;
    if (family_member_bytes(slot->pid) > runner_held_bytes(options)) {
        stop_child(slot, RUNNER_STOP_MEMORY);
    } else if (options->forks > 0) {
        kill_prolific(options, slot, launcher);
    }
}

void watchdog_look(const struct runner_options *options, struct slot *slot,
                   pid_t launcher, int64_t now)
{
    kill_blocked(options, slot, now);
    kill_greedy(options, slot, launcher, now);
}
