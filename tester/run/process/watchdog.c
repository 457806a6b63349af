/* watchdog.c - kills a child that gets by the limits of the system.
 * Layer: tester/run/process. See watchdog.h. */
#include "tester/run/process/watchdog.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "tester/run/cage/cage.h"
#include "tester/util/processes.h"

/* ---- What a run and its copies take of the machine ------------------------*/

/* All is 0 without /proc. */

struct family {
    uint64_t processes;
    uint64_t bytes; /* a page that several of them share counts for each */
};

/* What a process has in memory, or had there, with the tables of its pages:
 * they are large if it touches a little everywhere. 0: it has ended. */
static uint64_t family_member_bytes(pid_t pid)
{
    static const char *const names[] = {"VmRSS:", "VmPTE:", "VmSwap:"};
    char line[128];
    uint64_t kib = 0;
    snprintf(line, sizeof(line), "/proc/%d/status", (int)pid);
    FILE *file = fopen(line, "re");
    while (file && fgets(line, sizeof(line), file)) {
        for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
            if (strncmp(line, names[i], strlen(names[i])) == 0) {
                kib += strtoull(line + strlen(names[i]), NULL, 10);
            }
        }
    }
    if (file) {
        fclose(file);
    }
    return kib * 1024;
}

/* Does it wait in a system call for an event, and not for a processor or the
 * disk? False if that is unknown.
 * proc(5): the state follows the name, which may hold any character. */
static bool family_member_sleeps(pid_t pid)
{
    char line[128];
    snprintf(line, sizeof(line), "/proc/%d/stat", (int)pid);
    FILE *file = fopen(line, "re");
    size_t size = file ? fread(line, 1, sizeof(line) - 1, file) : 0;
    if (file) {
        fclose(file);
    }
    line[size] = '\0';
    const char *name_end = strrchr(line, ')');
    return name_end && strncmp(name_end, ") S", 3) == 0;
}

static bool is_in_groups(pid_t pid, pid_t group, pid_t other_group)
{
    pid_t its = getpgid(pid);
    return its > 0 && (its == group || its == other_group);
}

/* All members of the groups, among others. If this process adopts orphans, then
 * each member is its child, or descends from a member that is. */
static struct pids family_candidates(pid_t group, pid_t other_group)
{
    struct pids found = {NULL, 0};
    int adopts = 0;
    if (prctl(PR_GET_CHILD_SUBREAPER, &adopts) != 0 || !adopts ||
        !pids_have_children()) {
        pids_add_all(&found);
        return found;
    }

    struct pids children = {NULL, 0};
    pids_add_children(&children, getpid());
    for (size_t i = 0; i < children.count; i++) {
        pid_t pid = children.at[i];
        /* An orphan that has ended is no copy. The runner reaps the leaders. */
        if (is_in_groups(pid, group, other_group) &&
            (pid == group || pid == other_group ||
             waitpid(pid, NULL, WNOHANG) != pid)) {
            pids_add(&found, pid);
        }
    }
    free(children.at);

    pids_add_descendants(&found);
    return found;
}

/* The processes of two process groups. No run can leave its group. */
static struct family family_count(pid_t group, pid_t other_group)
{
    struct family family = {0, 0};
    struct pids candidates = family_candidates(group, other_group);
    for (size_t i = 0; i < candidates.count; i++) {
        if (is_in_groups(candidates.at[i], group, other_group)) {
            family.processes++;
            family.bytes += family_member_bytes(candidates.at[i]);
        }
    }
    free(candidates.at);
    return family;
}

/* ---- Watching -------------------------------------------------------------*/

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

/* Kill a child that computes on after the signal of its limit, or that sleeps
 * for too long between short spells of work. A simulated run sleeps only while
 * it waits for its judge or its copies. One that waits for a processor or the
 * disk does not sleep, so a busy machine adds nothing to the count. */
static void kill_overdue(const struct runner_options *options,
                         struct slot *slot)
{
    const struct slot *partner = slot->partner;
    uint64_t most = (uint64_t)runner_limit_s(options) * RUNNER_SLEEP_FACTOR *
                    (1000 / WATCHDOG_MS);
    bool may_wait = options->forks > 0 || slot->job->run.real ||
                    (partner && partner->pid != 0 && !partner->idle &&
                     !family_member_sleeps(partner->pid));
    if (slot->used_ns / 1000000000 >= runner_cpu_s(options) + RUNNER_GRACE_S) {
        stop_child(slot, RUNNER_STOP_CPU);
    } else if (!may_wait && family_member_sleeps(slot->pid) &&
               ++slot->sleeps > most) {
        stop_child(slot, RUNNER_STOP_ASLEEP);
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

/* Kill a child that has found memory which its limit does not count. */
static void kill_greedy(const struct runner_options *options, struct slot *slot,
                        pid_t launcher)
{
    if (family_member_bytes(slot->pid) > runner_held_bytes(options)) {
        stop_child(slot, RUNNER_STOP_MEMORY);
    } else if (options->forks > 0) {
        kill_prolific(options, slot, launcher);
    }
}

void watchdog_begin(const struct runner_options *options)
{
    if (options->forks > 0) {
        /* If this fails, family_candidates() reads all of /proc instead. */
        prctl(PR_SET_CHILD_SUBREAPER, 1);
    }
}

void watchdog_look(const struct runner_options *options, struct slot *slot,
                   pid_t launcher, int64_t now)
{
    kill_blocked(options, slot, now);
    /* Most runs are over before /proc is read for the first time. */
    if (now - slot->weighed_ns >= WATCHDOG_MS * 1000000L) {
        slot->weighed_ns = now;
        kill_overdue(options, slot);
        if (!CAGE_SANITIZED) {
            kill_greedy(options, slot, launcher);
        }
    }
}

void watchdog_ended(const struct runner_options *options, struct slot *slot,
                    const struct rusage *used)
{
    if (slot->stop != RUNNER_STOP_NONE || !WIFSIGNALED(slot->wait_status) ||
        WTERMSIG(slot->wait_status) != SIGKILL) {
        return;
    }

    int64_t used_us =
        (used->ru_utime.tv_sec + used->ru_stime.tv_sec) * INT64_C(1000000) +
        used->ru_utime.tv_usec + used->ru_stime.tv_usec;
    uint64_t peak_bytes = (uint64_t)used->ru_maxrss * 1024;
    if (used_us / 1000000 >= runner_cpu_s(options)) {
        slot->stop = RUNNER_STOP_CPU;
    } else if (peak_bytes > runner_large_bytes(options)) {
        slot->stop = RUNNER_STOP_LARGE;
    }
}

struct slot *watchdog_interrupt_first(struct slot *slots, size_t count)
{
    enum { LOOKS = 1000, LOOK_US = 10000 };
    struct slot *first = NULL;
    for (struct slot *slot = slots; slot < slots + count; slot++) {
        if (slot->pid != 0 && !slot->idle &&
            (!first || (slot->number & ~RUNNER_SHORT_STALLS) <
                           (first->number & ~RUNNER_SHORT_STALLS))) {
            first = slot;
        }
    }
    if (!first || kill(first->pid, SIGXCPU) != 0) {
        return NULL;
    }

    for (int i = 0; i < LOOKS; i++) {
        siginfo_t info = {.si_pid = 0};
        slot_drain(first, false);
        if (waitid(P_PID, (id_t)first->pid, &info,
                   WEXITED | WNOHANG | WNOWAIT) == 0 &&
            info.si_pid != 0) {
            slot_take_last_output(first, false);
            return first;
        }
        usleep(LOOK_US);
    }
    return NULL;
}
