/* causes.c - the items that all explanations use: what has led to a turn.
 * Layer: tester/debug/follow. See account.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/follow/account.h"

struct aim aim_at_write(const struct facts *facts, uint32_t write)
{
    return (struct aim){.turn = write_at(facts, write)->turn,
                        .anchor = write_at(facts, write)->order,
                        .is_write = true};
}

static bool supplies_data(const struct account *account, struct aim aim)
{
    OWNED struct excerpt *excerpt = lab_xmalloc(sizeof(*excerpt));
    aim.style = AIM_DATA;
    excerpt_of(excerpt, account->facts, account->sources, aim);
    return excerpt->count > 0 && excerpt->at[0].bearing == SUPPLIES_DATA;
}

struct aim aim_at_sending(struct account *account, uint32_t number)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    uint32_t asker = asker_of(facts, number);
    struct aim own = {call->turn, .anchor = call->order,
                      .message = text_at(facts, call->request)};
    if (asker == 0) {
        return own;
    }

    account_wants(account, call->turn);
    return supplies_data(account, own)
               ? own
               : (struct aim){asker,
                              .anchor = turn_at(facts, call->turn)->spawned,
                              .message = own.message};
}

struct text account_sending(struct account *account, enum part part,
                            struct aim aim, uint32_t call)
{
    bool is_own = aim.turn == call_at(account->facts, call)->turn;
    struct text text = account_turn(account, part, aim);
    text_put(&text, "%ssent ", is_own ? "" : "started a thread that ");
    return text;
}

/* A thread that repeats a request has built it before its first try. */
static uint32_t first_try(const struct facts *facts, uint32_t number)
{
    const struct journal_call *last = call_at(facts, number);
    for (uint32_t i = number; last->turn > 0 && i-- > 1;) {
        const struct journal_call *call = call_at(facts, i);
        uint32_t turn = call_at(facts, number)->turn;
        while (turn > call->turn) {
            turn = turn_at(facts, turn)->previous;
        }
        if (turn == 0 || turn != call->turn) {
            continue;
        }
        if (call->method != last->method || call->digest != last->digest ||
            call->to != last->to) {
            break;
        }
        number = i;
    }
    return number;
}

struct aim aim_at_restoring(uint32_t turn, uint32_t field)
{
    return (struct aim){.turn = turn, .style = AIM_DATA, .field = field};
}

/* The order of an entry's last change of a key or value; 0: it made none.
 * What follows that decides whom it wakes. */
static uint32_t executed_at(const struct facts *facts, uint32_t entry)
{
    uint32_t order = 0;
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t write = facts->effects.at[i].after;
        const struct field_facts *field =
            &facts->fields[cell_of(facts, write)->field];
        if (write_at(facts, write)->turn == entry && field->is_replicated &&
            field->is_state &&
            (write_at(facts, write)->flags & WRITE_IS_BYTES)) {
            order = write_at(facts, write)->order;
        }
    }
    return order > 0 ? order + 2 : 0; /* behind the move that has found it */
}

struct text tell_answer(struct account *account, enum part part,
                        uint32_t number, const char *what)
{
    const struct facts *facts = account->facts;
    const struct journal_call *call = call_at(facts, number);
    uint32_t entry = entry_at_index(facts, call->handler);
    bool is_own = entry > 0 && worker_of(facts, number) == entry;
    bool is_open = call->answered == 0;
    struct aim aim = {.turn = call->handler,
                      .anchor = is_open ? UINT32_MAX : 0};
    struct text text;
    bool is_quoted = !what;
    what = what ? what : text_at(facts, call->request);
    if (is_own && !is_open && !account_has(account, entry)) {
        if (part == WENT_WRONG) {
            text = account_turn(account, BACKGROUND, aim);
            text_put(&text, "waited for entry %" PRIu64,
                     turn_at(facts, entry)->index);
        }
        text = account_turn(account, part,
                            (struct aim){entry, .is_execution = true});
        text_put(&text, "reached %s; the reply was %s", what,
                 text_at(facts, call->reply));
        return text;
    }
    if (turn_at(facts, entry)->origin > 0 && !account_has(account, entry) &&
        (is_open || turn_at(facts, entry)->order < call->answered)) {
        text = account_turn(
            account, part,
            (struct aim){entry, .from = executed_at(facts, entry)});
        text_put(&text, is_own ? "reached the command for which its handler "
                                 "was waiting"
                               : "found another command there than the one for "
                                 "which its handler was waiting");
    }

    /* A Raft fills in all replies alike, and a change matters more than its
     * reply. */
    bool only_replies =
        !is_open && !facts->is_of_raft &&
        (facts->has_log || !changes_state(facts, call->handler));
    aim.message = only_replies ? text_at(facts, call->reply) : NULL;
    text = account_turn(account, is_own && !is_open ? BACKGROUND : part, aim);

    /* A record after "answered" would be taken for the reply. */
    text_put(&text, "%s %s", is_open || is_quoted ? "got" : "answered", what);
    if (!is_open) {
        text_put(&text, " %s %s", is_quoted ? "and answered" : "with",
                 text_at(facts, call->reply));
    }
    return text;
}

struct text tell_turn(struct account *account, enum part part, struct aim aim)
{
    uint32_t number = aim.turn;
    const struct facts *facts = account->facts;
    const struct turn *turn = turn_at(facts, number);
    const struct journal_call *call = call_at(facts, turn->call);
    if (number == 0 || account_has(account, number)) {
        return account_nothing(account);
    }
    struct text text = account_turn(account, part, aim);
    if (turn->call > 0 && turn->kind == TURN_HANDLER) {
        text_put(&text, "got %s, ", text_at(facts, call->request));
        if (call->handler == number && call->answered > 0) {
            text_put(&text, "answered %s, ", text_at(facts, call->reply));
        }
    } else if (turn->call > 0) {
        text_put(&text, "got %s from server %d for its %s, ",
                 call->has_returned ? text_at(facts, call->reply) : "no reply",
                 call->to, text_at(facts, call->method));
    }
    text_put(&text, "%s", turn->call > 0 ? "and " : "");
    put_effects(&text, account, number);
    return text;
}

struct text tell_change(struct account *account, enum part part,
                        struct effect effect)
{
    const struct facts *facts = account->facts;
    struct aim aim = aim_at_write(facts, effect.after);
    aim.style = AIM_GUARDS;

    const struct turn *turn = turn_at(facts, aim.turn);
    const struct journal_call *call = call_at(facts, turn->call);
    struct text text = account_turn(account, part, aim);

    text_put(&text, "changed ");
    put_change(&text, account, effect);
    if (handles_reply(turn)) {
        text_put(&text, " after it got %s for its %s of %.3f s",
                 call->has_returned ? text_at(facts, call->reply) : "no reply",
                 text_at(facts, call->method), (double)call->at / 1e6);
    } else if (turn->kind == TURN_HANDLER && turn->call > 0) {
        text_put(&text, " after it got %s", text_at(facts, call->request));
    }
    return text;
}

struct text tell_sending(struct account *account, enum part part, uint32_t call)
{
    const struct facts *facts = account->facts;
    uint32_t first = first_try(facts, call);
    struct aim aim = aim_at_sending(account, first);
    aim.style = AIM_DATA;
    if (aim.turn == 0 || account_has(account, aim.turn)) {
        return account_nothing(account);
    }

    struct text text = account_sending(account, part, aim, first);
    put_request(&text, facts, call);
    text_put(&text, " to ");
    put_host(&text, facts, call_at(facts, call)->to);
    return text;
}

void tell_origin(struct account *account, enum part part, uint32_t number)
{
    const struct facts *facts = account->facts;
    uint32_t starter = starter_of(facts, number),
             cause = cause_of(facts, number);
    uint32_t partner = partner_of(facts, number);
    const struct turn *start = turn_at(facts, starter);
    struct text text;
    if (starter > 0 && starter != number && !account_has(account, starter)) {
        text = account_turn(
            account,
            start->kind == TURN_HANDLER || partner > 0 ? BACKGROUND : part,
            (struct aim){.turn = starter,
                         .style = AIM_GUARDS,
                         .anchor = start->started.order,
                         .word = "raft_start"});
        text_put(&text, "submitted entry %" PRIu64,
                 turn_at(facts, number)->index);
    }
    if (partner == 0 || account_has(account, partner) ||
        (facts->has_groups && life_of(facts, partner)->gid == 0)) {
        return;
    }
    if (start->kind != TURN_HANDLER) {
        tell_answer(account, part, cause, NULL);
    } else {
        tell_sending(account, part, cause);
    }
}

struct text tell_snapshot(struct account *account, enum part part,
                          uint32_t maker, uint32_t field)
{
    const struct facts *facts = account->facts;
    const struct turn *turn = turn_at(facts, maker);
    struct aim aim = {.turn = maker,
                      .style = AIM_DATA,
                      .anchor = turn->snapshot.order,
                      .word = "raft_snapshot",
                      .field = field};
    struct text text = account_turn(account, part, aim);
    text_put(&text, "made a snapshot for index %" PRIu64, turn->snapshot.index);
    return text;
}

void tell_changed_request(struct account *account, const struct clerk_op *op,
                          uint32_t first, uint32_t second)
{
    const struct facts *facts = account->facts;
    const struct journal_call *one =
        call_at(facts, first < second ? first : second);
    const struct journal_call *other =
        call_at(facts, first < second ? second : first);
    if (!is_request_of(facts, first, op) || !is_request_of(facts, second, op) ||
        one->request == other->request) {
        return;
    }

    /* The clerk made the change after its last try with an earlier form, or
     * else just before this one. */
    uint32_t before = first < second ? second : first;
    while (!is_request_of(facts, before, op) ||
           call_at(facts, before)->request == other->request) {
        before--;
    }

    struct aim aim = {resumer_of(facts, before), AIM_DATA,
                      .message = text_at(facts, other->request)};
    account_wants(account, aim.turn);
    aim.turn = supplies_data(account, aim) ? aim.turn : other->turn;

    struct text text =
        account_item(account, WENT_WRONG, other->order, other->at, aim);
    put_host(&text, facts, op->host);
    text_put(&text, " sent %s, but retried with %s; both were executed",
             text_at(facts, one->request), text_at(facts, other->request));
}

void tell_last_reply(struct account *account, enum part part,
                     const struct clerk_op *op)
{
    const struct facts *facts = account->facts;
    uint32_t last = last_request(facts, op, false);
    uint32_t turn = resumer_of(facts, last);
    if (turn > 0 && op->returned != NEVER) {
        struct text text =
            account_turn(account, part, (struct aim){.turn = turn});
        text_put(&text, "got %s reply to its last request for %s, and returned",
                 call_at(facts, last)->has_returned ? "a" : "no", op->text);
    }
}

void tell_early_snapshot(struct account *account, uint32_t number)
{
    const struct turn *turn = turn_at(account->facts, number);
    struct text text = account_turn(account, WENT_WRONG,
                                    (struct aim){.turn = number,
                                                 .anchor = turn->snapshot.order,
                                                 .word = "raft_snapshot"});
    text_put(&text,
             "made the snapshot for index %" PRIu64 " before it executed that "
             "entry, so the snapshot lacks the entry's write",
             turn->snapshot.index);
}

/* Is it a change of state, about the subject, that no item has told yet? */
static bool is_new_input(const struct account *account, uint32_t write)
{
    const struct facts *facts = account->facts;
    const struct field_facts *field =
        &facts->fields[cell_of(facts, write)->field];
    uint32_t turn = write_at(facts, write)->turn;
    const struct turn *writer = turn_at(facts, turn);

    bool is_about = facts->survey->subject.kind != SUBJECT_NUMBER ||
                    (call_at(facts, writer->call)->flags & CALL_IS_ABOUT);
    bool is_initial =
        turn == 0 || (writer->kind == TURN_MAKE && writer->origin == 0);
    /* A Raft that is stuck may undo and redo a change in each round. */
    bool recurs = account->inquiry->kind == INTO_STALL &&
                  is_recent(facts, write_at(facts, write)->at);
    /* A deadline or a counter may be what keeps a leader from acting. */
    bool is_of_leader = account->inquiry->kind == INTO_ELECTION ||
                        account->inquiry->kind == INTO_REFUSAL;
    return is_about && !is_initial && !recurs &&
           (field->is_state || (is_of_leader && field->is_routine)) &&
           (!facts->has_log || field->is_replicated) &&
           !account_has(account, turn) && effect_of(facts, write).after > 0;
}

/* The effect behind what a turn's last decision has read; or the latest behind
 * anything that it has read. */
static struct effect last_input(const struct account *account,
                                const struct excerpt *excerpt, bool takes_all)
{
    const struct facts *facts = account->facts;
    uint32_t latest = 0;

    for (size_t i = 0; i < excerpt->count && (takes_all || latest == 0); i++) {
        const struct quote *quote = &excerpt->at[i];
        bool counts = takes_all || (quote->bearing < RAN_BESIDE &&
                                    statement_decides(&quote->statement));
        for (size_t k = 0; counts && k < QUOTE_LOADS; k++) {
            if (quote->loads[k] > latest &&
                is_new_input(account, quote->loads[k])) {
                latest = quote->loads[k];
            }
        }
    }
    return effect_of(facts, latest);
}

/* The last effect on a variable of the same name by a turn that restores
 * nothing, before an order: in the same group, or else in another. */
static struct effect same_name(const struct facts *facts, uint32_t write,
                               uint32_t order, bool in_group)
{
    int group = life_of(facts, write_at(facts, write)->turn)->group;
    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t other = facts->effects.at[i].after;
        uint32_t turn = write_at(facts, other)->turn;
        if (are_namesakes(cell_of(facts, other), cell_of(facts, write)) &&
            write_at(facts, other)->order < order && turn > 0 &&
            !restores(turn_at(facts, turn)) &&
            (life_of(facts, turn)->group == group) == in_group) {
            return facts->effects.at[i];
        }
    }
    return (struct effect){0, 0};
}

void tell_effect(struct account *account, enum part part, struct effect effect,
                 bool with_origin)
{
    const struct facts *facts = account->facts;
    uint32_t writer = write_at(facts, effect.after)->turn;
    bool is_restored = restores(turn_at(facts, writer));
    if (effect.after == 0 || account_has(account, writer)) {
        return;
    }
    struct text text = account_turn(
        account, part,
        is_restored
            ? aim_at_restoring(writer, cell_of(facts, effect.after)->field)
            : aim_at_write(facts, effect.after));
    text_put(&text, is_restored ? "restored " : "changed ");
    put_change(&text, account, effect);
    if (with_origin && !is_restored &&
        life_of(facts, partner_of(facts, writer))->role ==
            life_of(facts, writer)->role) {
        tell_origin(account, part, writer);
    }
}

uint32_t tell_inputs(struct account *account, enum part part, uint32_t turn,
                     size_t most)
{
    const struct facts *facts = account->facts;
    uint32_t field = 0;

    OWNED struct excerpt *excerpt = lab_xmalloc(sizeof(*excerpt));
    account_wants(account, turn);
    bool hangs = turn_at(facts, turn)->kind == TURN_HANDLER &&
                 call_at(facts, turn_at(facts, turn)->call)->answered == 0;
    excerpt_of(excerpt, facts, account->sources,
               (struct aim){turn, .anchor = hangs ? UINT32_MAX : 0,
                            .peer = account->peer});
    for (size_t i = 0; i < most; i++) {
        struct effect effect = last_input(account, excerpt, part == WENT_WRONG);
        if (effect.after == 0) {
            break;
        }
        uint32_t input = effect.after;
        field = i == 0 ? cell_of(facts, effect.after)->field : field;
        const struct journal_write *write = write_at(facts, effect.after);
        struct effect first =
            same_name(facts, effect.after, write->order, true);

        /* A restart that has kept the value is not where it comes from. */
        if (restores(turn_at(facts, write->turn)) && first.after > 0 &&
            write_at(facts, first.after)->digest == write->digest) {
            effect = first;
        }
        size_t next = account->item_count;
        tell_effect(account, i == 0 || part == WENT_WRONG ? part : BACKGROUND,
                    effect, most == 1 && !facts->is_of_raft);
        if (next < account->item_count) {
            account->items[next].input = input;
        }

        /* A group may wait for a shard that another has given up. */
        if (i == 0 && facts->has_groups &&
            facts->survey->question == ASKS_STALL &&
            strchr(LABEL_OF(facts, effect.after), '[')) {
            tell_effect(account, part,
                        same_name(facts, effect.after, UINT32_MAX, false),
                        true);
        }
    }
    return field;
}
