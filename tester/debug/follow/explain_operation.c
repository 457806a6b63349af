/* explain_operation.c - follows an operation of a history through the servers.
 * Layer: tester/debug/follow. See account.h and labapi/test_history.h.
 *
 * Most steps of a failing operation are those of any other. So what is unusual
 * comes first: a handler that hangs or takes effect twice, a call whose
 * last try has failed, and a change that a restart has undone. An operation
 * that is stuck usually waits for one that has left something behind. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/follow/account.h"

enum { SILENCE_US = 5000000, TRIES_TOLD = 2, ANY_SERVER = -1 };

static bool is_of(const struct journal_call *call, int64_t id)
{
    return (call->flags & CALL_HAS_NUMBER) && call->number == id;
}

static bool is_same_exchange(const struct journal_call *one,
                             const struct journal_call *other)
{
    return is_of(other, one->number) && one->method == other->method &&
           one->from == other->from && one->to == other->to;
}

/* ---- Restarts ------------------------------------------------------------*/

/* The write that holds the same variable once a life has been made; 0: none. */
static uint32_t restored_as(const struct facts *facts, uint32_t life,
                            const struct journal_cell *old)
{
    const struct journal *trace = facts->trace;
    uint32_t end = turn_at(facts, trace->lives.at[life].make)->last_order;
    for (uint32_t i = 1; i < trace->cells.count; i++) {
        const struct journal_cell *cell = &trace->cells.at[i];
        if (cell->life == life && are_namesakes(cell, old)) {
            return journal_write_before(trace, i, end + 1);
        }
    }
    return 0;
}

/* Tell a variable that a turn was the last to change, and that differs after
 * the next restart. True: there is one. */
static bool tell_loss(struct account *account, uint32_t turn)
{
    const struct facts *facts = account->facts;
    uint32_t next = life_after(facts, turn_at(facts, turn)->life);
    for (uint32_t i = 0; i < facts->effects.count && next > 0; i++) {
        uint32_t write = facts->effects.at[i].after;
        const struct journal_cell *cell = cell_of(facts, write);
        if (write_at(facts, write)->turn != turn || cell->last != write ||
            !facts->fields[cell->field].is_state || is_in_node(facts, write)) {
            continue;
        }
        uint32_t restored = restored_as(facts, next, cell);
        char before[VALUE_BYTES], after[VALUE_BYTES];
        if (write_at(facts, restored)->digest !=
                write_at(facts, write)->digest &&
            strcmp(value_of(facts, write, before),
                   value_of(facts, restored, after)) != 0) {
            uint32_t make = facts->trace->lives.at[next].make;
            if (!account_has(account, make)) {
                struct text text = account_turn(
                    account, WENT_WRONG, aim_at_restoring(make, cell->field));
                text_put(&text, "came back with %s = %s (before the crash: %s)",
                         LABEL_OF(facts, write), after, before);
            }
            return true;
        }
    }
    return false;
}

/* The restarts of a server between two calls of the operation. */
static void tell_restart(struct account *account, uint32_t turn)
{
    const struct facts *facts = account->facts;
    uint32_t make = life_of(facts, turn)->make;
    if (make > 0 && !account_has(account, make)) {
        struct text text =
            account_turn(account, CAME_BEFORE,
                         (struct aim){.turn = make, .style = AIM_DATA});
        text_put(&text, "read what it had saved before its crash");
    }
}

/* ---- The calls of one operation ------------------------------------------*/

struct tries {
    uint32_t alike;    /* earlier ones with the same reply and no change */
    uint32_t changing; /* earlier ones that have changed the state */
    bool is_last, has_other_reply;
    bool overtakes;       /* it is answered while an earlier one still waits */
    bool follows_restart; /* of a server that had heard of the operation */
};

static struct tries tries_of(const struct facts *facts, uint32_t number)
{
    const struct journal_call *own = call_at(facts, number);
    uint32_t life = turn_at(facts, own->handler)->life;
    struct tries tries = {.is_last = true};
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        const struct journal_call *call = call_at(facts, i);
        bool is_earlier = call->handler > 0 && call->handler < own->handler;
        tries.follows_restart |= is_earlier && is_of(call, own->number) &&
                                 call->to == own->to &&
                                 turn_at(facts, call->handler)->life != life;
        if (i == number || !is_same_exchange(own, call)) {
            continue;
        }
        tries.is_last &= i < number && !call->has_returned;
        tries.overtakes |=
            is_earlier && own->answered > 0 && !(own->flags & CALL_IS_DIRECT) &&
            turn_at(facts, call->handler)->life == life &&
            (call->answered == 0 || call->answered > own->answered);
        if (is_earlier && tries.alike < TRIES_TOLD) {
            tries.changing += changes_state(facts, call->handler);
            tries.alike += call->reply == own->reply;
            tries.has_other_reply |=
                call->answered > 0 && call->reply != own->reply;
        }
    }
    return tries;
}

static void tell_handler(struct account *account, enum part usual,
                         uint32_t number, struct tries tries)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    bool changes = changes_state(facts, call->handler);
    if (tries.alike > 0 && !changes && !tries.overtakes) {
        return;
    }
    bool is_alive = life_after(facts, turn_at(facts, call->handler)->life) == 0;
    bool hangs = !turn_at(facts, call->handler)->has_exited &&
                 call->answered == 0 && is_alive && call->ended == 0 &&
                 call->at + SILENCE_US < facts->trace->end;
    bool is_repeated =
        tries.overtakes ||
        (changes && tries.changing > 0 && !tries.follows_restart) ||
        (tries.has_other_reply && call->answered > 0);
    /* What a handler has not answered yet, it need not have saved. */
    bool is_lost = call->answered > 0 && tell_loss(account, call->handler);
    bool is_direct = call->flags & CALL_IS_DIRECT;
    bool is_odd =
        (hangs && !is_direct && usual != BACKGROUND) || is_repeated || is_lost;
    enum part part = is_odd ? WENT_WRONG : is_direct ? BACKGROUND : usual;
    if (tries.follows_restart && usual != BACKGROUND) {
        tell_restart(account, call->handler);
    }
    struct text text = tell_answer(account, part, number, NULL);
    if (hangs) {
        text_put(&text, ", and had not returned by %.3f s",
                 (double)facts->trace->end / 1e6);
    } else if (tries.overtakes) {
        text_put(&text,
                 ", while the handler of an earlier copy was still waiting");
    } else if (!is_direct) {
        text_put(&text, ", and ");
        put_effects(&text, account, call->handler);
    }
}

/* What the caller did when a call had ended. */
static void tell_caller(struct account *account, enum part usual,
                        uint32_t number, struct tries tries)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    uint32_t resumer = resumer_of(facts, number);
    bool is_given_up = !call->has_returned && tries.is_last;
    if (call->ended == 0 || resumer == 0 ||
        (!is_given_up &&
         (!call->has_returned || account_has(account, resumer) ||
          !changes_state(facts, resumer)))) {
        return;
    }
    /* A caller that has only just failed may be about to try again. */
    bool is_odd = is_given_up ? usual != BACKGROUND &&
                                    turn_at(facts, resumer)->at + SILENCE_US <
                                        facts->trace->end
                              : tell_loss(account, resumer);
    enum part part =
        is_given_up && usual != BACKGROUND ? CAME_BEFORE : BACKGROUND;
    struct text text = account_turn(account, is_odd ? WENT_WRONG : part,
                                    (struct aim){resumer, .from = call->ended});
    text_put(&text,
             !is_given_up ? "got the reply of server %d to "
             : is_odd     ? "got no reply from server %d to its last "
                          : "got no reply from server %d to ",
             call->to);
    put_request(&text, facts, number);
}

/* A copy of a request has a handler of its own, but no call. */
static void tell_copies(struct account *account, uint32_t number)
{
    const struct facts *facts = account->facts;
    for (uint32_t i = 1; i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->kind == TURN_HANDLER && turn->call == number &&
            i != call_at(facts, number)->handler && changes_state(facts, i)) {
            struct text text =
                account_turn(account, WENT_WRONG, (struct aim){.turn = i});
            text_put(&text, "got another copy of %s, and ",
                     text_at(facts, call_at(facts, number)->request));
            put_effects(&text, account, i);
        }
    }
}

/* The usual steps of other servers than this one are only background. */
static void tell_calls(struct account *account, enum part usual, int64_t id,
                       int server)
{
    const struct facts *facts = account->facts;
    for (uint32_t i = 1;
         i < facts->trace->calls.count && account->item_count < ITEMS_MAX;
         i++) {
        const struct journal_call *call = call_at(facts, i);
        if (!is_of(call, id)) {
            continue;
        }
        struct tries tries = tries_of(facts, i);
        if (call->handler > 0) {
            bool is_there = server == ANY_SERVER || call->to == server;
            tell_handler(account, is_there ? usual : BACKGROUND, i, tries);
            tell_copies(account, i);
        }
        if (call->turn > 0) {
            tell_caller(account, usual, i, tries);
        }
    }
}

/* ---- What an operation has left behind -----------------------------------*/

struct id_field {
    uint32_t numbers, ids; /* added; of them, that of the writer's call */
    bool is_emptied;       /* unlike a highest id, which stays */
    bool is_second; /* such as the id of a first attempt, beside the id */
};

static bool holds_ids(const struct id_field *field)
{
    return field->is_emptied && !field->is_second &&
           2 * field->ids > field->numbers;
}

/* The caller frees the array. */
static struct id_field *id_fields(const struct facts *facts)
{
    struct id_field *fields =
        lab_xcalloc(facts->trace->field_count, sizeof(*fields));
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t number = facts->effects.at[i].after;
        const struct journal_write *write = write_at(facts, number);
        const struct turn *turn = turn_at(facts, write->turn);
        struct id_field *field = &fields[cell_of(facts, number)->field];
        field->is_emptied |= write->digest == 0;
        if (write->digest != 0 && turn->kind == TURN_HANDLER &&
            write_at(facts, facts->effects.at[i].before)->digest == 0) {
            field->numbers++;
            field->ids +=
                write->value.kind != VALUE_TEXT &&
                is_of(call_at(facts, turn->call), (int64_t)write->value.bits);
        }
    }
    for (uint32_t i = 0; i < facts->trace->field_count; i++) {
        for (uint32_t k = 0; k < facts->trace->field_count; k++) {
            fields[i].is_second |= fields[k].numbers == fields[i].numbers &&
                                   fields[k].ids > fields[i].ids;
        }
    }
    return fields;
}

/* Has the test's last call about it ended, by an answer or by a crash? */
static bool is_over(const struct facts *facts, int64_t id)
{
    for (uint32_t i = facts->trace->calls.count; i-- > 1;) {
        const struct journal_call *call = call_at(facts, i);
        if (is_of(call, id) && (call->flags & CALL_IS_DIRECT) &&
            call->handler > 0) {
            return call->ended > 0;
        }
    }
    return false;
}

/* The last write of a variable that has long held the id of an operation that
 * is over: the oldest such id, in a field that is emptied at other times. */
static uint32_t leftover(const struct facts *facts,
                         const struct id_field *fields)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < facts->trace->cells.count; i++) {
        const struct journal_cell *cell = &facts->trace->cells.at[i];
        const struct journal_write *write = write_at(facts, cell->last);
        if (holds_ids(&fields[cell->field]) && write->digest != 0 &&
            life_after(facts, cell->life) == 0 &&
            write->at + SILENCE_US < facts->trace->end &&
            (best == 0 ||
             write->value.bits < write_at(facts, best)->value.bits) &&
            is_over(facts, (int64_t)write->value.bits)) {
            best = cell->last;
        }
    }
    return best;
}

/* A thread that drops an id without a message about it acts on a timer. */
static void tell_timers(struct account *account, const struct id_field *fields,
                        int64_t id)
{
    const struct facts *facts = account->facts;
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        struct effect effect = facts->effects.at[i];
        const struct journal_write *before = write_at(facts, effect.before);
        const struct turn *turn =
            turn_at(facts, write_at(facts, effect.after)->turn);
        if (holds_ids(&fields[cell_of(facts, effect.after)->field]) &&
            before->digest != 0 && (int64_t)before->value.bits == id &&
            turn->kind == TURN_THREAD && turn->life > 0 && turn->call == 0) {
            tell_effect(account, WENT_WRONG, effect, false);
        }
    }
}

/* ---- The account ---------------------------------------------------------*/

static const struct journal_life *life_of_cell(const struct facts *facts,
                                               uint32_t write)
{
    return &facts->trace->lives.at[cell_of(facts, write)->life];
}

void explain_operation(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct subject *subject = &facts->survey->subject;
    OWNED struct id_field *fields = id_fields(facts);
    uint32_t left =
        subject->role == SUBJECT_STUCK_OPERATION ? leftover(facts, fields) : 0;
    int64_t first =
        left > 0 ? (int64_t)write_at(facts, left)->value.bits : subject->number;
    int64_t second = left > 0 ? subject->number : subject->rival;
    struct text heading = account_heading(account);
    text_put(&heading, "what happened to %s %" PRId64, subject->text, first);
    if (left == 0 && second != first) {
        text_put(&heading, " and %s %" PRId64, subject->text, second);
    }
    if (left > 0) {
        text_put(&heading, ", which is still in %s of server %d",
                 LABEL_OF(facts, left), life_of_cell(facts, left)->server);
    }
    text_put(&heading, ":");

    if (left > 0) {
        tell_calls(account, CAME_BEFORE, first,
                   life_of_cell(facts, left)->server);
        if (restores(turn_at(facts, write_at(facts, left)->turn))) {
            tell_effect(account, WENT_WRONG, effect_of(facts, left), false);
        }
    } else {
        /* The rival has been let through, although the subject came first. */
        tell_calls(account, CAME_BEFORE, second, ANY_SERVER);
    }
    tell_timers(account, fields, first);

    if (second != first) {
        tell_calls(account, left > 0 ? BACKGROUND : CAME_BEFORE,
                   left > 0 ? second : first, ANY_SERVER);
        tell_timers(account, fields, second);
    }
}
