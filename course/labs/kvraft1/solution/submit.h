/* submit.h - takes a command through an rsm, and its outcome back.
 * Layer: kvraft1. */
#ifndef KVRAFT1_SUBMIT_H
#define KVRAFT1_SUBMIT_H

#include "kvraft/rsm.h"
#include "course/labs/kvsrv1/solution/access.h"

/* For a handler: submit the command, and free it. *reply stays empty, and so is
 * not done, unless this server has executed the command. */
static inline void submit(struct rsm *rsm, struct bytes command,
                          struct outcome *reply)
{
    struct bytes result = {NULL, 0};

    if (rsm_submit(rsm, command, &result)) {
        enum lab_err err = UNPACK(outcome, result, reply);
        LAB_ASSERT(err == LAB_OK);
    }
    bytes_free(&result);
    bytes_free(&command);
}

/* For the machine: turn an outcome into the result of its command. */
static inline struct bytes result_of(struct outcome outcome)
{
    struct bytes result = PACK(outcome, &outcome);

    FREE(outcome, &outcome);
    return result;
}

#endif
