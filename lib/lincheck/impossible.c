/* impossible.c - answers that nobody can have given, found without a search.
 * Layer: lincheck.
 *
 * An operation that needs the state x has its linearization point after that of
 * an operation which left x: its source. A source p
 *
 * - is called before the operation returns, and
 * - does not return before an overwriting operation u is called that returns
 *   before the operation is called. Else the points are in the order p, u,
 *   operation, and u left the state, not p.
 *
 *     p  |-- write 1 --|
 *     u                   |-- write 2 --|
 *                                          |-- read 1 --|
 *
 * So it suffices to know, per state, the last return of its sources so far, and
 * at each call, the last call of an overwriting operation that has returned. */
#include "lincheck/impossible.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/numbering.h"

struct sources {
    const struct partition *part;
    struct lin_history *history;
    struct numbering states;
    uint32_t *last_return; /* by state: of its sources, + 1; 0: it has none */
    uint32_t *overwritten; /* by item: the last overwriting call before it */
    uint32_t overwriting;  /* the last call of those that have returned, + 1 */
    uint32_t *call;        /* by item: the event of its call, + 1 */
};

static uint32_t needed_state(const struct sources *s, const struct lin_op *op)
{
    return s->history->model->needs(s->history->values, op);
}

/* The call of an item: it may be a source from now on. Return false if it may
 * leave any state. */
static bool add_source(struct sources *s, uint32_t item)
{
    const struct partition_item *source = &s->part->items[item];
    const struct lin_op *op = &s->history->ops[source->op];
    if (source->pure) {
        return true;
    }
    uint32_t state = s->history->model->leaves(s->history->values, op);
    if (state == LIN_UNSURE) {
        return false;
    }
    uint32_t *last = &s->last_return[numbering_add(&s->states, state)];
    uint32_t until =
        source->ret == PARTITION_NONE ? PARTITION_NONE : source->ret + 1;
    *last = until > *last ? until : *last;
    return true;
}

/* The return of an item: can it have its response? */
static bool has_source(struct sources *s, uint32_t item)
{
    const struct lin_op *op = &s->history->ops[s->part->items[item].op];
    uint32_t state = needed_state(s, op);
    if (state == LIN_ANY || state == LIN_UNSURE) {
        return true;
    }
    uint32_t number = numbering_find(&s->states, state);
    return number != NUMBERING_NONE &&
           s->last_return[number] >= s->overwritten[item];
}

static uint32_t find(struct sources *s)
{
    const struct lin_model *model = s->history->model;
    /* The initial state is there before the first overwriting call. */
    uint32_t initial = numbering_add(&s->states, s->part->initial);
    s->last_return[initial] = 0;
    for (uint32_t e = 0; e < s->part->event_count; e++) {
        uint32_t item = s->part->events[e].item;
        const struct partition_item *now = &s->part->items[item];
        if (!s->part->events[e].is_end) {
            s->call[item] = e + 1;
            s->overwritten[item] = s->overwriting;
            if (!add_source(s, item)) {
                return PARTITION_NONE;
            }
        } else if (now->ret != PARTITION_NONE) {
            if (!has_source(s, item)) {
                return item;
            }
            if (!now->pure && model->overwrites(&s->history->ops[now->op]) &&
                s->call[item] > s->overwriting) {
                s->overwriting = s->call[item];
            }
        }
    }
    return PARTITION_NONE;
}

uint32_t impossible_find(const struct partition *part,
                         struct lin_history *history)
{
    if (!history->model->needs || part->key_count > 1) {
        return PARTITION_NONE;
    }
    LAB_ASSERT(history->model->overwrites);
    size_t count = (size_t)part->item_count + 1;
    struct sources s = {
        .part = part,
        .history = history,
        .last_return = lab_xcalloc(count, sizeof(uint32_t)),
        .overwritten = lab_xcalloc(count, sizeof(uint32_t)),
        .call = lab_xcalloc(count, sizeof(uint32_t)),
    };
    numbering_init(&s.states, count);
    uint32_t item = find(&s);
    numbering_release(&s.states);
    free(s.last_return);
    free(s.overwritten);
    free(s.call);
    return item;
}
