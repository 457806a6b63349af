/* terminate.c - std::terminate(), as raftapi.hpp reports it.
 * Layer: raftapi. */
#include "raftapi/cxx/terminate.h"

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
    sim_fail(SIM_CRASHED, "thread %s did not catch its %.100s%s%.300s",
             sim_thread_name(), type, what ? ": " : "", what ? what : "");
}
