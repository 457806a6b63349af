/* prio.h - an indexed priority queue of small numbers.
 * Layer: sim, internal. One OS thread. Least key first; equal keys in the order
 * in which they were added, so that no tie depends on anything else. */
#ifndef SIM_PRIO_H
#define SIM_PRIO_H

#include <stdbool.h>
#include <stdint.h>

struct prio_entry {
    uint64_t key;
    uint32_t item;
};

enum { PRIO_FRONT = 48 };

/* Most items leave soon after they come, while hundreds of long timers wait. So
 * the first few are kept in a sorted array, and only the rest in a binary heap.
 * All zero is empty. Memory comes from the framework's heap. */
struct prio {
    uint32_t front_count; /* 0 only if the queue is empty */
    uint32_t heap_count, heap_room, item_room;
    struct prio_node *heap;
    uint32_t *at;   /* index in heap of each item that is in it */
    uint64_t added; /* to the heap, so far */
    struct prio_entry front[PRIO_FRONT + 1]; /* the first item is last */
};

/* Add an item that is not in the queue. */
void prio_add(struct prio *prio, uint64_t key, uint32_t item);

/* Remove the first item and return it. The queue must not be empty. */
uint32_t prio_take(struct prio *prio);

/* Remove an item that is in the queue. */
void prio_remove(struct prio *prio, uint32_t item);

/* Free its memory; it is empty then. */
void prio_release(struct prio *prio);

static inline bool prio_empty(const struct prio *prio)
{
    return prio->front_count == 0;
}

static inline uint32_t prio_count(const struct prio *prio)
{
    return prio->front_count + prio->heap_count;
}

/* Item number `index` of prio_count(), in no particular order. */
uint32_t prio_item(const struct prio *prio, uint32_t index);

/* The first entry; the queue must not be empty. Valid until the next change. */
static inline const struct prio_entry *prio_first(const struct prio *prio)
{
    return &prio->front[prio->front_count - 1];
}

#endif
