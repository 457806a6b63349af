/* runner.h - runs jobs, pairs of test and seed, each in a child process.
 * Layer: tester/run/process; includes base and harness. Not on a fiber, not
 * thread-safe.
 *
 * Whatever the code under test does (crash, hang, exit(0), exhaust memory,
 * close descriptors, print megabytes), it leads to a verdict on one run and
 * does not affect the next. No verdict depends on how busy the machine is.
 * Children have a fixed environment (C locale, UTC,
 * an empty working directory) and limits on memory (RLIMIT_DATA), CPU time
 * and captured output. */
#ifndef TESTER_RUN_PROCESS_RUNNER_H
#define TESTER_RUN_PROCESS_RUNNER_H

#include <signal.h>

#include "base/error.h"
#include "tester/cluster/harness/test.h"

struct runner_job {
    const struct lab_test *test;
    struct lab_run run;
    uint64_t tag; /* for the caller, to recognize the job */
};

/* Compute job number 0, 1, ... Called in children, too, and several times for
 * a number, so it must depend only on what was true when the runner began. */
typedef struct runner_job (*runner_make)(size_t number, void *context);

/* Called in the order in which jobs end. The verdict is borrowed for the call.
 * Return false to stop: no further job starts, running ones are killed. */
typedef bool (*runner_done)(const struct runner_job *job,
                            const struct verdict *verdict, void *context);

/* Asked before a job starts: false leaves it out. */
typedef bool (*runner_wanted)(const struct runner_job *job, void *context);

/* Executed in the child instead of lab_test_run(); when it returns, the child
 * ends. The descriptors of the child are 0 (/dev/null), 1 and 2 (captured
 * output), RUNNER_VERDICT_FD (the memory of the verdict, for a program that the
 * child executes) and RUNNER_TRACE_FD if the job has a trace,
 * RUNNER_LINK_FD if it has a judge or is reused. */
typedef void (*runner_child)(const struct runner_job *job,
                             struct verdict *verdict, void *context);
enum { RUNNER_VERDICT_FD = 3, RUNNER_TRACE_FD = 4, RUNNER_LINK_FD = 5 };

/* Exit statuses of a child. */
enum {
    RUNNER_STATUS_DONE = 0,     /* the verdict is complete */
    RUNNER_STATUS_SIGNAL = 3,   /* complete, after a fatal signal (test.h) */
    RUNNER_STATUS_RACE = 66,    /* the thread sanitizer has reported a race */
    RUNNER_STATUS_BROKEN = 125, /* set-up failed; its output says why */
};

struct runner_options {
    int parallel;          /* children at once, >= 1 */
    bool show_output;      /* also print output as it arrives */
    uint64_t memory_bytes; /* 0: the default, 1 GiB */
    uint64_t trace_bytes;  /* 0: the default, 4 GiB */
    /* The seconds of CPU time that a run may take, and those that it may pass
     * without using any: then it waits in a system call. 0: the default, 300,
     * which is far away: right Rafts need 10 at most, and the 100 million
     * scheduling steps of a livelock 40. Beyond it a run is not judged. */
    int limit_s;
    void (*tick)(void *context); /* called about 10 times a second; or NULL */
    runner_make make;            /* NULL: the jobs are given as an array */
    runner_wanted wanted;        /* NULL: all jobs are */
    runner_child child;          /* NULL: lab_test_run() */
    /* Run in the cage (cage/cage.h), with this many private copies of each
     * plug-in mapped before. 0: outside of it, as for children that execute a
     * program. All jobs must have the same plug-ins and the same trace. */
    int copies;
    bool unexplained; /* leave it to the caller to call explain() (explain.h) */
    /* Runs copy themselves (sim/snapshot.h), and so many copies of one compute
     * at once; 0: they do not. Only in the cage. */
    int forks;
    /* A run has passed, or is not applicable, only if a second process finds so
     * without the plug-ins (docs/judge.md). Needs copies, and a child that
     * calls lab_test_run() with the job's test and seed; no forks, branches or
     * real threads. */
    bool judge;
    /* After a pass, a child may rewind itself and take another job (reuse.h).
     * Then a job may be executed twice, but ends once. Never with a judge. */
    bool reuse;
    /* No later job is wanted after a livelock. So those jobs wait while one is
     * being confirmed, and are killed once done() has got it. */
    bool ends_at_livelock;
    /* If long stalls made a run abandon its test (harness/stalled_body.h), run
     * it again under policy stall. Only that run reaches done(), whose job then
     * has that policy. A tape that cannot be rewound rules this out. */
    bool finishes;
    /* A flag that a signal handler may set: stop as if done had returned false,
     * within 0.1 s. May be NULL. */
    const volatile sig_atomic_t *stop;
    /* If that flag ends the runs, the earliest one first describes its threads,
     * as at its limit of CPU time. This gets its verdict in place of done(),
     * unless it has ended in another way. May be NULL. */
    void (*stopped)(const struct runner_job *job, const struct verdict *verdict,
                    void *context);
};

/* Run all jobs and wait for them; with options->make, jobs is NULL. The context
 * is passed to all callbacks. Flushes the buffered output of this process
 * first. Not for processes with threads, because it forks. Returns LAB_OK,
 * stopped early or not; LAB_EIO with errno if no child can be made: ECHILD if
 * somebody has killed the process that starts them; SETUP_ERRNO
 * (setup_error.h); ELIBBAD if the dynamic linker died on a plug-in. All but the
 * last are the machine's fault. */
enum lab_err runner_run(const struct runner_options *options,
                        const struct runner_job *jobs, size_t count,
                        runner_done done, void *context);

/* The same for one job, which afterwards is as done() would get it.
 * options.parallel is ignored. The caller frees the verdict. NULL: errno is as
 * above, or EINTR if options.stop was set. */
struct verdict *runner_run_one(struct runner_options options,
                               struct runner_job *job, void *context);

/* Call it when a signal ends this process during runner_run(): kills the
 * children. Async-signal-safe. */
void runner_abandon(void);

/* As cannot_return of a sim_run() in a child, this keeps a crash from being
 * printed: the parent reports it from the verdict. */
static inline void runner_child_is_quiet(void)
{
}

#endif
