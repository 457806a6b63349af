/* reuse.h - one child for many runs: ../README.md, "Reused processes".
 * Layer: tester/run/process, internal to the runner. One thread.
 *
 * A new process, its stacks and its page faults are a third of a run. So after
 * a pass a child may rewind itself (sim/snapshot.h), say so on a socket, and
 * wait there for another job. After anything else it ends, and the runner
 * repeats the job in a child that is not reused.
 *
 * A judge is reused in the same way, and gets each transcript with its job. It
 * runs no code under test, so its failures need no repeat. */
#ifndef TESTER_RUN_PROCESS_REUSE_H
#define TESTER_RUN_PROCESS_REUSE_H

#include "tester/run/process/runner.h"

/* ---- In the runner -------------------------------------------------------*/

/* How the jobs of a runner have ended so far. */
struct reuse_counts {
    size_t passed, repeated;
};

/* The runs of all runners of this process. The last three are fallbacks, which
 * cost time but change no result. */
struct reuse_totals {
    size_t reused;    /* started in a child that had rewound itself */
    size_t judged;    /* by a judge that had rewound itself */
    size_t unsuited;  /* got a new child, as the plug-in maps memory */
    size_t unrewound; /* passed, but their child could not rewind */
    size_t repeated;  /* passed only when repeated in a new child */
};
extern struct reuse_totals reuse_totals;

/* False in builds for a sanitizer. */
bool reuse_is_possible(void);

/* Should this job get a child that can be reused? */
bool reuse_suits(const struct runner_options *options,
                 const struct runner_job *job, struct reuse_counts counts);

/* Has the child passed, and does it wait for a job? Never blocks. Closes the
 * socket and stores -1 if the child has closed its end. */
bool reuse_is_ready(int *socket);

/* Give a waiting child the job with this index; a judge also gets a copy of the
 * descriptor, which is otherwise 0. False: the child is gone. */
bool reuse_order(int socket, size_t job, int transcript_fd);

/* ---- In the child --------------------------------------------------------*/

/* Call it in the cage, before the first job. */
void reuse_begin(const struct runner_job *job);

/* Call it after `runs` jobs have passed. Waits for the index of the next one.
 * False: end this process instead. */
bool reuse_next(int runs, size_t *job);

/* In a judge, in place of both: call it before each job. Returns the descriptor
 * of the job's transcript, which the caller closes, or 0 to end the process. */
int reuse_next_transcript(int runs, int limit_s, size_t *job);

#endif
