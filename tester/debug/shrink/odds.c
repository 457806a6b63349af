/* odds.c - from when on a run is bound to fail.
 * Layer: tester/debug/shrink. See odds.h. */
#include "tester/debug/shrink/odds.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "base/random.h"
#include "sim/snapshot.h"
#include "tester/cluster/harness/lab.h"

enum { HORIZON_S = 5 }; /* a fork goes on so long behind the failure */
static const sim_ns resolution = 10 * SIM_MS;

static struct {
    const struct prober *prober;
    sim_ns end;
    size_t checkpoint, sleeps;
} forking;

/* The forks write into the verdict, one after the other. */
static void fork_at_checkpoint(void)
{
    struct lab *lab = lab_running();
    struct verdict *verdict = lab->verdict;
    const struct failure_key *key = &forking.prober->key;
    static struct verdict before;
    if (forking.sleeps++ != forking.checkpoint) {
        return;
    }
    memcpy(&before, verdict, offsetof(struct verdict, wall_s));
    for (uint64_t i = 0; i < ODDS_FORKS; i++) {
        pid_t copy = sim_fork();
        if (copy == 0) {
            explore_branch(lab, UINT32_MAX + i); /* no sleep has that number */
        }
        if (copy <= 0) {
            return;
        }
        while (waitpid(copy, NULL, 0) < 0 && errno == EINTR) {
        }
        before.stats.branches +=
            verdict->kind == key->kind &&
            strncmp(verdict->rule, key->rule, sizeof(key->rule)) == 0;
        memcpy(verdict, &before, offsetof(struct verdict, wall_s));
    }
    lab->not_applicable = true;
    sim_fail(SIM_FAILED, "the forks have ended");
}

static struct lab_test test_of(void *unused, struct lab_run *run)
{
    (void)unused;
    run->before_sleep = fork_at_checkpoint;
    if (forking.prober->key.kind != VERDICT_TIMEOUT) {
        run->time_limit_s = (int)(forking.end / SIM_SECOND) + 1 + HORIZON_S;
    }
    return *forking.prober->test;
}

static void choose(void *unused, size_t checkpoint)
{
    (void)unused;
    forking.checkpoint = checkpoint;
}

/* The caller frees the times. */
static size_t read_sleeps(struct tape *tape, sim_ns **times)
{
    size_t count = 0;
    for (const struct event *event; (event = tape_next(tape));) {
        if (event->kind == EVENT_THREAD &&
            strcmp(event->step.name, "sleep") == 0) {
            if ((count & (count + 1)) == 0) {
                *times = lab_xrealloc(*times, 2 * (count + 1) * sizeof(sim_ns));
            }
            (*times)[count++] = event->at;
        }
    }
    return count;
}

/* A new checkpoint lies between those before the turn and those behind. */
static void add(struct odds *odds, struct checkpoint checkpoint)
{
    struct checkpoint *at = &odds->checkpoints[odds->turn];
    memmove(at + 1, at, (odds->count++ - odds->turn) * sizeof(*at));
    *at = checkpoint;
    odds->turn += 2 * checkpoint.failed <= ODDS_FORKS;
}

void odds_measure(struct odds *odds, struct prober *prober, FILE *file)
{
    struct tape *tape = probed_tape(file);
    sim_ns *times = NULL;
    size_t low = 0, high = tape ? read_sleeps(tape, &times) : 0;
    forking.prober = prober;
    forking.end = tape ? tape_head(tape)->end_ns : 0;
    tape_close(tape);
    *odds = (struct odds){.count = 0};
    prober->work = INT64_MAX;
    prober->wants_pass = true; /* as the run does behind its forks */
    while (low < high && odds->count < ODDS_CHECKPOINTS) {
        size_t middle = (low + high) / 2, turn = odds->turn;
        struct changes one = {middle, middle + 1, NULL, choose, NULL};
        if (!probe_changes(prober, (struct subject){NULL, test_of}, &one)) {
            break;
        }
        add(odds, (struct checkpoint){times[middle],
                                      (int)(prober->verdict.stats.branches %
                                            (ODDS_FORKS + 1))});
        if (odds->turn > turn) {
            while (low < high && times[low] < times[middle] + resolution) {
                low++;
            }
        } else {
            while (low < high && times[high - 1] + resolution > times[middle]) {
                high--;
            }
        }
    }
    prober->wants_pass = false;
    free(times);
}
