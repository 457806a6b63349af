/* ingredients.c - which faults and how much data a failing run had.
 * Layer: tester/debug/shrink. See shard_draft.h. */
#include "tester/debug/shrink/shard_draft.h"

#include "tester/cluster/calls/calls.h"

static unsigned outages_of(enum step_kind kind)
{
    switch (kind) {
    case STEP_CRASH:
    case STEP_CRASH_AT:
        return 1U << HOW_DOWN;
    case STEP_PAUSE:
    case STEP_PAUSE_AT:
        return 1U << HOW_PAUSED;
    case STEP_DISCONNECT:
    case STEP_PARTITION:
    case STEP_SET_FLOW:
    case STEP_LINK:
        return 1U << HOW_CUT_OFF;
    case STEP_CUT_CALLS:
        return 1U << HOW_CUT_OFF | 1U << HOW_MUTE;
    case STEP_SET_DISK:
    case STEP_DELAY_APPLIER:
        return 1U << HOW_SLOW;
    default:
        return 0;
    }
}

/* The code under test can write to the tape, so the numbers are capped. */
static void note_disturbance(struct ingredients *run, const int64_t *args)
{
    enum { KNOWN_BITS = 2 * OF_MOVES - 1 };
    if ((args[1] & MESSAGE_FAULTS) && args[2] > 0) {
        run->disturbances[run->disturbance_count++ % DISTURBANCES_KEPT] =
            (struct disturbance){
                (unsigned)args[0], (unsigned)args[1] & KNOWN_BITS,
                (unsigned)args[2],
                args[3] < LIKE_DELAY_MS_MAX ? (int)args[3] : LIKE_DELAY_MS_MAX};
    }
}

/* *changer: the first controller that has changed the configuration, or -1. */
static void note_call(struct ingredients *run, const struct call *call,
                      int64_t *changer)
{
    enum step_kind kind = call->kind->kind;
    run->actions += call->kind->sentence != NULL;
    run->outages |= outages_of(kind);
    run->has_rounds |= kind == STEP_ROUND;
    run->has_stalls |= kind == STEP_HOLD_AT;
    run->has_recovery |= kind == STEP_SHARDKV1_RECOVER;
    run->clerks += kind == STEP_CLIENT_NEW;

    if (kind == STEP_DISTURB_MESSAGES) {
        note_disturbance(run, call->args);
    } else if (kind == STEP_SHARDKV1_CHANGE) {
        *changer = *changer < 0 ? call->args[0] : *changer;
        run->has_rivals |= *changer != call->args[0];
    } else if ((call->kind->traits & IS_WORKLOAD) && call->value.size > 0) {
        run->puts++;
        if (call->value.size > (size_t)run->value_bytes &&
            call->value.size <= LIKE_FILL_BYTES_MAX) {
            run->value_bytes = (int)call->value.size;
        }
    }
}

struct ingredients ingredients_read(FILE *file)
{
    struct ingredients run = {.actions = 0};
    struct tape *tape = probed_tape(file);
    int64_t changer = -1;
    for (const struct event *event; tape && (event = tape_next(tape));) {
        char error[128];
        struct call call;
        if (call_of_event(event, tape_head(tape)->servers, &call, error,
                          sizeof(error)) &&
            call.kind) {
            note_call(&run, &call, &changer);
            call_release(&call);
        }
    }
    tape_close(tape);

    /* A single controller may have taken over from another, and be no rival. */
    run.has_rivals &= run.has_recovery;
    return run;
}
