/* whereabouts.c - when each server stored, moved and removed a write's value.
 * Layer: tester/debug/follow. See whereabouts.h. */
#include "tester/debug/follow/whereabouts.h"

#include <stdlib.h>

#include "base/owned.h"

/* The store has held the get's result. Among such fields, it is the last to
 * receive the value before the write returns, since a log comes before it and a
 * remembered result after it. */
static uint32_t find_store(const struct facts *facts)
{
    const struct journal *trace = facts->trace;
    struct {
        uint32_t value, result; /* the first writes with them */
    } *firsts = lab_xcalloc(trace->field_count, sizeof(*firsts));
    uint32_t best = 0;
    for (uint32_t i = trace->writes.count; i-- > 1;) {
        const struct journal_write *write = write_at(facts, i);
        uint32_t field = cell_of(facts, i)->field;
        if (write->copies > 0 && write->at <= facts->survey->write.returned &&
            (!is_short(facts) ||
             is_request_of(facts, cause_of(facts, write->turn),
                           &facts->survey->write))) {
            firsts[field].value = i;
        }
        if (write->flags & WRITE_IS_RESULT) {
            firsts[field].result = i;
        }
    }
    for (uint32_t i = 1; i < trace->field_count; i++) {
        int rank = 2 * (firsts[i].result > 0) + (firsts[i].value > 0);
        int least = 2 * (firsts[best].result > 0) + (firsts[best].value > 0);
        if (rank > least ||
            (rank == least && (firsts[i].value > firsts[best].value ||
                               (firsts[i].value == 0 &&
                                firsts[i].result < firsts[best].result)))) {
            best = i;
        }
    }
    free(firsts);
    return best;
}

/* The cells of a life that have the value: in the store, twice there, and
 * elsewhere. */
enum { IN_STORE, TWICE, ELSEWHERE, PLACES };

/* The turn that a life's latest effects belong to. */
struct pending {
    uint32_t turn;
    int cells[PLACES], before[PLACES];
    uint32_t gains[PLACES], losses[PLACES]; /* the last writes of each kind */
};

static void settle(struct whereabouts *places, uint32_t life,
                   struct pending *own)
{
    bool gains[PLACES], loses[PLACES];
    for (int i = 0; i < PLACES; i++) {
        gains[i] = own->before[i] == 0 && own->cells[i] > 0;
        loses[i] = own->before[i] > 0 && own->cells[i] == 0;
        own->before[i] = own->cells[i];
    }
    struct whereabout event = {
        .life = life, .turn = own->turn, .is_held = own->cells[IN_STORE] > 0};
    if (gains[TWICE] || gains[IN_STORE]) {
        event.kind = gains[TWICE] ? STORED_AGAIN : STORED;
        event.write = own->gains[gains[TWICE] ? TWICE : IN_STORE];
    } else if (gains[ELSEWHERE]) {
        event.kind = loses[IN_STORE] ? MOVED : COPIED;
        event.write = own->gains[ELSEWHERE];
    } else if (loses[IN_STORE] || (loses[ELSEWHERE] && !event.is_held)) {
        event.kind = loses[IN_STORE] ? REMOVED : DISCARDED;
        event.write = own->losses[loses[IN_STORE] ? IN_STORE : ELSEWHERE];
    }
    if (event.write > 0) {
        *JOURNAL_ADD(places->events) = event;
    }
}

static void count(struct pending *own, int place, bool had, bool has,
                  uint32_t write)
{
    own->cells[place] += has - had;
    if (has != had) {
        (has ? own->gains : own->losses)[place] = write;
    }
}

static int by_write(const void *a, const void *b)
{
    const struct whereabout *one = a, *other = b;
    return (one->write > other->write) - (one->write < other->write);
}

/* Within a turn, a value may be removed long before its cell is last written.
 */
static uint32_t turning_write(const struct facts *facts, struct effect effect)
{
    uint32_t write = effect.after;
    while (write_at(facts, write)->before != effect.before &&
           write_at(facts, write_at(facts, write)->before)->copies ==
               write_at(facts, write)->copies) {
        write = write_at(facts, write)->before;
    }
    return write;
}

void whereabouts_open(struct whereabouts *places, const struct facts *facts)
{
    const struct journal *trace = facts->trace;
    OWNED struct pending *lives =
        lab_xcalloc(trace->lives.count, sizeof(*lives));
    *places = (struct whereabouts){facts, find_store(facts), {NULL, 0}};
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        struct effect effect = facts->effects.at[i];
        uint32_t had = write_at(facts, effect.before)->copies;
        uint32_t has = write_at(facts, effect.after)->copies;
        const struct journal_cell *cell = cell_of(facts, effect.after);
        struct pending *own = &lives[cell->life];
        if (had == has ||
            (is_short(facts) && cell->field != places->store_field)) {
            continue;
        }
        if (own->turn != write_at(facts, effect.after)->turn) {
            settle(places, cell->life, own);
            own->turn = write_at(facts, effect.after)->turn;
        }
        uint32_t write = turning_write(facts, effect);
        bool is_store = cell->field == places->store_field;
        count(own, is_store ? IN_STORE : ELSEWHERE, had > 0, has > 0, write);
        count(own, TWICE, is_store && had > 1, is_store && has > 1, write);
    }
    for (uint32_t i = 0; i < trace->lives.count; i++) {
        settle(places, i, &lives[i]);
    }
    if (places->events.count > 0) {
        qsort(places->events.at, places->events.count,
              sizeof(struct whereabout), by_write);
    }
}

void whereabouts_close(struct whereabouts *places)
{
    free(places->events.at);
}

const struct whereabout *whereabout_first(const struct whereabouts *places,
                                          enum whereabout_kind kind, int group)
{
    for (uint32_t i = 0; i < places->events.count; i++) {
        const struct whereabout *event = &places->events.at[i];
        if (event->kind == kind &&
            (group == ANY_GROUP ||
             life_of(places->facts, event->turn)->group == group)) {
            return event;
        }
    }
    return NULL;
}

const struct whereabout *whereabout_before(const struct whereabouts *places,
                                           uint32_t life, uint32_t order)
{
    for (uint32_t i = places->events.count; i-- > 0;) {
        const struct whereabout *event = &places->events.at[i];
        if (event->life == life &&
            write_at(places->facts, event->write)->order < order) {
            return event;
        }
    }
    return NULL;
}

const struct whereabout *whereabout_of(const struct whereabouts *places,
                                       enum whereabout_kind kind, uint32_t life,
                                       uint32_t order)
{
    const struct whereabout *event = whereabout_before(places, life, order);
    while (event && event->kind != kind) {
        event = whereabout_before(places, life,
                                  write_at(places->facts, event->write)->order);
    }
    return event;
}

bool is_held(const struct whereabouts *places, uint32_t life, uint32_t order)
{
    const struct whereabout *event = whereabout_before(places, life, order);
    return event && event->is_held;
}

bool is_handed_over(const struct whereabouts *places,
                    const struct whereabout *event)
{
    const struct facts *facts = places->facts;
    int group = life_of(facts, event->turn)->group;
    uint32_t since = 0; /* the event in which this life has stored it */

    for (uint32_t i = 0; facts->has_groups && i < places->events.count; i++) {
        const struct whereabout *other = &places->events.at[i];
        if (other->life == event->life && other->kind == STORED &&
            other->write < event->write) {
            since = i;
        }
    }
    for (uint32_t i = since; facts->has_groups && i < places->events.count;
         i++) {
        const struct whereabout *other = &places->events.at[i];
        if (other->kind == STORED && !restores(turn_at(facts, other->turn)) &&
            life_of(facts, other->turn)->group != group) {
            return true;
        }
    }
    return false;
}

/* A short value is sought only in the store, so a group that removes it may
 * have kept a copy for the shard's next owner. */
bool whereabout_is_damage(const struct whereabouts *places,
                          const struct whereabout *event)
{
    const struct facts *facts = places->facts;
    if (event->kind == STORED_AGAIN) {
        return true;
    }
    return event->kind == REMOVED && !is_handed_over(places, event) &&
           !(facts->has_groups && is_short(facts));
}
