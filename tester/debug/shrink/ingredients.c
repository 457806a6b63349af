/* ingredients.c - which faults and how much data a failing run had.
 * Layer: tester/debug/shrink. See shard_draft.h. */
#include "tester/debug/shrink/shard_draft.h"

#include "tester/cluster/calls/calls.h"
#include "tester/cluster/rounds/rounds.h"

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
        return 1U << HOW_SLOW;
    case STEP_DELAY_APPLIER:
        return 1U << HOW_LAGGING;
    default:
        return 0;
    }
}

struct reading {
    struct ingredients run;
    int64_t changer; /* the first controller that makes a change, or -1 */
    sim_ns round_began;
};

/* The code under test can write to the tape, so the numbers are capped. */
static void note_disturbance(struct last_round *round, const int64_t *args)
{
    enum { KNOWN_BITS = 2 * OF_CONFIGURATIONS - 1 };
    if ((args[1] & MESSAGE_FAULTS) && args[2] > 0) {
        round->disturbances[round->disturbance_count++ % DISTURBANCES_KEPT] =
            (struct disturbance){
                (unsigned)args[0], (unsigned)args[1] & KNOWN_BITS,
                (unsigned)args[2],
                args[3] < LIKE_DELAY_MS_MAX ? (int)args[3] : LIKE_DELAY_MS_MAX};
    }
}

static void note_fault(struct reading *in, const struct call *call)
{
    struct last_round *round = &in->run.last;
    enum step_kind kind = call->kind->kind;
    bool is_phase = kind == STEP_ROUND;
    if (is_phase &&
        (call->args[0] == ROUND_FAULTS || call->args[0] == ROUND_LAST)) {
        *round = (struct last_round){.ms = 0};
        in->round_began = call->at;
    }
    if (round->is_over) {
        round->loses_minorities |= kind == STEP_CRASH;
        return;
    }

    sim_ns ms = (call->at - in->round_began) / SIM_MS;
    round->ms = ms < LIKE_DELAY_MS_MAX ? (int)ms : LIKE_DELAY_MS_MAX;
    round->is_over = is_phase && call->args[0] == ROUND_REPAIR;
    round->outages |= outages_of(kind);
    round->has_stalls |= kind == STEP_HOLD_AT;
    round->has_stops |= kind == STEP_CRASH_AT || kind == STEP_PAUSE_AT;
    if (kind == STEP_DISTURB_MESSAGES) {
        note_disturbance(round, call->args);
    }
}

static void note_call(struct reading *in, const struct call *call)
{
    struct ingredients *run = &in->run;
    enum step_kind kind = call->kind->kind;
    run->actions += call->kind->sentence != NULL;
    run->has_rounds |= kind == STEP_ROUND;
    run->has_crashes |= kind == STEP_CRASH;
    run->has_recovery |= kind == STEP_SHARDKV1_RECOVER;
    run->clerks += kind == STEP_CLIENT_NEW;

    if (kind == STEP_SHARDKV1_CHANGE) {
        in->changer = in->changer < 0 ? call->args[0] : in->changer;
        run->has_rivals |= in->changer != call->args[0];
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
    struct reading in = {.changer = -1};
    struct tape *tape = probed_tape(file);
    for (const struct event *event; tape && (event = tape_next(tape));) {
        char error[128];
        struct call call;
        if (call_of_event(event, tape_head(tape)->servers, &call, error,
                          sizeof(error)) &&
            call.kind) {
            note_call(&in, &call);
            note_fault(&in, &call);
            call_release(&call);
        }
    }
    tape_close(tape);

    /* A single controller may have taken over from another, and be no rival. */
    in.run.has_rivals &= in.run.has_recovery;
    return in.run;
}
