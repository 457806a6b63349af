/* model_list.c - a list that grows by appends, a set, and a queue.
 * Layer: lincheck. The state is the list of elements (list.h); that of a set is
 * sorted. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/list.h"
#include "lincheck/model.h"

static bool is_pure(const struct lin_op *op)
{
    return op->function == LIN_READ;
}

/* Does the list have the element? */
static bool could_give(struct values *values, const struct lin_op *op,
                       const struct lin_op *read)
{
    struct bytes one = values_bytes(values, list_of(values, op->value));
    struct bytes all = values_bytes(values, read->value), element;
    while (!is_pure(op) && list_next(&all, &element)) {
        if (element.size + 1 == one.size &&
            memcmp(element.data, one.data, element.size) == 0) {
            return true;
        }
    }
    return false;
}

/* ---- Lists ---------------------------------------------------------------*/

static uint32_t list_step(struct values *values, uint32_t state,
                          const struct lin_op *op)
{
    if (op->function == LIN_READ) {
        return state == op->value ? state : LIN_IMPOSSIBLE;
    }
    return values_append(values, state, list_of(values, op->value));
}

static bool may_reach(struct values *values, uint32_t state,
                      const struct lin_op *read)
{
    return values_may_be_prefix(values, state, read->value);
}

static bool never(const struct lin_op *op)
{
    (void)op;
    return false;
}

const struct lin_model lin_list = {
    .name = "list",
    .functions =
        {
            [LIN_READ] = {"read", .returns = LIN_LIST},
            [LIN_APPEND] = {"append", .takes = LIN_PLAIN},
        },
    .nil = VALUE_EMPTY,
    .step = list_step,
    .is_pure = is_pure,
    .may_reach = may_reach,
    .overwrites = never,
    .could_give = could_give,
};

/* ---- Sets ----------------------------------------------------------------*/

static int by_bytes(const void *left, const void *right)
{
    const struct bytes *a = left, *b = right;
    size_t common = a->size < b->size ? a->size : b->size;
    int order = common > 0 ? memcmp(a->data, b->data, common) : 0;
    return order ? order : (a->size > b->size) - (a->size < b->size);
}

/* Return the list in order, each element once. */
static uint32_t sorted(struct values *values, uint32_t value)
{
    struct bytes all = values_bytes(values, value), rest = all;
    struct bytes *elements = lab_xcalloc(all.size + 1, sizeof(*elements));
    struct bytes text = {lab_xmalloc(all.size + 1), 0};
    size_t count = 0;
    while (list_next(&rest, &elements[count])) {
        count++;
    }
    qsort(elements, count, sizeof(*elements), by_bytes);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || !bytes_equal(elements[i], elements[i - 1])) {
            memcpy(text.data + text.size, elements[i].data, elements[i].size);
            text.size += elements[i].size;
            text.data[text.size++] = ' ';
        }
    }
    uint32_t result = values_intern(values, text);
    bytes_free(&text);
    free(elements);
    return result;
}

static uint32_t set_step(struct values *values, uint32_t state,
                         const struct lin_op *op)
{
    if (op->function == LIN_READ) {
        /* The sizes differ if the response has an element twice. */
        return values_size(values, state) == values_size(values, op->value) &&
                       state == sorted(values, op->value)
                   ? state
                   : LIN_IMPOSSIBLE;
    }
    return sorted(values,
                  values_append(values, state, list_of(values, op->value)));
}

const struct lin_model lin_set = {
    .name = "set",
    .functions =
        {
            [LIN_READ] = {"read", .returns = LIN_LIST},
            [LIN_ADD] = {"add", .takes = LIN_PLAIN},
        },
    .nil = VALUE_EMPTY,
    .step = set_step,
    .is_pure = is_pure,
    .could_give = could_give,
};

/* ---- Queues --------------------------------------------------------------*/

/* A dequeue returns nil if there is nothing; an open one takes whatever is
 * first. */
static uint32_t queue_step(struct values *values, uint32_t state,
                           const struct lin_op *op)
{
    if (op->function == LIN_ENQUEUE) {
        return values_append(values, state, list_of(values, op->value));
    }
    struct bytes rest = values_bytes(values, state), first;
    if (!list_next(&rest, &first)) {
        return op->value == VALUE_EMPTY || op->ret == LIN_OPEN ? state
                                                               : LIN_IMPOSSIBLE;
    }
    first.size++; /* with its space */
    return op->ret == LIN_OPEN ||
                   bytes_equal(first,
                               values_bytes(values, list_of(values, op->value)))
               ? values_intern(values, rest)
               : LIN_IMPOSSIBLE;
}

const struct lin_model lin_queue = {
    .name = "queue",
    .functions =
        {
            [LIN_ENQUEUE] = {"enqueue", .takes = LIN_PLAIN},
            [LIN_DEQUEUE] = {"dequeue", .returns = LIN_PLAIN},
        },
    .nil = VALUE_EMPTY,
    .step = queue_step,
    .is_pure = never,
};
