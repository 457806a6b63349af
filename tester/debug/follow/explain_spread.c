/* explain_spread.c - follows an update to the server that lacks it.
 * Layer: tester/debug/follow. See account.h and labapi/test_convergence.h.
 *
 * Either the server has had the update, or a message with it has failed, or
 * nobody has sent it one. An amount has no id that a message could list, so the
 * last message that changed the server is shown instead. */
#include <inttypes.h>

#include "tester/debug/follow/account.h"

struct spread {
    int server;
    uint32_t origin;                   /* the test's call */
    uint32_t got[JOURNAL_SERVERS_MAX]; /* the turn in which each one got it */
};

/* Message 2n is the request of call n, and message 2n + 1 its reply. */
struct message {
    int from, to;
    bool exists, has_it;
};

static struct message message_at(const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number / 2);
    struct message is = {call->from, call->to, true, call->flags & CALL_LISTS};
    if (number % 2) {
        is = (struct message){call->to, call->from,
                              call->answered &&
                                  !(call->flags & CALL_REPLY_IS_EMPTY),
                              call->flags & CALL_REPLY_LISTS};
    }
    is.exists &=
        is.to >= 0 && is.to < facts->servers && is.from < facts->servers;
    return is;
}

/* The turn that has got a message; 0: it did not arrive. */
static uint32_t receiver_of(const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number / 2);
    if (number % 2 == 0) {
        return call->handler;
    }
    return call->has_returned ? resumer_of(facts, number / 2) : 0;
}

static void find_receipts(const struct facts *facts, struct spread *spread)
{
    const struct subject *subject = &facts->survey->subject;
    bool is_amount = subject->text[0] == '\0';
    for (uint32_t i = 2; i < 2 * facts->trace->calls.count; i++) {
        struct message message = message_at(facts, i);
        bool is_own = message.to == spread->server;
        if (!message.exists ||
            !(message.has_it || (is_amount && is_own && message.from >= 0))) {
            continue;
        }
        uint32_t turn = receiver_of(facts, i), *got = &spread->got[message.to];
        if (turn == 0 || turn_at(facts, turn)->at < subject->called / 1000) {
            continue;
        }
        if (message.from < 0 && !spread->origin) {
            spread->origin = i / 2;
        }
        bool counts_last = is_amount || subject->role == SUBJECT_WRONG_UPDATE;
        if ((message.has_it && (*got == 0 || (!counts_last && turn < *got))) ||
            (counts_last && turn > *got && turn_at(facts, turn)->has_writes)) {
            *got = turn;
        }
    }
}

/* Do the servers pull the update, and get it in replies? */
static bool is_pulled(const struct facts *facts)
{
    bool is = false;
    for (uint32_t i = 3; i < 2 * facts->trace->calls.count; i += 2) {
        is |= message_at(facts, i).exists && message_at(facts, i).has_it;
    }
    return is;
}

/* The last message from a server that got the update to one that never did,
 * preferably one that listed it, or could have. 0: there is none. */
static uint32_t last_chance(const struct facts *facts,
                            const struct spread *spread)
{
    uint32_t last = 0;
    int best = 0;
    bool pulls = is_pulled(facts);
    for (uint32_t i = 2; i < 2 * facts->trace->calls.count; i++) {
        struct message message = message_at(facts, i);
        int rank = 4 * message.has_it + 2 * (pulls && i % 2) +
                   (message.to == spread->server);
        if (message.exists && message.from >= 0 && rank >= best &&
            spread->got[message.from] && !spread->got[message.to]) {
            best = rank;
            last = i;
        }
    }
    return last;
}

/* Unless the rule names the server, it is the last whose reply to a read
 * reached the test without the update. -1: there is none. */
static int lacking_server(const struct facts *facts)
{
    uint32_t read = 0, latest = 0;
    int server = -1;
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->from < 0 && (call->flags & CALL_REPLY_LISTS)) {
            read = call->method;
        } else if (call->from < 0 && call->method == read &&
                   call->has_returned && call->ended > latest) {
            latest = call->ended;
            server = call->to;
        }
    }
    return facts->survey->subject.role ? facts->survey->subject.server : server;
}

/* The make function of the next life after a turn; 0: it has not restarted. */
static uint32_t restart_after(const struct facts *facts, uint32_t turn)
{
    for (uint32_t i = 1; turn > 0 && i < facts->trace->lives.count; i++) {
        const struct journal_life *life = &facts->trace->lives.at[i];
        if (life->server == turn_at(facts, turn)->host && life->make > turn) {
            return life->make;
        }
    }
    return 0;
}

static void tell_restart(struct account *account, uint32_t turn)
{
    const struct facts *facts = account->facts;
    uint32_t make = restart_after(facts, turn);
    if (make == 0 || account_has(account, make)) {
        return;
    }
    struct text text =
        account_turn(account, CAME_BEFORE, aim_at_restoring(make, 0));
    text_put(&text, "had only what it had saved");
}

/* The caller decides from the outcome what to send next, often after a sleep.
 */
static void tell_exchange(struct account *account, uint32_t message)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, message / 2);
    uint32_t resumer = resumer_of(facts, message / 2), next = resumer + 1;
    struct text text =
        account_item(account, WENT_WRONG, call->order, call->at, NO_CODE);
    text_put(&text, "server %d sent ", call->from);
    put_request(&text, facts, message / 2);
    text_put(&text, " to server %d", call->to);
    if (!is_one_way(call)) {
        text_put(&text, ", and got %s",
                 call->has_returned ? text_at(facts, call->reply) : "no reply");
    }
    if (message % 2 || facts->survey->subject.text[0] == '\0') {
        tell_turn(account, WENT_WRONG, (struct aim){.turn = call->handler});
    }
    while (next < facts->trace->turns.count &&
           turn_at(facts, next)->previous != resumer) {
        next++;
    }
    bool sleeps = resumer > 0 && next < facts->trace->turns.count &&
                  !turn_at(facts, next)->call;
    for (int i = 0; resumer > 0 && i <= sleeps; i++) {
        text = account_turn(account, WENT_WRONG,
                            (struct aim){i ? next : resumer, AIM_DATA,
                                         .anchor = sleeps ? 0 : UINT32_MAX});
        text_put(&text,
                 i || sleeps ? "went on" : "ran up to a wait or its end");
        account_needs_code(account, true);
    }
    tell_restart(account, call->turn);
}

/* The last turn in which the server is known to have had the update. */
static uint32_t last_listing(const struct facts *facts,
                             const struct spread *spread)
{
    uint32_t last = spread->got[spread->server];
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->to == spread->server && (call->flags & CALL_REPLY_LISTS) &&
            call->handler > last) {
            last = call->handler;
        }
    }
    return last;
}

/* A restart has lost the update. Show the last save that has shortened the disk
 * since it arrived, or else the very last save. */
static void tell_save(struct account *account, const struct spread *spread,
                      uint32_t make)
{
    const struct facts *facts = account->facts;
    const struct journal_save *saves = facts->trace->saves.at;
    uint32_t arrived = turn_at(facts, spread->got[spread->server])->order;
    uint32_t last = 0, shorter = 0, former_bytes = 0;

    for (uint32_t i = 1; i < facts->trace->saves.count &&
                         saves[i].order < turn_at(facts, make)->order;
         i++) {
        if (turn_at(facts, saves[i].turn)->host != spread->server) {
            continue;
        }
        if (saves[i].order > arrived && saves[i].bytes < saves[last].bytes) {
            shorter = i;
            former_bytes = saves[last].bytes;
        }
        last = i;
    }

    if (saves[last].order < arrived) {
        struct text text =
            account_item(account, CAME_BEFORE, turn_at(facts, make)->order - 1,
                         turn_at(facts, make)->at, NO_CODE);
        text_put(&text, "server %d had crashed without another save",
                 spread->server);
        return;
    }

    const struct journal_save *save = &saves[shorter > 0 ? shorter : last];
    struct text text =
        account_turn(account, shorter > 0 ? WENT_WRONG : CAME_BEFORE,
                     (struct aim){save->turn, AIM_DATA, .anchor = save->order,
                                  .word = "persister_"});
    text_put(&text, "made a save that left %" PRIu32 " bytes on its disk",
             save->bytes);
    if (shorter > 0) {
        text_put(&text, ", in place of %" PRIu32, former_bytes);
    }
}

static void tell_arrival(struct account *account, const struct spread *spread)
{
    const struct facts *facts = account->facts;
    uint32_t arrival = spread->got[spread->server];
    uint32_t listing = last_listing(facts, spread);
    uint32_t make = restart_after(facts, listing);
    bool has_survived =
        turn_at(facts, listing)->life != turn_at(facts, arrival)->life;

    tell_turn(account, has_survived ? BACKGROUND : WENT_WRONG,
              (struct aim){.turn = arrival});
    if (make > 0) {
        tell_save(account, spread, make);
    }
    tell_restart(account, listing);
}

static void write_heading(struct account *account, const struct spread *spread)
{
    const struct facts *facts = account->facts;
    const struct subject *subject = &facts->survey->subject;
    struct text heading = account_heading(account);
    uint32_t make = restart_after(facts, last_listing(facts, spread));
    if (make > 0) {
        text_put(&heading, "server %d restarted at %.3f s; ", spread->server,
                 (double)turn_at(facts, make)->at / 1e6);
    }
    if (spread->origin == 0) {
        text_put(&heading, "what server %d got last:", spread->server);
    } else if (subject->text[0] == '\0') {
        text_put(&heading, "what followed the amount %" PRId64 ":",
                 subject->number);
    } else {
        text_put(&heading,
                 "the way of %s %" PRIu64 " to server %d:", subject->text,
                 (uint64_t)subject->number, spread->server);
    }
}

bool explain_spread(struct account *account)
{
    const struct facts *facts = account->facts;
    struct spread spread = {.server = lacking_server(facts)};
    if (spread.server < 0 || spread.server >= facts->servers) {
        return false;
    }
    find_receipts(facts, &spread);
    uint32_t first = call_at(facts, spread.origin)->handler;
    uint32_t arrival = spread.got[spread.server],
             last = last_chance(facts, &spread);
    write_heading(account, &spread);
    if (arrival == 0) {
        tell_waiting_threads(account, WENT_WRONG, spread.server, ONLY_SLEEPERS);
    }
    if (arrival == 0 && account->item_count == 0) {
        tell_waiting_threads(account, WENT_WRONG, turn_at(facts, first)->host,
                             ONLY_SLEEPERS);
    }

    if (arrival > 0) {
        tell_arrival(account, &spread);
    } else if (account->item_count > 0) {
        tell_turn(account, CAME_BEFORE, (struct aim){.turn = first});
    } else if (last > 0) {
        tell_exchange(account, last);
    } else if (first > 0) {
        struct text text = account_item(account, WENT_WRONG, UINT32_MAX,
                                        facts->trace->end, NO_CODE);
        text_put(&text, "server %d had since sent no data to server %d",
                 turn_at(facts, first)->host, spread.server);
        tell_restart(account, first);
    }
    tell_turn(account, arrival || last ? BACKGROUND : CAME_BEFORE,
              (struct aim){first, .anchor = UINT32_MAX});
    return account->item_count > 0;
}
