/* runner_child.h - the child's side of the runner.
 * Layer: tester/run/process, internal to the runner. */
#ifndef TESTER_RUN_PROCESS_RUNNER_CHILD_H
#define TESTER_RUN_PROCESS_RUNNER_CHILD_H

#include <sys/types.h>

#include "tester/run/process/runner.h"

/* The jobs of a runner. */
struct runner_jobs {
    const struct runner_job *array; /* NULL: make computes them */
    runner_make make;
    void *context;
};

/* What a new child needs; valid in its copy of the parent's memory. */
struct runner_start {
    const struct runner_options *options;
    const struct runner_job *job;
    struct verdict *verdict; /* shared with the parent */
    void *context;
    const sigset_t *mask; /* signal mask from before the runner */
    pid_t parent;
    int output_fd;  /* write end of the pipe */
    int verdict_fd; /* the memory behind verdict */
    /* Its end of the pipe from run to judge; without a judge, of the socket of
     * reuse.h. 0: none. */
    int link_fd;
    const struct runner_jobs *more_jobs; /* all of them; NULL: not reused */
    bool is_judge;
    bool launched; /* forked by a launcher: launcher.h */
};

/* Set in the number of a job: the same job, but under policy stall. */
#define RUNNER_SHORT_STALLS (~(SIZE_MAX >> 1))

/* Return a job of the array, or compute it in *room and return that. */
const struct runner_job *runner_job_at(const struct runner_jobs *jobs,
                                       size_t number, struct runner_job *room);

/* The two limits that options may leave at 0: theirs or the default. */
uint64_t runner_memory_bytes(const struct runner_options *options);
int runner_limit_s(const struct runner_options *options);

/* The CPU time after which a run is told to end. The shell's limit may lower
 * it. RUNNER_GRACE_S later it is killed. */
int runner_cpu_s(const struct runner_options *options);
enum { RUNNER_GRACE_S = 2 };

/* A simulated run may sleep for this multiple of runner_limit_s() in all. */
enum { RUNNER_SLEEP_FACTOR = 4 };

/* Far more than a correct solution needs, and yet within the limit. A small
 * container may have no room for such a run, and is not at fault for that. */
uint64_t runner_large_bytes(const struct runner_options *options);

/* What a run may have in memory, with all that the limit does not count. */
uint64_t runner_held_bytes(const struct runner_options *options);

/* In the new child: leave the parent's environment. */
void runner_child_settle(const struct runner_start *start);

/* After that, in a child whose output nobody cleans: discard the output. */
void runner_child_silence(void);

/* Kill this process after `cpu_s` more seconds of CPU time; 0: never. Its
 * children do not inherit this limit. */
void runner_child_budget(int cpu_s);

/* Run the job, and end. */
_Noreturn void runner_child_run(const struct runner_start *start);

/* Why the parent, or the system, has killed a child. */
enum runner_stop {
    RUNNER_STOP_NONE,
    RUNNER_STOP_BLOCKED, /* it neither computed nor ended */
    RUNNER_STOP_MEMORY,  /* it got by the limit on memory */
    RUNNER_STOP_COPIES,  /* its copies took too much together */
    RUNNER_STOP_CPU,     /* it went on after its limit on CPU time */
    RUNNER_STOP_ASLEEP,  /* it kept waking, but slept nearly all the time */
    RUNNER_STOP_LARGE,   /* it was killed, and had over runner_large_bytes() */
};

/* In the parent, after the child's end, on a copy of the verdict that was
 * checked (verdict_check.h): if the child has not completed it, derive one from
 * its wait status. */
void runner_judge(struct verdict *verdict, int wait_status,
                  enum runner_stop stop, const struct runner_options *options);

#endif
