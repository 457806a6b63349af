/* explain_write.c - follows a lost or repeated write through the servers.
 * Layer: tester/debug/follow. See account.h.
 *
 * A distinctive value is followed by its bytes, which needs no names. Any other
 * is followed through the entries and handlers of its requests. */
#include "tester/debug/follow/account.h"
#include "tester/debug/follow/whereabouts.h"

enum { SNAPSHOTS_FOLLOWED = 4 };

struct search {
    struct account *account;
    const struct facts *facts;
    const struct clerk_op *write;
    struct whereabouts places;
    uint32_t read, ack; /* the calls that answered the get and the write */
};

/* ---- Single facts --------------------------------------------------------*/

static struct aim aim_at_guards(const struct facts *facts, uint32_t write)
{
    struct aim aim = aim_at_write(facts, write);
    aim.style = AIM_GUARDS;
    return aim;
}

static struct aim as_damage(struct aim aim, bool is_damage)
{
    aim.is_damage = is_damage;
    return aim;
}

/* Has an earlier turn of the same life changed the store for the same request?
 * Then tell both, since a late copy of a put undoes what came after it. */
static bool tell_second_execution(struct search *search, uint32_t write,
                                  bool is_damage)
{
    const struct facts *facts = search->facts;
    uint32_t turn = write_at(facts, write)->turn;
    const struct journal_call *own = call_at(facts, cause_of(facts, turn));
    for (uint32_t i = 0; own->order > 0 && i < facts->effects.count; i++) {
        uint32_t first = facts->effects.at[i].after;
        uint32_t earlier = write_at(facts, first)->turn;
        const struct journal_call *call =
            call_at(facts, cause_of(facts, earlier));
        if (earlier < turn && call->from == own->from &&
            own->from >= facts->servers && call->digest == own->digest &&
            write_at(facts, first)->cell == write_at(facts, write)->cell) {
            struct text text =
                account_turn(search->account, WENT_WRONG,
                             as_damage(aim_at_guards(facts, write), is_damage));
            text_put(&text, "executed ");
            put_request(&text, facts, cause_of(facts, turn));
            text_put(&text, " a second time");
            text = account_turn(search->account, CAME_BEFORE,
                                aim_at_guards(facts, first));
            text_put(&text, "executed ");
            put_request(&text, facts, cause_of(facts, turn));
            return true;
        }
    }
    return false;
}

static void tell_event(struct search *search, enum part part,
                       const struct whereabout *event)
{
    static const char *const verbs[] = {
        [STORED] = "stored the value in",
        [STORED_AGAIN] = "stored the value a second time in",
        [REMOVED] = "removed the value from",
        [MOVED] = "moved the value to",
        [COPIED] = "copied the value to",
        [DISCARDED] = "removed its copy of the value from",
    };
    const struct facts *facts = search->facts;
    if (!event || event->turn == 0 ||
        account_has(search->account, event->turn) ||
        (event->kind == REMOVED &&
         tell_second_execution(search, event->write, part == WENT_WRONG))) {
        return;
    }
    bool is_restored = restores(turn_at(facts, event->turn));
    struct aim aim = is_restored ? aim_at_restoring(event->turn, 0)
                     : event->kind <= STORED_AGAIN
                         ? aim_at_guards(facts, event->write)
                         : aim_at_write(facts, event->write);
    aim.is_damage =
        part == WENT_WRONG && whereabout_is_damage(&search->places, event);

    struct text text = account_turn(search->account, part, aim);
    text_put(&text, "%s %s",
             is_restored && event->kind == STORED ? "restored the value to"
                                                  : verbs[event->kind],
             LABEL_OF(facts, event->write));
}

static void tell_get(struct search *search, enum part part)
{
    if (search->read > 0 &&
        !account_has(search->account,
                     call_at(search->facts, search->read)->handler)) {
        tell_answer(search->account, part, search->read, "the get");
    }
}

/* ---- A write that was lost -----------------------------------------------*/

/* Has the turn been given the value, in an entry, a snapshot or a message? */
static bool receives(const struct facts *facts, const struct turn *turn)
{
    uint32_t flags = call_at(facts, turn->call)->flags;
    if (is_short(facts)) {
        return false;
    }
    return facts->has_log || restores(turn) ? turn->has_value
           : turn->kind == TURN_HANDLER
               ? flags & CALL_HAS_VALUE
               : (flags & CALL_REPLY_HAS_VALUE) &&
                     call_at(facts, turn->call)->has_returned;
}

/* The last turn of a life between two orders that receives the value, or else
 * that restores a snapshot. */
static uint32_t last_chance(const struct search *search, uint32_t life,
                            uint32_t after, uint32_t before)
{
    uint32_t restorer = 0;
    for (uint32_t i = search->facts->trace->turns.count; i-- > 1;) {
        const struct turn *turn = turn_at(search->facts, i);
        if (turn->life != life || turn->order <= after ||
            turn->order >= before || turn->at < search->write->called) {
            continue;
        }
        if (receives(search->facts, turn)) {
            return i;
        }
        restorer = restorer == 0 && restores(turn) ? i : restorer;
    }
    return restorer;
}

static void tell_refusal(struct search *search, uint32_t number)
{
    const struct facts *facts = search->facts;
    bool is_snapshot = restores(turn_at(facts, number));
    struct text text = account_turn(search->account, WENT_WRONG,
                                    is_snapshot ? aim_at_restoring(number, 0)
                                                : (struct aim){.turn = number});
    text_put(&text, "got %s, but did not store it; it ",
             is_snapshot ? "a snapshot with the value" : "the value");
    put_effects(&text, search->account, number);
    if (!is_snapshot) {
        tell_transfer(search->account, WENT_WRONG, turn_at(facts, number)->life,
                      turn_at(facts, number)->order);
        tell_inputs(search->account, CAME_BEFORE, number, 1);
        tell_origin(search->account, BACKGROUND, number);
    }
}

/* Why does a life lack the value at this order? False: it never came there,
 * or has not come back from another group. */
static bool tell_loss(struct search *search, uint32_t life, uint32_t order)
{
    const struct facts *facts = search->facts;
    for (int i = 0; i < SNAPSHOTS_FOLLOWED; i++) {
        const struct whereabout *last =
            whereabout_before(&search->places, life, order);
        uint32_t chance = last_chance(
            search, life, last ? turn_at(facts, last->turn)->order : 0, order);
        uint32_t culprit = last && !receives(facts, turn_at(facts, chance))
                               ? last->turn
                               : chance;
        const struct turn *turn = turn_at(facts, culprit);
        const struct turn *maker = turn_at(facts, turn->origin);
        if (last && last->kind == COPIED && !last->is_held && search->ack > 0) {
            tell_event(search, CAME_BEFORE, last);
            tell_answer(search->account, WENT_WRONG, search->ack, NULL);
            return true;
        }
        if (last && culprit == last->turn &&
            is_handed_over(&search->places, last)) {
            return false;
        }
        if (last && culprit == last->turn) {
            tell_event(search, restores(turn) ? CAME_BEFORE : WENT_WRONG, last);
            tell_event(search, CAME_BEFORE,
                       whereabout_of(&search->places, STORED, life, order));
        } else if (receives(facts, turn)) {
            tell_refusal(search, culprit);
            return true;
        }
        if (!restores(turn) || turn->has_value) {
            tell_origin(search->account, CAME_BEFORE, culprit);
            return last != NULL;
        }
        if (turn->origin == 0 || maker->at < search->write->called) {
            return last != NULL;
        }
        if (is_held(&search->places, maker->life, maker->snapshot.order)) {
            struct text text =
                tell_snapshot(search->account, WENT_WRONG, turn->origin,
                              search->account->store_field);
            text_put(&text, " without the value, although it had stored it");
            return true;
        }
        if (maker->kind == TURN_ENTRY && maker->has_value &&
            maker->snapshot.index >= maker->index &&
            is_held(&search->places, maker->life, maker->last_order + 1)) {
            tell_early_snapshot(search->account, turn->origin);
            struct text text = account_turn(search->account, CAME_BEFORE,
                                            aim_at_restoring(culprit, 0));
            text_put(&text, "restored that snapshot");
            return true;
        }
        life = maker->life;
        order = maker->snapshot.order;
    }
    return false;
}

/* The server that answered the get has never been given the value. */
static void tell_absence(struct search *search, const struct whereabout *first,
                         uint32_t reader)
{
    const struct facts *facts = search->facts;
    const struct turn *own = turn_at(facts, reader);
    uint32_t until = call_at(facts, search->read)->answered;
    bool is_behind =
        facts->has_log &&
        life_of(facts, reader)->group == life_of(facts, first->turn)->group &&
        !whereabout_before(&search->places, own->life, until);

    if (!is_behind && !tell_empty_move(search->account, search->read)) {
        tell_transfer(search->account, WENT_WRONG, own->life, until);
    }
    struct text text =
        tell_answer(search->account, is_behind ? WENT_WRONG : CAME_BEFORE,
                    search->read, "the get");
    text_put(&text, ", and did not have the value");
    if (is_behind) {
        tell_new_leader(search->account, first->turn, own->host);
        tell_event(search, BACKGROUND, first);
        return;
    }

    tell_event(search, CAME_BEFORE, first);
    tell_forwards(search->account, first->turn, own->host, CALL_HAS_VALUE);
    tell_forwards(search->account, reader, -1, CALL_HAS_KEY);
    const struct whereabout *last =
        whereabout_before(&search->places, first->life, until);
    tell_event(search, CAME_BEFORE, last);
    tell_inputs(search->account, BACKGROUND, reader, 1);
}

/* The first turn that has worked on the write, on the server that answered. */
static uint32_t first_execution(const struct search *search)
{
    const struct facts *facts = search->facts;
    uint32_t life = turn_at(facts, call_at(facts, search->ack)->handler)->life;
    for (uint32_t i = 1; facts->has_log && i < facts->trace->turns.count; i++) {
        const struct turn *turn = turn_at(facts, i);
        if (turn->life == life && turn->kind == TURN_ENTRY &&
            (receives(facts, turn) ||
             is_request_of(facts, cause_of(facts, i), search->write))) {
            return i;
        }
    }
    return worker_of(facts, search->ack);
}

static bool was_anywhere(const struct facts *facts, uint32_t order)
{
    uint32_t i = 1;
    while (i < facts->trace->writes.count && write_at(facts, i)->copies == 0) {
        i++;
    }
    return i < facts->trace->writes.count && write_at(facts, i)->order < order;
}

/* Without its bytes, a write is followed to the variable that it has changed.
 */
static void tell_execution(struct search *search)
{
    const struct facts *facts = search->facts;
    uint32_t turn = first_execution(search), stored = 0;
    bool is_entry = turn_at(facts, turn)->kind == TURN_ENTRY;
    for (uint32_t i = 0; i < facts->effects.count; i++) {
        uint32_t write = facts->effects.at[i].after;
        bool is_store =
            cell_of(facts, write)->field == search->account->store_field;
        if (is_store && write_at(facts, write)->turn == turn) {
            stored = write;
        } else if (stored > 0 &&
                   write_at(facts, write)->cell ==
                       write_at(facts, stored)->cell &&
                   write_at(facts, write)->at <=
                       facts->survey->failed.returned) {
            if (tell_second_execution(search, write, false)) {
                break;
            }
            struct text text = account_turn(search->account, CAME_BEFORE,
                                            aim_at_write(facts, write));
            text_put(&text, "then changed ");
            put_change(&text, search->account, facts->effects.at[i]);
            tell_origin(search->account, CAME_BEFORE,
                        write_at(facts, write)->turn);
            break;
        }
    }
    if (is_entry) {
        struct text text =
            account_turn(search->account, stored > 0 ? CAME_BEFORE : WENT_WRONG,
                         stored > 0 ? aim_at_write(facts, stored)
                                    : (struct aim){.turn = turn});
        text_put(&text, "reached the write, and ");
        put_effects(&text, search->account, turn);
    }
    struct text text = tell_answer(
        search->account, is_entry ? BACKGROUND : WENT_WRONG, search->ack, NULL);
    if (!is_short(facts) &&
        !was_anywhere(facts, call_at(facts, search->ack)->answered)) {
        text_put(&text, ", although no server had stored the value");
    }
    if (stored > 0) {
        tell_get(search, CAME_BEFORE);
    } else {
        tell_inputs(search->account, CAME_BEFORE, turn, 1);
        tell_last_reply(search->account, is_entry ? BACKGROUND : CAME_BEFORE,
                        search->write);
    }
}

static void tell_lack(struct search *search)
{
    const struct facts *facts = search->facts;
    uint32_t reader = worker_of(facts, search->read);
    uint32_t life = turn_at(facts, reader)->life;
    uint32_t order = turn_at(facts, reader)->kind == TURN_ENTRY
                         ? turn_at(facts, reader)->order
                         : call_at(facts, search->read)->answered;
    const struct whereabout *first =
        whereabout_first(&search->places, STORED, ANY_GROUP);
    if (search->read == 0 ||
        search->read != last_request(facts, &facts->survey->failed, false)) {
        tell_last_reply(search->account, WENT_WRONG, &facts->survey->failed);
    }
    if (!first || write_at(facts, first->write)->at > search->write->returned) {
        if (search->ack > 0) {
            tell_execution(search);
        } else {
            tell_last_reply(search->account, WENT_WRONG, search->write);
        }
    } else if (search->read > 0 && is_held(&search->places, life, order)) {
        struct text text =
            tell_answer(search->account, WENT_WRONG, search->read, "the get");
        text_put(&text, ", although it held the value");
        tell_event(search, CAME_BEFORE,
                   whereabout_before(&search->places, life, order));
        tell_inputs(search->account, BACKGROUND, reader, 1);
        tell_last_reply(search->account, BACKGROUND, &facts->survey->failed);
    } else if (search->read > 0 && tell_loss(search, life, order)) {
        tell_event(
            search,
            facts->has_groups || !facts->has_log ? CAME_BEFORE : BACKGROUND,
            whereabout_before(&search->places, life, order) ? NULL : first);
        tell_get(search, facts->has_groups ? CAME_BEFORE : BACKGROUND);
    } else if (search->read > 0) {
        tell_absence(search, first, reader);
    }
}

/* ---- A write that was repeated -------------------------------------------*/

static void tell_repeat(struct search *search)
{
    const struct facts *facts = search->facts;
    const struct whereabout *again =
        whereabout_first(&search->places, STORED_AGAIN, ANY_GROUP);
    if (!again) {
        tell_get(search, WENT_WRONG);
        return;
    }
    uint32_t order = write_at(facts, again->write)->order;
    const struct whereabout *own =
        whereabout_of(&search->places, STORED, again->life, order);
    const struct whereabout *first =
        whereabout_first(&search->places, STORED, ANY_GROUP);
    tell_changed_request(search->account, search->write,
                         cause_of(facts, first ? first->turn : 0),
                         cause_of(facts, again->turn));
    tell_event(search, WENT_WRONG, again);
    if (own && restores(turn_at(facts, own->turn))) {
        own = whereabout_first(&search->places, STORED,
                               life_of(facts, own->turn)->group);
    }
    bool has_moved = own && partner_of(facts, own->turn) > 0;
    if (own && !has_moved && !restores(turn_at(facts, own->turn))) {
        first = own;
    }
    tell_event(search, CAME_BEFORE, first);
    if (has_moved) {
        struct aim aim = {write_at(facts, own->write)->turn, .style = AIM_DATA};
        struct text text = account_turn(search->account, WENT_WRONG, aim);
        text_put(&text, "got the value from server %d, and ",
                 turn_at(facts, partner_of(facts, own->turn))->host);
        put_effects(&text, search->account, own->turn);
        tell_origin(search->account, WENT_WRONG, own->turn);
        const struct whereabout *kept = whereabout_before(
            &search->places, turn_at(facts, partner_of(facts, own->turn))->life,
            turn_at(facts, partner_of(facts, own->turn))->order);
        tell_event(search, CAME_BEFORE,
                   kept && kept->kind != STORED ? kept : NULL);
    }
    tell_inputs(search->account, CAME_BEFORE, again->turn, 1);
    tell_origin(search->account, BACKGROUND, again->turn);
}

/* ---- A write that has changed places ------------------------------------*/

static void tell_order(struct search *search)
{
    enum { SHOWN = 2 };
    uint32_t turns[SHOWN] = {0};
    const struct facts *facts = search->facts;
    for (uint32_t i = 0, count = 0;
         i < search->places.events.count && count < SHOWN; i++) {
        const struct whereabout *event = &search->places.events.at[i];
        if (event->kind == STORED) {
            tell_event(search, WENT_WRONG, event);
            turns[count++] = event->turn;
        }
    }
    for (size_t i = 0; i < SHOWN; i++) {
        tell_origin(search->account, CAME_BEFORE, turns[i]);
        tell_forwards(search->account, facts->has_log ? 0 : turns[i], -1,
                      CALL_HAS_VALUE);
    }
    tell_get(search, BACKGROUND);
}

/* No write is missing or doubled, but a put may have come back. */
static void tell_result(struct search *search)
{
    enum { WRITES_TRIED = 20 };
    const struct facts *facts = search->facts;
    uint32_t reader = worker_of(facts, search->read), write = 0;
    for (uint32_t i = 1;
         search->read > 0 && i < facts->trace->writes.count &&
         write_at(facts, i)->order < turn_at(facts, reader)->order;
         i++) {
        bool is_result =
            (write_at(facts, i)->flags & WRITE_IS_RESULT) &&
            cell_of(facts, i)->life == turn_at(facts, reader)->life;
        write = is_result ? i : write;
    }
    for (int i = 0; write > 0 && i < WRITES_TRIED; i++) {
        if (tell_second_execution(search, write, false)) {
            tell_get(search, BACKGROUND);
            return;
        }
        write = write_at(facts, write)->before;
    }
    if (search->read > 0) {
        bool is_stored = tell_stored_result(search->account, reader);
        tell_answer(search->account, is_stored ? BACKGROUND : WENT_WRONG,
                    search->read, NULL);
        tell_inputs(search->account, is_stored ? BACKGROUND : CAME_BEFORE,
                    reader, 2);
    }
    tell_last_reply(search->account, CAME_BEFORE, &facts->survey->failed);
}

void explain_write(struct account *account)
{
    const struct facts *facts = account->facts;
    const struct survey *survey = facts->survey;
    struct search search = {account, facts, &survey->write,
                            .read = last_request(facts, &survey->failed, true)};
    struct text heading = account_heading(account);
    if (survey->question == ASKS_RESULT) {
        text_put(&heading, "how %s got its result:", survey->failed.text);
        tell_result(&search);
        return;
    }
    text_put(&heading,
             "what happened to %s, which the get %s:", survey->write.text,
             survey->question == ASKS_LACK     ? "lacks"
             : survey->question == ASKS_REPEAT ? "shows twice"
                                               : "shows out of order");
    search.ack = last_request(facts, &survey->write, true);
    whereabouts_open(&search.places, facts);
    account->store_field = search.places.store_field;
    if (survey->question == ASKS_LACK) {
        tell_lack(&search);
    } else if (survey->question == ASKS_REPEAT) {
        tell_repeat(&search);
    } else {
        tell_order(&search);
    }
    whereabouts_close(&search.places);
}
