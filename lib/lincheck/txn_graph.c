/* txn_graph.c - an acyclic graph of transactions that includes real time.
 * Layer: lincheck. Along each edge, neither end of the intervals decreases. */
#include "lincheck/txn_graph.h"

#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"

struct txn_link {
    struct txn_edge edge;
    uint32_t next_out, next_in;
};

struct txn_change {
    int64_t *bound, old;
};

void txn_graph_init(struct txn_graph *graph, const struct txn_table *table)
{
    *graph = (struct txn_graph){
        .table = table,
        .nodes = lab_xcalloc(table->count + 1, sizeof(*graph->nodes)),
        .stack = lab_xcalloc(table->count + 1, sizeof(*graph->stack)),
    };
    for (uint32_t i = 0; i < table->count; i++) {
        graph->nodes[i] = (struct txn_node){.earliest = table->txns[i].call,
                                            .latest = table->txns[i].ret,
                                            .out = TXN_NONE,
                                            .in = TXN_NONE};
    }
}

void txn_graph_release(struct txn_graph *graph)
{
    free(graph->nodes);
    free(graph->links);
    free(graph->changes);
    free(graph->stack);
}

size_t txn_graph_memory(const struct txn_graph *graph)
{
    return graph->table->count * sizeof(*graph->nodes) +
           graph->link_count * sizeof(*graph->links) +
           graph->change_count * sizeof(*graph->changes);
}

/* ---- Paths ---------------------------------------------------------------*/

static bool may_reach(const struct txn_node *from, const struct txn_node *to)
{
    return from->earliest <= to->earliest && from->latest <= to->latest;
}

bool txn_graph_reaches(struct txn_graph *graph, uint32_t from, uint32_t to)
{
    struct txn_node *nodes = graph->nodes;
    LAB_ASSERT(from != to);
    graph->budget--;
    if (nodes[from].latest < nodes[to].earliest) {
        return true;
    }
    graph->visit++;
    graph->stack[0] = from;
    for (size_t depth = may_reach(&nodes[from], &nodes[to]); depth > 0;) {
        for (uint32_t l = nodes[graph->stack[--depth]].out; l != TXN_NONE;
             l = graph->links[l].next_out) {
            uint32_t next = graph->links[l].edge.to;
            graph->budget--;
            if (next == to) {
                return true;
            }
            if (nodes[next].visit != graph->visit &&
                may_reach(&nodes[next], &nodes[to])) {
                nodes[next].visit = graph->visit;
                graph->stack[depth++] = next;
            }
        }
    }
    return false;
}

/* ---- Adding and removing edges -------------------------------------------*/

/* Move the beginning of an interval forward to `at`, or its end backward.
 * False: it was that narrow already. */
static bool narrow(struct txn_graph *graph, uint32_t txn, bool forward,
                   int64_t at)
{
    struct txn_node *node = &graph->nodes[txn];
    int64_t *bound = forward ? &node->earliest : &node->latest;
    graph->budget--;
    if (forward ? *bound >= at : *bound <= at) {
        return false;
    }
    if (graph->is_marked) {
        *TXN_PUSH(graph->changes, graph->change_count, graph->change_capacity) =
            (struct txn_change){bound, *bound};
    }
    *bound = at;
    LAB_ASSERT(node->earliest <= node->latest);
    return true;
}

/* The same for all its descendants, or all its ancestors. */
static void narrow_all(struct txn_graph *graph, uint32_t txn, bool forward,
                       int64_t at)
{
    graph->stack[0] = txn;
    for (size_t depth = narrow(graph, txn, forward, at); depth > 0;) {
        const struct txn_node *node = &graph->nodes[graph->stack[--depth]];
        for (uint32_t l = forward ? node->out : node->in; l != TXN_NONE;) {
            const struct txn_link *link = &graph->links[l];
            uint32_t next = forward ? link->edge.to : link->edge.from;
            if (narrow(graph, next, forward, at)) {
                graph->stack[depth++] = next;
            }
            l = forward ? link->next_out : link->next_in;
        }
    }
}

bool txn_graph_add(struct txn_graph *graph, struct txn_edge edge)
{
    const struct txn *txns = graph->table->txns;
    struct txn_node *from = &graph->nodes[edge.from];
    struct txn_node *to = &graph->nodes[edge.to];
    LAB_ASSERT(from->took_effect && to->took_effect);
    if (txns[edge.from].ret < txns[edge.to].call) {
        return true;
    }
    if (txn_graph_reaches(graph, edge.to, edge.from)) {
        return false;
    }
    LAB_ASSERT(graph->link_count < TXN_NONE);
    *TXN_PUSH(graph->links, graph->link_count, graph->link_capacity) =
        (struct txn_link){edge, from->out, to->in};
    from->out = to->in = (uint32_t)graph->link_count - 1;
    narrow_all(graph, edge.to, true, from->earliest);
    narrow_all(graph, edge.from, false, to->latest);
    return true;
}

void txn_graph_mark(struct txn_graph *graph)
{
    graph->is_marked = true;
    graph->marked_links = graph->link_count;
    graph->change_count = 0;
}

void txn_graph_undo(struct txn_graph *graph)
{
    LAB_ASSERT(graph->is_marked);
    while (graph->change_count > 0) {
        struct txn_change change = graph->changes[--graph->change_count];
        *change.bound = change.old;
    }
    while (graph->link_count > graph->marked_links) {
        const struct txn_link *link = &graph->links[--graph->link_count];
        graph->nodes[link->edge.from].out = link->next_out;
        graph->nodes[link->edge.to].in = link->next_in;
    }
}

/* ---- Cycles --------------------------------------------------------------*/

static void enqueue(struct txn_graph *graph, struct txn_edge edge,
                    struct txn_edge *reached_by, size_t *queued)
{
    struct txn_node *node = &graph->nodes[edge.to];
    if (node->took_effect && node->visit != graph->visit) {
        node->visit = graph->visit;
        reached_by[edge.to] = edge;
        graph->stack[(*queued)++] = edge.to;
    }
}

/* A breadth-first search. Real-time edges lead to a suffix of the table, so
 * each transaction has to be tried as their target only once. */
struct txn_edge *txn_graph_cycle(struct txn_graph *graph,
                                 struct txn_edge closing, size_t *length)
{
    const struct txn *txns = graph->table->txns;
    uint32_t suffix = graph->table->count;
    OWNED struct txn_edge *reached_by =
        lab_xcalloc(suffix, sizeof(*reached_by));
    size_t queued = 0;
    graph->visit++;
    enqueue(graph, closing, reached_by, &queued);
    for (size_t i = 0; graph->nodes[closing.from].visit != graph->visit; i++) {
        LAB_ASSERT(i < queued);
        uint32_t at = graph->stack[i];
        for (uint32_t l = graph->nodes[at].out; l != TXN_NONE;
             l = graph->links[l].next_out) {
            enqueue(graph, graph->links[l].edge, reached_by, &queued);
        }
        while (suffix > 0 && txns[at].ret < txns[suffix - 1].call) {
            struct txn_edge edge = {at, --suffix, LIN_REAL_TIME, TXN_NONE};
            enqueue(graph, edge, reached_by, &queued);
        }
    }
    *length = 1;
    for (uint32_t at = closing.from; at != closing.to;
         at = reached_by[at].from) {
        ++*length;
    }
    struct txn_edge *cycle = lab_xcalloc(*length, sizeof(*cycle));
    for (size_t i = *length, at = closing.from; i-- > 0; at = cycle[i].from) {
        cycle[i] = reached_by[at];
    }
    return cycle;
}

/* ---- Orders --------------------------------------------------------------*/

struct end {
    int64_t at;
    uint32_t op, txn;
};

static int by_end(const void *left, const void *right)
{
    const struct end *a = left, *b = right;
    return a->at != b->at ? (a->at > b->at) - (a->at < b->at)
                          : (a->op > b->op) - (a->op < b->op);
}

uint32_t *txn_graph_by_latest(const struct txn_graph *graph)
{
    const struct txn_table *table = graph->table;
    OWNED struct end *ends = lab_xcalloc(table->count + 1, sizeof(*ends));
    uint32_t *sorted = lab_xcalloc(table->count + 1, sizeof(*sorted));
    for (uint32_t i = 0; i < table->count; i++) {
        ends[i] = (struct end){graph->nodes[i].latest, table->txns[i].op, i};
    }
    qsort(ends, table->count, sizeof(*ends), by_end);
    for (uint32_t i = 0; i < table->count; i++) {
        sorted[i] = ends[i].txn;
    }
    return sorted;
}

/* Each transaction takes effect at the end of its interval. Among those with
 * the same end, a depth-first search puts ancestors first. */
size_t *txn_graph_order(struct txn_graph *graph, size_t *count)
{
    const struct txn_table *table = graph->table;
    OWNED uint32_t *sorted = txn_graph_by_latest(graph);
    OWNED uint32_t *next_link =
        lab_xcalloc(table->count + 1, sizeof(*next_link));
    size_t *order = lab_xcalloc(table->count + 1, sizeof(*order));
    graph->visit++;
    *count = 0;
    for (size_t i = 0, depth = 0; i < table->count || depth > 0;) {
        uint32_t next;
        if (depth == 0) {
            next = sorted[i++];
        } else if (next_link[depth - 1] != TXN_NONE) {
            const struct txn_link *link = &graph->links[next_link[depth - 1]];
            next = link->edge.from;
            next_link[depth - 1] = link->next_in;
        } else {
            order[(*count)++] = table->txns[graph->stack[--depth]].op;
            continue;
        }
        struct txn_node *node = &graph->nodes[next];
        if (node->took_effect && node->visit != graph->visit) {
            node->visit = graph->visit;
            next_link[depth] = node->in;
            graph->stack[depth++] = next;
        }
    }
    return order;
}
