/* configuration.h - how far a search has come, and by which order.
 * Layer: lincheck, internal.
 *
 * A configuration is the next event, the state, and what became of the pending
 * operations. An order is the list of operations linearized so far.
 *
 * Covered writes. A write that nobody reads can be linearized just before
 * another write, or while the state has its value anyway: nothing shows it
 * there. Once a pending write has had such a moment, it is covered: it need not
 * be linearized any more, and still may be, where its value is wanted.
 *
 *     client 1  |------ write 1 ------|      covered since write 2 took effect:
 *     client 2     |- write 2 -|             the order is write 1, write 2
 *
 * So of two configurations with equal states, the one where a write is covered
 * can do whatever the other can, be the write linearized there, or not. The
 * order has covered writes only when it is asked for. */
#ifndef LINCHECK_CONFIGURATION_H
#define LINCHECK_CONFIGURATION_H

#include "lincheck/partition.h"
#include "lincheck/states.h"

/* A linearized item, and the number of events before its moment. */
struct placed {
    uint32_t item, at;
};

/* Sets of items have a bit for each slot. */
struct configuration {
    const struct partition *part;
    struct lin_history *history;
    struct states states;
    uint32_t slot_words;
    bool with_covered;

    uint32_t at; /* the next event: the return of an item to be linearized */
    uint32_t state;
    bool idle;    /* the last write need not have been visible, and nothing has
                   * shown it yet: see search.c */
    bool arrived; /* nothing was linearized since the event before `at` */
    uint64_t *linearized, *covered; /* adjacent */

    uint32_t *slot_item; /* the pending item in each slot */
    uint64_t *pending;
    uint64_t *pure, *open, *blind; /* subsets of pending */

    struct placed *order;
    uint32_t order_count;
};

/* With several keys no write is ever covered, nor with a model that does not
 * know what operations need. */
void configuration_init(struct configuration *c, const struct partition *part,
                        struct lin_history *history);
void configuration_release(struct configuration *c);

static inline bool has_slot(const uint64_t *set, uint32_t slot)
{
    return set[slot / 64] >> slot % 64 & 1;
}

/* Return the state after this operation on the key, without changing the
 * current one; or LIN_IMPOSSIBLE. */
uint32_t configuration_step(struct configuration *c,
                            const struct partition_item *item);

/* Linearize the item: its step leads to `after`. Then linearize pending reads
 * that now have the right response. */
void configuration_linearize(struct configuration *c,
                             const struct partition_item *item, uint32_t after);

/* The item, which returns now, is covered: go past its return. */
void configuration_cover(struct configuration *c,
                         const struct partition_item *item);

/* Go to the next return of an operation that is not linearized, or to the
 * end. */
void configuration_advance(struct configuration *c);

/* Return to an earlier event of the same order. The caller restores state,
 * linearized, covered and order_count. */
void configuration_rewind(struct configuration *c, uint32_t at);

/* Return an order with its covered writes, as items; the caller's to free().
 * It came to the event `at`. */
uint32_t *configuration_order(struct configuration *c,
                              const struct placed *order, uint32_t order_count,
                              uint32_t at, size_t *count);

#endif
