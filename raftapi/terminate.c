/* terminate.c - how the headers for C++ end a run.
 * Layer: raftapi. */
#include "raftapi/cxx/terminate.h"

#include <stdio.h>

#include "sim/sim.h"

void lab_terminate(const char *type, const char *what)
{
    if (!type) {
        sim_fail(SIM_CRASHED,
                 "thread %s called std::terminate()\nhas it destroyed or "
                 "assigned to a std::thread that was neither joined nor "
                 "detached?",
                 sim_thread_name());
    }
    char exception[512];
    snprintf(exception, sizeof(exception), "%.100s%s%.300s", type,
             what ? ": " : "", what ? what : "");
    sim_note_reason(exception);
    sim_fail(SIM_CRASHED, "thread %s did not catch its %s", sim_thread_name(),
             exception);
}

void lab_misuse(const char *sentence)
{
    sim_fail(SIM_MISUSE, "%s", sentence);
}
