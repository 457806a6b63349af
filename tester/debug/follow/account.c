/* account.c - sentences about turns, each with the code that it quotes.
 * Layer: tester/debug/follow. See account.h. */
#include "tester/debug/follow/account.h"

#include <inttypes.h>

#include "base/assert.h"
#include "tester/debug/follow/changes.h"

static struct text text_in(char sentence[SENTENCE_BYTES])
{
    sentence[0] = '\0';
    return (struct text){sentence, sentence + SENTENCE_BYTES};
}

struct text account_heading(struct account *account)
{
    return text_in(account->heading);
}

void account_wants(struct account *account, uint32_t turn)
{
    struct focus *wanted = account->wanted;
    size_t i = 0;
    while (i < wanted->count && wanted->turns[i] != turn) {
        i++;
    }
    if (turn > 0 && i == wanted->count && i < FOCUS_MAX) {
        wanted->turns[wanted->count++] = turn;
    }
}

struct text account_nothing(struct account *account)
{
    account->spare = (struct draft_item){.sentence = ""};
    account->latest = &account->spare;
    return text_in(account->spare.sentence);
}

struct text account_item(struct account *account, enum part part,
                         uint32_t order, uint64_t at, struct aim aim)
{
    enum { KEPT_FREE = 8 }; /* for each earlier part */
    if (account->item_count + (size_t)part * KEPT_FREE >= ITEMS_MAX) {
        return account_nothing(account);
    }

    account->latest = &account->items[account->item_count++];
    *account->latest = (struct draft_item){
        part, order, at, part == BACKGROUND, aim, .sentence = ""};
    account_wants(account, aim.turn);
    return text_in(account->latest->sentence);
}

void account_needs_code(struct account *account, bool yes)
{
    LAB_ASSERT(account->latest);
    account->latest->needs_code = yes;
}

bool account_has(const struct account *account, uint32_t turn)
{
    for (size_t i = 0; i < account->item_count; i++) {
        if (account->items[i].aim.turn == turn) {
            return true;
        }
    }
    return false;
}

void account_keeps(struct account *account, uint32_t write)
{
    struct draft_item *item = account->latest;
    LAB_ASSERT(item && item->changes[CHANGES_NAMED - 1] == 0);

    item->changes[item->changes[0] != 0] = write;
    if (item != &account->spare) {
        account_wants(account, write_at(account->facts, write)->turn);
    }
}

static void quote_item(const struct account *account,
                       const struct draft_item *draft, struct excerpt *excerpt)
{
    excerpt_of(excerpt, account->facts, account->sources, draft->aim);
    if (draft->read_end > 0) {
        rank_for_read(excerpt, account, draft);
    }

    for (size_t i = 0; i < CHANGES_NAMED; i++) {
        struct quote *quote = quote_of_change(
            excerpt, account->facts, account->sources, draft->changes[i]);
        if (quote) {
            quote->makes_change[i] = true;
        }
    }
    excerpt_sort(excerpt);
}

static struct told_turn told_turn_of(const struct facts *facts, uint32_t number)
{
    if (number == 0) {
        return (struct told_turn){.end = 0};
    }

    const struct turn *turn = turn_at(facts, number);
    const struct journal_call *call = call_at(facts, turn->call);
    bool serves = turn->kind == TURN_HANDLER;
    return (struct told_turn){
        .begin = turn->at,
        .end = turn->until,
        .has_message = turn->call > 0 && (serves || call->has_returned),
        .is_reply = !serves,
        .from = call->from,
        .to = call->to,
        .sent = call->at,
    };
}

void account_quote(const struct account *account, struct explanation *to)
{
    memcpy(to->heading, account->heading, sizeof(to->heading));
    to->item_count = 0;

    for (enum part part = WENT_WRONG; part < PARTS; part++) {
        for (size_t i = 0; i < account->item_count; i++) {
            const struct draft_item *draft = &account->items[i];
            if (draft->part != part) {
                continue;
            }

            struct item *item = &to->items[to->item_count++];
            item->part = part;
            item->order = draft->order;
            item->has_time = draft->at != NEVER;
            item->at = item->has_time ? draft->at : 0;
            item->turn = told_turn_of(account->facts, draft->aim.turn);
            item->needs_code = draft->needs_code;
            item->is_of_read = draft->read_end > 0;
            item->input = draft->input;
            memcpy(item->sentence, draft->sentence, sizeof(item->sentence));
            item->second_change = draft->second_change;
            quote_item(account, draft, &item->excerpt);
            excerpt_of(&item->whole_turn, account->facts, account->sources,
                       (struct aim){draft->aim.turn, .peer = draft->aim.peer,
                                    .has_all_values = true});
        }
    }
    LAB_ASSERT(to->item_count == account->item_count);
}

/* ---- Phrases -------------------------------------------------------------*/

void put_host(struct text *to, const struct facts *facts, int host)
{
    if (host < 0) {
        text_put(to, "the test");
    } else if (host < facts->servers) {
        text_put(to, "server %d", host);
    } else {
        int clerk = host - facts->servers;
        bool controls =
            clerk < SURVEY_CLERKS && facts->survey->is_controller[clerk];
        text_put(to, controls ? "clerk %d (a controller)" : "clerk %d", clerk);
    }
}

void put_request(struct text *to, const struct facts *facts, uint32_t number)
{
    const struct journal_call *call = call_at(facts, number);
    const char *request = text_at(facts, call->request);
    bool is_empty = strcmp(request, "{}") == 0;
    text_put(to, "%s%s%s", text_at(facts, call->method), is_empty ? "" : " ",
             is_empty ? "" : request);
}

/* When a write, a request or a reply of a turn happened; else its beginning. */
static uint64_t time_of(const struct facts *facts, struct aim aim)
{
    const struct journal *trace = facts->trace;
    for (uint32_t i = 1; aim.anchor > 0 && i < trace->writes.count; i++) {
        if (write_at(facts, i)->order == aim.anchor) {
            return write_at(facts, i)->at;
        }
    }
    for (uint32_t i = 1; aim.anchor > 0 && i < trace->calls.count; i++) {
        if (call_at(facts, i)->order == aim.anchor) {
            return call_at(facts, i)->at;
        }
    }
    for (uint32_t i = 1; aim.anchor > 0 && i < trace->saves.count; i++) {
        if (trace->saves.at[i].order == aim.anchor) {
            return trace->saves.at[i].at;
        }
    }
    return turn_at(facts, aim.turn)->at;
}

struct text account_turn(struct account *account, enum part part,
                         struct aim aim)
{
    const struct facts *facts = account->facts;
    const struct turn *turn = turn_at(facts, aim.turn);
    const char *thread = strchr(text_at(facts, turn->thread), '/');
    const struct journal_call *call = call_at(facts, turn->call);
    /* A whole handler stands at its reply, after any entry for which it waits.
     */
    bool is_whole = turn->kind == TURN_HANDLER && aim.anchor == 0 &&
                    call->handler == aim.turn && call->answered > 0;
    uint64_t at = is_whole ? call->answered_at : time_of(facts, aim);
    struct text text = account_item(account, part,
                                    is_whole        ? call->answered
                                    : at > turn->at ? aim.anchor
                                                    : turn->order,
                                    at, aim);
    if (turn->host < 0) {
        text_put(&text, "a clerk");
    } else {
        put_host(&text, facts, turn->host);
    }
    if (life_of(facts, aim.turn)->gid > 0) {
        text_put(&text, " of group %d", life_of(facts, aim.turn)->gid);
    }
    if (turn->kind == TURN_ENTRY || turn->kind == TURN_SNAPSHOT) {
        text_put(&text, ", %s %" PRIu64 ",",
                 turn->kind == TURN_ENTRY ? "applying entry" : "given snapshot",
                 turn->index);
    } else if (turn->kind == TURN_HANDLER && turn->call > 0) {
        text_put(&text, ", handling %s from ", text_at(facts, call->method));
        put_host(&text, facts, call->from);
        text_put(&text, ",");
    } else if (turn->kind == TURN_MAKE) {
        text_put(&text, ", while starting,");
    } else if (turn->life > 0 && thread && strcmp(thread, "/thread") != 0) {
        text_put(&text, ", in %s(),", thread + 1);
    }
    text_put(&text, " ");
    return text;
}

void put_change(struct text *to, struct account *account, struct effect effect)
{
    const struct facts *facts = account->facts;
    char before[VALUE_BYTES], after[VALUE_BYTES];
    account_keeps(account, effect.after);

    value_of(facts, effect.before, before);
    value_of(facts, effect.after, after);
    text_put(to, "%s", LABEL_OF(facts, effect.after));
    if (strcmp(before, after) == 0 || ((write_at(facts, effect.after)->flags |
                                        write_at(facts, effect.before)->flags) &
                                       WRITE_IS_BYTES)) {
        return;
    }
    if (write_at(facts, effect.before)->value.kind != VALUE_NONE) {
        text_put(to, " from %s", before);
    }
    text_put(to, " to %s", after);
}

void put_effects(struct text *to, struct account *account, uint32_t turn)
{
    enum { SHOWN = CHANGES_NAMED };
    const struct facts *facts = account->facts;
    struct draft_item *item = account->latest;
    const char *second = NULL;
    LAB_ASSERT(to->end == item->sentence + SENTENCE_BYTES);

    struct effect lesser[SHOWN];
    size_t count = 0, others = 0;
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        struct effect effect = facts->effects.at[i];
        const struct field_facts *field =
            &facts->fields[cell_of(facts, effect.after)->field];
        if (write_at(facts, effect.after)->turn != turn) {
            continue;
        }
        if (field->is_state && count < SHOWN &&
            (field->is_replicated ||
             turn_at(facts, turn)->kind != TURN_ENTRY)) {
            second = count > 0 ? to->at : NULL;
            text_put(to, count++ == 0 ? "changed " : ", ");
            put_change(to, account, effect);
        } else if (others++ < SHOWN) {
            lesser[others - 1] = effect;
        }
    }
    for (size_t i = 0; count == 0 && i < others && i < SHOWN; i++) {
        text_put(to, "%s%s", i > 0 ? ", " : "changed only ",
                 LABEL_OF(facts, lesser[i].after));
    }
    text_put(to, "%s",
             count + others == 0       ? "changed no visible variable"
             : count > 0 && others > 0 ? " and more"
             : others > SHOWN          ? " and the like"
                                       : "");

    if (second) {
        item->second_change =
            (struct clause){(size_t)(second - item->sentence),
                            (size_t)(to->at - item->sentence)};
    }
}
