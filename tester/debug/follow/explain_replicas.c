/* explain_replicas.c - compares the state of replicas at equal indexes.
 * Layer: tester/debug/follow. See account.h.
 *
 * A field is compared as the sum of its cells' hashes, so that the order of a
 * table does not matter. Correct services have differences, too: waiters,
 * capacities and statistics. So a field counts only if one entry changes it on
 * several servers and the service reads it, and the result is only a hint. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/follow/account.h"
#include "tester/util/number_map.h"

enum { SAMPLES = 2, SUMS_MAX = 1 << 23, OLD_US = 30000000 };

/* A moment at which a server has done all entries before `index`: it takes that
 * one, or it makes a snapshot after the one before. */
struct point {
    uint32_t turn, order;
    uint64_t index;
};

struct difference {
    struct point later, earlier; /* turn 0: the field never differs */
};

/* The state at the first point with some index. */
struct mark {
    struct point point;
    uint64_t sums[];
};

static uint64_t hash_of(uint64_t digest)
{
    digest *= UINT64_C(0x9e3779b97f4a7c15);
    return (digest ^ digest >> 31) * UINT64_C(0xbf58476d1ce4e5b9);
}

static bool is_compared(const struct field_facts *field)
{
    return field->is_replicated && field->is_state;
}

static int by_order(const void *a, const void *b)
{
    const struct point *one = a, *other = b;
    return (one->order > other->order) - (one->order < other->order);
}

/* In their order, and followed by an empty one. The caller frees them. */
static struct point *find_points(const struct facts *facts)
{
    struct point *points =
        lab_xcalloc(facts->trace->turns.count, 2 * sizeof(*points));
    size_t count = 0;
    for (uint32_t i = 1; i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->kind == TURN_ENTRY) {
            points[count++] = (struct point){i, turn->order, turn->index};
        }
        if (turn->kind == TURN_ENTRY && turn->snapshot.order > 0 &&
            turn->snapshot.index == turn->index) {
            points[count++] =
                (struct point){i, turn->snapshot.order, turn->index + 1};
        }
    }
    qsort(points, count, sizeof(*points), by_order);
    return points;
}

/* The first difference of each field, for the caller to free. */
static struct difference *find_differences(const struct facts *facts)
{
    const struct journal *trace = facts->trace;
    size_t width = trace->field_count;
    struct difference *found = lab_xcalloc(width, sizeof(*found));
    if (width * trace->lives.count > SUMS_MAX) {
        return found;
    }
    OWNED uint64_t *sums =
        lab_xcalloc(width * trace->lives.count, sizeof(*sums));
    OWNED bool *is_seen = lab_xcalloc(trace->lives.count, sizeof(*is_seen));
    OWNED struct point *points = find_points(facts);
    struct number_map marks = {0};
    uint32_t next = 1;
    for (const struct point *point = points; point->turn > 0; point++) {
        for (; next < trace->writes.count &&
               write_at(facts, next)->order < point->order;
             next++) {
            const struct journal_cell *cell = cell_of(facts, next);
            const struct journal_write *write = write_at(facts, next);
            sums[cell->life * width + cell->field] +=
                hash_of(write->digest) -
                hash_of(write_at(facts, write->before)->digest);
            is_seen[cell->life] = true;
        }
        uint32_t life = turn_at(facts, point->turn)->life;
        const uint64_t *own = &sums[life * width];
        uint64_t key = point->index * JOURNAL_SERVERS_MAX +
                       (uint64_t)life_of(facts, point->turn)->group;
        struct mark *mark = number_map_find(&marks, key);
        bool is_other = mark && turn_at(facts, mark->point.turn)->life != life;
        for (size_t k = 1; is_seen[life] && is_other && k < width; k++) {
            if (own[k] != mark->sums[k] && found[k].later.turn == 0 &&
                is_compared(&facts->fields[k])) {
                found[k] = (struct difference){*point, mark->point};
            }
        }
        if (is_seen[life] && !is_other && marks.count * width < SUMS_MAX) {
            mark = number_map_get(&marks, key,
                                  sizeof(*mark) + width * sizeof(*own));
            mark->point = *point;
            memcpy(mark->sums, own, width * sizeof(*own));
        }
    }
    number_map_free(&marks);
    return found;
}

/* ---- Which difference matters? -------------------------------------------*/

/* The last effect on a field in the life of a point, before it. */
static uint32_t last_change(const struct facts *facts, struct point point,
                            uint32_t field)
{
    const struct turn *turn = turn_at(facts, point.turn);
    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t write = facts->effects.at[i].after;
        const struct journal_cell *cell = cell_of(facts, write);
        if (cell->field == field && cell->life == turn->life &&
            write_at(facts, write)->order < point.order) {
            return write;
        }
    }
    return 0;
}

/* The entry, snapshot or start that came before a point, in the same life. */
static uint32_t step_before(const struct facts *facts, struct point point)
{
    const struct turn *turn = turn_at(facts, point.turn);
    for (uint32_t i = point.turn + (point.index > turn->index); i-- > 1;) {
        const struct turn *earlier = turn_at(facts, i);
        if (earlier->life == turn->life &&
            (earlier->kind == TURN_ENTRY || restores(earlier))) {
            return i;
        }
    }
    return 0;
}

/* Do the quoted turns load the field, or the last entries that change it? */
static bool is_read(struct account *account, uint32_t field)
{
    const struct facts *facts = account->facts;
    const struct journal *trace = facts->trace;
    uint32_t samples[SAMPLES] = {0};
    for (uint32_t i = facts->effects.count, count = 0;
         i-- > 0 && count < SAMPLES;) {
        uint32_t write = facts->effects.at[i].after;
        uint32_t turn = write_at(facts, write)->turn;
        if (cell_of(facts, write)->field == field && turn != samples[0] &&
            turn_at(facts, turn)->kind == TURN_ENTRY &&

            write_at(facts, facts->effects.at[i].before)->digest != 0) {
            account_wants(account, turn);
            samples[count++] = turn;
        }
    }
    for (uint32_t i = 1; i < trace->moves.count; i++) {
        const struct move *move = &trace->moves.at[i];
        if (move->cell > 0 && trace->cells.at[move->cell].field == field &&
            (move->turn == samples[0] || move->turn == samples[1] ||
             account_has(account, move->turn))) {
            return true;
        }
    }
    return false;
}

/* ---- The hint ------------------------------------------------------------*/

/* The writes that give a field its values at a point. */
struct values {
    JOURNAL_LIST(uint32_t) writes;
};

static struct values values_of(const struct facts *facts, struct point point,
                               uint32_t field)
{
    const struct journal *trace = facts->trace;
    struct values values = {{NULL, 0}};
    for (uint32_t i = 1; i < trace->cells.count; i++) {
        uint32_t write =
            trace->cells.at[i].field == field &&
                    trace->cells.at[i].life == turn_at(facts, point.turn)->life
                ? journal_write_before(trace, i, point.order)
                : 0;
        if (write_at(facts, write)->value.kind != VALUE_NONE) {
            *JOURNAL_ADD(values.writes) = write;
        }
    }
    return values;
}

static uint32_t count_digest(const struct facts *facts, struct values values,
                             uint64_t digest)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < values.writes.count; i++) {
        count += write_at(facts, values.writes.at[i])->digest == digest;
    }
    return count;
}

/* A write of `one` whose value occurs more often there than in `other`. */
static uint32_t surplus_of(const struct facts *facts, struct values one,
                           struct values other)
{
    enum { TRIED_MAX = 2000 };
    for (uint32_t i = 0; i < one.writes.count && i < TRIED_MAX; i++) {
        uint64_t digest = write_at(facts, one.writes.at[i])->digest;
        if (digest != 0 && count_digest(facts, one, digest) >
                               count_digest(facts, other, digest)) {
            return one.writes.at[i];
        }
    }
    return 0;
}

/* The write of the one cell with the same name; 0: there is no such cell. */
static uint32_t namesake_in(const struct facts *facts, struct values own,
                            struct values values, uint32_t write)
{
    bool has_place =
        strchr(LABEL_OF(facts, write), '[') && !is_in_node(facts, write);
    uint32_t found = 0, count = 0;
    for (uint32_t i = 0; i < values.writes.count; i++) {
        if (are_namesakes(cell_of(facts, values.writes.at[i]),
                          cell_of(facts, write))) {
            found = values.writes.at[i];
            count++;
        }
    }
    return count == 1 && (has_place || own.writes.count == 1) ? found : 0;
}

static void put_side(struct text *to, const struct facts *facts,
                     const struct point points[2], int side)
{
    int host = turn_at(facts, points[side].turn)->host;
    text_put(to, " on server %d", host);
    if (host == turn_at(facts, points[!side].turn)->host) {
        text_put(to, side == 0 ? " before its restart" : " after its restart");
    }
}

static void put_difference(struct text *to, const struct facts *facts,
                           struct difference difference, uint32_t field)
{
    char value[VALUE_BYTES], other_value[VALUE_BYTES];
    const struct point points[2] = {difference.earlier, difference.later};
    struct values sides[2] = {values_of(facts, points[0], field),
                              values_of(facts, points[1], field)};
    int side = surplus_of(facts, sides[0], sides[1]) == 0;
    uint32_t write = surplus_of(facts, sides[side], sides[!side]);
    uint32_t namesake = namesake_in(facts, sides[side], sides[!side], write);
    value_of(facts, write, value);
    value_of(facts, namesake, other_value);
    text_put(to, "%s was %s", LABEL_OF(facts, write), value);
    put_side(to, facts, points, side);
    if (namesake > 0 && strcmp(value, other_value) != 0) {
        text_put(to, ", but %s", other_value);
    } else {
        text_put(to, ", but %s",
                 sides[!side].writes.count == 0 ? "there was no such variable"
                 : count_digest(facts, sides[!side],
                                write_at(facts, write)->digest) > 0
                     ? "fewer such variables had that value"
                     : "no such variable had that value");
    }
    put_side(to, facts, points, !side);
    free(sides[0].writes.at);
    free(sides[1].writes.at);
}

static void tell_restoring(struct account *account, uint32_t turn,
                           uint32_t field)
{
    const struct facts *facts = account->facts;
    const struct turn *own = turn_at(facts, turn);
    if (own->origin > 0 && own->has_writes) {
        tell_snapshot(account, WENT_WRONG, own->origin, field);
    }
    struct text text =
        account_turn(account, WENT_WRONG, aim_at_restoring(turn, field));
    text_put(&text, "%s",
             !own->has_writes         ? "changed no visible variable"
             : own->kind != TURN_MAKE ? "installed it"
             : own->origin > 0        ? "found that snapshot on its disk"
                                      : "set up its variables");
}

/* What has happened on each side since both took the previous entry. */
static void tell_steps(struct account *account, struct difference difference,
                       uint32_t field)
{
    const struct facts *facts = account->facts;
    const struct point points[2] = {difference.later, difference.earlier};
    uint32_t steps[2], writes[2];
    for (int i = 0; i < 2; i++) {
        const struct turn *turn = turn_at(facts, points[i].turn);
        struct point end = {points[i].turn, turn->last_order + 1, 0};
        const struct journal_write *late =
            write_at(facts, last_change(facts, end, field));
        if (points[i].index > turn->index && late->turn == points[i].turn &&
            late->order > points[i].order) {
            tell_early_snapshot(account, points[i].turn);
            return;
        }
        steps[i] = step_before(facts, points[i]);
        writes[i] = last_change(facts, points[i], field);
        if (write_at(facts, writes[i])->order <
            turn_at(facts, steps[i])->order) {
            writes[i] = 0;
        }
    }
    for (int i = 0; i < 2; i++) {
        if (restores(turn_at(facts, steps[i]))) {
            tell_restoring(account, steps[i], field);
            return;
        }
    }
    bool is_outside = false; /* of the log */
    for (int i = 0; i < 2; i++) {
        is_outside |=
            writes[i] > 0 && write_at(facts, writes[i])->turn != steps[i];
    }
    for (int i = 0;
         i < 2 && steps[0] > 0 && steps[1] > 0 && writes[0] + writes[1] > 0;
         i++) {
        uint32_t writer = write_at(facts, writes[i])->turn;
        if (is_outside && (writes[i] == 0 || writer == steps[i])) {
            continue;
        }
        struct aim aim = writes[i] > 0 ? aim_at_write(facts, writes[i])
                                       : (struct aim){.turn = steps[i]};
        struct text text = account_turn(account, WENT_WRONG, aim);
        text_put(&text, "%s %s%s",
                 writes[i] == 0 ? "did not change" : "changed",
                 LABEL_OF(facts, writes[writes[i] > 0 ? i : !i]),
                 is_outside ? " outside the log" : "");
        account_keeps(account, writes[i]);
    }
}

void explain_replicas(struct account *account)
{
    const struct facts *facts = account->facts;
    OWNED struct difference *found = find_differences(facts);
    uint32_t best = 0, least = UINT32_MAX;
    for (uint32_t i = 1; i < facts->trace->field_count; i++) {
        uint32_t order = found[i].later.order;
        if (order > 0 && (i == account->store_field || is_read(account, i)) &&
            order < least) {
            best = i;
            least = order;
        }
    }
    /* If the values themselves differ, the way of one write is only a symptom.
     */
    bool is_cause =
        account->store_field == 0 || found[account->store_field].later.turn > 0;
    for (size_t i = 0; best > 0 && is_cause && i < account->item_count; i++) {

        account->items[i].part =
            account->items[i].part == WENT_WRONG ? CAME_BEFORE : BACKGROUND;
    }

    /* The service has worked for long with a difference that is this old. */
    uint64_t since = turn_at(facts, found[best].later.turn)->at;
    bool is_old = !is_cause && since + OLD_US < facts->survey->write.called;
    if (best > 0 && !is_old) {
        struct point later = found[best].later;
        tell_steps(account, found[best], best);
        struct text text =
            account_item(account, WENT_WRONG, later.order,
                         turn_at(facts, later.turn)->at, NO_CODE);
        text_put(&text, "the replicas differ before entry %" PRIu64 ": ",
                 later.index);
        put_difference(&text, facts, found[best], best);
    }
}
