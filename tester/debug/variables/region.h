/* region.h - the copies of a server's arrays and nodes, and their cells.
 * Layer: tester/debug/variables, for shadow.c and contents.c. A cell is known
 * by its way from a root, so it survives realloc(). */
#ifndef TESTER_DEBUG_VARIABLES_REGION_H
#define TESTER_DEBUG_VARIABLES_REGION_H

#include "tester/debug/variables/leaf_value.h"
#include "tester/debug/variables/shadow.h"

/* What shadow_begin() was given, and the current look. */
extern struct shadow {
    const struct layout *layout;
    const struct sought *sought;
    struct author (*author)(void);

    uint64_t round;
    int server;
    uint32_t life;
    size_t work;
    const void *raft; /* which is no part of a trace */
    bool thorough, is_silent;
    bool at_store, has_relinked; /* the look is at one store; it links nodes */
} shadow;

/* One leaf of one element. */
struct cell {
    struct sight sight;
    uint32_t number;       /* in the journal; 0: it has none yet */
    struct region *region; /* that a link leads to */
};

/* An array of some shape, or a single struct. A *chain* has no elements, but a
 * region for each node of a list or tree. */
struct region {
    const struct shape *shape;
    char *prefix; /* of the names of its leaves */
    uint32_t *names;
    uint64_t rank, way; /* the leaves that lead to it; a hash of the elements */
    uint32_t indexes[JOURNAL_INDEXES_MAX]; /* the last may be an element's */
    int index_count, depth, server;
    bool is_array, is_chain, is_in_node;

    const char *at;
    size_t count; /* elements that are compared with the copy */
    size_t shown; /* the first ones of these, which have cells */
    char *copy;
    struct cell *cells;
    struct region **bucket, *next; /* regions of the same block are in one */
    uint64_t round;                /* the last look that has reached it */

    struct region *chain;  /* of a node */
    struct region *older;  /* the next node; of a chain, the newest */
    struct region *queued; /* the next node that the look has reached */
    size_t length;         /* of a chain */
};

/* What to look at: the leaves that overlap these bytes. */
struct focus {
    uintptr_t from, to;
};
static const struct sight nothing;

static inline bool overlaps(struct focus focus, const char *at, size_t size)
{
    return (uintptr_t)at < focus.to && (uintptr_t)at + size > focus.from;
}

static inline const struct leaf *leaf_of(const struct region *region,
                                         size_t number)
{
    return &shadow.layout->leaves[region->shape->first_leaf + number];
}

static inline struct cell *cell_of(const struct region *region, size_t element,
                                   size_t leaf)
{
    return &region->cells[element * region->shape->leaf_count + leaf];
}

/* The model has no elements. This takes over the prefix. */
struct region *region_new(struct region model, char *prefix);
struct region *region_child_new(const struct region *parent, size_t element,
                                size_t leaf, bool is_array);

/* Remove its variables, and free it. A node gives its slot to the next one. */
void region_drop(struct region **slot);

/* Find or add a node. NULL: it is no block of its own, or is shown already.
 * Nodes are numbered as they arrive, so that one leaves no others renamed. */
struct region *region_reach_node(struct region *chain, const char *at);

/* The look has found it here. */
void region_place(struct region *region, struct span span);

/* Give cells to so many elements, and remove the variables of the others. */
void region_show(struct region *region, size_t count);

/* Does another region show this element already? That ends cycles, too. What
 * lies at file scope keeps its name, as does an array in the views. All else
 * goes to the first link in each look, or what moves to an earlier link would
 * seem to be gone meanwhile. */
bool region_is_shown(struct span span, const struct shape *shape,
                     const struct region *own);

/* The outermost region that holds this byte, or NULL. */
struct region *region_at(int server, const void *address,
                         struct sim_extent *extent);

/* Emit a write if the cell has changed. */
void region_set(struct region *region, size_t element, size_t leaf,
                struct sight sight);

/* ---- For a trace: contents.c ---------------------------------------------*/

/* The look has reached elements of this many bytes in all. */
void contents_reach(struct span span, size_t size);

/* The digest and the copies of a leaf that is no link. */
struct sight contents_of(const struct leaf *leaf, const char *at);

/* Its flags, as a member of the element at this address. */
uint32_t contents_flags(const struct shape *shape, const struct leaf *leaf,
                        const char *element, uint64_t digest);

/* End the look. Returns the most copies in one block of those that are reached
 * through no known type. */
uint32_t contents_search(void);

#endif
