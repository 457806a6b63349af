/* configuration.c - how far a search has come, and by which order.
 * Layer: lincheck. */
#include "lincheck/configuration.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/model.h"

static void add_slot(uint64_t *set, uint32_t slot)
{
    set[slot / 64] |= UINT64_C(1) << slot % 64;
}

static void remove_slot(uint64_t *set, uint32_t slot)
{
    set[slot / 64] &= ~(UINT64_C(1) << slot % 64);
}

static const struct partition_item *item_in(const struct configuration *c,
                                            uint32_t slot)
{
    return &c->part->items[c->slot_item[slot]];
}

uint32_t configuration_step(struct configuration *c,
                            const struct partition_item *item)
{
    return states_step(&c->states, c->state, item->key,
                       &c->history->ops[item->op]);
}

/* ---- Linearizing ---------------------------------------------------------*/

/* events: how many are before this moment. */
static void place(struct configuration *c, const struct partition_item *item,
                  uint32_t events)
{
    LAB_ASSERT(!has_slot(c->linearized, item->slot));
    LAB_ASSERT(c->order_count < c->part->item_count);
    add_slot(c->linearized, item->slot);
    c->order[c->order_count++] =
        (struct placed){(uint32_t)(item - c->part->items), events};
}

/* The state of this key has changed: linearize the pending pure operations
 * that now have the right response. */
static void linearize_pure(struct configuration *c, uint32_t key)
{
    for (uint32_t w = 0; w < c->slot_words; w++) {
        uint64_t left = c->pure[w] & ~c->linearized[w];
        for (; left; left &= left - 1) {
            const struct partition_item *item =
                item_in(c, w * 64 + (uint32_t)__builtin_ctzll(left));
            if (item->key == key && configuration_step(c, item) == c->state) {
                place(c, item, c->at);
                c->idle = false;
            }
        }
    }
}

/* Cover the pending writes: all before a write, else those whose value the
 * state has. */
static void cover_writes(struct configuration *c, bool all)
{
    for (uint32_t w = 0; w < c->slot_words; w++) {
        uint64_t left =
            c->blind[w] & ~c->open[w] & ~c->linearized[w] & ~c->covered[w];
        for (; left; left &= left - 1) {
            uint32_t slot = w * 64 + (uint32_t)__builtin_ctzll(left);
            if (all || configuration_step(c, item_in(c, slot)) == c->state) {
                add_slot(c->covered, slot);
            }
        }
    }
}

void configuration_linearize(struct configuration *c,
                             const struct partition_item *item, uint32_t after)
{
    bool is_write = has_slot(c->blind, item->slot);
    bool is_forced =
        c->part->events[c->at].item == (uint32_t)(item - c->part->items) &&
        !has_slot(c->covered, item->slot);
    bool is_change = after != c->state;
    place(c, item, c->at);
    c->idle = is_write && !is_forced;
    c->arrived = false;
    c->state = after;
    if (is_change) {
        linearize_pure(c, item->key);
    }
    if (is_change || is_write) {
        cover_writes(c, is_write);
    }
}

void configuration_cover(struct configuration *c,
                         const struct partition_item *item)
{
    LAB_ASSERT(has_slot(c->covered, item->slot));
    LAB_ASSERT(!has_slot(c->linearized, item->slot));
    add_slot(c->linearized, item->slot); /* but it has no place in the order */
}

/* ---- Events --------------------------------------------------------------*/

/* Add the item to the pending ones, or remove it. */
static void set_pending(struct configuration *c, uint32_t number, bool pending)
{
    const struct partition_item *item = &c->part->items[number];
    void (*change)(uint64_t * set, uint32_t slot) =
        pending ? add_slot : remove_slot;
    c->slot_item[item->slot] = number;
    change(c->pending, item->slot);
    if (item->pure) {
        change(c->pure, item->slot);
    }
    if (item->ret == PARTITION_NONE) {
        change(c->open, item->slot);
    }
    if (item->blind && c->with_covered) {
        change(c->blind, item->slot);
    }
}

/* The next event is the call of this item. */
static void call(struct configuration *c, uint32_t number)
{
    const struct partition_item *item = &c->part->items[number];
    LAB_ASSERT(!has_slot(c->pending, item->slot));
    set_pending(c, number, true);
    if (item->pure) {
        if (configuration_step(c, item) == c->state) {
            place(c, item, c->at + 1); /* the state may not come again */
            c->idle = false;
        }
    } else if (item->optional ||
               (has_slot(c->blind, item->slot) && item->ret != PARTITION_NONE &&
                configuration_step(c, item) == c->state)) {
        add_slot(c->covered, item->slot);
    }
}

void configuration_advance(struct configuration *c)
{
    for (; c->at < c->part->event_count; c->at++) {
        const struct partition_event *event = &c->part->events[c->at];
        if (!event->is_end) {
            call(c, event->item);
            continue;
        }
        const struct partition_item *item = &c->part->items[event->item];
        LAB_ASSERT(c->slot_item[item->slot] == event->item);
        if (item->ret != PARTITION_NONE &&
            !has_slot(c->linearized, item->slot)) {
            return;
        }
        set_pending(c, event->item, false);
        remove_slot(c->linearized, item->slot);
        remove_slot(c->covered, item->slot);
        c->arrived = true;
    }
}

void configuration_rewind(struct configuration *c, uint32_t at)
{
    while (c->at > at) {
        const struct partition_event *event = &c->part->events[--c->at];
        set_pending(c, event->item, event->is_end);
    }
}

/* ---- Orders --------------------------------------------------------------*/

/* Adds covered writes to an order: goes through its moments again, and places
 * each at the first one that covers it. */
struct completion {
    struct configuration *c;
    const bool *is_placed; /* by item: is it in the order? */
    uint32_t end;          /* the event that the order came to */
    uint32_t state;
    uint32_t *waiting; /* writes that are called and not placed yet */
    uint32_t waiting_count;
    uint32_t *items;
    size_t count;
};

static uint32_t step_from(struct completion *completion, uint32_t item)
{
    struct configuration *c = completion->c;
    const struct partition_item *next = &c->part->items[item];
    return states_step(&c->states, completion->state, next->key,
                       &c->history->ops[next->op]);
}

/* Place the waiting writes: all, or those whose value the state has. */
static void place_waiting(struct completion *completion, bool all)
{
    uint32_t left = 0;
    for (uint32_t i = 0; i < completion->waiting_count; i++) {
        uint32_t item = completion->waiting[i];
        if (all || step_from(completion, item) == completion->state) {
            completion->items[completion->count++] = item;
        } else {
            completion->waiting[left++] = item;
        }
    }
    completion->waiting_count = left;
}

/* The writes called by these events begin to wait. */
static void wait_for(struct completion *completion, uint32_t from, uint32_t to)
{
    const struct partition *part = completion->c->part;
    for (uint32_t e = from; e < to; e++) {
        uint32_t number = part->events[e].item;
        if (!part->events[e].is_end && !completion->is_placed[number] &&
            part->items[number].blind && !part->items[number].optional &&
            part->items[number].ret < completion->end) {
            completion->waiting[completion->waiting_count++] = number;
            place_waiting(completion, false);
        }
    }
}

uint32_t *configuration_order(struct configuration *c,
                              const struct placed *order, uint32_t order_count,
                              uint32_t at, size_t *count)
{
    size_t items = c->part->item_count + 1;
    bool *is_placed = lab_xcalloc(items, sizeof(*is_placed));
    struct completion completion = {
        .c = c,
        .is_placed = is_placed,
        .end = at,
        .state = states_initial(&c->states),
        .waiting = lab_xcalloc(items, sizeof(uint32_t)),
        .items = lab_xcalloc(items, sizeof(uint32_t)),
    };
    uint32_t event = 0;
    for (uint32_t i = 0; i < order_count; i++) {
        is_placed[order[i].item] = true;
    }
    for (uint32_t i = 0; i < order_count; i++) {
        wait_for(&completion, event, order[i].at);
        event = order[i].at;
        if (c->part->items[order[i].item].blind) {
            place_waiting(&completion, true);
        }
        completion.items[completion.count++] = order[i].item;
        completion.state = step_from(&completion, order[i].item);
        LAB_ASSERT(completion.state != LIN_IMPOSSIBLE);
        place_waiting(&completion, false);
    }
    wait_for(&completion, event, at);
    LAB_ASSERT(completion.waiting_count == 0);
    free(is_placed);
    free(completion.waiting);
    *count = completion.count;
    return completion.items;
}

/* ---- Creating and ending -------------------------------------------------*/

void configuration_init(struct configuration *c, const struct partition *part,
                        struct lin_history *history)
{
    *c = (struct configuration){
        .part = part,
        .history = history,
        .slot_words = (part->slot_count + 63) / 64,
        .arrived = true,
        .with_covered = history->model->needs && part->key_count <= 1,
    };
    states_init(&c->states, history, part->initial, part->key_count);
    c->state = states_initial(&c->states);
    c->slot_item = lab_xcalloc(part->slot_count + 1, sizeof(*c->slot_item));
    uint64_t *words =
        lab_xcalloc(6 * (size_t)c->slot_words + 1, sizeof(*words));
    c->linearized = words;
    c->covered = words + c->slot_words;
    c->pending = c->covered + c->slot_words;
    c->pure = c->pending + c->slot_words;
    c->open = c->pure + c->slot_words;
    c->blind = c->open + c->slot_words;
    c->order = lab_xcalloc(part->item_count + 1, sizeof(*c->order));
}

void configuration_release(struct configuration *c)
{
    states_release(&c->states);
    free(c->slot_item);
    free(c->linearized);
    free(c->order);
}
