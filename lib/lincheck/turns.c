/* turns.c - when each value of a queue has its turn to leave.
 * Layer: lincheck. */
#include "lincheck/turns.h"

#include <stdlib.h>

#include "lincheck/numbering.h"

struct finder {
    const struct partition *part;
    const struct lin_history *history;
    struct turns *turns;
    struct numbering values;
    uint32_t *enqueue; /* by the number of a value: its item */
    uint32_t *open;    /* the calls of open dequeues */
    uint32_t open_count;
};

/* The values whose enqueues have returned at some moment. */
struct ahead {
    struct turn last; /* of those that a dequeue returns: the latest turn */
    uint32_t unseen;  /* the others: each leaves by an open dequeue, or never */
};

static const struct lin_op *op_of(const struct finder *f, uint32_t item)
{
    return &f->history->ops[f->part->items[item].op];
}

/* Return false if a value is enqueued twice, or looks like an empty queue. */
static bool find_enqueues(struct finder *f)
{
    for (uint32_t i = 0; i < f->part->item_count; i++) {
        const struct lin_op *op = op_of(f, i);
        uint32_t next = f->values.count;
        f->turns->of[i] = (struct turn){.until = PARTITION_NONE};
        if (op->function != LIN_ENQUEUE) {
            continue;
        }
        if (op->value == VALUE_EMPTY ||
            numbering_add(&f->values, op->value) != next) {
            return false;
        }
        f->enqueue[next] = i;
    }
    return true;
}

static uint32_t enqueue_of(const struct finder *f, uint32_t dequeue)
{
    uint32_t number = numbering_find(&f->values, op_of(f, dequeue)->value);
    return number == NUMBERING_NONE ? PARTITION_NONE : f->enqueue[number];
}

/* Of two dequeues of one value, the first to return is its turn. */
static void find_dequeues(struct finder *f)
{
    for (uint32_t e = 0; e < f->part->event_count; e++) {
        uint32_t item = f->part->events[e].item, ret = f->part->items[item].ret;
        if (f->part->events[e].is_end ||
            op_of(f, item)->function != LIN_DEQUEUE) {
            continue;
        }
        uint32_t source = enqueue_of(f, item);
        if (ret == PARTITION_NONE) {
            f->open[f->open_count++] = e;
        } else if (source != PARTITION_NONE &&
                   ret < f->turns->of[source].until) {
            f->turns->of[source] = (struct turn){.from = e, .until = ret};
        }
    }
}

static void find_later(struct finder *f)
{
    uint32_t least = PARTITION_NONE;
    for (uint32_t e = f->part->event_count; e-- > 0;) {
        struct turn *turn = &f->turns->of[f->part->events[e].item];
        if (f->part->events[e].is_end) {
            turn->later = least;
        } else if (turn->until < least) {
            least = turn->until;
        }
    }
}

/* Return the first event at which so many unseen values can have left. */
static uint32_t gone_at(const struct finder *f, uint32_t unseen)
{
    return unseen == 0               ? 0
           : unseen <= f->open_count ? f->open[unseen - 1]
                                     : PARTITION_NONE;
}

/* The dequeue returns at event e, when so many items are called. All that was
 * ahead of its value must have left; if it found none, all ahead of itself.
 * Return the return that proves it wrong, or PARTITION_NONE. settled: the last
 * return of the dequeues called so far, until which they might take anything.
 */
static uint32_t refute(const struct finder *f, const struct ahead *at_call,
                       uint32_t e, uint32_t called, uint32_t settled)
{
    uint32_t item = f->part->events[e].item;
    if (op_of(f, item)->value != VALUE_EMPTY) {
        item = enqueue_of(f, item);
        if (item >= called || f->turns->of[item].until != e) {
            return e; /* not enqueued yet, or dequeued before */
        }
    }
    return gone_at(f, at_call[item].unseen) > e ? settled
           : at_call[item].last.from > e        ? at_call[item].last.until
                                                : PARTITION_NONE;
}

/* Give unseen values their turns. Return the first return known to be wrong. */
static uint32_t follow_events(struct finder *f)
{
    const struct partition *part = f->part;
    struct ahead now = {.unseen = 0};
    struct ahead *at_call = lab_xcalloc(part->item_count, sizeof(*at_call));
    uint32_t called = 0, settled = 0, first = PARTITION_NONE;
    for (uint32_t e = 0; e < part->event_count; e++) {
        uint32_t item = part->events[e].item, ret = part->items[item].ret;
        bool is_enqueue = op_of(f, item)->function == LIN_ENQUEUE;
        struct turn *turn = &f->turns->of[item];
        if (!part->events[e].is_end) {
            at_call[called++] = now;
            if (is_enqueue && turn->until == PARTITION_NONE) {
                turn->from = gone_at(f, now.unseen + 1);
            } else if (!is_enqueue && ret != PARTITION_NONE && ret > settled) {
                settled = ret;
            }
        } else if (!is_enqueue) {
            uint32_t wrong = refute(f, at_call, e, called, settled);
            first = wrong < first ? wrong : first;
        } else if (turn->until == PARTITION_NONE) {
            now.unseen++;
        } else if (turn->from > now.last.from) {
            now.last = *turn;
        }
    }
    free(at_call);
    return first;
}

struct turns *turns_find(const struct partition *part,
                         const struct lin_history *history)
{
    if (history->model != &lin_queue || part->key_count != 1) {
        return NULL;
    }
    size_t count = part->item_count;
    struct finder f = {
        .part = part,
        .history = history,
        .turns =
            lab_xmalloc(sizeof(struct turns) + count * sizeof(struct turn)),
        .enqueue = lab_xcalloc(count, sizeof(uint32_t)),
        .open = lab_xcalloc(count, sizeof(uint32_t)),
    };
    numbering_init(&f.values, count);
    if (find_enqueues(&f)) {
        find_dequeues(&f);
        find_later(&f);
        uint32_t e = follow_events(&f);
        f.turns->impossible = e == PARTITION_NONE ? e : part->events[e].item;
    } else {
        free(f.turns);
        f.turns = NULL;
    }
    numbering_release(&f.values);
    free(f.enqueue);
    free(f.open);
    return f.turns;
}
