/* recorder.h - records a run's variables as a journal (format.h).
 * Layer: tester/debug/variables, internal; in the process of the run. */
#ifndef TESTER_DEBUG_VARIABLES_RECORDER_H
#define TESTER_DEBUG_VARIABLES_RECORDER_H

#include "tester/debug/variables/layout.h"

struct recorder_plan {
    const struct layout *layout; /* borrowed until the process ends */
    uint64_t first_step; /* of the scheduler; UINT64_MAX: only final values */
    uint64_t last_step;  /* after which it ends early; 0: it does not */
    bool with_lines;     /* the plug-in is instrumented for that */
    bool with_messages;  /* print each request and reply */
};

/* Call it once with a struct recorder_plan, before lab_test_run(). */
void recorder_begin(const void *plan, int fd);

#endif
