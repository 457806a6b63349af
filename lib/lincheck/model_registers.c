/* model_registers.c - several registers that transactions read and write.
 * Layer: lincheck. A transaction is a list of steps, each of three elements:
 * "r", "w" or "a" (append), register, value. The state is a list of registers
 * and values, sorted. A register that nobody wrote has the initial value, or is
 * nil, which is "". */
#include "lincheck/model_registers.h"

#include <stdlib.h>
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

/* The name of all other registers in a state. */
#define OTHERS LIST_RESERVED

static uint32_t holding(struct values *values, uint32_t value)
{
    uint32_t name = values_intern(values, bytes_of_text(OTHERS " "));
    return values_append(values, name, list_of(values, value));
}

struct bytes registers_value(struct bytes state, struct bytes name)
{
    struct bytes own = value_in(state, name);
    return own.data ? own : value_in(state, bytes_of_text(OTHERS));
}

struct bytes registers_initial(const struct lin_history *history)
{
    return value_in(values_bytes(history->values, history_initial(history)),
                    bytes_of_text(OTHERS));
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
        int order = list_compare(other, name);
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

/* Return the value of a register after a step, or LIN_IMPOSSIBLE. What an open
 * transaction has read is not known. */
static uint32_t execute(struct values *values, uint32_t old,
                        struct list_step step, const struct lin_op *op,
                        bool has_initial)
{
    if (step.kind == 'r' &&
        (op->ret == LIN_OPEN || registers_fits_any(has_initial, step.value))) {
        return old;
    }
    uint32_t value = values_intern(values, step.value);
    if (step.kind == 'a') {
        return values_append(values, old, value);
    }
    return step.kind == 'w' || value == old ? value : LIN_IMPOSSIBLE;
}

static uint32_t step(struct values *values, uint32_t state,
                     const struct lin_op *op)
{
    struct bytes rest = values_bytes(values, op->value);
    for (struct list_step own; list_next_step(&rest, &own);) {
        struct bytes now = values_bytes(values, state);
        uint32_t old = values_intern(values, registers_value(now, own.name));
        /* Only nil needs this second pass over the state. */
        bool has_initial =
            own.value.size == 0 && value_in(now, bytes_of_text(OTHERS)).data;
        uint32_t new = execute(values, old, own, op, has_initial);
        if (new == LIN_IMPOSSIBLE) {
            return LIN_IMPOSSIBLE;
        }
        if (own.kind != 'r') {
            state = set(values, now, own.name, values_bytes(values, new));
        }
    }
    return state;
}

/* A register that has been written, during replay(). */
struct written {
    struct bytes name;
    uint32_t value;
    UT_hash_handle hh;
};

static struct written *add_written(struct written **all, struct bytes name)
{
    struct written *own = lab_xcalloc(1, sizeof(*own));
    own->name = name;
    HASH_ADD_KEYPTR(hh, *all, name.data, name.size, own);
    return own;
}

static int by_name(const struct written *a, const struct written *b)
{
    return list_compare(a->name, b->name);
}

static uint32_t state_of(struct values *values, struct written **all)
{
    size_t size = 1;
    HASH_SORT(*all, by_name);
    for (const struct written *own = *all; own; own = own->hh.next) {
        size += own->name.size + values_size(values, own->value) + 2;
    }
    struct bytes text = {lab_xmalloc(size), 0};
    for (const struct written *own = *all; own; own = own->hh.next) {
        add(&text, own->name);
        add(&text, values_bytes(values, own->value));
    }
    uint32_t state = values_intern(values, text);
    bytes_free(&text);
    return state;
}

/* Store the last state, unless `state` is NULL. False: a read does not fit. */
static bool replay(const struct lin_history *history, const size_t *order,
                   size_t count, uint32_t *state)
{
    struct values *values = history->values;
    uint32_t initial = values_intern(values, registers_initial(history));
    struct written *all = NULL, *own, *next;
    bool fits = true;
    if (history->has_initial) {
        add_written(&all, bytes_of_text(OTHERS))->value = initial;
    }
    for (size_t i = 0; i < count; i++) {
        const struct lin_op *op = &history->ops[order[i]];
        struct bytes rest = values_bytes(values, op->value);
        for (struct list_step one; list_next_step(&rest, &one);) {
            HASH_FIND(hh, all, one.name.data, one.name.size, own);
            uint32_t new = execute(values, own ? own->value : initial, one, op,
                                   history->has_initial);
            fits &= new != LIN_IMPOSSIBLE;
            if (one.kind != 'r') {
                (own ? own : add_written(&all, one.name))->value = new;
            }
        }
    }
    if (state) {
        *state = state_of(values, &all);
    }
    HASH_ITER (hh, all, own, next) {
        HASH_DEL(all, own);
        free(own);
    }
    return fits;
}

bool registers_replay(const struct lin_history *history, const size_t *order,
                      size_t count)
{
    return replay(history, order, count, NULL);
}

uint32_t registers_state_after(const struct lin_history *history,
                               const size_t *order, size_t count)
{
    uint32_t state;
    replay(history, order, count, &state);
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
