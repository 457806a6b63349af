/* model_registers.c - several registers that transactions read and write.
 * Layer: lincheck. A transaction is a list of steps, each of three elements:
 * "r", "w" or "a" (append), register, value. The state is a list of registers
 * and values, sorted. A register that nobody wrote has the initial value, or is
 * nil, which is "". */
#include <string.h>

#include "base/assert.h"
#include "lincheck/list.h"
#include "lincheck/model.h"

/* Return where the value of a register is in the state; no data: nowhere. */
static struct bytes value_in(struct bytes state, struct bytes name)
{
    struct bytes other, value;
    while (list_next(&state, &other) && list_next(&state, &value)) {
        if (bytes_equal(other, name)) {
            return value;
        }
    }
    return bytes_of(NULL, 0);
}

/* The name of all other registers in a state. list_add() writes none like it.
 */
#define OTHERS "\\*"

static uint32_t holding(struct values *values, uint32_t value)
{
    uint32_t name = values_intern(values, bytes_of_text(OTHERS " "));
    return values_append(values, name, list_of(values, value));
}

static struct bytes value_of(struct bytes state, struct bytes name)
{
    struct bytes own = value_in(state, name);
    return own.data ? own : value_in(state, bytes_of_text(OTHERS));
}

/* With an initial value a read of nil fits any: see lin_set_initial(). */
static bool can_read(struct bytes state, struct bytes name, struct bytes value)
{
    return bytes_equal(value_of(state, name), value) ||
           (value.size == 0 && value_in(state, bytes_of_text(OTHERS)).data);
}

static void add(struct bytes *to, struct bytes element)
{
    if (element.size > 0) {
        memcpy(to->data + to->size, element.data, element.size);
    }
    to->size += element.size;
    to->data[to->size++] = ' ';
}

/* Write the state with this register set, registers in order of their names. */
static uint32_t set(struct values *values, struct bytes state,
                    struct bytes name, struct bytes value)
{
    struct bytes text = {lab_xmalloc(state.size + name.size + value.size + 2),
                         0};
    struct bytes other, old;
    bool is_done = false;
    while (list_next(&state, &other) && list_next(&state, &old)) {
        size_t common = other.size < name.size ? other.size : name.size;
        int order = common > 0 ? memcmp(other.data, name.data, common) : 0;
        order =
            order ? order : (other.size > name.size) - (other.size < name.size);
        if (order >= 0 && !is_done) {
            add(&text, name);
            add(&text, value);
            is_done = true;
        }
        if (order != 0) {
            add(&text, other);
            add(&text, old);
        }
    }
    if (!is_done) {
        add(&text, name);
        add(&text, value);
    }
    uint32_t number = values_intern(values, text);
    bytes_free(&text);
    return number;
}

/* What an open transaction has read is not known. */
static uint32_t step(struct values *values, uint32_t state,
                     const struct lin_op *op)
{
    struct bytes rest = values_bytes(values, op->value), kind, name, value;
    while (list_next(&rest, &kind) && list_next(&rest, &name) &&
           list_next(&rest, &value)) {
        struct bytes now = values_bytes(values, state);
        if (kind.data[0] == 'w') {
            state = set(values, now, name, value);
        } else if (kind.data[0] == 'a') {
            uint32_t old = values_intern(values, value_of(now, name));
            uint32_t new =
                values_append(values, old, values_intern(values, value));
            state = set(values, now, name, values_bytes(values, new));
        } else if (op->ret != LIN_OPEN && !can_read(now, name, value)) {
            return LIN_IMPOSSIBLE;
        }
    }
    return state;
}

static bool is_pure(const struct lin_op *op)
{
    (void)op;
    return false;
}

const struct lin_model lin_registers = {
    .name = "registers",
    .functions = {[LIN_TXN] = {"txn", .takes = LIN_STEPS,
                               .returns = LIN_STEPS}},
    .nil = VALUE_EMPTY,
    .holds_value = true,
    .holding = holding,
    .step = step,
    .is_pure = is_pure,
};
