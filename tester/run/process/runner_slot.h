/* runner_slot.h - what a runner keeps for one child process.
 * Layer: tester/run/process, internal to the runner. One thread. */
#ifndef TESTER_RUN_PROCESS_RUNNER_SLOT_H
#define TESTER_RUN_PROCESS_RUNNER_SLOT_H

#include <sys/types.h>

#include "tester/run/process/runner.h"
#include "tester/run/process/runner_child.h"
#include "tester/util/clean_text.h"

/* One child at a time. All zero but for the descriptors, which are -1, is a
 * slot that was never opened. */
struct slot {
    volatile pid_t pid; /* 0: free; signal handlers read it */
    int output_fd;      /* read end of the pipe, -1: closed */
    int verdict_fd;
    struct verdict *verdict; /* shared with the child: see verdict_check.h */
    const struct runner_job *job;
    size_t number;          /* of that job, */
    struct runner_job room; /* and where it is if it was computed */
    struct slot *partner;   /* of a run its judge, and the reverse; or NULL */
    bool is_judge;
    bool reused;     /* the child may take more jobs, */
    int orders_fd;   /* from this socket; -1: closed */
    bool idle;       /* it waits for one */
    bool repeats;    /* the job waits for a child that is not reused */
    bool repeated;   /* and now has one */
    bool has_looped; /* it is repeated for a livelock (ends_at_livelock) */
    bool shortened;  /* the job waits to start again with short stalls */
    int wait_status; /* when it has ended */
    int64_t started_ns;
    int64_t used_ns;       /* its CPU time at the last look, */
    int64_t changed_ns;    /* and the last time when that had changed */
    int64_t weighed_ns;    /* when its memory was last looked at */
    uint64_t sleeps;       /* looks at which it slept */
    uint64_t looks;        /* at its copies */
    enum runner_stop stop; /* killed by the runner */
    uint64_t printed;      /* bytes of output so far */
    char *ring;            /* the last bytes of it */
    char rest[CLEAN_REST]; /* not passed on yet: may go on */
    size_t rest_size;
};

/* Make the verdict's memory. False with errno if that fails; close the slot
 * then, too. */
bool slot_open(struct slot *slot);

/* Free everything. The slot must have no child. */
void slot_close(struct slot *slot);

/* Forget the last job, before a child begins this one. */
void slot_begin(struct slot *slot, const struct runner_job *job, int64_t now);

/* The job has ended with this verdict. If it abandoned its test, make it the
 * same job with short stalls, empty its tape, and return true. */
bool slot_shorten_stalls(struct slot *slot, const struct runner_jobs *jobs,
                         const struct verdict *verdict);

/* Take output that has arrived, up to 64 KiB; show: pass it on to our standard
 * output. False: none has. Closes output_fd at the end. */
bool slot_read_output(struct slot *slot, bool show);

/* The job has ended: take the rest of its output. */
void slot_drain(struct slot *slot, bool show);

/* The child has ended: drain, and take the lines that it was holding. */
void slot_take_last_output(struct slot *slot, bool show);

/* The child has been waited for: drain, and close its descriptors. */
void slot_vacate(struct slot *slot, bool show);

/* Kill the child and its group, if there is one, and wait for them.
 * Async-signal-safe. */
void slot_kill(const struct slot *slot);

/* End a child, if there is one, whose verdict nobody needs. */
void slot_dismiss(struct slot *slot);

bool slot_has_partner_running(const struct slot *slot);

/* Is its run or the judge of that run still going on? */
bool slot_is_busy(const struct slot *slot);

/* Store the end of the output in a verdict, as clean text. */
void slot_give_output(const struct slot *slot, struct verdict *verdict);

#endif
