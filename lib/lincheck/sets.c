/* sets.c - sets, decided without a search.
 * Layer: lincheck.
 *
 * A set only grows, so its reads are linearized in the order of their sizes,
 * and each has all elements of the smaller ones. An element enters just before
 * the smallest read that has it, or else after all reads. So every
 * linearization goes through the same phases:
 *
 *     phase   1          4             5             last
 *             read {}    add a, add b  read {a b}    add c
 *
 * The operations of one phase commute. A phase waits for the calls of all
 * earlier reads, and for the first call of an add of each earlier element. The
 * further adds of an element change nothing, so no phase waits for them.
 *
 * Each operation gets the earliest point that this allows. The history is
 * linearizable if and only if none has returned by then. */
#include "lincheck/sets.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "lincheck/list.h"
#include "lincheck/numbering.h"

struct element {
    uint32_t first_add; /* item */
    uint32_t size;      /* of the smallest read that has it; else `unread` */
    uint32_t last_read; /* item + 1 */
};

struct point {
    uint32_t at; /* just after this event */
    uint32_t phase;
    uint32_t item;
    bool is_observed; /* a read, or the first add of an element that is read */
};

struct sets {
    const struct partition *part;
    struct lin_history *history;
    struct numbering numbers; /* of the elements, as lists of one */
    struct element *elements;
    struct point *points; /* by item */
    uint32_t unread;      /* more than the size of any read */
};

static uint32_t value_of(const struct sets *s, uint32_t item)
{
    return s->history->ops[s->part->items[item].op].value;
}

/* ---- Phases --------------------------------------------------------------*/

static struct element *element_of(struct sets *s, uint32_t add)
{
    uint32_t known = s->numbers.count;
    uint32_t number = numbering_add(
        &s->numbers, list_of(s->history->values, value_of(s, add)));
    if (number == known) {
        s->elements[number] =
            (struct element){.first_add = add, .size = s->unread};
    }
    return &s->elements[number];
}

/* Return false if the read has an element twice, or one that nobody has begun
 * to add. `seen` has space for all elements. */
static bool take_read(struct sets *s, uint32_t read, uint32_t *seen)
{
    struct values *values = s->history->values;
    struct bytes rest = values_bytes(values, value_of(s, read)), text;
    uint32_t size = 0;
    while (list_next(&rest, &text)) {
        text.size++; /* with its space */
        uint32_t number =
            numbering_find(&s->numbers, values_intern(values, text));
        if (number == NUMBERING_NONE ||
            s->elements[number].last_read == read + 1) {
            return false;
        }
        s->elements[number].last_read = read + 1;
        seen[size++] = number;
    }

    for (uint32_t i = 0; i < size; i++) {
        struct element *element = &s->elements[seen[i]];
        element->size = size < element->size ? size : element->size;
    }
    s->points[read].phase = 2 * size + 1;
    s->points[read].is_observed = true;
    return rest.size == 0;
}

/* Return the first read that no set can give, or PARTITION_NONE. */
static uint32_t find_phases(struct sets *s)
{
    const struct partition *part = s->part;
    OWNED uint32_t *seen = lab_xcalloc(s->unread, sizeof(*seen));
    for (uint32_t e = 0; e < part->event_count; e++) {
        uint32_t item = part->events[e].item;
        if (!part->events[e].is_end) {
            s->points[item] = (struct point){.at = e, .item = item};
            if (!part->items[item].pure) {
                element_of(s, item);
            }
        } else if (part->items[item].pure && !take_read(s, item, seen)) {
            return item;
        }
    }

    for (uint32_t i = 0; i < part->item_count; i++) {
        if (!part->items[i].pure) {
            const struct element *element = element_of(s, i);
            s->points[i].phase = 2 * element->size;
            s->points[i].is_observed =
                element->first_add == i && element->size != s->unread;
        }
    }
    return PARTITION_NONE;
}

/* ---- Points --------------------------------------------------------------*/

static int by_phase(const void *left, const void *right)
{
    const struct point *a = left, *b = right;
    if (a->phase != b->phase) {
        return a->phase < b->phase ? -1 : 1;
    }
    return (a->item > b->item) - (a->item < b->item);
}

static int by_time(const void *left, const void *right)
{
    const struct point *a = left, *b = right;
    return a->at == b->at ? by_phase(a, b) : a->at < b->at ? -1 : 1;
}

/* Delay each point until its phase can begin. Within a phase the calls are in
 * time order, so none waits for another. Return false if a point is too late,
 * or a read lacks an element of a read that is no larger. */
static bool place_points(struct sets *s)
{
    uint32_t now = 0, size = 0;
    qsort(s->points, s->part->item_count, sizeof(*s->points), by_phase);
    for (uint32_t i = 0; i < s->part->item_count; i++) {
        struct point *point = &s->points[i];
        const struct partition_item *item = &s->part->items[point->item];
        point->at = point->at > now ? point->at : now;
        if (point->at >= item->ret ||
            (item->pure && point->phase / 2 != size)) {
            return false;
        }

        if (point->is_observed) {
            now = point->at;
            size += !item->pure;
        }
    }
    return true;
}

static void order_items(struct sets *s, struct search_result *result)
{
    uint32_t count = s->part->item_count;
    qsort(s->points, count, sizeof(*s->points), by_time);
    result->order = lab_xcalloc(count + 1, sizeof(*result->order));
    for (uint32_t i = 0; i < count; i++) {
        const struct point *point = &s->points[i];
        if (point->is_observed ||
            s->part->items[point->item].ret != PARTITION_NONE) {
            result->order[result->order_count++] = point->item;
        }
    }
}

/* ---- All -----------------------------------------------------------------*/

static uint32_t last_to_return(const struct partition *part)
{
    uint32_t e = part->event_count;
    do {
        LAB_ASSERT(e > 0); /* open adds alone are linearizable */
    } while (!part->events[--e].is_end);
    return part->events[e].item;
}

bool sets_run(const struct partition *part, struct lin_history *history,
              struct search_result *result)
{
    if (history->model != &lin_set || part->key_count > 1) {
        return false;
    }

    uint32_t most = part->item_count + 1;
    OWNED struct element *elements = lab_xcalloc(most, sizeof(*elements));
    OWNED struct point *points = lab_xcalloc(most, sizeof(*points));
    struct sets s = {.part = part,
                     .history = history,
                     .elements = elements,
                     .points = points,
                     .unread = most};
    numbering_init(&s.numbers, most);
    uint32_t blocked = find_phases(&s);
    numbering_release(&s.numbers);

    if (blocked == PARTITION_NONE && !place_points(&s)) {
        blocked = last_to_return(part); /* prefix.c finds the first */
    }
    bool is_wrong = blocked != PARTITION_NONE;
    *result = (struct search_result){
        .verdict = is_wrong ? LIN_NOT_LINEARIZABLE : LIN_LINEARIZABLE,
        .blocked = blocked,
        .is_bound = is_wrong,
    };
    if (!is_wrong) {
        order_items(&s, result);
    }
    return true;
}
