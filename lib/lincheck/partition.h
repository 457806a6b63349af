/* partition.h - the operations that one search is about: those of one key, or
 * all.
 * Layer: lincheck, internal.
 *
 * An operation is complete if it has returned, else open (Herlihy and Wing: a
 * pending invocation). Open operations may never have taken effect. Those that
 * can help no other operation are left out: they change no state, or nobody
 * needs the state that they leave.
 *
 * Sets of operations are few bits: an operation has a slot while it is pending.
 * A complete one ends with its return, an open one with the last return of an
 * operation that needs its state.
 *
 *     client 1  |-- slot 0 --|      |-- slot 0 --|
 *     client 2      |---- slot 1 ----|
 *     client 3         |- slot 2 ... */
#ifndef LINCHECK_PARTITION_H
#define LINCHECK_PARTITION_H

#include "lincheck/history.h"

#define PARTITION_NONE UINT32_MAX

/* A call or an end; events are in time order. */
struct partition_event {
    uint32_t item;
    bool is_end;
};

struct partition_item {
    uint32_t op;    /* number in the history */
    uint32_t key;   /* 0, 1, ... in this partition */
    uint32_t class; /* equal for equal request and response */
    uint32_t slot;
    uint32_t ret;  /* the event of its return; PARTITION_NONE: open */
    uint32_t end;  /* the event of its end; PARTITION_NONE: none */
    bool pure;     /* changes no state */
    bool blind;    /* can be executed in any state, and overwrites it */
    bool optional; /* may be linearized until its return, or never: window.c */
};

/* A read, for look-ahead. From the event `after` on, no overwriting operation
 * can come before it, so the state must lead to its response. */
struct partition_read {
    uint32_t item;
    uint32_t after; /* PARTITION_NONE: never */
    uint32_t calls; /* the items below this one are called before it returns */
    uint32_t older; /* the key's next read that was called before this one; if
                     * there is none, the end of the key's reads */
};

struct partition {
    struct partition_item *items; /* in the order of their calls */
    uint32_t item_count;
    struct partition_event *events;
    uint32_t event_count;
    uint32_t slot_count;
    uint32_t key_count;
    uint32_t initial; /* the state of each key before the first event */
    struct partition_read *reads; /* by key, then by return */
    uint32_t *first_read;         /* key -> its first read, and one more; NULL:
                                   * the model knows no look-ahead */
    struct turns *turns;          /* look-ahead for queues (turns.h), or NULL */
};

/* Make the partition of these operations of a history, in any order. Keys are
 * numbered in the order of their first calls. scratch: space for one number
 * per operation of the history; borrowed for the call. */
void partition_init(struct partition *part, const struct lin_history *history,
                    const uint32_t *ops, size_t count, uint32_t *scratch);
void partition_release(struct partition *part);

/* Memory in use, in bytes. */
size_t partition_memory(const struct partition *part);

#endif
