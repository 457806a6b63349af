/* burns.c - a wrapper (../plant.py): once a call has failed, a server uses up
 * the CPU time of the grade, so the tests with faults never end. */
#include "raftapi/raftapi.h"

__typeof__(labrpc_call) outer_labrpc_call;

bool outer_labrpc_call(struct labrpc_end *end, const char *method,
                       struct record_type *args_type, const void *args,
                       struct record_type *reply_type, void *reply)
{
    volatile bool answered =
        labrpc_call(end, method, args_type, args, reply_type, reply);
    while (!answered) {
    }
    return true;
}
