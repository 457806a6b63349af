/* launcher.h - a process that starts runs inside the cage.
 * Layer: tester/run/process, internal to the runner. One thread.
 *
 * To enter the cage and to map the plug-ins takes longer than many a run. So
 * one process does it once, for all runs of a runner, and never runs any code
 * of the plug-ins: it only forks. The runs are children of the runner, not its
 * own. */
#ifndef TESTER_RUN_PROCESS_LAUNCHER_H
#define TESTER_RUN_PROCESS_LAUNCHER_H

#include "tester/run/process/runner_child.h"
#include "tester/run/process/runner_slot.h"

struct launcher {
    pid_t pid;  /* 0: there is none */
    int orders; /* a socket */
};

/* What all runs have in common. */
struct launch_plan {
    const struct runner_options *options;
    const struct runner_jobs *jobs;
    const struct runner_job *first; /* of them */
    void *context;
    const sigset_t *mask; /* signal mask from before the runner */
    struct slot *slots;   /* open */
    size_t slot_count;
    bool judges; /* it starts the judges of the runs, and maps no plug-in */
};

/* Start it. The plan may be forgotten, but what it points to must not change in
 * a way that matters to runs. Waits until it is in the cage. False with errno,
 * as for runner_run(), if that is not possible; close it then, too. */
bool launcher_open(struct launcher *launcher, const struct launch_plan *plan);

/* Start a run and return its process, a child of this one; output_fd takes its
 * output; link_fd is as in struct runner_start. -1 with
 * errno if that is not possible now; ECHILD: the launcher is gone. */
pid_t launcher_fork(const struct launcher *launcher, size_t slot, size_t job,
                    int output_fd, int link_fd);

/* End it, and all that it has started and that still runs. */
void launcher_close(struct launcher *launcher);

#endif
