/* recorder.h - records a run's turns and variables as a journal (format.h).
 * Layer: tester/debug/variables, also for follow; in the process of the run. */
#ifndef TESTER_DEBUG_VARIABLES_RECORDER_H
#define TESTER_DEBUG_VARIABLES_RECORDER_H

#include "labrpc/observe.h"
#include "tester/debug/variables/journal.h"
#include "tester/debug/variables/shadow.h"

enum { FOCUS_MAX = 96 };

/* Turns have the same numbers in all traces with the same first_step. */
struct focus {
    size_t count;
    uint32_t turns[FOCUS_MAX];
};

/* What a trace needs beyond a plain recording. */
struct tracing {
    struct sought sought;
    bool is_service;     /* the Raft below it is left out */
    uint64_t last_event; /* at which the process ends */
    struct focus focus;  /* the turns whose moves are recorded */
    /* Fill in what a request or reply says; its text goes into `request`. */
    void (*describe)(const void *context, const struct labrpc_event *rpc,
                     struct journal_call *call);
    const void *context;
};

/* All is borrowed until the process ends. */
struct recorder_plan {
    const struct layout *layout;
    uint64_t first_step; /* of the scheduler; UINT64_MAX: only final values */
    bool with_lines;     /* the plug-in is instrumented for that */
    const struct tracing *tracing; /* NULL: the recording is no trace */
};

/* Call it once with a struct recorder_plan, before lab_test_run(). A trace that
 * takes too long ends without a JOURNAL_END. */
void recorder_begin(const void *plan, int fd);

/* Is it the method of a message between Rafts? */
bool is_of_raft(const char *method);

#endif
