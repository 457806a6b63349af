/* anomaly.c - finds an impossible read, or a cycle among transactions.
 * Layer: tester/cluster/harness. See anomaly.h.
 *
 * An edge from A to B says that A precedes B in every serial order that fits
 * the history, so a cycle proves that there is none. The edges are those of
 * Adya's serialization graph (1999). As in Elle (Kingsbury and Alvaro, 2020),
 * the values that were read reveal the order of the writes. */
#include "tester/cluster/harness/anomaly.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/explain.h"
#include "tester/util/append.h"

enum {
    TRANSACTIONS_MOST = 1500, /* time and memory grow with its square */
    LINE_BYTES = 200,
    NOBODY = -1,
};

/* ---- From which writes does a value come? --------------------------------*/

/* In a serial order, a key's value consists of the effect of the last
 * transaction that replaced it, if there is one, and of those that have
 * appended since. If a value can be split like that in only one way, every
 * serial order has exactly those writers before the read, in that order. */

/* What some steps do to one key. */
struct write_effect {
    bool replaces;
    struct bytes text; /* the caller frees it */
};

struct write_chain {
    enum { CHAIN_NONE, CHAIN_UNIQUE, CHAIN_AMBIGUOUS } kind;
    /* Of a unique one: */
    bool has_base;   /* writers[0] replaces the value; else it began empty */
    size_t *writers; /* positions in `all`; the caller frees the array */
    size_t count;
};

static struct write_effect write_effect_of(const struct history_step *steps,
                                           size_t count, struct bytes key)
{
    struct write_effect effect = {0};
    for (const struct history_step *step = steps; count > 0; step++, count--) {
        if (step->kind == HISTORY_READ || !bytes_equal(step->key, key)) {
            continue;
        }
        if (step->kind == HISTORY_WRITE) {
            effect.replaces = true;
            effect.text.size = 0;
        }
        if (step->value.size > 0) {
            struct bytes *text = &effect.text;
            text->data =
                lab_xrealloc(text->data, text->size + step->value.size);
            memcpy(text->data + text->size, step->value.data, step->value.size);
            text->size += step->value.size;
        }
    }
    return effect;
}

/* Does a transaction have an effect on the key? */
static bool transaction_writes(const struct transaction *transaction,
                               struct bytes key)
{
    for (size_t i = 0; i < transaction->count; i++) {
        const struct history_step *step = &transaction->steps[i];
        if (bytes_equal(step->key, key) &&
            (step->kind == HISTORY_WRITE ||
             (step->kind == HISTORY_APPEND && step->value.size > 0))) {
            return true;
        }
    }
    return false;
}

#define NO_WRITER SIZE_MAX

/* The ways to produce the first bytes of the value. */
struct split {
    unsigned ways; /* 2 stands for more, too */
    size_t last;   /* the last writer of one way */
};

static void extend(struct split *splits, struct bytes value, size_t from,
                   struct bytes text, struct split by)
{
    if (text.size <= value.size - from &&
        (text.size == 0 ||
         memcmp(value.data + from, text.data, text.size) == 0)) {
        struct split *split = &splits[from + text.size];
        split->ways = split->ways + by.ways > 1 ? 2 : 1;
        split->last = by.last;
    }
}

static void trace_back(struct write_chain *chain, const struct split *splits,
                       const struct write_effect *effects, size_t size)
{
    chain->writers = lab_xcalloc(size + 1, sizeof(size_t));
    size_t *end = chain->writers + size + 1, *first = end;
    while (!chain->has_base && splits[size].last != NO_WRITER) {
        *--first = splits[size].last;
        chain->has_base = effects[*first].replaces;
        size -= effects[*first].text.size;
    }
    chain->count = (size_t)(end - first);
    memmove(chain->writers, first, chain->count * sizeof(size_t));
}

/* Aborted transactions count as writers, and one may occur several times, so
 * that the caller can name these faults. */
static struct write_chain write_chain_of(const struct transaction *all,
                                         size_t count, struct bytes key,
                                         struct bytes value)
{
    struct write_effect *effects = lab_xcalloc(count + 1, sizeof(*effects));
    struct split *splits = lab_xcalloc(value.size + 1, sizeof(*splits));
    splits[0] = (struct split){1, NO_WRITER};
    for (size_t i = 0; i < count; i++) {
        effects[i] = write_effect_of(all[i].steps, all[i].count, key);
        if (effects[i].replaces) {
            extend(splits, value, 0, effects[i].text, (struct split){1, i});
        }
    }
    for (size_t at = 0; at < value.size; at++) {
        for (size_t i = 0; i < count && splits[at].ways > 0; i++) {
            if (!effects[i].replaces && effects[i].text.size > 0) {
                extend(splits, value, at, effects[i].text,
                       (struct split){splits[at].ways, i});
            }
        }
    }
    unsigned ways = splits[value.size].ways;
    struct write_chain chain = {.kind = ways == 0   ? CHAIN_NONE
                                        : ways == 1 ? CHAIN_UNIQUE
                                                    : CHAIN_AMBIGUOUS};
    if (chain.kind == CHAIN_UNIQUE) {
        trace_back(&chain, splits, effects, value.size);
    }
    for (size_t i = 0; i < count; i++) {
        free(effects[i].text.data);
    }
    free(effects);
    free(splits);
    return chain;
}

/* ---- What is known of the order ------------------------------------------*/

struct edge {
    enum edge_kind {
        EDGE_NONE,
        EDGE_READ,    /* B has read A's write */
        EDGE_WRITTEN, /* B's write follows A's in a value that was read */
        EDGE_MISSED,  /* A has read the key without B's write */
        EDGE_HIDDEN,  /* a later reader has seen B's value, but not A's write */
        EDGE_TIME,    /* A had returned when B was called */
    } kind;
    int witness; /* the reader, of EDGE_WRITTEN and EDGE_HIDDEN */
    const struct bytes *key;
};

struct known_read {
    int reader;
    const struct bytes *key;
    struct write_chain chain;
};

struct graph {
    const struct transaction *all;
    int count;
    bool *took_effect; /* it has committed, or its write was read */
    struct edge *edges;
    bool *reaches; /* by a path of edges; both are count by count */
    struct known_read *reads;
    size_t read_count;
    bool is_cyclic;
    int closer, closed; /* the edge that has closed the cycle */
    struct text *to;
    struct suspects *suspects;
};

/* ---- Text ----------------------------------------------------------------*/

struct quoted {
    char text[96];
};

static struct quoted quoted(struct bytes bytes)
{
    struct quoted quoted;
    lin_bytes_text(bytes, quoted.text, sizeof(quoted.text));
    return quoted;
}

static bool is_among(struct bytes key, const struct bytes *const *keys)
{
    for (; keys && *keys; keys++) {
        if (bytes_equal(**keys, key)) {
            return true;
        }
    }
    return !keys;
}

/* With the steps on these keys, which end with NULL, or on all. A line that
 * does not fit is left out. */
static void put_line(struct text *to, const struct transaction *own,
                     const struct bytes *const *keys)
{
    static const char *const verbs[] = {"reads", "writes", "appends"};
    char buffer[LINE_BYTES];
    struct text line = {buffer, buffer + sizeof(buffer) - strlen("...")};
    text_put(&line, "\nT%" PRId64 " (client %d, %.3f s, ", own->id, own->client,
             (double)own->called / 1e9);
    if (own->fate == FATE_OPEN) {
        text_put(&line, "unanswered)");
    } else {
        text_put(&line, "%s at %.3f s)",
                 own->fate == FATE_ABORTED ? "aborted" : "committed",
                 (double)own->returned / 1e9);
    }
    const char *separator = " ";
    for (size_t i = 0; i < own->count; i++) {
        const struct history_step *step = &own->steps[i];
        if (is_among(step->key, keys) &&
            (step->kind != HISTORY_READ || own->fate == FATE_COMMITTED)) {
            text_put(&line, "%s%s %s %s %s", separator, verbs[step->kind],
                     quoted(step->value).text,
                     step->kind == HISTORY_READ ? "from" : "to",
                     quoted(step->key).text);
            separator = ", ";
        }
    }
    if (line.at + 1 == line.end) {
        line.end = buffer + sizeof(buffer);
        text_put(&line, "...");
    }
    if (line.at - buffer < to->end - to->at) {
        text_put(to, "%s", buffer);
    }
}

void transaction_put(struct text *to, const struct transaction *transaction)
{
    put_line(to, transaction, NULL);
}

static void put_edge(const struct graph *graph, int from, int to)
{
    const struct edge *edge = &graph->edges[from * graph->count + to];
    int64_t a = graph->all[from].id, b = graph->all[to].id;
    int64_t witness = graph->all[edge->witness].id;
    struct quoted key = quoted(edge->key ? *edge->key : bytes_of(NULL, 0));
    switch (edge->kind) {
    case EDGE_READ:
        text_put(graph->to, "T%" PRId64 " read T%" PRId64 "'s write to %s", b,
                 a, key.text);
        break;
    case EDGE_WRITTEN:
        text_put(graph->to,
                 "T%" PRId64 " wrote %s before T%" PRId64 " (as T%" PRId64
                 " saw)",
                 a, key.text, b, witness);
        break;
    case EDGE_MISSED:
        text_put(graph->to, "T%" PRId64 " read %s without T%" PRId64 "'s write",
                 a, key.text, b);
        break;
    case EDGE_HIDDEN:
        text_put(graph->to,
                 "T%" PRId64 " came after T%" PRId64 " and found T%" PRId64
                 "'s value in %s",
                 witness, a, b, key.text);
        break;
    default:
        LAB_ASSERT(edge->kind == EDGE_TIME);
        text_put(graph->to,
                 "T%" PRId64 " had returned before T%" PRId64 " began", a, b);
    }
}

/* ---- Reads that are wrong in any order -----------------------------------*/

/* Always true. */
static bool blame_read(const struct graph *graph, int reader, int writer,
                       const struct bytes *key)
{
    const struct bytes *keys[] = {key, NULL};
    if (writer != NOBODY && writer != reader) {
        put_line(graph->to, &graph->all[writer], keys);
    }
    put_line(graph->to, &graph->all[reader], keys);
    *graph->suspects = (struct suspects){
        (size_t)(writer != NOBODY ? writer : reader), (size_t)reader};
    return true;
}

static bool refute_chain(const struct graph *graph,
                         const struct known_read *read)
{
    const struct write_chain *chain = &read->chain;
    int64_t id = graph->all[read->reader].id;
    struct quoted key = quoted(*read->key);
    if (chain->kind == CHAIN_NONE) {
        text_put(graph->to,
                 "T%" PRId64 " read a value of %s that no sequence of whole "
                 "transactions writes",
                 id, key.text);
        return blame_read(graph, read->reader, NOBODY, read->key);
    }
    for (size_t i = 0; i < chain->count; i++) {
        int writer = (int)chain->writers[i];
        const char *fault =
            graph->all[writer].fate == FATE_ABORTED ? ", which was aborted"
            : writer == read->reader ? " before that write was made"
                                     : NULL;
        for (size_t k = 0; k < i && !fault; k++) {
            fault = chain->writers[k] == chain->writers[i] ? " twice" : NULL;
        }
        if (fault) {
            text_put(graph->to,
                     "in %s, T%" PRId64 " read the write of T%" PRId64 "%s",
                     key.text, id, graph->all[writer].id, fault);
            return blame_read(graph, read->reader, writer, read->key);
        }
    }
    return false;
}

/* Add a step that reads to graph->reads, without what its own transaction has
 * appended. True: it is refuted. */
static bool take_read(struct graph *graph, int reader, size_t position)
{
    const struct history_step *steps = graph->all[reader].steps;
    const struct bytes *key = &steps[position].key;
    struct bytes value = steps[position].value;
    struct write_effect own = write_effect_of(steps, position, *key);
    bool fits = own.replaces ? value.size == own.text.size
                             : value.size >= own.text.size;
    if (fits && own.text.size > 0) {
        value.size -= own.text.size;
        fits =
            memcmp(value.data + value.size, own.text.data, own.text.size) == 0;
    }
    free(own.text.data);
    if (!fits) {
        text_put(graph->to,
                 "T%" PRId64 " read a value of %s that contradicts its own "
                 "earlier write",
                 graph->all[reader].id, quoted(*key).text);
        return blame_read(graph, reader, NOBODY, key);
    }
    if (own.replaces) {
        return false;
    }
    struct known_read *read = APPEND_TO(graph->reads, graph->read_count);
    *read = (struct known_read){
        reader, key,
        write_chain_of(graph->all, (size_t)graph->count, *key, value)};
    return refute_chain(graph, read);
}

static bool refute_reads(struct graph *graph)
{
    for (int i = 0; i < graph->count; i++) {
        const struct transaction *own = &graph->all[i];
        for (size_t k = 0; k < own->count && own->fate == FATE_COMMITTED; k++) {
            if (own->steps[k].kind == HISTORY_READ && take_read(graph, i, k)) {
                return true;
            }
        }
    }
    return false;
}

/* ---- The graph -----------------------------------------------------------*/

static bool *row_of(const struct graph *graph, int from)
{
    return graph->reaches + (size_t)from * (size_t)graph->count;
}

/* True: it tells something new. */
static bool add_edge(struct graph *graph, int from, int to, struct edge edge)
{
    struct edge *own = &graph->edges[from * graph->count + to];
    if (graph->is_cyclic || own->kind != EDGE_NONE) {
        return false;
    }
    LAB_ASSERT(from != to);
    *own = edge;
    if (row_of(graph, to)[from]) {
        graph->is_cyclic = true;
        graph->closer = from;
        graph->closed = to;
        return false;
    }
    bool is_new = !row_of(graph, from)[to];
    for (int i = 0; i < graph->count && is_new; i++) {
        bool *row = row_of(graph, i);
        if ((i == from || row[from]) && !row[to]) {
            for (int k = 0; k < graph->count; k++) {
                row[k] |= k == to || row_of(graph, to)[k];
            }
        }
    }
    return is_new;
}

/* These edges are transitive, so they are their own closure. */
static void add_times(struct graph *graph)
{
    for (int a = 0; a < graph->count; a++) {
        for (int b = 0; b < graph->count; b++) {
            if (graph->all[a].fate == FATE_COMMITTED && graph->took_effect[b] &&
                graph->all[a].returned < graph->all[b].called) {
                graph->edges[a * graph->count + b].kind = EDGE_TIME;
                row_of(graph, a)[b] = true;
            }
        }
    }
}

static void add_chain(struct graph *graph, const struct known_read *read)
{
    for (size_t i = 0; i < read->chain.count; i++) {
        int writer = (int)read->chain.writers[i];
        add_edge(graph, writer, read->reader,
                 (struct edge){EDGE_READ, read->reader, read->key});
        if (i > 0) {
            add_edge(graph, (int)read->chain.writers[i - 1], writer,
                     (struct edge){EDGE_WRITTEN, read->reader, read->key});
        }
    }
}

/* A writer that a read has not seen comes after the reader, or before the
 * transaction that has replaced the value. True: some edge is new. */
static bool add_unseen(struct graph *graph, const struct known_read *read,
                       bool with_hidden)
{
    const struct write_chain *chain = &read->chain;
    int base = chain->has_base ? (int)chain->writers[0] : NOBODY;
    bool is_new = false;
    for (int other = 0; other < graph->count; other++) {
        bool is_unseen = other != read->reader && graph->took_effect[other] &&
                         transaction_writes(&graph->all[other], *read->key);
        for (size_t i = 0; i < chain->count && is_unseen; i++) {
            is_unseen = chain->writers[i] != (size_t)other;
        }
        if (is_unseen && (base == NOBODY || row_of(graph, base)[other])) {
            is_new |= add_edge(graph, read->reader, other,
                               (struct edge){EDGE_MISSED, 0, read->key});
        } else if (is_unseen && with_hidden &&
                   row_of(graph, other)[read->reader]) {
            is_new |=
                add_edge(graph, other, base,
                         (struct edge){EDGE_HIDDEN, read->reader, read->key});
        }
    }
    return is_new;
}

/* EDGE_HIDDEN is the hardest to follow, so it comes last. */
static void add_edges(struct graph *graph)
{
    for (int i = 0; i < graph->count; i++) {
        graph->took_effect[i] = graph->all[i].fate == FATE_COMMITTED;
    }
    for (size_t i = 0; i < graph->read_count; i++) {
        for (size_t k = 0; k < graph->reads[i].chain.count; k++) {
            graph->took_effect[graph->reads[i].chain.writers[k]] = true;
        }
    }
    add_times(graph);
    for (size_t i = 0; i < graph->read_count; i++) {
        add_chain(graph, &graph->reads[i]);
    }
    for (bool with_hidden = false, is_done = false;
         !is_done && !graph->is_cyclic;) {
        bool is_new = false;
        for (size_t i = 0; i < graph->read_count; i++) {
            is_new |= graph->reads[i].chain.kind == CHAIN_UNIQUE &&
                      add_unseen(graph, &graph->reads[i], with_hidden);
        }
        is_done = !is_new && with_hidden;
        with_hidden = !is_new;
    }
}

/* ---- The cycle -----------------------------------------------------------*/

/* Store a shortest cycle through the closing edge, beginning with that edge,
 * and return its length. */
static int find_cycle(const struct graph *graph, int *cycle)
{
    int *next = lab_xcalloc(2 * (size_t)graph->count, sizeof(int));
    int *queue = next + graph->count, queued = 0, length = 0;
    for (int i = 0; i < graph->count; i++) {
        next[i] = i == graph->closer ? graph->closed : NOBODY;
    }
    queue[queued++] = graph->closer;
    for (int head = 0; head < queued; head++) {
        for (int from = 0; from < graph->count; from++) {
            if (next[from] == NOBODY &&
                graph->edges[from * graph->count + queue[head]].kind) {
                next[from] = queue[head];
                queue[queued++] = from;
            }
        }
    }
    for (int at = graph->closer; length == 0 || at != graph->closer;
         at = next[at]) {
        LAB_ASSERT(at != NOBODY && length < graph->count);
        cycle[length++] = at;
    }
    free(next);
    return length;
}

static void put_cycle(const struct graph *graph)
{
    int *cycle = lab_xcalloc((size_t)graph->count, sizeof(int));
    int length = find_cycle(graph, cycle);
    const struct bytes **keys = lab_xcalloc((size_t)length + 1, sizeof(*keys));
    for (int i = 0, key_count = 0; i < length; i++) {
        int from = cycle[i], to = cycle[(i + 1) % length];
        text_put(graph->to, i == 0 ? "" : i + 1 < length ? ", " : ", but ");
        put_edge(graph, from, to);
        keys[key_count] = graph->edges[from * graph->count + to].key;
        key_count += keys[key_count] != NULL;
    }
    for (int i = 0; i < length; i++) {
        put_line(graph->to, &graph->all[cycle[(i + 1) % length]], keys);
    }
    /* The closing edge is about a write that is missing or out of place. */
    const struct edge *edge =
        &graph->edges[graph->closer * graph->count + graph->closed];
    size_t from = (size_t)graph->closer, to = (size_t)graph->closed;
    *graph->suspects = edge->kind == EDGE_MISSED ? (struct suspects){to, from}
                                                 : (struct suspects){from, to};
    free(keys);
    free(cycle);
}

bool anomaly_explain(const struct transaction *all, size_t count,
                     struct text *to, struct suspects *suspects)
{
    if (count > TRANSACTIONS_MOST) {
        return false;
    }
    struct graph graph = {
        .all = all, .count = (int)count, .to = to, .suspects = suspects};
    bool is_refuted = refute_reads(&graph);
    if (!is_refuted) {
        graph.took_effect = lab_xcalloc(count + 1, sizeof(bool));
        graph.edges = lab_xcalloc(count * count + 1, sizeof(struct edge));
        graph.reaches = lab_xcalloc(count * count + 1, sizeof(bool));
        add_edges(&graph);
    }
    if (graph.is_cyclic) {
        put_cycle(&graph);
    }
    for (size_t i = 0; i < graph.read_count; i++) {
        free(graph.reads[i].chain.writers);
    }
    free(graph.reads);
    free(graph.took_effect);
    free(graph.edges);
    free(graph.reaches);
    return is_refuted || graph.is_cyclic;
}
