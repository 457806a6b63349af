/* partition.c - preparing the operations that one search is about.
 * Layer: lincheck. */
#include "lincheck/partition.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/numbering.h"
#include "lincheck/turns.h"

/* ---- Order of events -----------------------------------------------------*/

/* The call or the return of an operation. */
struct endpoint {
    int64_t at;
    uint32_t op; /* in the history */
    bool is_return;
};

/* At equal times calls come first, so that the operations overlap: they may
 * then be linearized in either order. */
static int by_time(const void *left, const void *right)
{
    const struct endpoint *a = left, *b = right;
    if (a->at != b->at) {
        return a->at < b->at ? -1 : 1;
    }
    if (a->is_return != b->is_return) {
        return a->is_return ? 1 : -1;
    }
    return a->op < b->op ? -1 : a->op > b->op;
}

/* Can the operation take part in a linearization, and may it matter? */
static bool is_relevant(const struct lin_history *history,
                        const struct lin_op *op)
{
    return !history_ignores(history, op) &&
           (op->ret != LIN_OPEN || !history->model->is_pure(op));
}

/* Number the values that the complete dequeues among the operations return. */
static void find_dequeued(struct numbering *dequeued,
                          const struct lin_history *history,
                          const uint32_t *ops, size_t count)
{
    numbering_init(dequeued, history->model == &lin_queue ? count : 0);
    for (size_t i = 0; i < count && history->model == &lin_queue; i++) {
        const struct lin_op *op = &history->ops[ops[i]];
        if (op->function == LIN_DEQUEUE && op->ret != LIN_OPEN) {
            numbering_add(dequeued, op->value);
        }
    }
}

/* An open enqueue whose value nobody receives can be removed from any
 * linearization, together with the open dequeue that takes the value. */
static bool is_unreceived(const struct numbering *dequeued,
                          const struct lin_history *history,
                          const struct lin_op *op)
{
    return history->model == &lin_queue && op->function == LIN_ENQUEUE &&
           op->ret == LIN_OPEN &&
           numbering_find(dequeued, op->value) == NUMBERING_NONE;
}

/* Return the endpoints of the relevant operations in time order, the caller's
 * to free(). */
static struct endpoint *endpoints_of(const struct lin_history *history,
                                     const uint32_t *ops, size_t count,
                                     size_t *endpoint_count)
{
    struct endpoint *endpoints = lab_xcalloc(2 * count + 1, sizeof(*endpoints));
    size_t n = 0;
    struct numbering dequeued;
    find_dequeued(&dequeued, history, ops, count);
    for (size_t i = 0; i < count; i++) {
        const struct lin_op *op = &history->ops[ops[i]];
        if (is_relevant(history, op) &&
            !is_unreceived(&dequeued, history, op)) {
            endpoints[n++] = (struct endpoint){op->call, ops[i], false};
            if (op->ret != LIN_OPEN) {
                endpoints[n++] = (struct endpoint){op->ret, ops[i], true};
            }
        }
    }
    numbering_release(&dequeued);
    qsort(endpoints, n, sizeof(*endpoints), by_time);
    *endpoint_count = n;
    return endpoints;
}

/* ---- Numbers of keys and classes -----------------------------------------*/

static uint64_t op_hash(const struct lin_op *op)
{
    uint64_t hash = op->function * 8u + op->outcome;
    hash = (hash ^ op->key) * UINT64_C(0x9fb21c651e98df25);
    hash = (hash ^ hash >> 29 ^ op->value) * UINT64_C(0x9fb21c651e98df25);
    hash = (hash ^ hash >> 29 ^ op->expected) * UINT64_C(0x9fb21c651e98df25);
    hash = (hash ^ hash >> 29 ^ op->version) * UINT64_C(0x9fb21c651e98df25);
    return hash ^ hash >> 32;
}

/* Operations with equal request and response are interchangeable. An open one
 * may have any response, if its function has some. */
static bool same_class(const struct lin_model *model, const struct lin_op *a,
                       const struct lin_op *b)
{
    return a->function == b->function && a->outcome == b->outcome &&
           a->key == b->key && a->value == b->value &&
           a->expected == b->expected && a->version == b->version &&
           (signature_of(model, a)->returns == LIN_NOTHING ||
            (a->ret == LIN_OPEN) == (b->ret == LIN_OPEN));
}

/* The class of an item is the number of the first item that is equal to it.
 * Found in a hash table with open addressing, of items + 1. */
static void find_classes(struct partition *part,
                         const struct lin_history *history)
{
    size_t capacity = 16;
    while (capacity < 2 * (size_t)part->item_count) {
        capacity *= 2;
    }
    uint32_t *table = lab_xcalloc(capacity, sizeof(*table));
    for (uint32_t i = 0; i < part->item_count; i++) {
        const struct lin_op *op = &history->ops[part->items[i].op];
        size_t at = op_hash(op) & (capacity - 1);
        while (table[at] &&
               !same_class(history->model, op,
                           &history->ops[part->items[table[at] - 1].op])) {
            at = (at + 1) & (capacity - 1);
        }
        if (!table[at]) {
            table[at] = i + 1;
        }
        part->items[i].class = table[at] - 1;
    }
    free(table);
}

/* Number the keys in the order of their first calls. */
static void find_keys(struct partition *part, const struct lin_history *history)
{
    struct numbering keys;
    numbering_init(&keys, part->item_count);
    for (uint32_t i = 0; i < part->item_count; i++) {
        part->items[i].key =
            numbering_add(&keys, history->ops[part->items[i].op].key);
    }
    part->key_count = keys.count;
    numbering_release(&keys);
}

/* ---- Slots ---------------------------------------------------------------*/

/* A bit for each free slot. The lowest is taken, so that few words are used. */
struct free_slots {
    uint64_t *words;
    uint32_t word_count;
};

static uint32_t slot_take(struct free_slots *free_slots)
{
    for (uint32_t w = 0; w < free_slots->word_count; w++) {
        if (free_slots->words[w]) {
            uint32_t bit = (uint32_t)__builtin_ctzll(free_slots->words[w]);
            free_slots->words[w] &= free_slots->words[w] - 1;
            return w * 64 + bit;
        }
    }
    /* No slot is free: add a word of slots, and take its first. */
    uint32_t w = free_slots->word_count++;
    free_slots->words = lab_xrealloc(free_slots->words,
                                     free_slots->word_count * sizeof(uint64_t));
    free_slots->words[w] = UINT64_MAX - 1;
    return w * 64;
}

static void slot_give(struct free_slots *free_slots, uint32_t slot)
{
    LAB_ASSERT(slot / 64 < free_slots->word_count);
    LAB_ASSERT(!(free_slots->words[slot / 64] >> slot % 64 & 1));
    free_slots->words[slot / 64] |= UINT64_C(1) << slot % 64;
}

static void assign_slots(struct partition *part)
{
    struct free_slots slots = {NULL, 0};
    for (uint32_t e = 0; e < part->event_count; e++) {
        struct partition_item *item = &part->items[part->events[e].item];
        if (part->events[e].is_end) {
            slot_give(&slots, item->slot);
            continue;
        }
        item->slot = slot_take(&slots);
        if (item->slot >= part->slot_count) {
            part->slot_count = item->slot + 1;
        }
    }
    free(slots.words);
}

/* ---- Ends of open operations ---------------------------------------------*/

/* When is a state needed for the last time? */
struct needs {
    struct numbering states; /* that open operations may leave */
    uint32_t *last;          /* the event; 0: never, PARTITION_NONE: for ever */
    uint32_t last_of_all; /* the same for operations that need no certain one */
};

static uint32_t later(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* Find out until when each state is needed that an open operation may leave. */
static void needs_init(struct needs *needs, const struct partition *part,
                       const struct lin_history *history)
{
    const struct lin_model *model = history->model;
    needs->last = lab_xcalloc(part->item_count + 1, sizeof(*needs->last));
    needs->last_of_all = 0;
    numbering_init(&needs->states, part->item_count);
    for (uint32_t i = 0; i < part->item_count; i++) {
        if (part->items[i].ret == PARTITION_NONE) {
            const struct lin_op *op = &history->ops[part->items[i].op];
            numbering_add(&needs->states, model->leaves(history->values, op));
        }
    }
    for (uint32_t i = 0; i < part->item_count; i++) {
        const struct partition_item *item = &part->items[i];
        uint32_t state = model->needs(history->values, &history->ops[item->op]);
        if (state == LIN_UNSURE) {
            needs->last_of_all = later(needs->last_of_all, item->ret);
        } else if (state != LIN_ANY) {
            uint32_t number = numbering_find(&needs->states, state);
            if (number != NUMBERING_NONE) {
                needs->last[number] = later(needs->last[number], item->ret);
            }
        }
    }
}

static void needs_release(struct needs *needs)
{
    numbering_release(&needs->states);
    free(needs->last);
}

/* Return the event after which the open operation cannot help any other. */
static uint32_t end_of(struct needs *needs, const struct lin_history *history,
                       const struct lin_op *op)
{
    uint32_t state = history->model->leaves(history->values, op);
    return state == LIN_UNSURE
               ? PARTITION_NONE
               : later(needs->last_of_all,
                       needs->last[numbering_find(&needs->states, state)]);
}

/* Copy the events, with the ends of open items. ends[e]: the first item that
 * ends after event e, + 1; next: the next one of the same event, + 1. */
static void insert_ends(struct partition *part, const uint32_t *ends,
                        const uint32_t *next, const bool *is_useless)
{
    const struct partition_event *old = part->events;
    struct partition_event *events = lab_xcalloc(
        (size_t)part->event_count + part->item_count + 1, sizeof(*events));
    uint32_t count = 0;
    for (uint32_t e = 0; e < part->event_count; e++) {
        if (is_useless[old[e].item]) {
            continue;
        }
        if (old[e].is_end) {
            part->items[old[e].item].ret = part->items[old[e].item].end = count;
        }
        events[count++] = old[e];
        for (uint32_t item = ends[e]; item; item = next[item - 1]) {
            part->items[item - 1].end = count;
            events[count++] = (struct partition_event){item - 1, true};
        }
    }
    free(part->events);
    part->events = events;
    part->event_count = count;
}

/* End each open item where it becomes useless. */
static void end_open_items(struct partition *part,
                           const struct lin_history *history)
{
    if (!history->model->needs || part->key_count > 1) {
        return;
    }
    struct needs needs;
    needs_init(&needs, part, history);
    uint32_t *ends = lab_xcalloc(part->event_count + 1, sizeof(*ends));
    uint32_t *next = lab_xcalloc(part->item_count + 1, sizeof(*next));
    bool *is_useless = lab_xcalloc(part->item_count + 1, sizeof(*is_useless));
    for (uint32_t e = part->event_count; e-- > 0;) {
        uint32_t i = part->events[e].item;
        if (part->items[i].ret != PARTITION_NONE) {
            continue;
        }
        uint32_t end =
            end_of(&needs, history, &history->ops[part->items[i].op]);
        is_useless[i] = end < e;
        if (end > e && end != PARTITION_NONE) {
            next[i] = ends[end];
            ends[end] = i + 1;
        }
    }
    insert_ends(part, ends, next, is_useless);
    needs_release(&needs);
    free(ends);
    free(next);
    free(is_useless);
}

/* ---- Reads, for look-ahead -----------------------------------------------*/

static bool is_read(const struct lin_history *history,
                    const struct partition_item *item)
{
    return history->ops[item->op].function == LIN_READ &&
           item->ret != PARTITION_NONE;
}

/* Reserve space for the reads of each key. The count of key k starts at
 * first_read[k + 2], as in check.c. */
static void count_reads(struct partition *part,
                        const struct lin_history *history)
{
    part->first_read =
        lab_xcalloc(part->key_count + 2, sizeof(*part->first_read));
    for (uint32_t i = 0; i < part->item_count; i++) {
        if (is_read(history, &part->items[i])) {
            part->first_read[part->items[i].key + 2]++;
        }
    }
    for (uint32_t key = 2; key < part->key_count + 2; key++) {
        part->first_read[key] += part->first_read[key - 1];
    }
    uint32_t all = part->first_read[part->key_count + 1];
    part->reads = lab_xcalloc(all + 1, sizeof(*part->reads));
}

static void link_older_reads(struct partition *part)
{
    struct partition_read *reads = part->reads;
    for (uint32_t key = 0; key < part->key_count; key++) {
        uint32_t end = part->first_read[key + 1];
        for (uint32_t i = end; i-- > part->first_read[key];) {
            uint32_t next = i + 1;
            while (next < end && reads[next].item > reads[i].item) {
                next = reads[next].older;
            }
            reads[i].older = next;
        }
    }
}

/* Go through the events. overwritten[key]: the event after the last end of
 * the overwriting operations called so far. Once all of these have ended,
 * none of them can be linearized before a later read. */
static void find_reads(struct partition *part,
                       const struct lin_history *history)
{
    if (!history->model->may_reach) {
        return;
    }
    LAB_ASSERT(history->model->overwrites);
    count_reads(part, history);
    uint32_t *overwritten =
        lab_xcalloc(part->key_count + 1, sizeof(*overwritten));
    for (uint32_t e = 0, calls = 0; e < part->event_count; e++) {
        const struct partition_item *item = &part->items[part->events[e].item];
        const struct lin_op *op = &history->ops[item->op];
        calls = later(calls, part->events[e].item + 1);
        if (!part->events[e].is_end && history->model->overwrites(op)) {
            /* An open one may take effect before any later read. */
            uint32_t after =
                item->end == PARTITION_NONE ? PARTITION_NONE : item->end + 1;
            if (after > overwritten[item->key]) {
                overwritten[item->key] = after;
            }
        } else if (part->events[e].is_end && is_read(history, item)) {
            /* first_read[key + 1] is the write position of the key; when all
             * are written, it is where the next key's reads begin. */
            part->reads[part->first_read[item->key + 1]++] =
                (struct partition_read){.item = part->events[e].item,
                                        .after = overwritten[item->key],
                                        .calls = calls};
        }
    }
    free(overwritten);
    link_older_reads(part);
}

/* ---- Creating and ending -------------------------------------------------*/

/* Make items and events. items: operation -> item, for those called so far. */
static void find_items(struct partition *part,
                       const struct lin_history *history,
                       const struct endpoint *endpoints, size_t count,
                       uint32_t *items)
{
    for (uint32_t e = 0; e < count; e++) {
        uint32_t op = endpoints[e].op;
        if (endpoints[e].is_return) {
            LAB_ASSERT(part->items[items[op]].op == op); /* called before */
            part->items[items[op]].ret = part->items[items[op]].end = e;
        } else {
            items[op] = part->item_count;
            part->items[part->item_count++] = (struct partition_item){
                .op = op,
                .ret = PARTITION_NONE,
                .end = PARTITION_NONE,
                .pure = history->model->is_pure(&history->ops[op]),
                .blind = history->model->needs &&
                         history->model->needs(history->values,
                                               &history->ops[op]) == LIN_ANY,
            };
        }
        part->events[e] =
            (struct partition_event){items[op], endpoints[e].is_return};
    }
    part->event_count = (uint32_t)count;
}

void partition_init(struct partition *part, const struct lin_history *history,
                    const uint32_t *ops, size_t count, uint32_t *scratch)
{
    *part = (struct partition){.initial = history_initial(history)};
    size_t endpoint_count;
    struct endpoint *endpoints =
        endpoints_of(history, ops, count, &endpoint_count);
    LAB_ASSERT(endpoint_count < PARTITION_NONE); /* reader_call() limits it */
    part->items = lab_xcalloc(count + 1, sizeof(*part->items));
    part->events = lab_xcalloc(endpoint_count + 1, sizeof(*part->events));
    find_items(part, history, endpoints, endpoint_count, scratch);
    LAB_ASSERT(part->item_count <= count);
    free(endpoints);
    find_classes(part, history);
    find_keys(part, history);
    end_open_items(part, history);
    assign_slots(part);
    find_reads(part, history);
    part->turns = turns_find(part, history);
}

void partition_release(struct partition *part)
{
    free(part->items);
    free(part->events);
    free(part->reads);
    free(part->first_read);
    free(part->turns);
    *part = (struct partition){.items = NULL};
}

size_t partition_memory(const struct partition *part)
{
    return part->item_count * (sizeof(*part->items) + sizeof(*part->reads)) +
           part->event_count * sizeof(*part->events) +
           part->key_count * sizeof(*part->first_read);
}
