/* txn_graph.h - an acyclic graph of transactions that includes real time.
 * Layer: lincheck, internal.
 *
 * A transaction precedes all that are called after it has returned. These
 * O(n^2) edges are not stored. Instead each node has the interval in which its
 * linearization point must lie: from the latest call among its ancestors to the
 * earliest return among its descendants, itself included. There is a path with
 * a real-time edge from A to B exactly if A's interval ends before B's begins.
 * Any other path has to be looked for only among concurrent transactions. */
#ifndef LINCHECK_TXN_GRAPH_H
#define LINCHECK_TXN_GRAPH_H

#include "lincheck/anomaly.h"
#include "lincheck/txn_table.h"

struct txn_edge {
    uint32_t from, to;
    enum lin_dependency_kind kind;
    uint32_t read; /* from which it follows; TXN_NONE for real time */
};

struct txn_node {
    int64_t earliest, latest;
    uint32_t out, in; /* its newest links; TXN_NONE: none */
    uint64_t visit;
    bool took_effect; /* the caller sets it; other nodes count as absent */
};

struct txn_graph {
    const struct txn_table *table;
    struct txn_node *nodes; /* by transaction */
    struct txn_link *links;
    size_t link_count, link_capacity;
    struct txn_change *changes; /* since txn_graph_mark() */
    size_t change_count, change_capacity, marked_links;
    bool is_marked;
    uint32_t *stack;
    uint64_t visit;
    int64_t budget; /* each edge that is followed takes one from it */
};

/* Append an element to an array that doubles, and return its address. */
#define TXN_PUSH(array, count, capacity)                                       \
    ((count) == (capacity)                                                     \
         ? (array) = lab_xrealloc(array, ((capacity) = 2 * (count) + 16) *     \
                                             sizeof(*(array)))                 \
         : NULL,                                                               \
     &(array)[(count)++])

void txn_graph_init(struct txn_graph *graph, const struct txn_table *table);
void txn_graph_release(struct txn_graph *graph);
size_t txn_graph_memory(const struct txn_graph *graph);

/* Is there a path between these two different transactions? */
bool txn_graph_reaches(struct txn_graph *graph, uint32_t from, uint32_t to);

/* False: the edge would close a cycle, and is not added. */
[[nodiscard]] bool txn_graph_add(struct txn_graph *graph, struct txn_edge edge);

/* txn_graph_undo() removes the edges added since the last mark. */
void txn_graph_mark(struct txn_graph *graph);
void txn_graph_undo(struct txn_graph *graph);

/* Return a shortest cycle that begins with an edge that txn_graph_add() has
 * just refused. The caller frees it. */
struct txn_edge *txn_graph_cycle(struct txn_graph *graph,
                                 struct txn_edge closing, size_t *length);

/* Return all transactions by the ends of their intervals, and by their
 * operations if those are equal. The caller frees the array. */
uint32_t *txn_graph_by_latest(const struct txn_graph *graph);

/* Return the operations in a topological order. The caller frees them. */
size_t *txn_graph_order(struct txn_graph *graph, size_t *count);

#endif
