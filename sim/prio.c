/* prio.c - an indexed priority queue: a short sorted array, and after it a
 * binary heap that knows where each item is.
 * Layer: sim. One OS thread. The children of heap[i] are heap[2i + 1] and
 * heap[2i + 2], and neither comes before it. */
#include "sim/prio.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "sim/heap/heap.h"

/* ---- The heap ------------------------------------------------------------*/

struct prio_node {
    uint64_t key;
    uint64_t order; /* among equal keys */
    uint32_t item;
};

/* A total order: no two entries have the same `order`, so the layout of the
 * heap never decides. As one number, which needs no branch: keys are random, so
 * the processor would often guess wrong. */
static bool before(const struct prio_node *a, const struct prio_node *b)
{
    __extension__ typedef unsigned __int128 wide;
    return ((wide)a->key << 64 | a->order) < ((wide)b->key << 64 | b->order);
}

static inline void put(struct prio *prio, uint32_t at, struct prio_node entry)
{
    prio->heap[at] = entry;
    prio->at[entry.item] = at;
}

/* Place an entry at `at` or, while its parent comes after it, above. */
static inline void up(struct prio *prio, uint32_t at, struct prio_node entry)
{
    while (at > 0 && before(&entry, &prio->heap[(at - 1) / 2])) {
        put(prio, at, prio->heap[(at - 1) / 2]);
        at = (at - 1) / 2;
    }
    put(prio, at, entry);
}

/* Place an entry at `at` or, while a child comes before it, below. */
static inline void down(struct prio *prio, uint32_t at, struct prio_node entry)
{
    for (;;) {
        uint32_t child = 2 * at + 1;
        if (child >= prio->heap_count) {
            break;
        }
        if (child + 1 < prio->heap_count) {
            child += before(&prio->heap[child + 1], &prio->heap[child]);
        }
        if (!before(&prio->heap[child], &entry)) {
            break;
        }
        put(prio, at, prio->heap[child]);
        at = child;
    }
    put(prio, at, entry);
}

/* In the framework's heap, whichever server's thread runs: a crash of the
 * server must not free the queue. */
static __attribute__((cold, noinline)) void make_room(struct prio *prio,
                                                      uint32_t item)
{
    void *former = heap_enter();
    if (prio->heap_count == prio->heap_room) {
        prio->heap_room = prio->heap_room ? 2 * prio->heap_room : 64;
        prio->heap =
            lab_xrealloc(prio->heap, prio->heap_room * sizeof(prio->heap[0]));
    }
    if (item >= prio->item_room) {
        prio->item_room = 2 * item + 64;
        prio->at =
            lab_xrealloc(prio->at, prio->item_room * sizeof(prio->at[0]));
    }
    LAB_ASSERT(prio->heap_count < prio->heap_room && item < prio->item_room);
    heap_use(former);
}

/* A new entry comes after the heap's entries with the same key, and one from
 * the front comes before them. */
static __attribute__((noinline)) void
add_to_heap(struct prio *prio, struct prio_entry entry, bool is_new)
{
    const uint64_t middle = UINT64_C(1) << 63;
    if (prio->heap_count == prio->heap_room || entry.item >= prio->item_room) {
        make_room(prio, entry.item);
    }
    prio->added++;
    uint64_t order = is_new ? middle + prio->added : middle - prio->added;
    up(prio, prio->heap_count++,
       (struct prio_node){entry.key, order, entry.item});
}

static __attribute__((noinline)) void remove_from_heap(struct prio *prio,
                                                       uint32_t at)
{
    struct prio_node last = prio->heap[--prio->heap_count];
    if (at == prio->heap_count) {
        return;
    }
    /* The last entry fills the gap. It comes from another branch, so it may
     * come before its new parent as well as after its new children. */
    if (at > 0 && before(&last, &prio->heap[(at - 1) / 2])) {
        up(prio, at, last);
    } else {
        down(prio, at, last);
    }
}

/* ---- The front -----------------------------------------------------------*/

static __attribute__((noinline)) void remove_from_front(struct prio *prio,
                                                        uint32_t at)
{
    prio->front_count--;
    memmove(&prio->front[at], &prio->front[at + 1],
            (prio->front_count - at) * sizeof(prio->front[0]));
}

/* Take many at once: only keys below the heap's least can bypass the heap. */
static __attribute__((noinline)) void move_to_front(struct prio *prio)
{
    enum { MOST = 2 * PRIO_FRONT / 3 };
    prio->front_count = prio->heap_count < MOST ? prio->heap_count : MOST;
    for (uint32_t at = prio->front_count; at-- > 0;) {
        prio->front[at] =
            (struct prio_entry){prio->heap[0].key, prio->heap[0].item};
        remove_from_heap(prio, 0);
    }
}

static inline void refill_front(struct prio *prio)
{
    if (prio->front_count == 0 && prio->heap_count > 0) {
        move_to_front(prio);
    }
}

void prio_add(struct prio *prio, uint64_t key, uint32_t item)
{
    struct prio_entry entry = {key, item};
    if (prio->heap_count > 0 && key >= prio->heap[0].key) {
        add_to_heap(prio, entry, true);
        return;
    }
    struct prio_entry *place = &prio->front[prio->front_count++];
    for (; place > prio->front && place[-1].key <= key; place--) {
        *place = place[-1];
    }
    *place = entry;
    if (prio->front_count > PRIO_FRONT) {
        add_to_heap(prio, prio->front[0], false);
        remove_from_front(prio, 0);
    }
}

uint32_t prio_take(struct prio *prio)
{
    LAB_ASSERT(!prio_empty(prio));
    uint32_t item = prio->front[--prio->front_count].item;
    refill_front(prio);
    return item;
}

void prio_remove(struct prio *prio, uint32_t item)
{
    for (uint32_t at = prio->front_count; at-- > 0;) {
        if (prio->front[at].item == item) {
            remove_from_front(prio, at);
            refill_front(prio);
            return;
        }
    }
    LAB_ASSERT(item < prio->item_room);
    uint32_t at = prio->at[item];
    LAB_ASSERT(at < prio->heap_count && prio->heap[at].item == item);
    remove_from_heap(prio, at);
}

uint32_t prio_item(const struct prio *prio, uint32_t index)
{
    LAB_ASSERT(index < prio_count(prio));
    return index < prio->front_count
               ? prio->front[index].item
               : prio->heap[index - prio->front_count].item;
}

void prio_release(struct prio *prio)
{
    free(prio->heap);
    free(prio->at);
    *prio = (struct prio){0};
}
