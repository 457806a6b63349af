/* tracer.h - records the turns of a service as a trace, which is a journal
 * (variables/format.h).
 * Layer: tester/debug/follow, internal; in the process of the run. */
#ifndef TESTER_DEBUG_FOLLOW_TRACER_H
#define TESTER_DEBUG_FOLLOW_TRACER_H

#include "tester/debug/follow/survey.h"
#include "tester/debug/variables/layout.h"

enum { FOCUS_MAX = 96 };

/* Turns have the same numbers in all traces with the same first_event. */
struct focus {
    size_t count;
    uint32_t turns[FOCUS_MAX];
};

/* All is borrowed until the process ends. */
struct tracer_plan {
    const struct survey *survey;
    const struct layout *layout;

    uint64_t first_event, last_event; /* as the survey counts them */
    struct focus focus;               /* the turns whose moves are recorded */
};

/* Call it once with a struct tracer_plan, before lab_test_run(). It ends the
 * process after the last event, or without a JOURNAL_END if it takes too long.
 */
void tracer_begin(const void *plan, int fd);

#endif
