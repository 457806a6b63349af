/* explain_moment.c - shows what a server's code did at one moment.
 * Layer: tester/debug/follow. See account.h.
 *
 * The moment is that of a mistake, or the end of progress. The turn
 * that ran then often only acts on what an earlier one has left behind. */

#include "tester/debug/follow/account.h"

enum { NAMES_SHOWN = 3 };

/* Overlapping handlers share a time and a name, but not a thread. If the thread
 * was one of the test, the turn that the server ran last takes its place. */
static uint32_t turn_at_moment(const struct facts *facts,
                               const struct moment *moment)
{
    uint32_t own = 0, last = 0;
    for (uint32_t i = 1; i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->host != moment->server || turn->step > moment->steps) {
            continue;
        }

        own = turn->thread_id == moment->thread ? i : own;
        if (turn->until >= moment->at / SIM_US ||
            turn->until >= turn_at(facts, last)->until) {
            last = i;
        }
    }
    return own > 0 ? own : last;
}

/* The write that holds a server's variable at some order; 0: it has none. */
static uint32_t value_on(const struct facts *facts, int server,
                         const struct journal_cell *like, uint32_t order)
{
    uint32_t latest = 0;
    for (uint32_t i = 1; i < facts->trace->cells.count; i++) {
        const struct journal_cell *cell = &facts->trace->cells.at[i];
        uint32_t write = cell->server == server && are_namesakes(cell, like)
                             ? journal_write_before(facts->trace, i, order)
                             : 0;
        latest = write > latest ? write : latest;
    }
    return latest;
}

static bool is_read_by(const struct facts *facts, uint32_t turn, uint32_t cell)
{
    for (uint32_t i = 1; i < facts->trace->moves.count; i++) {
        const struct move *move = &facts->trace->moves.at[i];
        if (move->turn == turn && move->cell == cell) {
            return true;
        }
    }
    return false;
}

/* Two writes of the same plain variable, with different values. */
struct contrast {
    uint32_t own, other;
};

/* Compare a turn's variables at one order with those of a server at another.
 * Only what the turn has read counts, unless it is the make function. */
static size_t find_contrasts(const struct facts *facts, uint32_t turn,
                             uint32_t order, int server, uint32_t other_order,
                             struct contrast found[NAMES_SHOWN])
{
    const struct journal *trace = facts->trace;
    const struct turn *own = turn_at(facts, turn);
    size_t count = 0;
    for (uint32_t i = 1; i < trace->cells.count && count < NAMES_SHOWN; i++) {
        const struct journal_cell *cell = &trace->cells.at[i];
        if (cell->life != own->life || !facts->fields[cell->field].is_state ||
            trace->names.at[cell->name].index_count > 0 ||
            (own->kind != TURN_MAKE && !is_read_by(facts, turn, i))) {
            continue;
        }
        struct contrast pair = {journal_write_before(trace, i, order),
                                value_on(facts, server, cell, other_order)};
        if (pair.own > 0 && pair.other > 0 &&
            write_at(facts, pair.own)->value.kind <= VALUE_UNSIGNED &&
            write_at(facts, pair.own)->digest !=
                write_at(facts, pair.other)->digest) {
            found[count++] = pair;
        }
    }
    return count;
}

static void put_contrasts(struct text *to, const struct facts *facts,
                          const struct contrast *found, size_t count,
                          const char *other)
{
    char one[VALUE_BYTES], two[VALUE_BYTES];
    for (size_t i = 0; i < count; i++) {
        text_put(to, "%s%s = %s (%s%s)", i > 0 ? ", " : "",
                 LABEL_OF(facts, found[i].own),
                 value_of(facts, found[i].own, one), other,
                 value_of(facts, found[i].other, two));
    }
}

/* What the last restart has changed, of the values that a turn has found. */
static bool tell_restart_before(struct account *account, uint32_t turn)
{
    const struct facts *facts = account->facts;
    struct contrast all[NAMES_SHOWN], found[NAMES_SHOWN];
    uint32_t make = life_of(facts, turn)->make, count = 0;
    uint32_t order = turn == make ? turn_at(facts, make)->last_order + 1
                                  : turn_at(facts, turn)->order;
    size_t tried = make > 0 ? find_contrasts(facts, turn, order,
                                             turn_at(facts, turn)->host,
                                             turn_at(facts, make)->order, all)
                            : 0;
    for (size_t i = 0; i < tried; i++) {
        found[count] = all[i];
        count += write_at(facts, all[i].own)->turn == make;
    }
    if (count > 0) {
        struct text text = account_turn(
            account,
            turn == make                                 ? WENT_WRONG
            : turn_at(facts, turn)->kind == TURN_HANDLER ? CAME_BEFORE
                                                         : BACKGROUND,
            aim_at_restoring(make, cell_of(facts, found[0].own)->field));
        text_put(&text, "came back with ");
        put_contrasts(&text, facts, found, count, "before the crash: ");
    }
    return count > 0;
}

/* How the server differs from the one with which it was talking. */
static void tell_difference(struct account *account, uint32_t number)
{
    const struct facts *facts = account->facts;
    const struct turn *turn = turn_at(facts, number);
    const struct journal_call *call = call_at(facts, turn->call);
    int other = turn->kind == TURN_HANDLER ? call->from : call->to;
    struct contrast found[NAMES_SHOWN];
    char words[32];
    size_t count =
        find_contrasts(facts, number, turn->order, other, turn->order, found);
    if (count > 0) {
        struct text text = account_item(account, BACKGROUND, turn->order - 1,
                                        turn->at, NO_CODE);
        account_needs_code(account, false);
        snprintf(words, sizeof(words), "server %d: ", other);
        text_put(&text, "server %d had ", turn->host);
        put_contrasts(&text, facts, found, count, words);
    }
}

/* The request that a turn sent at that very moment; 0: there is none. */
static uint32_t sent_at(const struct facts *facts, uint32_t turn, uint64_t at)
{
    uint32_t call = facts->trace->calls.count - 1;
    while (call > 0 && (call_at(facts, call)->turn != turn ||
                        call_at(facts, call)->at != at)) {
        call--;
    }
    return call;
}

/* The place of a mistake is where the tester has noticed it. That is the step
 * itself only if it delivers an entry. A save may merely be the last one before
 * a wrong reply. */
static struct aim aim_at_step(const struct account *account, uint32_t turn)
{
    const struct inquiry *inquiry = account->inquiry;
    const struct code_site *place = inquiry->place;
    struct aim aim = {turn, AIM_GUARDS,
                      .row = code_row_of(account->sources->code,
                                         place->function, place->line)};

    if (aim.row && inquiry->kind == INTO_MISTAKE && !inquiry->is_assumed) {
        struct statement step =
            statement_at(account->sources, aim.row->file, aim.row->line);
        aim.is_damage = has_word(step.text, "apply_put");
        aim.shows_changes =
            aim.is_damage || strstr(step.text, "persister_save");
    }
    return aim;
}

void explain_moment(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct inquiry *inquiry = account->inquiry;
    uint32_t turn = turn_at_moment(facts, &inquiry->moment);
    if (strcmp(inquiry->place->function, "raft_make") == 0 &&
        life_of(facts, turn)->make > 0) {
        turn =
            life_of(facts, turn)->make; /* its mistake has shown only later */
    }
    uint32_t sent = sent_at(facts, turn, inquiry->moment.at / SIM_US);
    const struct turn *own = turn_at(facts, turn);
    if (turn == 0) {
        return;
    }
    if (sent > 0 && own->kind == TURN_THREAD) {
        turn = aim_at_sending(account, sent).turn;
    }
    if (sent > 0 && own->kind == TURN_THREAD && inquiry->kind == INTO_MISTAKE) {
        tell_sending(account, WENT_WRONG, sent);
    } else if (own->kind != TURN_MAKE || !tell_restart_before(account, turn)) {
        tell_turn(account, WENT_WRONG, aim_at_step(account, turn));
    }
    if (inquiry->kind == INTO_STALL && own->kind == TURN_HANDLER) {
        tell_turn(account, CAME_BEFORE,
                  (struct aim){.turn = resumer_of(facts, own->call)});
        tell_sending(account, CAME_BEFORE, own->call);
    }
    if (own->kind != TURN_MAKE && !tell_restart_before(account, turn)) {
        tell_inputs(account, BACKGROUND, turn, INPUTS_TOLD);
    }
    tell_difference(account, turn);
    if (inquiry->kind == INTO_STALL) {
        tell_waiting_threads(account, WENT_WRONG, own->host, ONLY_SLEEPERS);
    }
}
