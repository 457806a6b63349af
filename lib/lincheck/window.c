/* window.c - proofs from few events that no order comes past a return.
 * Layer: lincheck.
 *
 * One wrong response makes a search try all orders of all that came before it,
 * although mostly the operations around it show that it is wrong. So take the
 * events of a window that ends with the return:
 *
 *                  | window                        |
 *     |--- write 1 |---|       |-- cas 2 -> 3 --|  |
 *       |-- read --|-|   |-- write 2 --|     |-- read 1 --|
 *                  |                               ^ return
 *
 * Whatever happened before, at its beginning the register was in some state,
 * and each pending operation was linearized or not. An order of the whole
 * history that comes past the return gives one of the window, from that state,
 * in which a pending operation may be linearized until its return, or never. If
 * there is none from any state, there is none of the whole. */
#include "lincheck/window.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/numbering.h"

enum {
    MOST_STATES = 16, /* at the beginning of a window */
    FIRST_SIZE = 16,  /* events for each slot */
    GROWTH = 4,
};

struct window {
    const struct partition *part; /* all */
    struct partition few;
    uint32_t from, to;        /* events; `to` is the return */
    struct numbering *states; /* at its beginning */
    uint32_t *number;         /* by slot: the item there now, in few */
};

/* ---- What happened before ------------------------------------------------*/

/* Find the states that the events before the window can have left. Return false
 * if they are too many, or not known. */
static bool find_states(struct window *w, const struct lin_history *history)
{
    numbering_add(w->states, w->part->initial);
    for (uint32_t e = 0; e < w->from; e++) {
        const struct partition_item *item =
            &w->part->items[w->part->events[e].item];
        if (w->part->events[e].is_end || item->pure) {
            continue;
        }
        uint32_t state =
            history->model->leaves(history->values, &history->ops[item->op]);
        if (state == LIN_UNSURE || w->states->count == MOST_STATES) {
            return false;
        }
        numbering_add(w->states, state);
    }
    return true;
}

/* ---- The window ----------------------------------------------------------*/

static void add_item(struct window *w, const struct partition_item *item,
                     bool is_pending)
{
    struct partition *few = &w->few;
    struct partition_item *copy = &few->items[few->item_count];
    *copy = *item;
    if (is_pending) { /* it can be swapped with no other one */
        copy->class = w->part->item_count + few->item_count;
    }
    if (item->ret > w->to) {
        copy->ret = PARTITION_NONE;
    }
    copy->optional = is_pending && copy->ret != PARTITION_NONE;
    copy->end = PARTITION_NONE; /* until its event comes */
    w->number[item->slot] = few->item_count++;
}

static void add_event(struct window *w, uint32_t item, bool is_end)
{
    struct partition *few = &w->few;
    if (is_end) {
        few->items[item].end = few->event_count;
        if (few->items[item].ret != PARTITION_NONE) {
            few->items[item].ret = few->event_count;
        }
    }
    few->events[few->event_count++] = (struct partition_event){item, is_end};
}

/* Operations that are pending at the beginning are called there. */
static void add_pending(struct window *w)
{
    for (uint32_t e = 0; e < w->from; e++) {
        const struct partition_item *item =
            &w->part->items[w->part->events[e].item];
        if (!w->part->events[e].is_end && !item->pure && item->end >= w->from) {
            add_item(w, item, true);
            add_event(w, w->few.item_count - 1, false);
        }
    }
}

static void make_window(struct window *w)
{
    const struct partition *part = w->part;
    size_t most = (size_t)part->slot_count + w->to - w->from + 1;
    w->few = (struct partition){
        .items = lab_xcalloc(most, sizeof(*w->few.items)),
        .events = lab_xcalloc(most, sizeof(*w->few.events)),
        .slot_count = part->slot_count,
        .key_count = part->key_count,
    };
    add_pending(w);
    for (uint32_t e = w->from; e <= w->to; e++) {
        const struct partition_item *item = &part->items[part->events[e].item];
        bool is_end = part->events[e].is_end;
        if (!is_end && !(item->pure && item->ret > w->to)) {
            add_item(w, item, false);
            add_event(w, w->few.item_count - 1, false);
        } else if (is_end) {
            uint32_t number = w->number[item->slot];
            if (number < w->few.item_count &&
                w->few.items[number].op == item->op) {
                add_event(w, number, true);
            }
        }
    }
}

/* ---- Proofs --------------------------------------------------------------*/

/* Is there an order of the window, from any of its states? */
static enum lin_verdict check_window(struct window *w,
                                     struct lin_history *history,
                                     const struct search_options *options)
{
    enum lin_verdict verdict = LIN_NOT_LINEARIZABLE;
    make_window(w);
    for (uint32_t i = 0;
         i < w->states->count && verdict == LIN_NOT_LINEARIZABLE; i++) {
        struct search_result found;
        w->few.initial = w->states->values[i];
        search_run(&w->few, history, options, &found);
        verdict = found.verdict;
        free(found.order);
    }
    partition_release(&w->few);
    return verdict;
}

bool window_refutes(const struct partition *part, struct lin_history *history,
                    uint32_t at, const struct search_options *options,
                    uint64_t steps)
{
    if (!history->model->needs || part->key_count > 1 || part->first_read) {
        return false;
    }
    struct lin_options limits = *options->limits;
    struct search_options few = {
        .limits = &limits,
        .steps = options->steps,
        .bytes_peak = options->bytes_peak,
    };
    enum lin_verdict verdict = LIN_LINEARIZABLE;
    uint32_t *number = lab_xcalloc(part->slot_count + 1, sizeof(*number));
    limits.steps = steps;
    for (uint32_t size = FIRST_SIZE * (part->slot_count + 1);
         size < at && verdict == LIN_LINEARIZABLE; size *= GROWTH) {
        struct numbering states;
        struct window w = {.part = part,
                           .from = at - size,
                           .to = at,
                           .states = &states,
                           .number = number};
        numbering_init(&states, MOST_STATES + 1);
        verdict = find_states(&w, history) ? check_window(&w, history, &few)
                                           : LIN_UNKNOWN;
        numbering_release(&states);
    }
    free(number);
    return verdict == LIN_NOT_LINEARIZABLE;
}
