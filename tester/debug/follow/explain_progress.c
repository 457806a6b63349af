/* explain_progress.c - shows what a Raft repeats while it makes no progress.
 * Layer: tester/debug/follow. See account.h. */
#include "tester/debug/follow/account.h"

static bool is_connected(const struct server_state *state)
{
    return state->life == SERVER_CONNECTED && state->known >= KNOWN_APPLIED;
}

/* A server that has not applied what it reports as committed; -1: none. */
static int server_not_applying(const struct verdict *verdict)
{
    for (uint32_t i = 0; i < verdict->state_count; i++) {
        const struct server_state *state = &verdict->states[i];
        if (is_connected(state) && state->known == KNOWN_REPORTED &&
            state->applied < state->commit_index) {
            return state->index;
        }
    }
    return -1;
}

/* Has another connected server applied more than this one? */
static bool is_behind(const struct verdict *verdict, int server)
{
    uint64_t own = UINT64_MAX, most = 0;
    for (uint32_t i = 0; i < verdict->state_count; i++) {
        const struct server_state *state = &verdict->states[i];
        if (is_connected(state)) {
            own = state->index == server ? state->applied : own;
            most = state->applied > most ? state->applied : most;
        }
    }
    return own < most;
}

static bool is_stuck(const struct inquiry *inquiry, int server)
{
    return inquiry->server >= 0 ? server == inquiry->server
                                : is_behind(inquiry->verdict, server);
}

/* The last call that was answered, preferably by a stuck server; 0: there was
 * none lately. One at the very end of the trace may have been cut short. */
static uint32_t last_exchange(const struct account *account)
{
    enum { CUT_SHORT_US = 30000 };
    const struct facts *facts = account->facts;
    uint32_t any = 0;

    for (uint32_t i = facts->trace->calls.count;
         i-- > 1 && is_recent(facts, call_at(facts, i)->at + CUT_SHORT_US);) {
        const struct journal_call *call = call_at(facts, i);
        if (call->handler == 0 || !call->has_returned ||
            call->answered_at + CUT_SHORT_US > facts->trace->end) {
            continue;
        }
        if (is_stuck(account->inquiry, call->to)) {
            return i;
        }
        any = any > 0 ? any : i;
    }
    return any;
}

/* The calls on the same link until this one, with the same request and reply.
 */
static unsigned count_repeats(const struct facts *facts, uint32_t number)
{
    const struct journal_call *last = call_at(facts, number);
    unsigned count = 0;
    for (uint32_t i = 1; i <= number; i++) {
        const struct journal_call *call = call_at(facts, i);
        count += is_in_round(call, last) && call->to == last->to &&
                 call->reply == last->reply;
    }
    return count;
}

static void tell_handler(struct account *account, enum part part, uint32_t call)
{
    unsigned repeats = count_repeats(account->facts, call);
    struct text text = tell_answer(account, part, call, NULL);

    /* The last member of a refusal usually tells the leader where to go on. */
    if (account->inquiry->is_refusing) {
        const char *reply =
            text_at(account->facts, call_at(account->facts, call)->reply);
        account->latest->aim.message = strrchr(reply, ' ');
    }
    if (repeats > 1) {
        text_put(&text, ", %u times so far", repeats);
    }
}

/* The last reply that has changed the state of a server. */
static uint32_t last_progress(const struct facts *facts, int server)
{
    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t write = facts->effects.at[i].after;
        const struct turn *turn = turn_at(facts, write_at(facts, write)->turn);
        if (turn->host == server && handles_reply(turn) &&
            call_at(facts, turn->call)->has_returned &&
            facts->fields[cell_of(facts, write)->field].is_state) {
            return write_at(facts, write)->turn;
        }
    }
    return 0;
}

/* After a refusal, the next move is the caller's. A server that accepts but
 * stays behind is stuck itself. If none is behind, the caller has not used the
 * replies. */
static void tell_exchange(struct account *account, uint32_t number)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    uint32_t resumer = resumer_of(facts, number);

    if (!is_stuck(account->inquiry, call->to)) {
        uint32_t progress = last_progress(facts, call->from);
        uint32_t answered = turn_at(facts, progress)->call;

        /* A reader takes a reply for that of the request above it. */
        if (progress > 0 && turn_at(facts, progress)->order > call->order) {
            number = answered;
            resumer = progress;
        }
        tell_turn(account, WENT_WRONG, (struct aim){.turn = progress});
        tell_turn(account, BACKGROUND, (struct aim){.turn = resumer});
        tell_sending(account, CAME_BEFORE, number);
        tell_handler(account, BACKGROUND, number);
        return;
    }

    tell_handler(account, WENT_WRONG, number);
    if (account->inquiry->is_refusing && resumer > 0) {
        struct text text =
            account_turn(account, WENT_WRONG, (struct aim){.turn = resumer});
        text_put(&text, "got that reply, and ");
        put_effects(&text, account, resumer);

        /* What keeps the caller from backing up belongs to the stall itself. */
        tell_inputs(account, CAME_BEFORE, resumer, 1);
        account->latest->part = WENT_WRONG;
    }
    tell_sending(account,
                 account->inquiry->is_refusing ? BACKGROUND : CAME_BEFORE,
                 number);
}

/* A stuck server that has answered nothing lately: the last request to it, and
 * the last one that it has handled. */
static void tell_unreached(struct account *account, int server)
{
    const struct facts *facts = account->facts;
    uint32_t handler = 0, last = 0;
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->to == server) {
            handler = call->handler > handler ? call->handler : handler;
            last = i;
        }
    }

    if (handler > 0) {
        struct text text =
            account_item(account, WENT_WRONG, turn_at(facts, handler)->order,
                         turn_at(facts, handler)->at, NO_CODE);
        text_put(&text, "server %d handled a request, but no other by %.3f s",
                 server, (double)facts->trace->end / 1e6);
    }
    tell_sending(account, WENT_WRONG, last);
    tell_last_changes(account, CAME_BEFORE, server, 1);
}

void explain_progress(struct account *account)
{
    int server = server_not_applying(account->inquiry->verdict);
    uint32_t exchange = last_exchange(account);

    tell_waiting_threads(account, WENT_WRONG, -1, ONLY_SLEEPERS);
    int named = account->inquiry->verdict->blamed - 1;
    if (server < 0 && named >= 0 && named == account->inquiry->server &&
        call_at(account->facts, exchange)->to != named) {
        tell_unreached(account, named);
        return;
    }
    if (server < 0 && exchange > 0) {
        tell_exchange(account, exchange);
        tell_busy_threads(account, BACKGROUND,
                          call_at(account->facts, exchange)->from);
        return;
    }

    tell_waiting_threads(account, server >= 0 ? WENT_WRONG : BACKGROUND, server,
                         ALL_WAITERS);
    tell_last_changes(account, CAME_BEFORE, server, 1);
    tell_busy_threads(account, CAME_BEFORE, server);
}
