/* turns.h - when each value of a queue has its turn to leave.
 * Layer: lincheck, internal. For queues whose values are enqueued once.
 *
 * A search chooses the order of two enqueues long before their dequeues show
 * whether it was right, and would try all orders of what came in between. But
 * the dequeues are known: a value that has left before another can leave was
 * enqueued before it (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
 * linearizability proofs", 2013).
 *
 *     |-- enqueue 1 --|          |- dequeue: 2 -|                  so 2 was
 *      |-- enqueue 2 --|                         |- dequeue: 1 -|  first */
#ifndef LINCHECK_TURNS_H
#define LINCHECK_TURNS_H

#include "lincheck/partition.h"

/* Of an enqueue: its value leaves between these events; PARTITION_NONE: after
 * all. Of a dequeue: no limits. */
struct turn {
    uint32_t from, until;
    uint32_t later; /* the least `until` of those called after its return */
};

struct turns {
    uint32_t impossible; /* an item whose return no linearizable prefix
                          * includes; PARTITION_NONE: none is known */
    struct turn of[];    /* by item */
};

/* Return the turns, the caller's to free(); NULL: it is no such queue. */
struct turns *turns_find(const struct partition *part,
                         const struct lin_history *history);

#endif
