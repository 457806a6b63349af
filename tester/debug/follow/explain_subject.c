/* explain_subject.c - shows the calls about the subject of a broken rule.
 * Layer: tester/debug/follow. See account.h and labapi/test.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/follow/account.h"
#include "tester/util/server_names.h"

enum {
    ROUNDS_MAX = 8,    /* that are told */
    ROUNDS_BEFORE = 2, /* each report to the test */

    CALLS_BEFORE = 400, /* of one thread */
};

static bool is_about(const struct journal_call *call)
{
    return call->flags & CALL_IS_ABOUT;
}

static bool is_direct(const struct journal_call *call)
{
    return call->flags & CALL_IS_DIRECT;
}

/* ---- A number: the rounds of a protocol ----------------------------------*/

static void put_outcomes(struct text *to, const struct facts *facts,
                         uint32_t last)
{
    enum { KINDS = 3 };
    const struct journal_call *own = call_at(facts, last);
    uint32_t replies[KINDS], kinds = 0;
    uint64_t hosts[KINDS] = {0};
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        uint32_t kind = 0;
        if (!is_in_round(call, own) || !call->has_returned ||
            (unsigned)call->to >= JOURNAL_SERVERS_MAX) {
            continue;
        }
        while (kind < kinds && replies[kind] != call->reply) {
            kind++;
        }
        if (kind < KINDS) {
            kinds += kind == kinds;
            replies[kind] = call->reply;
            hosts[kind] |= UINT64_C(1) << call->to;
        }
    }
    for (uint32_t k = 0; k < kinds; k++) {
        text_put(to, k == 0 ? ", and got %s from %s" : "; %s from %s",
                 text_at(facts, replies[k]), names_of(hosts[k]).text);
    }
    text_put(to, "%s",
             kinds == 0 && !is_one_way(own) ? ", and got no reply" : "");
}

/* Of two turns, the one that has changed something, or run more code. */
static bool says_more(const struct facts *facts, uint32_t turn, uint32_t other)
{
    const struct turn *one = turn_at(facts, turn), *two = turn_at(facts, other);
    return turn > 0 &&
           (one->has_writes != two->has_writes ? one->has_writes
                                               : one->breadth >= two->breadth);
}

/* Returns the handler that it quotes, or 0. */
static uint32_t tell_round(struct account *account, enum part part,
                           uint32_t last)
{
    const struct facts *facts = account->facts;
    uint32_t first = last, handler = 0, resumer = 0;
    for (uint32_t i = facts->trace->calls.count; i-- > 1;) {
        const struct journal_call *call = call_at(facts, i);
        if (!is_in_round(call, call_at(facts, last))) {
            continue;
        }
        uint32_t next = call->has_returned ? resumer_of(facts, i) : 0;
        first = i;
        handler = (call->answered > 0 || is_one_way(call)) &&
                          says_more(facts, call->handler, handler)
                      ? call->handler
                      : handler;
        resumer =
            turn_at(facts, next)->breadth > turn_at(facts, resumer)->breadth
                ? next
                : resumer;
    }
    const struct journal_call *call = call_at(facts, first);
    struct text text = account_item(account, part, call->order, call->at,
                                    aim_at_sending(account, first));
    account_needs_code(account, false);
    text_put(&text, "server %d sent ", call->from);
    put_request(&text, facts, first);
    put_outcomes(&text, facts, first);
    if (handler > 0) {
        text = account_turn(account, BACKGROUND, (struct aim){.turn = handler});
        put_effects(&text, account, handler);
        account_needs_code(account, true);
    }
    if (resumer > 0 && part == WENT_WRONG && !account_has(account, resumer)) {
        text =
            account_turn(account, CAME_BEFORE, (struct aim){.turn = resumer});
        text_put(&text, "got a reply");
        account_needs_code(account, true);
    }
    return handler;
}

struct told {
    size_t count;
    uint32_t rounds[ROUNDS_MAX];
    uint32_t handler; /* of the latest of them to be told */
};

/* The last rounds of the server that has caused a call. The very last one only
 * spreads the result, if the call is a report to the test. */
static void tell_rounds_before(struct account *account, enum part part,
                               uint32_t end, size_t most, struct told *told)
{
    const struct facts *facts = account->facts;
    const struct journal_call *own = call_at(facts, end);
    uint32_t cause = turn_at(facts, own->turn)->kind == TURN_HANDLER
                         ? turn_at(facts, own->turn)->call
                         : 0;
    int leader = cause > 0        ? call_at(facts, cause)->from
                 : own->from >= 0 ? own->from
                                  : own->to;
    for (uint32_t i = end; i > 0 && most > 0 && told->count < ROUNDS_MAX; i--) {
        const struct journal_call *call = call_at(facts, i);
        bool is_new =
            is_about(call) && !is_direct(call) && call->from == leader &&
            !(cause > 0 && is_in_round(call, call_at(facts, cause))) &&
            (own->from < 0 || call->has_returned ||
             (is_one_way(call) && call->handler > 0));
        for (size_t k = 0; k < told->count && is_new; k++) {
            is_new = !is_in_round(call, call_at(facts, told->rounds[k]));
        }
        if (is_new) {
            told->handler = tell_round(account, part, i);
            told->rounds[told->count++] = i;
            most--;
        }
    }
}

static void tell_direct(struct account *account, enum part part,
                        uint32_t number)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    if (call->from < 0 && call->handler > 0) {
        tell_answer(account, part, number, NULL);
    } else if (call->turn > 0) {
        struct text text = account_turn(
            account, part, (struct aim){call->turn, .anchor = call->order});
        text_put(&text, "called ");
        put_request(&text, facts, number);
        if (call->has_returned &&
            strlen(text_at(facts, call->reply)) > strlen("{}")) {
            text_put(&text, " and got %s", text_at(facts, call->reply));
        }
    }
}

/* The last call between the test and a server that is about the subject. */
static uint32_t last_direct(const struct facts *facts, uint32_t before)
{
    while (before-- > 1) {
        if (is_about(call_at(facts, before)) &&
            is_direct(call_at(facts, before))) {
            return before;
        }
    }
    return 0;
}

/* What the thread of a turn did last, if it then fell silent. */
static void tell_last_turn(struct account *account, uint32_t turn)
{
    enum { SILENCE_US = 5000000 };
    const struct facts *facts = account->facts;
    uint32_t last = turn;
    for (uint32_t i = turn + 1; turn > 0 && i < facts->trace->turns.count;
         i++) {
        last = turn_at(facts, i)->previous == last ? i : last;
    }
    if (last != turn &&
        turn_at(facts, last)->at + SILENCE_US < facts->trace->end) {
        struct text text = account_turn(account, WENT_WRONG,
                                        (struct aim){last, .style = AIM_DATA});
        text_put(&text, "ran, but then not again until the end at %.3f s",
                 (double)facts->trace->end / 1e6);
    }
}

/* Has a message about the subject caused one of a variable's last changes? A
 * server that asks itself sends none. */
static bool concerns_subject(const struct facts *facts, uint32_t write)
{
    enum { WRITES_TRIED = 4 };
    bool concerns = false;
    for (int i = 0; i < WRITES_TRIED && write > 0; i++) {
        const struct turn *turn = turn_at(facts, write_at(facts, write)->turn);
        concerns |= is_about(call_at(facts, turn->call));
        write = write_at(facts, write)->before;
    }
    return concerns;
}

/* 1: the effect raises a number; -1: it lowers it. A turn with many effects may
 * only have moved the elements of a list, so it does not count. */
static int direction_of(const struct facts *facts, uint32_t number)
{
    enum { NEAR = 3 };
    struct effect effect = facts->effects.at[number];
    struct value before = write_at(facts, effect.before)->value;
    const struct journal_write *after = write_at(facts, effect.after);
    uint32_t near = 0;
    for (uint32_t i = number > NEAR ? number - NEAR : 0;
         i <= number + NEAR && i < facts->effects.count; i++) {
        near +=
            write_at(facts, facts->effects.at[i].after)->turn == after->turn;
    }
    if (near > NEAR || before.kind != after->value.kind ||
        before.kind > VALUE_UNSIGNED || (int64_t)after->value.bits <= 0) {
        return 0;
    }
    return (int64_t)after->value.bits > (int64_t)before.bits ? 1 : -1;
}

/* Ballots and promises only grow. Show the first number about the subject that
 * falls, although its field rises at least three times as often. */
static void tell_fall(struct account *account)
{
    const struct facts *facts = account->facts;
    OWNED int *balance =
        lab_xcalloc(facts->trace->field_count, sizeof(*balance));
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        int direction = direction_of(facts, i);
        balance[cell_of(facts, facts->effects.at[i].after)->field] +=
            direction < 0 ? -3 : direction;
    }
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t write = facts->effects.at[i].after;
        if (direction_of(facts, i) < 0 &&
            balance[cell_of(facts, write)->field] >= 0 &&
            concerns_subject(facts, write)) {
            tell_effect(account, WENT_WRONG, facts->effects.at[i], false);
            break;
        }
    }
}

static void tell_number(struct account *account)
{
    const struct facts *facts = account->facts;
    struct told told = {0};
    uint32_t last = last_direct(facts, facts->trace->calls.count), rival = 0;
    const struct journal_call *own = call_at(facts, last);
    /* The first server that told the test something else. */
    for (uint32_t i = last; i > 0; i = last_direct(facts, i)) {
        const struct journal_call *call = call_at(facts, i);
        if (own->from >= 0 && call->method == own->method &&
            call->digest != own->digest) {
            rival = i;
        }
    }
    tell_fall(account);
    tell_direct(account, own->from < 0 ? CAME_BEFORE : BACKGROUND, last);
    if (own->from < 0 && own->handler > 0) {
        tell_inputs(account, CAME_BEFORE, own->handler, 1);
    }
    tell_rounds_before(account, WENT_WRONG, last, ROUNDS_BEFORE, &told);
    if (own->from < 0 && told.count > 0) {
        tell_last_turn(account, aim_at_sending(account, told.rounds[0]).turn);
    }
    if (rival > 0) {
        /* What the later proposer was told is a result of what came before. */
        tell_inputs(account, BACKGROUND, told.handler, 1);
        tell_rounds_before(account, CAME_BEFORE, rival, 1, &told);
    }
}

/* ---- A text: who has used it, and for which task -------------------------*/

static bool has_same_thread(const struct facts *facts, uint32_t call,
                            uint32_t *turn)
{
    while (*turn > call_at(facts, call)->turn) {
        *turn = turn_at(facts, *turn)->previous;
    }
    return *turn > 0 && *turn == call_at(facts, call)->turn;
}

static bool is_answered_otherwise(const struct facts *facts, uint32_t number)
{
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        if (call->method == call_at(facts, number)->method &&
            call->answered > 0 && !(call->flags & CALL_REPLY_IS_EMPTY)) {
            return true;
        }
    }
    return false;
}

static bool shares_name(const struct journal_call *call, uint64_t name)
{
    return name != 0 && (call->names[0] == name || call->names[1] == name);
}

/* Another server's use of the name in a call: the last before it, or else the
 * first after it. For a file that was read, that is who has made it. */
static void tell_other_use(struct account *account, uint32_t number)
{
    const struct facts *facts = account->facts;
    const struct journal_call *own = call_at(facts, number);
    uint32_t found = 0;
    for (uint32_t i = 1;
         i < facts->trace->calls.count && (i < number || found == 0); i++) {
        const struct journal_call *call = call_at(facts, i);
        found = call->method != own->method && shares_name(call, own->names[0])
                    ? i
                    : found;
    }
    if (found > 0) {
        tell_direct(account, BACKGROUND, found);
        account_needs_code(account, false);
    }
}

/* Go back along the thread of a call to its last request to a server, which has
 * given it its task; 0: there is none. On the way, show the last call of each
 * method, and one that came back empty although others did not. */
static uint32_t tell_task(struct account *account, uint32_t last, bool *has_odd)
{
    const struct facts *facts = account->facts;
    uint32_t turn = call_at(facts, last)->turn, shown = last, tried = 0,
             task = 0;
    for (uint32_t i = last; i-- > 1 && tried < CALLS_BEFORE && task == 0;) {
        const struct journal_call *call = call_at(facts, i);
        if (call->from != call_at(facts, last)->from ||
            !has_same_thread(facts, i, &turn)) {
            continue;
        }
        tried++;
        bool is_odd = is_direct(call) && !*has_odd &&
                      (call->flags & CALL_REPLY_IS_EMPTY) &&
                      is_answered_otherwise(facts, i);
        if (!is_direct(call)) {
            task = i;
        } else if (call->method != call_at(facts, shown)->method || is_odd) {
            tell_direct(account, is_odd ? WENT_WRONG : CAME_BEFORE, i);
            *has_odd |= is_odd;
            shown = i;
        }
    }
    if (shown != last) {
        tell_other_use(account, shown);
    }
    return call_at(facts, task)->has_returned &&
                   call_at(facts, task)->handler > 0
               ? task
               : 0;
}

static void tell_text(struct account *account)
{
    enum { USES_SHOWN = 3 };
    const struct facts *facts = account->facts;
    uint32_t last = last_direct(facts, facts->trace->calls.count);
    for (uint32_t i = last, count = 0; i > 0 && count++ < USES_SHOWN;
         i = last_direct(facts, i)) {
        tell_direct(account, i == last ? CAME_BEFORE : BACKGROUND, i);
    }
    bool has_odd = false;
    uint32_t task = last > 0 ? tell_task(account, last, &has_odd) : 0;
    if (task > 0) {
        tell_answer(account, has_odd ? WENT_WRONG : BACKGROUND, task, NULL);
        tell_inputs(account, CAME_BEFORE,
                    has_odd ? call_at(facts, task)->handler : 0, 1);
    }
}

void explain_subject(struct account *account)
{
    const struct subject *subject = &account->facts->survey->subject;
    struct text heading = account_heading(account);
    if (subject->kind == SUBJECT_NUMBER) {
        text_put(&heading, "what happened to %s %" PRId64 ":", subject->text,
                 subject->number);
        tell_number(account);
    } else {
        text_put(&heading, "what happened to \"%s\":", subject->text);
        tell_text(account);
    }
}

/* Without a subject, a rule that breaks in a handler of the test is about the
 * call that it handles. */
bool explain_report(struct account *account)
{
    enum { CHANGES_TOLD = 2 };
    const struct facts *facts = account->facts;
    uint32_t last = facts->trace->calls.count - 1;
    while (last > 0 && !is_direct(call_at(facts, last))) {
        last--;
    }

    const struct journal_call *call = call_at(facts, last);
    if (call->turn == 0 || call->answered > 0 ||
        facts->survey->question != ASKS_NOTHING ||
        !is_recent(facts, call->at)) {
        return false;
    }

    struct text heading = account_heading(account);
    text_put(&heading, "what led to the last call that the test got:");
    tell_direct(account, WENT_WRONG, last);
    tell_last_changes(account, CAME_BEFORE, call->from, CHANGES_TOLD);
    return true;
}
