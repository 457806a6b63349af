/* stalls.c - a wrapper (../plant.py): for one second in every four, a Raft's
 * calls do not leave. */
#include "raftapi/lab_helpers.h"
#include "raftapi/raftapi.h"

enum { PERIOD_MS = 4000, STALL_MS = 1000 };

__typeof__(labrpc_call) outer_labrpc_call;

bool outer_labrpc_call(struct labrpc_end *end, const char *method,
                       struct record_type *args_type, const void *args,
                       struct record_type *reply_type, void *reply)
{
    long left_ms = PERIOD_MS - (long)(clock_ms() % PERIOD_MS);
    if (left_ms < STALL_MS) {
        nanosleep(&(struct timespec){.tv_nsec = left_ms * 1000000}, NULL);
    }
    return labrpc_call(end, method, args_type, args, reply_type, reply);
}
