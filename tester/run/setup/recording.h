/* recording.h - the tape of one run as a file (--tape), or as lines of JSON
 * (--trace).
 * Layer: tester/run/setup. The process of the run writes the events, this one
 * the rest; the files appear when they are complete, or not at all. */
#ifndef TESTER_RUN_SETUP_RECORDING_H
#define TESTER_RUN_SETUP_RECORDING_H

#include "tester/run/process/runner.h"
#include "tester/run/setup/options.h"
#include "tester/util/new_file.h"

struct recording {
    const struct options *options;
    struct new_file tape, trace;
    FILE *events; /* the tape; NULL: nothing is recorded */
    int error;    /* errno if it cannot be written */
};

/* Open the files that the options name, if any. False: that failed, and one
 * line was printed. The struct may not move until recording_drop(). */
bool recording_open(struct recording *recording, const struct options *options,
                    const struct lab_test *test);

/* For lab_run.tape_fd; 0: nothing is recorded. */
int recording_fd(const struct recording *recording);

/* A child for the runner: run the job's test, and write its tape, if any. */
void recording_run(const struct runner_job *job, struct verdict *verdict,
                   void *unused);

/* The run has ended with this verdict. The diagnosis may be NULL. impl: the
 * path of the plug-in. */
void recording_end(struct recording *recording, const struct runner_job *job,
                   const struct verdict *verdict,
                   const struct findings *diagnosis, const char *impl);

/* Give the files their names. False: that failed, and one line was printed. */
bool recording_keep(struct recording *recording);

/* Close what is open. What was not kept is gone. */
void recording_drop(struct recording *recording);

#endif
