/* model_lock.c - a mutex, and a lock that knows its owner.
 * Layer: lincheck. The state is who holds it; a mutex does not tell. */
#include "lincheck/model.h"

static uint32_t initial(struct values *values)
{
    (void)values;
    return VALUE_NIL;
}

/* The value is the owner. */
static uint32_t step(struct values *values, uint32_t state,
                     const struct lin_op *op)
{
    (void)values;
    if (op->function == LIN_ACQUIRE) {
        return state == VALUE_NIL ? op->value : LIN_IMPOSSIBLE;
    }
    return state == op->value ? VALUE_NIL : LIN_IMPOSSIBLE;
}

static bool is_pure(const struct lin_op *op)
{
    (void)op;
    return false;
}

static uint32_t needs(struct values *values, const struct lin_op *op)
{
    (void)values;
    return op->function == LIN_ACQUIRE ? VALUE_NIL : op->value;
}

static uint32_t leaves(struct values *values, const struct lin_op *op)
{
    (void)values;
    return op->function == LIN_ACQUIRE ? op->value : VALUE_NIL;
}

/* One that succeeded leaves the same state, whatever it found. */
static bool overwrites(const struct lin_op *op)
{
    (void)op;
    return true;
}

const struct lin_model lin_mutex = {
    .name = "mutex",
    .functions =
        {
            [LIN_ACQUIRE] = {"acquire", LIN_NOTHING, LIN_NOTHING, false},
            [LIN_RELEASE] = {"release", LIN_NOTHING, LIN_NOTHING, false},
        },
    .nil = VALUE_EMPTY,
    .initial = initial,
    .step = step,
    .is_pure = is_pure,
    .overwrites = overwrites,
    .needs = needs,
    .leaves = leaves,
};

const struct lin_model lin_lock = {
    .name = "lock",
    .functions =
        {
            [LIN_ACQUIRE] = {"acquire", .takes = LIN_PLAIN},
            [LIN_RELEASE] = {"release", .takes = LIN_PLAIN},
        },
    .nil = VALUE_EMPTY,
    .initial = initial,
    .step = step,
    .is_pure = is_pure,
    .overwrites = overwrites,
    .needs = needs,
    .leaves = leaves,
};
