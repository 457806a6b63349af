/* sources.c - where the state that a failing read has found came from.
 * Layer: tester/debug/follow. See account.h. */
#include <inttypes.h>

#include "tester/debug/follow/account.h"

/* ---- Transfers -----------------------------------------------------------*/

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

void tell_transfer(struct account *account, enum part part, uint32_t life,
                   uint32_t before)
{
    const struct facts *facts = account->facts;
    uint32_t turn = write_at(facts, last_transfer(account, life, before))->turn;
    if (turn > 0 && !account_has(account, turn)) {
        struct text text =
            account_turn(account, part, (struct aim){turn, .style = AIM_DATA});
        text_put(&text, "took state from server %d, and ",
                 turn_at(facts, partner_of(facts, turn))->host);
        put_effects(&text, account, turn);
        tell_origin(account, part, turn);
    }
}

void tell_forwards(struct account *account, uint32_t turn, int reader,
                   unsigned flag)
{
    const struct facts *facts = account->facts;
    for (uint32_t i = facts->trace->calls.count; i-- > 1;) {
        const struct journal_call *call = call_at(facts, i);
        if (turn == 0 || (call->turn != turn && asker_of(facts, i) != turn) ||
            (reader >= 0 && call->to != reader) || !(call->flags & flag) ||
            is_one_way(call)) {
            continue;
        }
        if (call->handler > 0 && call->answered > 0 && call->has_returned) {
            if (!account_has(account, call->handler)) {
                tell_answer(account, WENT_WRONG, i, NULL);
            }
            return;
        }
        struct text text =
            account_sending(account, WENT_WRONG, aim_at_sending(account, i), i);
        put_request(&text, facts, i);
        text_put(&text, " to server %d, but got no reply", call->to);
        return;
    }
}

/* ---- Moves of a shard ----------------------------------------------------*/

/* Is it an entry with what a server of another group has sent since the write?
 */
static bool is_move(const struct facts *facts, uint32_t turn)
{
    const struct journal_life *from = life_of(facts, partner_of(facts, turn));
    return turn_at(facts, turn)->kind == TURN_ENTRY &&
           turn_at(facts, turn)->at >= facts->survey->write.called &&
           from->gid > 0 && from->gid != life_of(facts, turn)->gid;
}

/* The last change that a move has made to an element that the turn has read. */
static uint32_t moved_input(const struct facts *facts, uint32_t turn)
{
    uint32_t latest = 0;
    for (uint32_t i = 1; i < facts->trace->moves.count; i++) {
        const struct move *load = &facts->trace->moves.at[i];
        uint32_t write =
            load->turn == turn
                ? journal_write_before(facts->trace, load->cell, load->order)
                : 0;
        if (write > latest &&
            facts->trace->names.at[cell_of(facts, write)->name].index_count >
                0 &&
            is_move(facts, write_at(facts, write)->turn)) {
            latest = write;
        }
    }
    return latest;
}

/* The move that had made the same change on the server that sent this one. */
static uint32_t move_before(const struct facts *facts, uint32_t write)
{
    const struct turn *sender =
        turn_at(facts, partner_of(facts, write_at(facts, write)->turn));
    for (uint32_t i = write; i-- > 1;) {
        if (write_at(facts, i)->order < sender->order &&
            cell_of(facts, i)->life == sender->life &&
            are_namesakes(cell_of(facts, i), cell_of(facts, write)) &&
            write_at(facts, i)->digest == write_at(facts, write)->digest &&
            is_move(facts, write_at(facts, i)->turn)) {
            return i;
        }
    }
    return 0;
}

bool tell_empty_move(struct account *account, uint32_t get)
{
    const struct facts *facts = account->facts;
    uint32_t first = 0;
    uint32_t handler = call_at(facts, get)->handler,
             worker = worker_of(facts, get);
    account_wants(account, handler);
    account_wants(account, worker);
    uint32_t input = moved_input(facts, worker);

    for (uint32_t write = input > 0 ? input : moved_input(facts, handler);
         write > 0 && !turn_at(facts, write_at(facts, write)->turn)->has_value;
         write = move_before(facts, write)) {
        first = write;
    }
    if (first == 0) {
        return false;
    }

    uint32_t entry = write_at(facts, first)->turn,
             call = cause_of(facts, entry);
    bool is_pushed =
        turn_at(facts, starter_of(facts, entry))->kind == TURN_HANDLER;
    struct text text = is_pushed ? tell_sending(account, WENT_WRONG, call)
                                 : tell_answer(account, WENT_WRONG, call, NULL);
    if (!(call_at(facts, call)->flags &
          (CALL_HAS_VALUE | CALL_REPLY_HAS_VALUE))) {
        text_put(&text, ", without the value");
    }
    tell_effect(account, CAME_BEFORE, effect_of(facts, first), false);
    return true;
}

/* ---- Leaders and puts ----------------------------------------------------*/

/* Terms never fall along a log, and each has one leader. */
void tell_new_leader(struct account *account, uint32_t entry, int server)
{
    const struct facts *facts = account->facts;
    const struct turn *own = turn_at(facts, entry);
    const struct turn *starter = turn_at(facts, own->origin);
    if (own->kind != TURN_ENTRY || starter->started.index != own->index ||
        starter->host == server) {
        return;
    }

    for (uint32_t i = entry; i-- > 1;) {
        const struct turn *earlier = turn_at(facts, i);
        if (earlier->kind == TURN_ENTRY && earlier->index < own->index &&
            turn_at(facts, earlier->origin)->host == server) {
            struct text text =
                account_item(account, WENT_WRONG, own->order, own->at, NO_CODE);
            text_put(&text,
                     "server %d had been deposed: server %d, a later leader, "
                     "had committed the write as entry %" PRIu64,
                     server, starter->host, own->index);
            return;
        }
    }
}

bool tell_stored_result(struct account *account, uint32_t reader)
{
    enum { PUTS_TOLD = 2 };
    const struct facts *facts = account->facts;
    uint32_t write = 0, told = 0;
    if (!facts->survey->failed.is_composite ||
        turn_at(facts, reader)->kind != TURN_HANDLER) {
        return false;
    }

    for (uint32_t i = 1;
         i < facts->trace->writes.count &&
         write_at(facts, i)->order < turn_at(facts, reader)->order;
         i++) {
        bool is_put = (write_at(facts, i)->flags & WRITE_IS_BYTES) &&
                      cell_of(facts, i)->life == turn_at(facts, reader)->life;
        write = is_put ? i : write;
    }

    for (; write > 0 && told < PUTS_TOLD;
         write = write_at(facts, write)->before) {
        const struct turn *handler =
            turn_at(facts, write_at(facts, write)->turn);
        if (handler->kind == TURN_HANDLER &&
            call_at(facts, handler->call)->turn > 0 &&
            effect_of(facts, write).after > 0) {
            struct text text = tell_sending(account, WENT_WRONG, handler->call);
            text_put(&text, ", which stored it");
            told++;
        }
    }
    return told > 0;
}
