/* explain_leader.c - shows why a leader has lost its office or refuses
 * commands. Layer: tester/debug/follow. See account.h.
 *
 * In both cases the failure is a step that did not happen, so this quotes the
 * turn in which it could have happened, and what made that turn decide so. */
#include "tester/debug/follow/account.h"
#include "tester/util/text.h"

enum {
    SILENCE_US = 250000, /* just below the limit of R5 */
    SENDERS_MAX = 4,
};

/* Tell the last change of what the latest item's turn has read, and quote where
 * it did. A change is no reason if the leader has worked well after it. */
static void tell_reason(struct account *account, uint64_t worked_at)
{
    struct draft_item *item = account->latest;
    uint32_t field = tell_inputs(account, WENT_WRONG, item->aim.turn, 1);

    if (field > 0 && account->latest->at + SILENCE_US < worked_at) {
        account->latest->part = BACKGROUND;
    } else {
        item->aim.field = field;
    }
}

/* ---- A refusal -----------------------------------------------------------*/

static bool takes_command(const struct facts *facts, const struct turn *turn)
{
    const char *thread = text_at(facts, turn->thread);
    return text_ends_with(thread, "/raft_start") ||
           text_ends_with(thread, "/raft_change");
}

void explain_refusal(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct moment *moment = &account->inquiry->moment;

    for (uint32_t i = facts->trace->turns.count; i-- > 1;) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->host == moment->server && turn->step <= moment->steps &&
            turn->has_exited && takes_command(facts, turn)) {
            struct text text =
                account_turn(account, WENT_WRONG, (struct aim){.turn = i});
            text_put(&text, "refused a command");
            tell_reason(account, 0);
            return;
        }
    }
}

/* ---- A leader's silence --------------------------------------------------*/

/* The link from the leader to a follower, until an election or the failure. */
struct link {
    int leader, follower;
    uint64_t until;
    uint32_t last, handled; /* its last call, and the last that has arrived */
};

static struct link link_to(const struct facts *facts, int leader, int follower,
                           uint64_t until)
{
    struct link link = {leader, follower, until, 0, 0};
    for (uint32_t i = 1;
         i < facts->trace->calls.count && call_at(facts, i)->at < until; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->from == leader && call->to == follower) {
            bool has_arrived =
                call->handler > 0 && turn_at(facts, call->handler)->at < until;
            link.last = i;
            link.handled = has_arrived ? i : link.handled;
        }
    }
    return link;
}

/* Of the links that the leader has used, the one that has been idle longest. */
static struct link idlest_link(const struct facts *facts, int leader,
                               uint64_t until)
{
    struct link idlest = {leader, -1, until, 0, 0};
    for (int i = 0; i < facts->servers; i++) {
        struct link link = link_to(facts, leader, i, until);
        if (link.last > 0 && (idlest.last == 0 || link.last < idlest.last)) {
            idlest = link;
        }
    }
    return idlest;
}

static uint32_t creator_of(const struct facts *facts, uint32_t turn)
{
    while (turn_at(facts, turn)->previous > 0) {
        turn = turn_at(facts, turn)->previous;
    }
    return turn_at(facts, turn)->kind == TURN_THREAD
               ? turn_at(facts, turn)->origin
               : 0;
}

/* The turns that have sent on a link or created a thread that did, one for each
 * thread function, and the latest first. */
struct senders {
    size_t count;
    uint32_t turns[SENDERS_MAX];
};

static void add_sender(const struct facts *facts, struct senders *senders,
                       uint32_t turn)
{
    bool is_new = turn > 0 && turn_at(facts, turn)->kind == TURN_THREAD &&
                  senders->count < SENDERS_MAX;
    for (size_t i = 0; i < senders->count && is_new; i++) {
        is_new = turn_at(facts, senders->turns[i])->thread !=
                 turn_at(facts, turn)->thread;
    }
    if (is_new) {
        senders->turns[senders->count++] = turn;
    }
}

/* The requests for votes with which the leader began do not count. */
static struct senders senders_on(const struct facts *facts, struct link link)
{
    const struct journal_call *last = call_at(facts, link.last);
    struct senders senders = {0};

    for (uint32_t i = link.last; i > 0; i--) {
        const struct journal_call *call = call_at(facts, i);
        if (call->from == link.leader && call->to == link.follower &&
            call->method == last->method) {
            add_sender(facts, &senders, creator_of(facts, call->turn));
            add_sender(facts, &senders, call->turn);
        }
    }
    return senders;
}

/* Does the turn do a sender's job? A thread of the same function may serve
 * another follower, unless it has ended without a call. */
static bool stands_for(const struct facts *facts, uint32_t number,
                       uint32_t sender)
{
    const struct turn *turn = turn_at(facts, number);
    const struct turn *own = turn_at(facts, sender);
    return turn->thread_id == own->thread_id ||
           (turn->thread == own->thread && turn->previous == 0 &&
            turn->has_exited);
}

/* Of a sender's turns during the silence, the one that has run the most code
 * came closest to sending. A thread that has stopped running shows its wait. */
static void tell_chance(struct account *account, struct link link,
                        uint32_t sender)
{
    const struct facts *facts = account->facts;
    uint32_t widest = 0, last = sender;

    for (uint32_t i = sender + 1;
         i < facts->trace->turns.count && turn_at(facts, i)->at < link.until;
         i++) {
        const struct turn *turn = turn_at(facts, i);
        if (stands_for(facts, i, sender)) {
            last = i;
            if (turn->call == 0 && turn->at > call_at(facts, link.last)->at &&
                turn->breadth >= turn_at(facts, widest)->breadth) {
                widest = i;
            }
        }
    }

    const struct turn *end = turn_at(facts, last);
    if (!end->has_exited && end->until + SILENCE_US <= link.until) {
        struct text text = account_turn(
            account, WENT_WRONG, (struct aim){last, .anchor = UINT32_MAX});
        text_put(&text, "began to wait, and did not run until %.3f s or later",
                 (double)link.until / 1e6);
    } else if (widest > 0) {
        /* Heartbeats must not depend on commands. */
        bool is_due = !takes_command(facts, turn_at(facts, widest));
        struct text text =
            account_turn(account, is_due ? WENT_WRONG : BACKGROUND,
                         (struct aim){widest, .peer = account->peer});
        text_put(&text, "ran, but sent nothing to server %d", link.follower);
        account_needs_code(account, true);
        if (is_due) {
            tell_reason(account, call_at(facts, link.last)->at);
        }
    }
}

/* A thread that holds the mutex, or a step down, shows in the last change. */
static void tell_last_change(struct account *account, struct link link)
{
    const struct facts *facts = account->facts;
    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t write = facts->effects.at[i].after;
        if (cell_of(facts, write)->server == link.leader &&
            write_at(facts, write)->at < link.until &&
            facts->fields[cell_of(facts, write)->field].is_state) {
            tell_turn(account, BACKGROUND,
                      (struct aim){.turn = write_at(facts, write)->turn});
            return;
        }
    }
}

static void tell_silence(struct account *account, struct link link)
{
    const struct facts *facts = account->facts;
    struct senders senders = senders_on(facts, link);
    struct text heading = account_heading(account);
    text_put(&heading,
             "why server %d sent nothing to server %d from %.3f s to %.3f s:",
             link.leader, link.follower,
             (double)call_at(facts, link.last)->at / 1e6,
             (double)link.until / 1e6);

    account->peer = (uint32_t)link.follower + 1;
    for (size_t i = 0; i < senders.count; i++) {
        tell_chance(account, link, senders.turns[i]);
    }
    tell_turn(account, BACKGROUND,
              (struct aim){.turn = resumer_of(facts, link.last)});
    tell_last_change(account, link);
}

/* ---- An election ---------------------------------------------------------*/

/* What let the candidate make the first change of the turn in which it stood.
 */
static void tell_candidacy(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct moment *challenge = &account->inquiry->moment;
    uint32_t call = 1;
    while (call < facts->trace->calls.count &&
           (call_at(facts, call)->from != challenge->server ||
            call_at(facts, call)->at < challenge->at / SIM_US)) {
        call++;
    }

    uint32_t turn = call < facts->trace->calls.count
                        ? aim_at_sending(account, call).turn
                        : 0;
    for (uint32_t i = 0; i < facts->effects.count && turn > 0; i++) {
        uint32_t write = facts->effects.at[i].after;
        if (write_at(facts, write)->turn == turn &&
            facts->fields[cell_of(facts, write)->field].is_state) {
            struct aim aim = aim_at_write(facts, write);
            aim.style = AIM_GUARDS;
            tell_turn(account, WENT_WRONG, aim);
            return;
        }
    }
    explain_moment(account);
}

/* The answer of the leader to the candidate's request, or else another's. */
static uint32_t answer_to(const struct facts *facts, struct link link)
{
    uint32_t first = 0;
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->from != link.follower || call->at < link.until ||
            call->handler == 0) {
            continue;
        }
        if (call->to == link.leader) {
            return call->handler;
        }
        first = first > 0 ? first : call->handler;
    }
    return first;
}

void explain_election(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct moment *challenge = &account->inquiry->moment;
    int leader = account->inquiry->server;
    uint64_t until =
        challenge->at > 0 ? challenge->at / SIM_US : facts->trace->end;
    struct link link = challenge->at > 0 && challenge->server != leader
                           ? link_to(facts, leader, challenge->server, until)
                           : idlest_link(facts, leader, until);

    if (link.last > 0 && call_at(facts, link.last)->at + SILENCE_US <= until) {
        tell_silence(account, link);
        return;
    }
    if (challenge->at == 0) {
        return;
    }

    /* The leader has done its part. Either the candidate has ignored its last
     * request, or that was lost, and the others have listened to the candidate.
     */
    uint32_t handler = call_at(facts, link.handled)->handler;
    if (handler == 0 || turn_at(facts, handler)->at + SILENCE_US <= until) {
        handler = answer_to(facts, link);
    }
    tell_candidacy(account);
    tell_turn(account, WENT_WRONG, (struct aim){.turn = handler});
}
