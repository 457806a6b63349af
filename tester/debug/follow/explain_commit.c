/* explain_commit.c - shows why a leader believed in a majority that it lacked.
 * Layer: tester/debug/follow. See account.h.
 *
 * The reply that completes such a majority is usually lawful. The damage was
 * done earlier, to the leader's record of a server that had acknowledged
 * nothing. That record is recognized by its use: it is a number with a
 * server's index that the leader read shortly before it committed. */
#include <inttypes.h>

#include "tester/debug/follow/account.h"

/* So many of the variables that changed last may be the commit index. */
enum { CANDIDATES = 12 };

struct search {
    struct account *account;
    const struct facts *facts;
    struct early_commit commit;
};

/* Returns 0 for anything but a positive integer. */
static uint64_t number_of(const struct facts *facts, uint32_t write)
{
    struct value value = write_at(facts, write)->value;
    bool is_number = value.kind == VALUE_UNSIGNED ||
                     (value.kind == VALUE_SIGNED && (int64_t)value.bits > 0);
    return is_number ? value.bits : 0;
}

/* Is it about a server that had not acknowledged the entry? A timer is not. */
static bool is_about_other(const struct search *search, uint32_t write)
{
    const struct facts *facts = search->facts;
    const struct field_facts *field =
        &facts->fields[cell_of(facts, write)->field];
    int peer = peer_of(facts, write);

    return peer >= 0 && !(search->commit.holders >> peer & 1) &&
           field->changes && !field->is_routine;
}

/* Has the leader raised this variable to the index or beyond, in a turn that
 * had begun by the time of the commit? */
static bool reaches_index(const struct search *search, uint32_t write)
{
    const struct facts *facts = search->facts;
    uint32_t turn = write_at(facts, write)->turn;
    sim_ns until = search->account->inquiry->moment.at;

    return cell_of(facts, write)->server == search->commit.server && turn > 0 &&
           number_of(facts, write) >= search->commit.index &&
           (until == 0 || turn_at(facts, turn)->at <= until / SIM_US);
}

/* Can a field be the record of acknowledgements, by its values at a commit? It
 * must show a true one. If there is none, it must set some servers apart, which
 * the next index to send usually does not. */
static bool may_be_record(const struct search *search, uint32_t field,
                          uint32_t commit)
{
    const struct facts *facts = search->facts;
    uint64_t others = 0, claimed = 0;

    for (uint32_t i = 1; i < facts->trace->cells.count; i++) {
        const struct journal_cell *cell = &facts->trace->cells.at[i];
        if (cell->field != field ||
            cell->life != cell_of(facts, commit)->life) {
            continue;
        }

        uint32_t write = journal_write_before(facts->trace, i,
                                              write_at(facts, commit)->order);
        int peer = peer_of(facts, write);
        uint64_t bit = peer >= 0 ? UINT64_C(1) << peer : 0;
        others |= bit;
        claimed |=
            number_of(facts, write) >= number_of(facts, commit) ? bit : 0;
    }

    uint64_t holders = search->commit.holders & others;
    return holders != 0 ? (claimed & holders) != 0
                        : claimed != 0 && claimed != others;
}

/* The last such field that a turn has read before a commit; 0: there is none.
 */
static uint32_t field_read_before(const struct search *search, uint32_t commit)
{
    const struct facts *facts = search->facts;
    const struct journal_write *own = write_at(facts, commit);
    uint32_t refused = 0;

    for (uint32_t i = facts->trace->moves.count; i-- > 1;) {
        const struct move *move = &facts->trace->moves.at[i];
        if (move->turn != own->turn || move->order > own->order) {
            continue;
        }

        uint32_t load =
            journal_write_before(facts->trace, move->cell, move->order);
        uint32_t field = cell_of(facts, load)->field;
        if (field != refused && is_about_other(search, load)) {
            if (may_be_record(search, field, commit)) {
                return field;
            }
            refused = field;
        }
    }
    return 0;
}

/* A leader may copy its records with memcpy(), which a trace does not show. The
 * record is then the least number about the replying server that this turn has
 * raised far enough, because the next index to send is greater. */
static uint32_t field_raised_by_reply(const struct search *search,
                                      uint32_t commit)
{
    const struct facts *facts = search->facts;
    uint32_t turn = write_at(facts, commit)->turn, least = 0;
    if (!handles_reply(turn_at(facts, turn))) {
        return 0;
    }

    int replier = call_at(facts, turn_at(facts, turn)->call)->to;
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t write = facts->effects.at[i].after;
        if (write_at(facts, write)->turn == turn &&
            peer_of(facts, write) == replier &&
            number_of(facts, write) >= number_of(facts, commit) &&
            (least == 0 || number_of(facts, write) < number_of(facts, least))) {
            least = write;
        }
    }

    uint32_t field = cell_of(facts, least)->field;
    return least > 0 && may_be_record(search, field, commit) ? field : 0;
}

/* Has the variable only grown in its life, up to this write? */
static bool has_only_grown(const struct facts *facts, uint32_t write)
{
    uint32_t before = write_at(facts, write)->before;
    while (before > 0 && number_of(facts, before) <= number_of(facts, write)) {
        write = before;
        before = write_at(facts, write)->before;
    }
    return before == 0;
}

/* The change of the commit index, and the field of the records behind it. */
struct decision {
    struct effect commit;
    uint32_t field;
};

static bool is_among(const uint32_t *cells, size_t count, uint32_t cell)
{
    bool is_found = false;
    for (size_t i = 0; i < count; i++) {
        is_found |= cells[i] == cell;
    }
    return is_found;
}

/* A commit index is a plain number that only grows, and that follows the
 * records. Only the last change of each such number is tried. A Raft may have
 * entries of its own, so its index need not equal that of the failure. */
static struct decision find_decision(const struct search *search)
{
    const struct facts *facts = search->facts;
    uint32_t tried[CANDIDATES];
    size_t count = 0;

    for (uint32_t i = facts->effects.count; i-- > 0 && count < CANDIDATES;) {
        uint32_t write = facts->effects.at[i].after;
        const struct journal_write *own = write_at(facts, write);
        if (facts->trace->names.at[cell_of(facts, write)->name].index_count >
                0 ||
            !reaches_index(search, write) ||
            is_among(tried, count, own->cell)) {
            continue;
        }

        tried[count++] = own->cell;
        if (!has_only_grown(facts, write)) {
            continue;
        }

        account_wants(search->account, own->turn);
        uint32_t field = field_read_before(search, write);
        field = field > 0 ? field : field_raised_by_reply(search, write);
        if (field > 0) {
            return (struct decision){facts->effects.at[i], field};
        }
    }
    return (struct decision){.field = 0};
}

/* The latest change that made a record claim the entry falsely, and that still
 * held at the commit. */
static struct effect find_belief(const struct search *search,
                                 struct decision decision)
{
    const struct facts *facts = search->facts;
    uint32_t commit = decision.commit.after;

    for (uint32_t i = facts->effects.count; decision.field > 0 && i-- > 0;) {
        uint32_t write = facts->effects.at[i].after;
        const struct journal_cell *cell = cell_of(facts, write);
        if (cell->field == decision.field &&
            cell->life == cell_of(facts, commit)->life &&
            write_at(facts, write)->turn > 0 && is_about_other(search, write) &&
            number_of(facts, write) >= number_of(facts, commit) &&
            journal_write_before(facts->trace, write_at(facts, write)->cell,
                                 write_at(facts, commit)->order) == write) {
            return facts->effects.at[i];
        }
    }
    return (struct effect){0, 0};
}

bool explain_commit(struct account *account, struct early_commit commit)
{
    const struct facts *facts = account->facts;
    const struct search search = {account, facts, commit};
    struct decision decision = find_decision(&search);
    struct effect belief = find_belief(&search, decision);
    if (belief.after == 0) {
        return false;
    }

    struct text text = tell_change(account, WENT_WRONG, belief);
    text_put(&text,
             "; server %d had not acknowledged index %" PRIu64
             " in the term of the commit",
             peer_of(facts, belief.after), commit.index);

    struct aim aim = aim_at_write(facts, decision.commit.after);
    aim.field = decision.field;
    aim.peer = (uint32_t)peer_of(facts, belief.after) + 1;
    text = account_turn(account, CAME_BEFORE, aim);
    text_put(&text, "changed ");
    put_change(&text, account, decision.commit);
    tell_inputs(account, BACKGROUND, aim.turn, INPUTS_TOLD);
    return true;
}
