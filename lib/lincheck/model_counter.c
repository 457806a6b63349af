/* model_counter.c - a counter with add and read.
 * Layer: lincheck. The state is the sum in digits; it wraps at 64 bits.
 * Before the first add it is nil, which may be read as nil or as 0. */
#include <inttypes.h>
#include <stdio.h>

#include "lincheck/model.h"

/* The readers let whole numbers through only. */
static uint64_t number_of(struct values *values, uint32_t value)
{
    if (value == VALUE_NIL) {
        return 0;
    }
    struct bytes text = values_bytes(values, value);
    bool is_negative = text.size > 0 && text.data[0] == '-';
    uint64_t number = 0;
    for (size_t i = is_negative; i < text.size; i++) {
        number = number * 10 + (uint64_t)(text.data[i] - '0');
    }
    return is_negative ? -number : number;
}

static uint32_t step(struct values *values, uint32_t state,
                     const struct lin_op *op)
{
    if (op->function == LIN_READ) {
        bool is_unset_zero =
            state == VALUE_NIL &&
            op->value == values_intern(values, bytes_of_text("0"));
        return state == op->value || is_unset_zero ? state : LIN_IMPOSSIBLE;
    }
    uint64_t sum = number_of(values, state) + number_of(values, op->value);
    char digits[24];
    snprintf(digits, sizeof(digits), "%" PRId64, (int64_t)sum);
    return values_intern(values, bytes_of_text(digits));
}

static bool is_pure(const struct lin_op *op)
{
    return op->function == LIN_READ;
}

const struct lin_model lin_counter = {
    .name = "counter",
    .functions =
        {
            [LIN_READ] = {"read", .returns = LIN_COUNT},
            [LIN_ADD] = {"add", .takes = LIN_COUNT},
        },
    .nil = VALUE_NIL,
    .step = step,
    .is_pure = is_pure,
};
