/* txn_infer.c - decides transactions from their dependencies, without a search.
 * Layer: lincheck.
 *
 * An edge from A to B says that A precedes B in every serial order that fits
 * the history, so a cycle proves that there is none. The edges are those of
 * Adya's serialization graph (1999). As in Elle (Kingsbury and Alvaro, 2020),
 * the values that were read reveal the order of the writes.
 *
 * Nodes. Only transactions that are in every such order have edges: those that
 * committed, and open ones that are among the unique sources of a read
 * (txn_table.h). What an open transaction read is unknown, and it precedes
 * nothing in real time. An aborted one is in no order, so it is no source. All
 * other writes count as possible sources. A value that they can spell in two
 * ways, as when writes are not unique, gives no edge at all.
 *
 * Edges. Let R read a value with the unique sources W1 ... Wn. In every order,
 * these are the register's last n writes before R. If W1 replaces the value, it
 * is the read's base. If there is no base, they are all writes before R.
 *
 *   write-read   Each Wi precedes R.
 *   write-write  Each Wi precedes Wi+1.
 *
 * Any other node U that writes the register is therefore after R or before the
 * base, whether or not anybody has read U's write.
 *
 *   read-write   R precedes U if there is no base, or if the base precedes U.
 *   overwritten  U precedes the base if U precedes R.
 *   real time    A precedes B if it returned before B was called.
 *
 * Verdicts. Returns are taken in time order, and each edge follows from those
 * taken so far. So a cycle also refutes the prefix up to the current return.
 * The absence of a cycle proves nothing: a history is valid only if a
 * topological order passes is_linearization(). With unique appends it always
 * does, since no read has a base and so each U has its edge. Otherwise the
 * places of some U must be guessed, and if that fails, the search decides. */
#include "lincheck/txn_infer.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "lincheck/linearization.h"
#include "lincheck/numbering.h"
#include "lincheck/txn_graph.h"
#include "lincheck/txn_zones.h"

enum {
    /* Beyond the budget of steps, work in proportion to the input is free. */
    WORK_PER_BYTE = 1024,
    STOP_EVERY = 1 << 20, /* work between two calls of limits->stop() */
    /* Unseen writes against which a guess is tried: more for many clients. */
    LOOK_AHEAD_FIRST = 256,
    LOOK_AHEAD_MOST = 4096,
};

/* The writer is after the read, or before its base. */
struct unseen {
    uint32_t read, writer;
    bool is_placed; /* used while guessing */
};

/* Each register has a list of its reads with unique sources, and one of its
 * writes that took effect. Both begin with the one that became known last. */
struct known_register {
    uint32_t read, write;
};

struct known_read {
    uint32_t older, base;
};

struct known_write {
    int64_t since;
    uint32_t older;
    uint32_t seen_by; /* the last read that has it as a source */
    uint32_t follows; /* the write from which it last got an edge */
};

struct inference {
    const struct lin_history *history;
    const struct lin_options *limits;
    struct txn_table table;
    struct txn_graph graph;
    struct known_register *registers;
    struct known_read *reads;
    struct known_write *writes;
    struct unseen *unseen; /* those that have no edge yet */
    size_t unseen_count, unseen_capacity;
    const struct txn *current; /* whose return was taken last */
    size_t look_ahead;
    bool guessed_wrong;
    int64_t next_stop;
    bool gave_up;
    struct lin_anomaly anomaly;
};

/* An array in which each number is TXN_NONE. */
static void *array_of_none(size_t count, size_t size)
{
    return memset(lab_xmalloc((count + 1) * size), 0xff, (count + 1) * size);
}

static void inference_init(struct inference *in,
                           const struct lin_history *history,
                           const struct lin_options *limits,
                           const uint32_t *ops, size_t count)
{
    *in = (struct inference){.history = history, .limits = limits};
    txn_table_init(&in->table, history, ops, count);
    txn_graph_init(&in->graph, &in->table);
    in->registers = array_of_none(in->table.reg_count, sizeof(*in->registers));
    in->reads = array_of_none(in->table.read_count, sizeof(*in->reads));
    in->writes = array_of_none(in->table.write_count, sizeof(*in->writes));
    uint64_t work =
        limits->steps < INT64_MAX / 2 ? limits->steps : INT64_MAX / 2;
    for (size_t i = 0; i < count; i++) {
        work += WORK_PER_BYTE *
                values_size(history->values, history->ops[ops[i]].value);
    }
    in->graph.budget = (int64_t)work;
    in->next_stop = in->graph.budget - STOP_EVERY;
}

static void inference_release(struct inference *in)
{
    txn_graph_release(&in->graph);
    txn_table_release(&in->table);
    free(in->registers);
    free(in->reads);
    free(in->writes);
    free(in->unseen);
}

static bool goes_on(struct inference *in)
{
    const struct lin_options *limits = in->limits;
    if (in->graph.budget < in->next_stop) {
        size_t bytes = txn_graph_memory(&in->graph) +
                       in->unseen_count * sizeof(*in->unseen);
        in->next_stop = in->graph.budget - STOP_EVERY;
        in->gave_up |= bytes > limits->bytes ||
                       (limits->stop && limits->stop(limits->argument));
    }
    return !in->gave_up && in->graph.budget >= 0 &&
           in->anomaly.kind == LIN_NO_ANOMALY;
}

/* ---- Anomalies -----------------------------------------------------------*/

static size_t op_of(const struct inference *in, uint32_t txn)
{
    return txn == TXN_NONE ? LIN_NOBODY : in->table.txns[txn].op;
}

static uint32_t name_of(const struct inference *in, const struct txn_read *read)
{
    return values_intern(in->history->values,
                         values_bytes(in->table.names, read->reg));
}

static void blame_read(struct inference *in, enum lin_anomaly_kind kind,
                       const struct txn_read *read, uint32_t suspect)
{
    in->anomaly = (struct lin_anomaly){.kind = kind,
                                       .suspect = op_of(in, suspect),
                                       .witness = op_of(in, read->txn),
                                       .name = name_of(in, read)};
}

/* For a read without sources, tell whether aborted writes would explain it. */
static void blame_value(struct inference *in, const struct txn_read *read)
{
    int64_t budget = INT64_MAX;
    struct txn_sources sources =
        txn_sources_of(&in->table, read, true, &budget);
    uint32_t suspect = read->txn;
    for (size_t i = sources.count; i-- > 0;) {
        uint32_t writer = in->table.writes[sources.writes[i]].txn;
        suspect = in->table.txns[writer].is_aborted ? writer : suspect;
    }
    blame_read(in,
               sources.kind == SOURCES_NONE ? LIN_UNWRITTEN_READ
                                            : LIN_ABORTED_READ,
               read, suspect);
}

/* A proof begins with the likeliest fault: the write that its last reader has
 * missed, or else the one that the closing edge shows to be out of place. */
static size_t likeliest_fault(const struct txn_edge *cycle, size_t length)
{
    size_t best = 0;
    for (size_t i = 1; i < length; i++) {
        if (cycle[i].kind == LIN_READ_WRITE &&
            (cycle[best].kind != LIN_READ_WRITE ||
             cycle[i].from > cycle[best].from)) {
            best = i;
        }
    }
    return best;
}

static struct lin_dependency dependency_of(const struct inference *in,
                                           struct txn_edge edge)
{
    struct lin_dependency own = {.kind = edge.kind,
                                 .from = op_of(in, edge.from),
                                 .to = op_of(in, edge.to),
                                 .reader = LIN_NOBODY,
                                 .base = LIN_NOBODY};
    if (edge.read != TXN_NONE) {
        const struct txn_read *read = &in->table.reads[edge.read];
        own.reader = op_of(in, read->txn);
        own.base = op_of(in, in->reads[edge.read].base);
        own.name = name_of(in, read);
    }
    return own;
}

static void blame_cycle(struct inference *in, struct txn_edge closing)
{
    size_t length;
    OWNED struct txn_edge *edges =
        txn_graph_cycle(&in->graph, closing, &length);
    struct lin_dependency *cycle = lab_xcalloc(length, sizeof(*cycle));
    size_t first = likeliest_fault(edges, length);
    for (size_t i = 0; i < length; i++) {
        cycle[i] = dependency_of(in, edges[(first + i) % length]);
    }
    bool is_missing = cycle->kind == LIN_READ_WRITE;
    in->anomaly = (struct lin_anomaly){
        .kind = LIN_CYCLE,
        .suspect = is_missing ? cycle->to : cycle->from,
        .witness = is_missing ? cycle->from : cycle->to,
        .cycle = cycle,
        .length = length,
    };
}

static void add_edge(struct inference *in, struct txn_edge edge)
{
    LAB_ASSERT(!in->graph.is_marked); /* no proof may rest on a guess */
    if (goes_on(in) && !txn_graph_add(&in->graph, edge)) {
        blame_cycle(in, edge);
    }
}

/* ---- Writes that a read has not seen -------------------------------------*/

static void add_unseen(struct inference *in, uint32_t read, uint32_t writer)
{
    in->graph.budget--;
    if (in->table.reads[read].txn != writer && goes_on(in)) {
        *TXN_PUSH(in->unseen, in->unseen_count, in->unseen_capacity) =
            (struct unseen){read, writer, false};
    }
}

static struct txn_edge placed(const struct inference *in, struct unseen unseen,
                              bool is_after)
{
    uint32_t read = unseen.read, writer = unseen.writer;
    return is_after ? (struct txn_edge){in->table.reads[read].txn, writer,
                                        LIN_READ_WRITE, read}
                    : (struct txn_edge){writer, in->reads[read].base,
                                        LIN_OVERWRITTEN, read};
}

static bool must_be_after(struct inference *in, struct unseen unseen)
{
    uint32_t base = in->reads[unseen.read].base;
    return base == TXN_NONE ||
           txn_graph_reaches(&in->graph, base, unseen.writer);
}

static bool must_be_before(struct inference *in, struct unseen unseen)
{
    return txn_graph_reaches(&in->graph, unseen.writer,
                             in->table.reads[unseen.read].txn);
}

/* Replace the unseen writes from `first` on by edges, where their place is
 * certain. True: there were some. */
static bool place_certain(struct inference *in, size_t first,
                          bool with_overwritten)
{
    size_t kept = first, count = in->unseen_count;
    for (size_t i = first; i < count && goes_on(in); i++) {
        struct unseen unseen = in->unseen[i];
        bool is_after = must_be_after(in, unseen);
        if (is_after || (with_overwritten && must_be_before(in, unseen))) {
            add_edge(in, placed(in, unseen, is_after));
        } else {
            in->unseen[kept++] = unseen;
        }
    }
    in->unseen_count = kept;
    return kept < count;
}

/* ---- Taking the returns --------------------------------------------------*/

/* Make the transaction a node. No listed read has seen it, or it would be one
 * already. Reads that returned before its call precede it in real time. */
static void take_effect(struct inference *in, uint32_t number)
{
    const struct txn_table *table = &in->table;
    const struct txn *txn = &table->txns[number];
    if (in->graph.nodes[number].took_effect) {
        return;
    }
    LAB_ASSERT(!txn->is_aborted);
    in->graph.nodes[number].took_effect = true;
    for (uint32_t w = txn->first_write; w < txn[1].first_write; w++) {
        struct known_register *reg = &in->registers[table->writes[w].reg];
        in->writes[w].since = in->current->ret;
        in->writes[w].older = reg->write;
        reg->write = w;
        for (uint32_t r = reg->read;
             r != TXN_NONE && table->txns[table->reads[r].txn].ret >= txn->call;
             r = in->reads[r].older) {
            add_unseen(in, r, number);
        }
    }
}

static void take_sources(struct inference *in, uint32_t number,
                         struct txn_sources sources)
{
    const struct txn_read *read = &in->table.reads[number];
    const struct txn_write *writes = in->table.writes;
    for (size_t i = 0; i < sources.count; i++) {
        uint32_t w = sources.writes[i];
        bool is_own = writes[w].txn == read->txn;
        if (is_own || in->writes[w].seen_by == number) {
            blame_read(in, is_own ? LIN_FUTURE_READ : LIN_DUPLICATE_READ, read,
                       writes[w].txn);
            return;
        }
        in->writes[w].seen_by = number;
    }
    if (sources.count > 0 && writes[sources.writes[0]].replaces) {
        in->reads[number].base = writes[sources.writes[0]].txn;
    }
    for (size_t i = 0; i < sources.count; i++) {
        uint32_t w = sources.writes[i], writer = writes[w].txn;
        take_effect(in, writer);
        add_edge(in,
                 (struct txn_edge){writer, read->txn, LIN_WRITE_READ, number});
        if (i > 0 && in->writes[w].follows != sources.writes[i - 1]) {
            in->writes[w].follows = sources.writes[i - 1];
            add_edge(in, (struct txn_edge){writes[sources.writes[i - 1]].txn,
                                           writer, LIN_WRITE_WRITE, number});
        }
    }
}

/* Writes that were known before the base was called precede it already. */
static void list_read(struct inference *in, uint32_t number)
{
    struct known_register *reg = &in->registers[in->table.reads[number].reg];
    uint32_t base = in->reads[number].base;
    int64_t since = base == TXN_NONE ? INT64_MIN : in->table.txns[base].call;
    for (uint32_t w = reg->write; w != TXN_NONE && in->writes[w].since >= since;
         w = in->writes[w].older) {
        if (in->writes[w].seen_by != number) {
            add_unseen(in, number, in->table.writes[w].txn);
        }
    }
    in->reads[number].older = reg->read;
    reg->read = number;
}

static void take_read(struct inference *in, uint32_t number)
{
    const struct txn_read *read = &in->table.reads[number];
    if (read->contradicts_own_write) {
        blame_read(in, LIN_INTERNAL_READ, read, read->txn);
        return;
    }
    struct txn_sources sources =
        txn_sources_of(&in->table, read, false, &in->graph.budget);
    if (sources.kind == SOURCES_NONE) {
        blame_value(in, read);
    } else if (sources.kind == SOURCES_UNIQUE) {
        take_sources(in, number, sources);
        list_read(in, number);
    }
}

/* LIN_OVERWRITTEN is the hardest edge for a person to follow, so it is added
 * only when no other is left. */
static void place_all_certain(struct inference *in)
{
    while (goes_on(in) &&
           (place_certain(in, 0, false) || place_certain(in, 0, true))) {
    }
}

/* Add all edges that are certain, until there is an anomaly. One that shows by
 * the return of the operation `blocked` is preferred to later ones. */
static void infer(struct inference *in, size_t blocked)
{
    OWNED uint32_t *returns = txn_graph_by_latest(&in->graph);
    for (uint32_t i = 0; i < in->table.count && goes_on(in); i++) {
        const struct txn *txn = &in->table.txns[returns[i]];
        size_t first = in->unseen_count;
        if (txn->ret == LIN_OPEN) {
            break;
        }
        in->current = txn;
        take_effect(in, returns[i]);
        for (uint32_t r = txn->first_read; r < txn[1].first_read && goes_on(in);
             r++) {
            take_read(in, r);
        }
        place_certain(in, first, false);
        if (txn->op == blocked) {
            place_all_certain(in);
        }
    }
    place_all_certain(in);
}

/* ---- Finding a serial order ----------------------------------------------*/

/* Place an unseen write, and those of the next ones whose place follows from
 * that. False: this closes a cycle, and nothing has changed. */
static bool try_guess(struct inference *in, size_t first, bool is_after)
{
    size_t left = in->unseen_count - first, followed[LOOK_AHEAD_MOST],
           count = 0;
    size_t end = first + (left < in->look_ahead ? left : in->look_ahead);
    txn_graph_mark(&in->graph);
    bool fits =
        txn_graph_add(&in->graph, placed(in, in->unseen[first], is_after));
    for (size_t before = SIZE_MAX; fits && count != before;) {
        before = count;
        for (size_t i = first + 1; i < end && fits; i++) {
            struct unseen *next = &in->unseen[i];
            if (next->is_placed) {
                continue;
            }
            is_after = must_be_after(in, *next);
            if (is_after || must_be_before(in, *next)) {
                fits = txn_graph_add(&in->graph, placed(in, *next, is_after));
                next->is_placed = true;
                followed[count++] = i;
            }
        }
    }
    if (!fits) {
        txn_graph_undo(&in->graph);
        while (count > 0) {
            in->unseen[followed[--count]].is_placed = false;
        }
    }
    return fits;
}

/* Of two writes, the one that must take effect sooner is tried first. */
static bool guess_the_rest(struct inference *in)
{
    const struct txn_node *nodes = in->graph.nodes;
    for (size_t i = 0; i < in->unseen_count && goes_on(in); i++) {
        struct unseen unseen = in->unseen[i];
        bool is_after = nodes[unseen.writer].latest >
                        nodes[in->reads[unseen.read].base].latest;
        if (!unseen.is_placed && !try_guess(in, i, is_after) &&
            !try_guess(in, i, !is_after)) {
            in->guessed_wrong = true;
            return false;
        }
    }
    return goes_on(in);
}

static bool place_by_zones(struct inference *in)
{
    OWNED struct txn_zone *zones =
        txn_zones_find(&in->table, &in->graph.budget);
    bool fits = true;
    for (size_t i = 0; i < in->unseen_count && fits && goes_on(in); i++) {
        struct unseen unseen = in->unseen[i];
        uint32_t base = in->reads[unseen.read].base;
        bool is_after = txn_zones_precede(zones, base, unseen.writer);
        fits = txn_graph_add(&in->graph, placed(in, unseen, is_after));
    }

    return fits && goes_on(in);
}

static bool find_order(struct inference *in, const struct numbering *items,
                       struct search_result *result)
{
    bool is_kv = in->history->model == &lin_kv;
    if (!(is_kv ? place_by_zones(in) : guess_the_rest(in))) {
        return false;
    }
    size_t count, *order = txn_graph_order(&in->graph, &count);
    bool is_valid = is_linearization(in->history, items, order, count);
    if (is_valid) {
        *result = (struct search_result){
            .verdict = LIN_LINEARIZABLE,
            .blocked = PARTITION_NONE,
            .order = lab_xcalloc(count + 1, sizeof(*result->order)),
            .order_count = count,
        };
        for (size_t i = 0; i < count; i++) {
            result->order[i] = numbering_find(items, (uint32_t)order[i]);
        }
    }
    free(order);
    return is_valid;
}

/* ---- Verdicts and proofs -------------------------------------------------*/

static bool decide(struct inference *in, const struct numbering *items,
                   struct search_result *result)
{
    infer(in, LIN_NOBODY);
    if (in->anomaly.kind == LIN_NO_ANOMALY) {
        return find_order(in, items, result);
    }
    *result = (struct search_result){
        .verdict = LIN_NOT_LINEARIZABLE,
        .blocked = numbering_find(items, in->current->op),
        .is_bound = true,
    };
    lin_anomaly_release(&in->anomaly);
    return true;
}

bool txn_infer_run(const struct partition *part, struct lin_history *history,
                   const struct lin_options *limits,
                   struct search_result *result)
{
    LAB_ASSERT(history->model == &lin_registers || history->model == &lin_kv);
    if (part->key_count != 1) {
        return false;
    }
    struct numbering items;
    numbering_init(&items, part->item_count);
    for (uint32_t i = 0; i < part->item_count; i++) {
        numbering_add(&items, part->items[i].op);
    }
    bool is_decided = false, tries = true;
    for (size_t ahead = LOOK_AHEAD_FIRST; tries && ahead <= LOOK_AHEAD_MOST;
         ahead *= 4) {
        struct inference in;
        inference_init(&in, history, limits, items.values, items.count);
        in.look_ahead = ahead;
        is_decided = decide(&in, &items, result);
        tries = in.guessed_wrong && in.unseen_count > ahead;
        inference_release(&in);
    }
    numbering_release(&items);
    return is_decided;
}

/* struct lin_key_result cannot grow, so the proof is inferred again. This time
 * the table includes aborted transactions, which the proof may name. */
bool lin_anomaly_find(const struct lin_history *history,
                      const struct lin_key_result *key,
                      struct lin_anomaly *anomaly)
{
    LAB_ASSERT(key->verdict == LIN_NOT_LINEARIZABLE);
    if (history->model != &lin_registers) {
        return false;
    }
    OWNED uint32_t *ops = lab_xcalloc(history->count, sizeof(*ops));
    size_t count = 0;
    for (uint32_t i = 0; i < history->count; i++) {
        if (history->ops[i].key == history->ops[key->blocked].key) {
            ops[count++] = i;
        }
    }
    struct inference in;
    inference_init(&in, history, &lin_default_options, ops, count);
    infer(&in, key->blocked);
    bool is_found = in.anomaly.kind != LIN_NO_ANOMALY;
    if (is_found) {
        *anomaly = in.anomaly;
    }
    inference_release(&in);
    return is_found;
}

void lin_anomaly_release(struct lin_anomaly *anomaly)
{
    free(anomaly->cycle);
    *anomaly = (struct lin_anomaly){.kind = LIN_NO_ANOMALY};
}
