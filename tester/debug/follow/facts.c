/* facts.c - what follows from a trace: kinds of fields, causes and effects.
 * Layer: tester/debug/follow. See facts.h. */
#include "tester/debug/follow/facts.h"

#include <stdlib.h>

#include "base/owned.h"
#include "tester/cluster/harness/roles.h"
#include "tester/util/number_map.h"

/* ---- Effects and fields --------------------------------------------------*/

/* A turn in focus has several writes where another has one. Only their sum may
 * count, or recording a turn would change the conclusions. */
static void find_effects(struct facts *facts)
{
    const struct journal *trace = facts->trace;
    OWNED uint32_t *start = lab_xcalloc(trace->writes.count, sizeof(*start));
    OWNED bool *is_followed =
        lab_xcalloc(trace->writes.count, sizeof(*is_followed));
    for (uint32_t i = 1; i < trace->writes.count; i++) {
        const struct journal_write *write = write_at(facts, i);
        bool goes_on = write->before > 0 &&
                       write_at(facts, write->before)->turn == write->turn;
        is_followed[write->before] = goes_on;
        start[i] = goes_on ? start[write->before] : write->before;
    }
    for (uint32_t i = 1; i < trace->writes.count; i++) {
        const struct journal_write *write = write_at(facts, i);
        const struct journal_write *before = write_at(facts, start[i]);
        if (!is_followed[i] && (write->digest != before->digest ||
                                write->copies != before->copies)) {
            *JOURNAL_ADD(facts->effects) = (struct effect){start[i], i};
        }
    }
}

struct counts {
    uint32_t numbers, capacities; /* values that are large enough to tell */
    uint32_t entries, snapshots, last_entry; /* turns that change it */
    uint32_t role;
    uint32_t changes, times, replies;
    uint32_t last_cell;
    bool has_many_cells;
};

static void count_entry(struct facts *facts, struct number_map *writers,
                        struct counts *counts, uint32_t write)
{
    uint32_t turn = write_at(facts, write)->turn;
    uint32_t field = cell_of(facts, write)->field;
    const struct journal_life *life = life_of(facts, turn);
    uint64_t key = (turn_at(facts, turn)->index * JOURNAL_SERVERS_MAX +
                    (uint64_t)life->group) *
                       JOURNAL_NAMES_MAX +
                   field;
    if (counts->last_entry != turn) {
        counts->entries++;
        counts->snapshots += turn_at(facts, turn)->snapshot.order > 0;
    }
    counts->role = life->role;
    counts->last_entry = turn;
    if (facts->fields[field].is_replicated) {
        return;
    }
    int *server = number_map_find(writers, key);
    if (!server) {
        server = lab_xmalloc(sizeof(*server));
        *server = life->server;
        number_map_add(writers, key, server);
    }
    facts->fields[field].is_replicated = *server != life->server;
}

/* Is it near the time of the monotonic clock, which starts at one hour, in some
 * unit from seconds to nanoseconds? */
static bool is_time(const struct journal_write *write)
{
    uint64_t now = SIM_UPTIME_START / SIM_SECOND + write->at / 1000000;
    uint64_t value = write->value.bits;
    for (int unit = 0; unit < 3 && value > now + 60; unit++) {
        value /= 1000;
    }
    return write->value.kind != VALUE_TEXT && value + 60 >= now &&
           value <= now + 60;
}

static bool is_most(uint32_t some, uint32_t all)
{
    return all > 0 && some >= all - all / 10;
}

static void classify(struct facts *facts, struct field_facts *field,
                     const struct counts *counts)
{
    uint32_t entries = 0, snapshots = 0;
    for (uint32_t i = 1; counts->entries > 0 && !counts->has_many_cells &&
                         i < facts->trace->turns.count;
         i++) {
        const struct turn *turn = turn_at(facts, i);
        bool counts_too =
            turn->kind == TURN_ENTRY && life_of(facts, i)->role == counts->role;
        entries += counts_too;
        snapshots += counts_too && turn->snapshot.order > 0;
    }
    field->is_capacity = counts->capacities > counts->numbers / 4 * 3;

    field->is_routine =
        (facts->is_of_raft && (is_most(counts->times, counts->changes) ||
                               (!counts->has_many_cells &&
                                is_most(counts->replies, facts->replies)))) ||
        is_most(counts->entries, entries) ||
        (snapshots > 3 && is_most(counts->snapshots, snapshots));
    field->is_state =
        field->changes && !field->is_capacity && !field->is_routine;
}

static void classify_fields(struct facts *facts)
{
    const struct journal *trace = facts->trace;
    OWNED struct counts *all = lab_xcalloc(trace->field_count, sizeof(*all));
    struct number_map writers = {0};
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t number = facts->effects.at[i].after;
        const struct journal_write *write = write_at(facts, number);
        const struct journal_cell *cell = cell_of(facts, number);
        struct counts *counts = &all[cell->field];
        enum turn_cause kind = turn_at(facts, write->turn)->kind;
        counts->changes += write->digest != 0;
        counts->times += is_time(write);
        counts->replies += handles_reply(turn_at(facts, write->turn));
        counts->numbers += write->digest >= CAPACITY_LEAST;
        counts->capacities += (write->flags & WRITE_IS_CAPACITY) != 0;
        counts->has_many_cells |=
            counts->last_cell != write->cell &&
            trace->cells.at[counts->last_cell].life == cell->life;
        counts->last_cell = write->cell;
        facts->fields[cell->field].changes |=
            write->turn > 0 && kind != TURN_MAKE;
        if (kind == TURN_ENTRY) {
            count_entry(facts, &writers, counts, number);
        }
    }
    for (uint32_t i = 1; i < trace->field_count; i++) {
        classify(facts, &facts->fields[i], &all[i]);
    }
    number_map_free(&writers);
}

/* A table with an element for each server gets them all in one turn. */
static void find_growth(struct facts *facts)
{
    const struct journal *trace = facts->trace;
    struct number_map firsts = {0}; /* by life and field: 1 + a turn */

    for (uint32_t i = 1; i < trace->writes.count; i++) {
        const struct journal_cell *cell = cell_of(facts, i);
        if (write_at(facts, i)->before > 0) {
            continue;
        }

        uint32_t turn = write_at(facts, i)->turn + 1;
        uint32_t *first = number_map_get(
            &firsts, (uint64_t)cell->life << 32 | cell->field, sizeof(*first));
        *first = *first > 0 ? *first : turn;
        facts->fields[cell->field].grows |=
            *first != turn || cell->indexes[0] >= JOURNAL_SERVERS_MAX;
    }
    number_map_free(&firsts);
}

void facts_open(struct facts *facts, const struct survey *survey,
                const struct journal *trace, int servers)
{
    *facts = (struct facts){
        .survey = survey,
        .trace = trace,
        .servers = servers,
        .fields = lab_xcalloc(trace->field_count, sizeof(*facts->fields))};
    for (uint32_t i = 1; i < trace->turns.count; i++) {
        facts->has_log |= turn_at(facts, i)->kind == TURN_ENTRY;
        facts->is_of_raft |= life_of(facts, i)->server >= 0 &&
                             life_of(facts, i)->role <= ROLE_RAFT;
        facts->replies += handles_reply(turn_at(facts, i));
        facts->has_groups |= life_of(facts, i)->gid > 0;
    }

    find_effects(facts);
    classify_fields(facts);
    find_growth(facts);
}

void facts_close(struct facts *facts)
{
    free(facts->fields);
    free(facts->effects.at);
}

/* ---- Causes --------------------------------------------------------------*/

struct effect effect_of(const struct facts *facts, uint32_t write)
{
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        if (facts->effects.at[i].after == write) {
            return facts->effects.at[i];
        }
    }
    return (struct effect){0, 0};
}

bool is_request_of(const struct facts *facts, uint32_t number,
                   const struct clerk_op *op)
{
    const struct journal_call *call = call_at(facts, number);
    if (number == 0 || call->from != op->host || call->at < op->called ||
        call->at >= op->returned ||
        (facts->survey->key.size > 0 && !(call->flags & CALL_HAS_KEY))) {
        return false;
    }
    if (facts->survey->key.size == 0) {
        return true;
    }
    for (uint32_t i = 1; facts->has_groups && i < facts->trace->lives.count;
         i++) {
        if (facts->trace->lives.at[i].server == call->to) {
            return facts->trace->lives.at[i].gid > 0;
        }
    }
    return !facts->has_groups;
}

uint32_t last_request(const struct facts *facts, const struct clerk_op *op,
                      bool with_reply)
{
    uint32_t call = facts->trace->calls.count - 1;
    while (call > 0 &&
           !(is_request_of(facts, call, op) &&
             (!with_reply || (call_at(facts, call)->has_returned &&
                              call_at(facts, call)->handler > 0)))) {
        call--;
    }
    return call;
}

uint32_t entry_at_index(const struct facts *facts, uint32_t handler)
{
    const struct turn *own = turn_at(facts, handler);
    for (uint32_t i = handler + 1;
         own->started.order > 0 && i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->kind == TURN_ENTRY && turn->life == own->life &&
            turn->index >= own->started.index) {
            return turn->index == own->started.index ? i : 0;
        }
    }
    return 0;
}

uint32_t worker_of(const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number);
    uint32_t entry = entry_at_index(facts, call->handler);
    return entry > 0 && turn_at(facts, entry)->origin == call->handler &&
                   (call->answered == 0 ||
                    turn_at(facts, entry)->order < call->answered)
               ? entry
               : call->handler;
}

uint32_t starter_of(const struct facts *facts, uint32_t turn)
{
    return turn_at(facts, turn)->kind == TURN_ENTRY
               ? turn_at(facts, turn)->origin
               : turn;
}

uint32_t cause_of(const struct facts *facts, uint32_t turn)
{
    return turn_at(facts, starter_of(facts, turn))->call;
}

uint32_t partner_of(const struct facts *facts, uint32_t turn)
{
    uint32_t number = cause_of(facts, turn);
    const struct journal_call *call = call_at(facts, number);
    uint32_t partner =
        turn_at(facts, starter_of(facts, turn))->kind == TURN_HANDLER
            ? call->turn
        : call->has_returned ? worker_of(facts, number)
                             : 0;
    return turn_at(facts, partner)->life > 0 ? partner : 0;
}

uint32_t asker_of(const struct facts *facts, uint32_t call)
{
    const struct turn *sender = turn_at(facts, call_at(facts, call)->turn);
    bool is_messenger = sender->kind == TURN_THREAD && sender->spawned > 0 &&
                        !sender->has_writes &&
                        turn_at(facts, sender->origin)->kind != TURN_MAKE;
    return is_messenger ? sender->origin : 0;
}

uint32_t resumer_of(const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number);
    if (is_one_way(call)) {
        return 0;
    }
    if (turn_at(facts, call->turn)->kind != TURN_THREAD) {
        return call->turn;
    }
    for (uint32_t i = call->turn + 1;
         call->turn > 0 && i < facts->trace->turns.count; i++) {
        if (turn_at(facts, i)->previous == call->turn) {
            return i;
        }
    }
    return 0;
}

uint32_t life_after(const struct facts *facts, uint32_t life)
{
    const struct journal_life *lives = facts->trace->lives.at;
    for (uint32_t i = life + 1; life > 0 && i < facts->trace->lives.count;
         i++) {
        if (lives[i].server == lives[life].server) {
            return lives[i].make > 0 ? i : 0;
        }
    }
    return 0;
}

bool changes_state(const struct facts *facts, uint32_t turn)
{
    for (uint32_t i = 0; i < facts->effects.count && turn > 0; i++) {
        uint32_t write = facts->effects.at[i].after;
        if (write_at(facts, write)->turn == turn &&
            facts->fields[cell_of(facts, write)->field].is_state) {
            return true;
        }
    }
    return false;
}
