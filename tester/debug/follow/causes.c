/* causes.c - the items that all explanations use: what has led to a turn.
 * Layer: tester/debug/follow. See account.h. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "tester/debug/follow/account.h"

struct aim aim_at_write(const struct facts *facts, uint32_t write)
{
    return (struct aim){.turn = write_at(facts, write)->turn,
                        .anchor = write_at(facts, write)->order};
}

struct aim aim_at_sending(const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number);
    const struct turn *sender = turn_at(facts, call->turn);
    const struct turn *creator = turn_at(facts, sender->origin);
    bool is_messenger = sender->kind == TURN_THREAD && sender->spawned > 0 &&
                        !sender->has_writes && creator->kind != TURN_MAKE &&
                        creator->breadth > sender->breadth;
    return (struct aim){is_messenger ? sender->origin : call->turn,
                        .anchor = is_messenger ? sender->spawned : call->order,
                        .message = text_at(facts, call->request)};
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

struct text tell_answer(struct account *account, enum weight weight,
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
    what = what ? what : text_at(facts, call->request);
    if (is_own && !is_open && !account_has(account, entry)) {
        if (weight == DECISIVE) {
            text = account_turn(account, ASIDE, aim);
            text_put(&text, "waited for entry %" PRIu64,
                     turn_at(facts, entry)->index);
        }
        text = account_turn(account, weight, (struct aim){.turn = entry});
        text_put(&text, "executed %s; the reply was %s", what,
                 text_at(facts, call->reply));
        return text;
    }
    if (turn_at(facts, entry)->origin > 0 && !account_has(account, entry) &&
        (is_open || turn_at(facts, entry)->order < call->answered)) {
        text = account_turn(
            account, weight,
            (struct aim){entry, .from = executed_at(facts, entry)});
        text_put(&text, is_own ? "reached the command for which its handler "
                                 "was waiting"
                               : "found another command there than the one for "
                                 "which its handler was waiting");
    }
    text = account_turn(account, is_own && !is_open ? ASIDE : weight, aim);
    text_put(&text, "%s %s", is_open ? "got" : "answered", what);
    if (!is_open) {
        text_put(&text, " with %s", text_at(facts, call->reply));
    }
    return text;
}

void tell_turn(struct account *account, enum weight weight, struct aim aim)
{
    uint32_t number = aim.turn;
    const struct facts *facts = account->facts;
    const struct turn *turn = turn_at(facts, number);
    const struct journal_call *call = call_at(facts, turn->call);
    if (number == 0 || account_has(account, number)) {
        return;
    }
    struct text text = account_turn(account, weight, aim);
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
    put_effects(&text, facts, number);
}

void tell_sending(struct account *account, enum weight weight, uint32_t call)
{
    const struct facts *facts = account->facts;
    struct aim aim = aim_at_sending(facts, first_try(facts, call));
    aim.style = AIM_DATA;
    if (aim.turn > 0 && !account_has(account, aim.turn)) {
        struct text text = account_turn(account, weight, aim);
        text_put(&text, "sent ");
        put_request(&text, facts, call);
        text_put(&text, " to server %d", call_at(facts, call)->to);
    }
}

/* The name of a turn's thread, without that of its server. */
static const char *function_of(const struct facts *facts, uint32_t turn)
{
    const char *name = text_at(facts, turn_at(facts, turn)->thread);
    return name + strcspn(name, "/");
}

void tell_recent(struct account *account, enum weight weight, int server,
                 bool with_handlers, size_t most)
{
    const struct facts *facts = account->facts;
    size_t first = account->item_count;
    for (size_t count = 0; count < most; count++) {
        uint32_t best = 0;
        for (uint32_t i = facts->trace->turns.count;
             i-- > 1 && is_recent(facts, turn_at(facts, i)->at);) {
            const struct turn *turn = turn_at(facts, i);
            bool is_better = turn->breadth > turn_at(facts, best)->breadth &&
                             (turn->kind == TURN_THREAD || with_handlers) &&
                             turn->life > 0 &&
                             (server < 0 || turn->host == server) &&
                             !account_has(account, i);
            for (size_t k = facts->is_of_raft ? 0 : first;
                 is_better && k < account->item_count; k++) {
                is_better =
                    strcmp(function_of(facts, account->items[k].aim.turn),
                           function_of(facts, i)) != 0;
            }
            best = is_better ? i : best;
        }
        if (best == 0) {
            return;
        }
        /* What a Raft makes of a reply decides whether anything advances. */
        bool has_reply =
            facts->is_of_raft && handles_reply(turn_at(facts, best));
        tell_turn(account,
                  has_reply ? (first == 0 ? DECISIVE : PROMOTED) : weight,
                  (struct aim){.turn = best});
        account_needs_code(account, !has_reply);
    }
}

void tell_origin(struct account *account, enum weight weight, uint32_t number)
{
    const struct facts *facts = account->facts;
    uint32_t starter = starter_of(facts, number),
             cause = cause_of(facts, number);
    uint32_t partner = partner_of(facts, number);
    const struct turn *start = turn_at(facts, starter);
    struct text text;
    if (starter > 0 && starter != number && !account_has(account, starter)) {
        text = account_turn(account,
                            start->kind == TURN_HANDLER || partner > 0 ? ASIDE
                                                                       : weight,
                            (struct aim){.turn = starter,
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
        tell_answer(account, weight, cause, NULL);
    } else {
        tell_sending(account, weight, cause);
    }
}

struct text tell_snapshot(struct account *account, enum weight weight,
                          uint32_t restorer, uint32_t field)
{
    const struct facts *facts = account->facts;
    uint32_t maker = turn_at(facts, restorer)->origin;
    const struct turn *turn = turn_at(facts, maker);
    struct aim aim = {.turn = maker,
                      .style = AIM_DATA,
                      .anchor = turn->snapshot.order,
                      .word = "raft_snapshot",
                      .field = field};
    struct text text = account_turn(account, weight, aim);
    text_put(&text, "made a snapshot for index %" PRIu64, turn->snapshot.index);
    return text;
}

void tell_changed_request(struct account *account, const struct clerk_op *op)
{
    const struct facts *facts = account->facts;
    uint32_t first = 0;
    for (uint32_t i = 1; i < facts->trace->calls.count; i++) {
        if (!is_request_of(facts, i, op)) {
            continue;
        }
        const struct journal_call *call = call_at(facts, i);
        first = first > 0 ? first : i;
        if (call->method == call_at(facts, first)->method &&
            call->request != call_at(facts, first)->request) {
            struct aim aim = aim_at_sending(facts, i);
            aim.style = AIM_DATA;
            struct text text = account_turn(account, DECISIVE, aim);
            text_put(&text, "first sent %s, but retried with %s",
                     text_at(facts, call_at(facts, first)->request),
                     text_at(facts, call->request));
            return;
        }
    }
}

void tell_last_reply(struct account *account, enum weight weight,
                     const struct clerk_op *op)
{
    const struct facts *facts = account->facts;
    uint32_t last = last_request(facts, op, false);
    uint32_t turn = resumer_of(facts, last);
    if (turn > 0 && op->returned != NEVER) {
        struct text text =
            account_turn(account, weight, (struct aim){.turn = turn});
        text_put(&text, "got %s reply to its last request for %s, and returned",
                 call_at(facts, last)->has_returned ? "a" : "no", op->text);
    }
}

/* The last turn of a life that has taken state from a server of its own kind,
 * and not for a clerk. One that has changed the store counts first. */
static uint32_t last_transfer(const struct account *account, uint32_t life,
                              uint32_t before)
{
    const struct facts *facts = account->facts;
    uint32_t tried = 0, found = 0;
    bool is_transfer = false;
    for (uint32_t i = facts->effects.count; i-- > 0;) {
        uint32_t number = facts->effects.at[i].after;
        const struct journal_write *write = write_at(facts, number);
        const struct journal_cell *cell = cell_of(facts, number);
        if (write->at < facts->survey->write.called) {
            break;
        }
        if (cell->life != life || write->order > before ||
            !facts->fields[cell->field].is_state) {
            continue;
        }
        if (write->turn != tried) {
            uint32_t partner = partner_of(facts, write->turn);
            tried = write->turn;
            is_transfer =
                partner > 0 &&
                life_of(facts, partner)->role == life_of(facts, tried)->role &&
                call_at(facts, cause_of(facts, partner))->from < facts->servers;
        }
        if (is_transfer && cell->field == account->store_field) {
            return number;
        }
        found = found == 0 && is_transfer ? number : found;
    }
    return found;
}

void tell_transfer(struct account *account, enum weight weight, uint32_t life,
                   uint32_t before)
{
    const struct facts *facts = account->facts;
    uint32_t turn = write_at(facts, last_transfer(account, life, before))->turn;
    if (turn > 0 && !account_has(account, turn)) {
        struct text text = account_turn(account, weight,
                                        (struct aim){turn, .style = AIM_DATA});
        text_put(&text, "took state from server %d, and ",
                 turn_at(facts, partner_of(facts, turn))->host);
        put_effects(&text, facts, turn);
        tell_origin(account, PROMOTED, turn);
    }
}

void tell_early_snapshot(struct account *account, uint32_t number)
{
    const struct turn *turn = turn_at(account->facts, number);
    struct text text = account_turn(account, DECISIVE,
                                    (struct aim){.turn = number,
                                                 .anchor = turn->snapshot.order,
                                                 .word = "raft_snapshot"});
    text_put(&text,
             "made the snapshot for index %" PRIu64 " before it executed that "
             "entry, so the snapshot lacks the entry's write",
             turn->snapshot.index);
}

/* The effect behind what the best of a turn's decisions has read; or the latest
 * behind anything that it has read. */
static struct effect last_input(const struct account *account,
                                const struct excerpt *excerpt, bool takes_all)
{
    const struct facts *facts = account->facts;
    uint32_t best = 0;
    int most = 0;
    for (size_t i = 0; i < excerpt->count * QUOTE_LOADS; i++) {
        const struct quote *quote = &excerpt->at[i / QUOTE_LOADS];
        uint32_t number = quote->loads[i % QUOTE_LOADS];
        const struct journal_write *write = write_at(facts, number);
        const struct turn *writer = turn_at(facts, write->turn);
        const struct field_facts *field =
            &facts->fields[cell_of(facts, number)->field];
        int score = takes_all ? 0 : quote->score;
        bool is_about = facts->survey->subject.kind != SUBJECT_NUMBER ||
                        (call_at(facts, writer->call)->flags & CALL_IS_ABOUT);
        if ((score > most || (score == most && number > best)) && is_about &&
            write->turn > 0 &&
            (takes_all || (quote->score >= SCORE_LEAST &&
                           quote->statement.kind > STATEMENT_LOOP)) &&
            field->is_state && (!facts->has_log || field->is_replicated) &&
            !account_has(account, write->turn) &&
            (writer->kind != TURN_MAKE || writer->origin > 0) &&
            effect_of(facts, number).after > 0) {
            best = number;
            most = score;
        }
    }
    return effect_of(facts, best);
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

void tell_effect(struct account *account, enum weight weight,
                 struct effect effect, bool with_origin)
{
    const struct facts *facts = account->facts;
    uint32_t writer = write_at(facts, effect.after)->turn;
    bool is_restored = restores(turn_at(facts, writer));
    if (effect.after == 0 || account_has(account, writer)) {
        return;
    }
    struct text text = account_turn(
        account, weight,
        is_restored
            ? aim_at_restoring(writer, cell_of(facts, effect.after)->field)
            : aim_at_write(facts, effect.after));
    text_put(&text, is_restored ? "restored " : "changed ");
    put_effect(&text, facts, effect);
    if (with_origin && !is_restored &&
        life_of(facts, partner_of(facts, writer))->role ==
            life_of(facts, writer)->role) {
        tell_origin(account, weight, writer);
    }
}

void tell_inputs(struct account *account, enum weight weight, uint32_t turn,
                 size_t most)
{
    const struct facts *facts = account->facts;

    struct excerpt *excerpt = lab_xmalloc(sizeof(*excerpt));
    account_wants(account, turn);
    bool hangs = turn_at(facts, turn)->kind == TURN_HANDLER &&
                 call_at(facts, turn_at(facts, turn)->call)->answered == 0;
    excerpt_of(excerpt, facts, account->sources,
               (struct aim){turn, .anchor = hangs ? UINT32_MAX : 0});
    for (size_t i = 0; i < most; i++) {
        struct effect effect = last_input(account, excerpt, weight == DECISIVE);
        if (effect.after == 0) {
            break;
        }
        const struct journal_write *write = write_at(facts, effect.after);
        struct effect first =
            same_name(facts, effect.after, write->order, true);

        /* A restart that has kept the value is not where it comes from. */
        if (restores(turn_at(facts, write->turn)) && first.after > 0 &&
            write_at(facts, first.after)->digest == write->digest) {
            effect = first;
        }
        tell_effect(account, i == 0 || weight == DECISIVE ? weight : ASIDE,
                    effect, most == 1 && !facts->is_of_raft);
        /* A group may wait for a shard that another has given up. */
        if (i == 0 && facts->has_groups &&
            facts->survey->question == ASKS_STALL &&
            strchr(LABEL_OF(facts, effect.after), '[')) {
            tell_effect(account, weight,
                        same_name(facts, effect.after, UINT32_MAX, false),
                        true);
        }
    }
    free(excerpt);
}
