/* search.c - search for a linearization of one partition.
 * Layer: lincheck.
 *
 * Just-in-time linearization (Lowe, "Testing for linearizability", 2017): Wing
 * and Gong's depth-first search (1993), driven by the events in time order,
 * with a cache of configurations. At a call the operation becomes pending. At
 * the return of an operation that is linearized already there is nothing to
 * decide. At the return of one that is not, it must be linearized now, perhaps
 * after other pending operations: only there the search branches, because an
 * operation may always be linearized as late as the next return needs it.
 *
 *     client 1   |--- append a ---|        at the return of get: linearize
 *     client 2     |-- get "a" --|         append a, get; the return of
 *                                ^         append then has nothing to decide
 *
 * What prunes the search, and why no linearization is lost:
 *
 * - A pure operation (a read) with the right response is linearized at once:
 *   it changes nothing for the others, and later it may be too late.
 * - Of pending operations of the same class (same request and response), the
 *   one that returns first is linearized first: in any linearization they can
 *   be swapped.
 * - A covered write (configuration.h) that returns may be passed over. If
 *   something was linearized since the last event, only where the state has its
 *   value: else that could as well come later, after passing the write over.
 * - No write follows an idle one: one that nothing has shown, and that was open
 *   or covered, or not returning yet. Without the idle write, the order has the
 *   same states from the next write on, and it is shorter. So a shortest
 *   linearization has none, and the search does not miss it.
 * - An open operation that would not change the state is not linearized, nor is
 *   a write, unless it covers others.
 * - A configuration that one explored in vain dominates is abandoned: cache.h.
 *   Whether its last write is idle, and whether the returning one may be passed
 *   over, are part of its key.
 * - If the model can tell which states may follow (texts that grow by append),
 *   a state from which the next read's response is unreachable is abandoned.
 *   While an overwrite may come first, all states that no read can observe are
 *   one state to the cache: only that overwrite can continue any of them.
 * - No value enters a queue before one that must leave it earlier: turns.h.
 *
 * What the returning operation needs is tried first, complete operations before
 * open ones.
 *
 * No recursion, so any history fits on the stack: frames lie in an array, and
 * backtracking undoes events. */
#include "lincheck/search.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/cache.h"
#include "lincheck/configuration.h"
#include "lincheck/model.h"
#include "lincheck/turns.h"

#define UNOBSERVED LIN_ANY /* to the cache, any state that no read observes */

#define STOP_EVERY 4096 /* steps between two calls of limits->stop() */

/* Comparing a new configuration with a cached one costs less than a step, but
 * there may be many comparisons per step: the budget counts them too. */
#define COMPARED_PER_STEP 8

#define PATIENCE 20000 /* steps at one return before others are refuted */

/* An attempt to refute reads all events before the return. It waits for steps
 * that cost as much, or long histories would take quadratic time. */
#define EVENTS_PER_STEP 8

/* What to linearize next, in this order. Wanted is what leads to a state in
 * which the returning operation has its response. */
enum phase {
    RETURNING,
    WANTED,
    WANTED_OPEN,
    OTHER,
    OTHER_OPEN,
    NO_MORE,
};

/* A configuration whose successors are being tried. Its sets lie in
 * search.sets. */
struct frame {
    uint32_t at;
    uint32_t state;
    uint32_t cached_state; /* the state, or UNOBSERVED */
    uint32_t order_count;
    uint32_t slot; /* candidates of this phase have slots from here on */
    uint8_t phase;
    bool idle, arrived;
    bool is_passed; /* the returning write was passed over */
};

struct search {
    const struct partition *part;
    const struct search_options *options;
    struct configuration c;
    struct cache cache; /* explored in vain */

    struct frame *frames;
    uint64_t *sets; /* linearized and covered of each frame */
    size_t frame_count, frame_capacity;

    /* The abandoned order that came furthest. Its first longest_same entries
     * are those of the current order, and are not copied yet. */
    bool has_longest;
    uint32_t longest_at; /* the return before which it stopped */
    struct placed *longest;
    uint32_t longest_count, longest_same;
    uint64_t steps;
    uint64_t patience; /* steps until the next attempt to refute */
    uint64_t asked;    /* the steps at the last one, */
    uint32_t asked_at; /* and the return */
    size_t capacities; /* of all tables, when memory was last counted */
    bool gave_up;
};

/* ---- Candidates ----------------------------------------------------------*/

static const struct partition_item *returning(const struct search *s)
{
    LAB_ASSERT(s->part->events[s->c.at].is_end);
    return &s->part->items[s->part->events[s->c.at].item];
}

/* Is an operation of the same class pending and not linearized that returns
 * before this one, or as an open one was called before it? */
static bool has_earlier(const struct search *s,
                        const struct partition_item *item)
{
    const struct configuration *c = &s->c;
    for (uint32_t w = 0; w < c->slot_words; w++) {
        uint64_t left = c->pending[w] & ~c->pure[w] & ~c->linearized[w];
        for (; left; left &= left - 1) {
            uint32_t slot = w * 64 + (uint32_t)__builtin_ctzll(left);
            const struct partition_item *other =
                &s->part->items[c->slot_item[slot]];
            if (other->class == item->class &&
                (other->ret < item->ret ||
                 (other->ret == item->ret && other < item))) {
                return true;
            }
        }
    }
    return false;
}

/* Is there any use in an operation that does not change the state? A complete
 * one must be linearized some time. A write covers others. */
static bool is_useful_without_change(const struct search *s,
                                     const struct partition_item *item)
{
    const struct configuration *c = &s->c;
    uint64_t uncovered = 0;
    if (!has_slot(c->blind, item->slot)) {
        return item->ret != PARTITION_NONE;
    }
    for (uint32_t w = 0; w < c->slot_words; w++) {
        uncovered |=
            c->blind[w] & ~(c->open[w] | c->linearized[w] | c->covered[w]);
    }
    return uncovered != 0;
}

/* Return the slots whose items this phase may try. Pure ones are linearized as
 * soon as the state is right. */
static uint64_t slots_of(const struct search *s, const struct frame *frame,
                         uint32_t w)
{
    const struct configuration *c = &s->c;
    bool open = frame->phase == WANTED_OPEN || frame->phase == OTHER_OPEN;
    uint64_t slots = c->pending[w] & ~c->pure[w] & ~c->linearized[w];
    slots &= open ? c->open[w] : ~c->open[w];
    slots &= c->idle ? ~c->blind[w] : UINT64_MAX;
    if (w == frame->slot / 64) {
        slots &= UINT64_MAX << frame->slot % 64;
    }
    return slots;
}

/* May the item be linearized now, in this phase? *after: the state then. */
static bool is_candidate(struct search *s, const struct frame *frame,
                         const struct partition_item *item, uint32_t *after)
{
    struct configuration *c = &s->c;
    const struct partition_item *returns = returning(s);
    *after = configuration_step(c, item);
    if (*after == LIN_IMPOSSIBLE || item == returns ||
        (*after == c->state && !is_useful_without_change(s, item))) {
        return false;
    }
    bool is_wanted =
        states_step(&c->states, *after, returns->key,
                    &c->history->ops[returns->op]) != LIN_IMPOSSIBLE;
    return is_wanted == (frame->phase <= WANTED_OPEN) && !has_earlier(s, item);
}

/* Return the next operation to linearize in this frame. NULL: there are no
 * more. */
static const struct partition_item *
candidate(struct search *s, struct frame *frame, uint32_t *after)
{
    struct configuration *c = &s->c;
    if (frame->phase == RETURNING) {
        const struct partition_item *item = returning(s);
        frame->phase = WANTED;
        *after = item->pure ? LIN_IMPOSSIBLE : configuration_step(c, item);
        if (*after != LIN_IMPOSSIBLE &&
            !(has_slot(c->blind, item->slot) && c->idle) &&
            (*after != c->state || is_useful_without_change(s, item))) {
            return item;
        }
    }
    for (; frame->phase < NO_MORE; frame->phase++, frame->slot = 0) {
        for (uint32_t w = frame->slot / 64; w < c->slot_words; w++) {
            uint64_t slots = slots_of(s, frame, w);
            for (; slots; slots &= slots - 1) {
                uint32_t slot = w * 64 + (uint32_t)__builtin_ctzll(slots);
                const struct partition_item *item =
                    &s->part->items[c->slot_item[slot]];
                if (is_candidate(s, frame, item, after)) {
                    frame->slot = slot + 1;
                    return item;
                }
            }
        }
    }
    return NULL;
}

/* ---- Look-ahead ----------------------------------------------------------*/

/* Return the first of the key's reads that returns at the current event or
 * later, by binary search. */
static uint32_t first_read(const struct search *s, uint32_t key)
{
    uint32_t low = s->part->first_read[key];
    uint32_t high = s->part->first_read[key + 1];
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct partition_read *read = &s->part->reads[middle];
        if (s->part->items[read->item].ret < s->c.at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Is this read, which returns at the current event or later, linearized? Its
 * slot may belong to another item before its call. */
static bool is_linearized(const struct search *s, uint32_t item_number)
{
    const struct partition_item *item = &s->part->items[item_number];
    return has_slot(s->c.pending, item->slot) &&
           s->c.slot_item[item->slot] == item_number &&
           has_slot(s->c.linearized, item->slot);
}

/* Can the state of this key lead to the read's response without an overwrite?
 */
static bool may_observe(struct search *s, uint32_t key, uint32_t item)
{
    return !is_linearized(s, item) &&
           s->c.states.model->may_reach(
               s->c.states.values, states_of_key(&s->c.states, s->c.state, key),
               &s->c.history->ops[s->part->items[item].op]);
}

/* Return the current state as the cache should know it; LIN_IMPOSSIBLE if the
 * next read of this key can no longer have its response.
 *
 * The first read in any order is called before the next read returns. If none
 * of those can observe the state, it is overwritten before any read. */
static uint32_t look_ahead(struct search *s, uint32_t key)
{
    if (!s->options->look_ahead || !s->part->first_read) {
        return s->c.state;
    }
    const struct partition_read *reads = s->part->reads;
    uint32_t next = first_read(s, key);
    uint32_t end = s->part->first_read[key + 1];
    /* A linearized read has its response, whatever the state is now. */
    while (next < end && is_linearized(s, reads[next].item)) {
        next++;
    }
    if (next == end || may_observe(s, key, reads[next].item)) {
        return s->c.state;
    }
    if (reads[next].after <= s->c.at) {
        return LIN_IMPOSSIBLE;
    }
    for (uint32_t i = next + 1; i < end;) {
        bool overlaps = reads[i].item < reads[next].calls;
        if (overlaps && may_observe(s, key, reads[i].item)) {
            return s->c.state;
        }
        i = overlaps ? i + 1 : reads[i].older;
    }
    /* With several keys, the state also stands for the other ones. */
    return s->part->key_count == 1 ? UNOBSERVED : s->c.state;
}

/* Is an enqueue yet to come whose value leaves before that of this one can? */
static bool jumps_queue(const struct search *s,
                        const struct partition_item *item)
{
    const struct configuration *c = &s->c;
    if (!s->options->look_ahead || !s->part->turns) {
        return false;
    }
    const struct turn *turns = s->part->turns->of;
    uint32_t from = turns[item - s->part->items].from;
    for (uint32_t slot = 0; slot < s->part->slot_count; slot++) {
        if (has_slot(c->pending, slot) && !has_slot(c->linearized, slot) &&
            turns[c->slot_item[slot]].until < from) {
            return true;
        }
    }
    return turns[s->part->events[c->at].item].later < from;
}

/* ---- Frames --------------------------------------------------------------*/

/* Push the current configuration: its candidates are tried next. */
static void push(struct search *s, uint32_t cached_state)
{
    const struct configuration *c = &s->c;
    size_t words = 2 * (size_t)c->slot_words;
    if (s->frame_count == s->frame_capacity) {
        s->frame_capacity = s->frame_capacity ? s->frame_capacity * 2 : 64;
        s->frames =
            lab_xrealloc(s->frames, s->frame_capacity * sizeof(*s->frames));
        s->sets =
            lab_xrealloc(s->sets, s->frame_capacity * words * sizeof(*s->sets));
    }
    memcpy(s->sets + s->frame_count * words, c->linearized,
           words * sizeof(*s->sets));
    s->frames[s->frame_count++] = (struct frame){
        .at = c->at,
        .state = c->state,
        .cached_state = cached_state,
        .order_count = c->order_count,
        .idle = c->idle,
        .arrived = c->arrived,
    };
}

/* The current order is about to be abandoned: keep it if none came further. */
static void keep_longest(struct search *s)
{
    const struct configuration *c = &s->c;
    if (!s->has_longest || c->at > s->longest_at) {
        uint32_t same = s->longest_same;
        s->has_longest = true;
        s->longest_at = c->at;
        s->longest_count = s->longest_same = c->order_count;
        memcpy(s->longest + same, c->order + same,
               (c->order_count - same) * sizeof(*s->longest));
    }
}

/* Return to the configuration of the top frame. */
static struct frame *backtrack(struct search *s)
{
    struct configuration *c = &s->c;
    size_t words = 2 * (size_t)c->slot_words;
    struct frame *top = &s->frames[s->frame_count - 1];
    LAB_ASSERT(c->at >= top->at);
    LAB_ASSERT(c->order_count >= top->order_count);
    if (c->at > top->at || c->order_count > top->order_count) {
        keep_longest(s);
    }
    configuration_rewind(c, top->at);
    c->state = top->state;
    c->order_count = top->order_count;
    c->idle = top->idle;
    c->arrived = top->arrived;
    if (c->order_count < s->longest_same) {
        s->longest_same = c->order_count;
    }
    memcpy(c->linearized, s->sets + (s->frame_count - 1) * words,
           words * sizeof(*s->sets));
    return top;
}

/* ---- The cache -----------------------------------------------------------*/

/* May the returning operation be passed over? */
static bool may_pass(struct search *s)
{
    const struct partition_item *item = returning(s);
    return has_slot(s->c.covered, item->slot) &&
           (s->c.arrived || configuration_step(&s->c, item) == s->c.state);
}

/* Write the current configuration for the cache. Key: event, state, linearized
 * operations that change it. Penalty: what can only do harm, pure operations
 * not linearized, writes and open operations that are; then writes that are
 * neither linearized nor covered. */
static void describe(struct search *s, uint32_t cached_state)
{
    const struct configuration *c = &s->c;
    uint64_t *word = cache_next(&s->cache);
    uint64_t at = (uint64_t)c->at << 2 | (uint64_t)c->idle << 1 | may_pass(s);
    *word++ = at << 32 | cached_state;
    for (uint32_t w = 0; w < c->slot_words; w++) {
        *word++ = c->linearized[w] & ~(c->pure[w] | c->blind[w] | c->open[w]);
    }
    for (uint32_t w = 0; w < c->slot_words; w++) {
        *word++ = (c->pure[w] & ~c->linearized[w]) |
                  (c->linearized[w] & (c->blind[w] | c->open[w]));
    }
    for (uint32_t w = 0; w < c->slot_words && c->with_covered; w++) {
        *word++ =
            c->blind[w] & ~(c->open[w] | c->linearized[w] | c->covered[w]);
    }
}

/* ---- Limits --------------------------------------------------------------*/

static uint64_t spent(const struct search *s)
{
    return s->steps + s->cache.compared / COMPARED_PER_STEP;
}

/* Count memory every STOP_EVERY steps, and when a table has grown: a single
 * step can double it. Large values count as growth every MiB. */
static bool within_limits(struct search *s)
{
    const struct lin_options *limits = s->options->limits;
    const struct configuration *c = &s->c;
    size_t capacities = s->cache.capacity + c->states.capacity +
                        s->frame_capacity +
                        (values_memory(c->history->values) >> 20);
    bool grew = capacities != s->capacities;
    s->capacities = capacities;
    if (s->steps++ % STOP_EVERY == 0 || grew) {
        size_t bytes =
            cache_memory(&s->cache) + states_memory(&c->states) +
            values_memory(c->history->values) + partition_memory(s->part) +
            2 * (size_t)s->part->item_count * sizeof(*c->order) +
            s->frame_capacity *
                (sizeof(*s->frames) + 2 * c->slot_words * sizeof(*s->sets));
        if (bytes > *s->options->bytes_peak) {
            *s->options->bytes_peak = bytes;
        }
        s->gave_up = bytes > limits->bytes ||
                     (limits->stop && limits->stop(limits->argument));
    }
    s->gave_up = s->gave_up || spent(s) > limits->steps;
    return !s->gave_up;
}

/* ---- Searching -----------------------------------------------------------*/

/* Go on from the current configuration to the next decision, and push that if
 * it is worth exploring. */
static void go_on(struct search *s, uint32_t key)
{
    configuration_advance(&s->c);
    if (s->c.at == s->part->event_count) {
        return;
    }
    uint32_t cached_state = look_ahead(s, key);
    if (cached_state == LIN_IMPOSSIBLE) {
        return;
    }
    describe(s, cached_state);
    if (!cache_knows(&s->cache)) {
        push(s, cached_state);
    }
}

/* Try the next successor of the top frame, or remove it. */
static void explore(struct search *s)
{
    struct frame *top = backtrack(s);
    const struct partition_item *item = returning(s);
    uint32_t after;
    if (!top->is_passed && may_pass(s)) {
        top->is_passed = true;
        configuration_cover(&s->c, item);
    } else {
        item = candidate(s, top, &after);
        if (!item) {
            describe(s, top->cached_state);
            cache_add(&s->cache);
            s->frame_count--;
            return;
        }
        if (jumps_queue(s, item)) {
            return;
        }
        configuration_linearize(&s->c, item, after);
    }
    go_on(s, item->key);
}

/* Do few events show that no order comes past the return at which all stopped?
 * Asked after some steps there, then after twice as many. */
static bool is_refuted(struct search *s)
{
    if (s->steps - s->asked < s->patience || !s->options->refutes ||
        !s->has_longest || s->c.at > s->longest_at) {
        return false;
    }
    s->asked = s->steps;
    if (s->asked_at != s->longest_at) {
        s->asked_at = s->longest_at;
        s->patience = PATIENCE + s->longest_at / EVENTS_PER_STEP;
        return false;
    }
    s->patience *= 2;
    uint64_t before = *s->options->steps;
    bool refuted = s->options->refutes(s->part, s->c.history, s->longest_at,
                                       s->options, s->patience);
    s->steps += *s->options->steps - before; /* they count for the budget */
    s->asked = s->steps;
    *s->options->steps = before;
    return refuted;
}

static enum lin_verdict run(struct search *s)
{
    bool refuted = false;
    configuration_advance(&s->c);
    if (s->c.at < s->part->event_count) {
        push(s, s->c.state);
    }
    while (s->c.at < s->part->event_count && s->frame_count > 0 && !refuted &&
           within_limits(s)) {
        explore(s);
        refuted = is_refuted(s);
    }
    if (s->c.at == s->part->event_count) {
        return LIN_LINEARIZABLE;
    }
    if (refuted) {
        return LIN_NOT_LINEARIZABLE;
    }
    keep_longest(s); /* the budget may be used up in the middle of an order */
    return s->gave_up ? LIN_UNKNOWN : LIN_NOT_LINEARIZABLE;
}

void search_run(const struct partition *part, struct lin_history *history,
                const struct search_options *options,
                struct search_result *result)
{
    struct search s = {.part = part, .options = options, .patience = PATIENCE};
    LAB_ASSERT(part->event_count <= UINT32_C(1) << 30); /* describe() */
    configuration_init(&s.c, part, history);
    uint32_t words = s.c.slot_words;
    cache_init(&s.cache, 1 + words, s.c.with_covered ? 2 * words : words);
    s.longest = lab_xcalloc(part->item_count + 1, sizeof(*s.longest));
    *result =
        (struct search_result){.verdict = run(&s), .blocked = PARTITION_NONE};
    *options->steps += spent(&s);
    const struct placed *order = s.c.order;
    uint32_t order_count = s.c.order_count, at = part->event_count;
    if (result->verdict != LIN_LINEARIZABLE) {
        LAB_ASSERT(s.has_longest);
        LAB_ASSERT(part->events[s.longest_at].is_end);
        result->blocked = part->events[s.longest_at].item;
        order = s.longest;
        order_count = s.longest_count;
        at = s.longest_at;
    }
    result->order =
        configuration_order(&s.c, order, order_count, at, &result->order_count);
    configuration_release(&s.c);
    cache_release(&s.cache);
    free(s.longest);
    free(s.frames);
    free(s.sets);
}
