/* model_kv.c - a text with get, put and append.
 * Layer: lincheck. The state is the text. */
#include <string.h>

#include "base/assert.h"
#include "lincheck/model.h"

static uint32_t step(struct values *values, uint32_t state,
                     const struct lin_op *op)
{
    switch (op->function) {
    case LIN_READ:
        return state == op->value ? state : LIN_IMPOSSIBLE;
    case LIN_WRITE:
        return op->value;
    default:
        LAB_ASSERT(op->function == LIN_APPEND);
        return values_append(values, state, op->value);
    }
}

static bool is_pure(const struct lin_op *op)
{
    return op->function == LIN_READ;
}

static uint32_t needs(struct values *values, const struct lin_op *op)
{
    (void)values;
    return op->function == LIN_READ    ? op->value
           : op->function == LIN_WRITE ? LIN_ANY
                                       : LIN_UNSURE;
}

static uint32_t leaves(struct values *values, const struct lin_op *op)
{
    (void)values;
    return op->function == LIN_WRITE ? op->value : LIN_UNSURE;
}

/* Appends only lengthen a text. */
static bool may_reach(struct values *values, uint32_t state,
                      const struct lin_op *read)
{
    return values_may_be_prefix(values, state, read->value);
}

static bool overwrites(const struct lin_op *op)
{
    return op->function == LIN_WRITE;
}

static bool could_give(struct values *values, const struct lin_op *op,
                       const struct lin_op *read)
{
    struct bytes piece = values_bytes(values, op->value);
    struct bytes text = values_bytes(values, read->value);
    switch (op->function) {
    case LIN_WRITE:
        return piece.size == 0
                   ? text.size == 0
                   : piece.size <= text.size &&
                         memcmp(text.data, piece.data, piece.size) == 0;
    case LIN_APPEND:
        return piece.size > 0 &&
               memmem(text.data, text.size, piece.data, piece.size) != NULL;
    default:
        return false;
    }
}

const struct lin_model lin_kv = {
    .name = "kv",
    .functions =
        {
            [LIN_READ] = {"get", .returns = LIN_PLAIN},
            [LIN_WRITE] = {"put", .takes = LIN_PLAIN},
            [LIN_APPEND] = {"append", .takes = LIN_PLAIN},
        },
    .nil = VALUE_EMPTY,
    .needs_key = true,
    .holds_value = true,
    .step = step,
    .is_pure = is_pure,
    .may_reach = may_reach,
    .overwrites = overwrites,
    .needs = needs,
    .leaves = leaves,
    .could_give = could_give,
};
