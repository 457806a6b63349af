/* account.c - sentences about turns, each with the code that it quotes.
 * Layer: tester/debug/follow. See account.h. */
#include "tester/debug/follow/account.h"

#include <inttypes.h>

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

struct text account_item(struct account *account, enum weight weight,
                         uint32_t order, uint64_t at, struct aim aim)
{
    if (account->item_count == ITEMS_MAX) {
        return text_in(account->spare);
    }
    uint32_t number = (uint32_t)account->item_count++;
    struct item *item = &account->items[number];
    *item = (struct item){order, number, at, weight, weight == ASIDE, aim, ""};
    account_wants(account, aim.turn);
    return text_in(item->sentence);
}

void account_needs_code(struct account *account, bool yes)
{
    if (account->item_count > 0) {
        account->items[account->item_count - 1].needs_code = yes;
    }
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

/* ---- Phrases -------------------------------------------------------------*/

/* Append "server 6", "its clerk" or "the test". A clerk's number would differ
 * from both its id and the test's own number. */
static void put_host(struct text *to, const struct facts *facts, int host)
{
    const struct survey *survey = facts->survey;
    bool has_write =
        survey->question >= ASKS_LACK && survey->question <= ASKS_ORDER;
    if (host < 0) {
        text_put(to, "the test");
    } else if (host < facts->servers) {
        text_put(to, "server %d", host);
    } else if (host == (has_write ? survey->write.host : survey->failed.host)) {
        text_put(to, "its clerk");
    } else {
        text_put(to, survey->question == ASKS_NOTHING ? "a clerk"
                                                      : "another clerk");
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
    return turn_at(facts, aim.turn)->at;
}

struct text account_turn(struct account *account, enum weight weight,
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
    struct text text = account_item(account, weight,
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
    } else if (turn->life > 0 && thread) {
        text_put(&text, ", in %s(),", thread + 1);
    }
    text_put(&text, " ");
    return text;
}

void put_effect(struct text *to, const struct facts *facts,
                struct effect effect)
{
    char before[VALUE_BYTES], after[VALUE_BYTES];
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

void put_effects(struct text *to, const struct facts *facts, uint32_t turn)
{
    enum { SHOWN = 2 };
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
            text_put(to, count++ == 0 ? "changed " : ", ");
            put_effect(to, facts, effect);
        } else if (others++ < SHOWN) {
            lesser[others - 1] = effect;
        }
    }
    for (size_t i = 0; count == 0 && i < others && i < SHOWN; i++) {
        text_put(to, "%s%s",
                 i > 0            ? ", "
                 : others > SHOWN ? "changed "
                                  : "changed only ",
                 LABEL_OF(facts, lesser[i].after));
    }
    text_put(to, "%s",
             count + others == 0                ? "changed no visible variable"
             : others > (count > 0 ? 0 : SHOWN) ? " and more"
                                                : "");
}
