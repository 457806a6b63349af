/* explain_read.c - shows a stale raft_read(), and what has confirmed it.
 * Layer: tester/debug/follow. See account.h. Thesis: §6.4.
 *
 * A read goes wrong in one of three places: where it takes its index, in the
 * condition that lets it return, or where a reply is counted towards it. */
#include <stdlib.h>

#include "tester/debug/follow/account.h"
#include "tester/debug/follow/runs.h"
#include "tester/util/text.h"

/* The turns of one call, which are equal if it has never waited. */
struct read {
    uint32_t first, last;
};

/* Reads overlap, and the stale one has ended the run. */
static struct read find_read(const struct facts *facts)
{
    const struct subject *subject = &facts->survey->subject;
    struct read found = {0, 0};

    for (uint32_t i = 1; i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        const char *function = strchr(text_at(facts, turn->thread), '/');
        if (turn->host != subject->server || !turn->has_exited || !function ||
            strcmp(function, "/raft_read") != 0) {
            continue;
        }

        uint32_t first = i;
        while (turn_at(facts, first)->previous > 0) {
            first = turn_at(facts, first)->previous;
        }
        uint64_t began = turn_at(facts, first)->at;
        if (began >= subject->called / SIM_US &&
            (found.first == 0 || began <= turn_at(facts, found.first)->at)) {
            found = (struct read){first, i};
        }
    }
    return found;
}

static bool has_loaded(const struct facts *facts, uint32_t turn, uint32_t write)
{
    for (uint32_t i = 1; i < facts->trace->moves.count; i++) {
        const struct move *move = &facts->trace->moves.at[i];
        if (move->turn == turn && move->cell == write_at(facts, write)->cell &&
            journal_write_before(facts->trace, move->cell, move->order) ==
                write) {
            return true;
        }
    }
    return false;
}

/* The latest change that the read's last turn has seen. A change about another
 * server comes first, since a count of those confirms a read. It may be a time
 * or a counter, so routine fields count too. */
static struct effect find_confirmation(const struct facts *facts,
                                       struct read read)
{
    const struct turn *last = turn_at(facts, read.last);
    struct effect found = {0, 0};

    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t write = facts->effects.at[i].after;
        const struct turn *writer =
            turn_at(facts, write_at(facts, write)->turn);
        if (writer->life != last->life || writer->kind == TURN_MAKE ||
            writer->thread_id == last->thread_id ||
            !has_loaded(facts, read.last, write)) {
            continue;
        }

        if (peer_of(facts, write) >= 0 && writer->call > 0) {
            return facts->effects.at[i];
        }
        found = found.after == 0 ? facts->effects.at[i] : found;
    }
    return found;
}

/* ---- The statements of a read --------------------------------------------*/

/* As in "*index = ...;", whatever the parameter is called. */
static bool sets_result(const struct quote *quote)
{
    return quote->statement.text[0] == '*' &&
           strstr(quote->statement.text, " = ");
}

static bool reads_peer(const struct facts *facts, const struct quote *quote)
{
    return peer_of(facts, quote->loads[0]) >= 0 ||
           peer_of(facts, quote->loads[1]) >= 0;
}

/* The read's own functions are raft_read(), and those in which it has waited.
 * The last turn begins with a run of each. */
static bool is_own(const struct quote *quote, const struct runs *last,
                   const struct code_map *code)
{
    bool is_found = strcmp(quote->function, "raft_read") == 0;
    for (size_t i = 0; i < last->count && (i == 0 || last->at[i - 1].is_stale);
         i++) {
        const char *function = code->functions[last->at[i].row->function];
        is_found |= strcmp(quote->function, function) == 0;
    }
    return is_found;
}

static enum bearing own_bearing(const struct quote *quote, bool returns)
{
    const char *text = quote->statement.text;
    bool waits = text_begins_with(text, "while");

    if (sets_result(quote) || (waits && returns)) {
        return MAKES_EVENT;
    }
    if (returns ? statement_decides(&quote->statement)
                : quote->statement.kind == STATEMENT_COMPARISON) {
        return SUPPLIES_DATA;
    }
    if (strstr(text, " = ")) {
        return USES_STATE;
    }
    return statement_decides(&quote->statement) && !waits ? DECIDES
                                                          : RAN_BESIDE;
}

/* Before the wait, a callee mostly sends requests, as any heartbeat does. */
static enum bearing callee_bearing(const struct quote *quote,
                                   const struct facts *facts, bool returns)
{
    if (!statement_decides(&quote->statement)) {
        return IS_INCIDENTAL;
    }
    if (returns && reads_peer(facts, quote)) {
        return MAKES_EVENT;
    }
    return returns || text_begins_with(quote->statement.text, "return ")
               ? LEADS_TO_EVENT
               : IS_INCIDENTAL;
}

void rank_for_read(struct excerpt *excerpt, const struct account *account,
                   const struct draft_item *item)
{
    const struct facts *facts = account->facts;
    struct runs last = runs_of(facts, account->sources, item->read_end, 0);
    bool returns = item->aim.turn == item->read_end;

    for (size_t i = 0; i < excerpt->count; i++) {
        struct quote *quote = &excerpt->at[i];
        if (quote->bearing != IS_INCIDENTAL) {
            quote->bearing = is_own(quote, &last, account->sources->code)
                                 ? own_bearing(quote, returns)
                                 : callee_bearing(quote, facts, returns);
        }
    }
    free(last.at);
}

/* ---- The explanation -----------------------------------------------------*/

static void tell_read(struct account *account, struct read read, uint32_t turn,
                      const char *deed)
{
    struct text text =
        account_turn(account, WENT_WRONG, (struct aim){.turn = turn});
    text_put(&text, "%s", deed);
    account->latest->read_end = read.last;
    account_needs_code(account, turn != read.last);
}

bool explain_read(struct account *account)
{
    struct read read = find_read(account->facts);
    if (read.last == 0) {
        return false;
    }

    tell_read(account, read, read.last,
              read.first == read.last ? "returned true without waiting"
                                      : "returned true");

    struct effect confirmation = find_confirmation(account->facts, read);
    if (confirmation.after > 0) {
        tell_change(account, WENT_WRONG, confirmation);
    }

    if (read.first != read.last) {
        tell_read(account, read, read.first, "began the read");
    }
    return true;
}
