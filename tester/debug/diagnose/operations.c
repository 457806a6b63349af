/* operations.c - facts about the operations of a service's clerks.
 * Layer: tester/debug/diagnose. See ledger.h. Paper: section 8. The state of a
 * service is not visible, so nothing here says why a result is wrong. */
#include <stdcountof.h>
#include <string.h>

#include "tester/debug/diagnose/ledger.h"
#include "tester/debug/diagnose/witness.h"
#include "tester/util/occurrences.h"

enum { EXCHANGES_SHOWN = 3, SAMPLES = 200 };

static void put_order(struct text *text, const struct order *order)
{
    /* Other tests number their clients differently. */
    if (strcmp(order->function, "kvlock_acquire") == 0) {
        text_put(text, "clerk %d's ", order->client);
    }
    put_call(text, order->function, order);
}

/* When the entry of a request was first delivered; NEVER: it was not. */
static sim_ns committed_at(const struct exchange *copy)
{
    const struct committed *entry = ledger_committed(copy->to, copy->index);
    return copy->index > 0 && entry->at != 0 && entry->digest == copy->digest
               ? entry->at
               : NEVER;
}

/* ---- Requests -----------------------------------------------------------*/

static void put_entry(const struct ledger *ledger, struct text *text,
                      const struct exchange *copy)
{
    const struct committed *entry = ledger_committed(copy->to, copy->index);
    if (copy->index == 0) {
        if (ledger->handlers_submit &&
            role_has_raft(group_of(ledger->w, copy->to)->role)) {
            text_put(text, "; the handler added no entry to the log");
        }
    } else if (entry->at == 0 || entry->at > copy->answered_at) {
        text_put(text,
                 "; the handler returned before any Raft had delivered its "
                 "index, %" PRIu64,
                 copy->index);
    } else {
        text_put(text,
                 entry->digest == copy->digest
                     ? "; Raft delivered its entry at index %" PRIu64
                     : "; raft_start() had returned index %" PRIu64
                       ", but Raft delivered another command there",
                 copy->index);
    }
}

static bool has_reply(const struct exchange *copy)
{
    return copy->returned_at != NEVER &&
           copy->returned_at <= copy->order->returned_at;
}

/* Is the copy the last of its method and group to have got a reply? A
 * clerk's query of a controller matters only if nobody else has answered. */
static bool is_told(const struct ledger *ledger, const struct exchange *copy)
{
    bool is_query =
        copy->order->kind != DOES_OTHER && !has_keys(ledger->w, copy->to);
    for (const struct exchange *at = copy->order->first; at; at = at->next) {
        if (is_query && has_reply(at) && has_keys(ledger->w, at->to)) {
            return false;
        }
        if (has_reply(at) && at->returned_at > copy->returned_at &&
            is_peer(ledger->w, at->to, copy->to) &&
            strcmp(at->method, copy->method) == 0 &&
            (copy->order->kind != DOES_OTHER ||
             bytes_equal(at->request.bytes, copy->request.bytes))) {
            return false;
        }
    }
    return has_reply(copy);
}

/* Returns the server of the last line, or -1. */
static int put_requests(const struct ledger *ledger, struct text *text,
                        const struct order *order, int most)
{
    const struct exchange *copy;
    int sent = 0, answered = 0, told = 0, server = -1;
    for (copy = order->first; copy; copy = copy->next) {
        sent += !copy->is_duplicate;
        answered += has_reply(copy);
    }
    put_order(text, order);
    text_put(text, " returned at %.3f s after %d %s and %d %s\n",
             seconds(order->returned_at), sent,
             sent == 1 ? "request" : "requests", answered,
             answered == 1 ? "reply" : "replies");
    if (sent > SAMPLES) {
        return -1;
    }
    for (copy = order->first; copy; copy = copy->next) {
        told += is_told(ledger, copy);
    }
    for (copy = order->first; copy; copy = copy->next) {
        if (!is_told(ledger, copy) || told-- > most) {
            continue;
        }
        server = copy->to;
        text_put(text, "at %.3f s %s answered its %s",
                 seconds(copy->answered_at),
                 place_of(ledger->w, UINT64_C(1) << server).text, copy->method);
        put_record(text, copy->request.type, copy->request.bytes);
        text_put(text, " with");
        put_record(text, copy->reply.type, copy->reply.bytes);
        if (!copy->is_duplicate && !(copy->next && copy->next->is_duplicate)) {
            put_entry(ledger, text, copy);
        }
        text_put(text, "\n");
    }
    return server;
}

/* Has this copy of a write been delivered by Raft or, without one, arrived? */
static bool has_arrived(const struct witness *w, const struct exchange *copy)
{
    bool has_log = role_has_raft(group_of(w, copy->to)->role);
    return occurrences(copy->request.bytes, copy->order->value) > 0 &&
           (has_log ? committed_at(copy) : copy->delivered_at) != NEVER;
}

/* The first copy, from `at` on, that brought the same request to the same log,
 * or to the same server if it has none. NULL: there is no such copy. */
static const struct exchange *next_like(const struct witness *w,
                                        const struct exchange *at,
                                        const struct exchange *like)
{
    bool has_log = role_has_raft(group_of(w, like->to)->role);
    while (at &&
           !(has_arrived(w, at) &&
             (has_log ? is_peer(w, at->to, like->to) : at->to == like->to) &&
             bytes_equal(at->request.bytes, like->request.bytes))) {
        at = at->next;
    }
    return at;
}

/* Add a line for this request and its later copies. The service may have
 * skipped any of them, so the line does not say that they were applied. */
static void put_copies(const struct witness *w, struct text *text,
                       const struct exchange *first)
{
    const struct group *group = group_of(w, first->to);
    bool has_log = role_has_raft(group->role);
    text_put(text, "its %s", first->method);
    put_record(text, first->request.type, first->request.bytes);
    if (!has_log) {
        text_put(text, " reached server %d at", first->to);
    } else if (group->gid > 0) {
        text_put(text, " was delivered to the service of group %d at",
                 group->gid);
    } else {
        text_put(text, " was delivered to the service at");
    }
    for (const struct exchange *at = first, *next; at; at = next) {
        next = at;
        do { /* two leaders may have given it the same index */
            next = next_like(w, next->next, first);
        } while (next && has_log && next->index == at->index);
        text_put(text, at == first ? " " : next ? ", " : " and ");
        if (has_log) {
            text_put(text, "index %" PRIu64, at->index);
        } else {
            text_put(text, "%.3f s", seconds(at->delivered_at));
        }
    }
    text_put(text, "\n");
}

/* A retry may differ from the first request, for example in its number. */
static void put_arrivals(const struct witness *w, struct text *text,
                         const struct order *write)
{
    int lines = 0;
    for (const struct exchange *at = write->first; at; at = at->next) {
        if (next_like(w, write->first, at) == at && lines++ < EXCHANGES_SHOWN) {
            put_copies(w, text, at);
        }
    }
}

/* ---- Values -------------------------------------------------------------*/

static void put_wrong_piece(const struct ledger *ledger, struct text *text,
                            struct wrong_write wrong)
{
    if (!wrong.append) {
        return;
    }
    if (wrong.is_told) {
        text_put(text, "that piece is from ");
    } else {
        text_put(text, "that result %s the piece from ",
                 wrong.flaw == FLAW_LOST ? "lacks" : "repeats");
    }
    put_order(text, wrong.append);
    text_put(text, ", called at %.3f s\n", seconds(wrong.append->called_at));
    put_arrivals(ledger->w, text, wrong.append);
}

/* Was each entry of a write replaced, although its clerk has returned? */
static bool is_lost(const struct order *write)
{
    bool has_entry = false;
    for (const struct exchange *at = write->first; at; at = at->next) {
        if (committed_at(at) != NEVER) {
            return false;
        }
        has_entry |= at->index > 0;
    }
    return has_entry;
}

static void put_lost_write(const struct ledger *ledger, struct text *text,
                           const struct order *read)
{
    for (size_t i = ledger->count; i-- > 0;) {
        const struct order *write = ledger->orders[i];
        if (may_precede(write, read) &&
            write->returned_at <= read->returned_at && is_lost(write)) {
            text_put(text, "Raft never delivered this earlier write: ");
            put_requests(ledger, text, write, 1);
            return;
        }
    }
}

int put_last_operation(const struct ledger *ledger, struct text *text)
{
    const struct order *last = operations_last(false);
    if (!last || ledger->incomplete) {
        return -1;
    }
    int server = put_requests(ledger, text, last, EXCHANGES_SHOWN);
    /* An append of kvsrv returns the old value. */
    if (last->kind == GETS || (last->kind == APPENDS &&
                               ledger->w->lab->test->service == ROLE_KVSRV)) {
        put_wrong_piece(ledger, text, operations_wrong_write(last));
        put_lost_write(ledger, text, last);
    }
    return server;
}

static const struct order *last_acquire(const struct ledger *ledger,
                                        const struct order *rival)
{
    const struct order *last = NULL;
    for (size_t i = 0; i < ledger->count && !ledger->incomplete; i++) {
        const struct order *order = ledger->orders[i];
        if (strcmp(order->function, "kvlock_acquire") == 0 &&
            order->returned_at != NEVER &&
            (!rival || (order->client != rival->client &&
                        bytes_equal(order->key, rival->key))) &&
            (!last || order->returned_at >= last->returned_at)) {
            last = order;
        }
    }
    return last;
}

void put_acquisitions(const struct ledger *ledger, struct text *text)
{
    const struct order *second = last_acquire(ledger, NULL);
    const struct order *first = second ? last_acquire(ledger, second) : NULL;
    if (first) {
        put_requests(ledger, text, first, 2);
        put_requests(ledger, text, second, 2);
    }
}

/* ---- Time and room ------------------------------------------------------*/

static const char *const phases[] = {
    "before the clerk sent its last request",
    "between the clerk's last request and raft_start()",
    "between raft_start() and apply_put()",
    "between apply_put() and apply_take()",
    "between apply_take() and the handler's reply",
    "between the handler's reply and its arrival",
    "between the arrival of the reply and the clerk's return",
};
enum { PHASES = countof(phases) };

/* False: the operation did not pass all phases in order. */
static bool add_phases(const struct order *order, sim_ns sums[PHASES])
{
    const struct exchange *copy = order->last;
    const sim_ns times[PHASES + 1] = {order->called_at,  copy->sent_at,
                                      copy->started_at,  copy->put_at,
                                      copy->taken_at,    copy->answered_at,
                                      copy->returned_at, order->returned_at};
    for (int i = 0; i < PHASES; i++) {
        if (times[i] > times[i + 1] || times[i + 1] == NEVER) {
            return false;
        }
    }
    for (int i = 0; i < PHASES; i++) {
        sums[i] += times[i + 1] - times[i];
    }
    return true;
}

void put_speed(const struct ledger *ledger, struct text *text)
{
    sim_ns sums[PHASES] = {0}, total = 0;
    uint64_t count = 0;
    int longest = 0;
    for (size_t i = ledger->count; i > 0 && count < SAMPLES; i--) {
        const struct order *order = ledger->orders[i - 1];
        count += order->last && add_phases(order, sums);
    }
    for (int i = 0; i < PHASES; i++) {
        total += sums[i];
        longest = sums[i] > sums[longest] ? i : longest;
    }
    if (count > 0 && total / count >= 30 * SIM_MS && !ledger->incomplete) {
        text_put(text,
                 "%" PRIu64 " operations took %" PRIu64 " ms on average, of "
                 "which %" PRIu64 " ms passed %s\n",
                 count, total / count / SIM_MS, sums[longest] / count / SIM_MS,
                 phases[longest]);
    }
}

void put_idle_service(const struct ledger *ledger, struct text *text)
{
    const struct witness *w = ledger->w;
    /* The policy may have held its thread for seconds. */
    sim_ns patience =
        w->lab->stalling || w->unsteady ? 20 * SIM_SECOND : SILENCE_MOST;
    for (int i = 0; i < w->count && !ledger->incomplete; i++) {
        const struct seen *seen = &w->servers[i];
        const struct worker *worker = &ledger->workers[i];
        if (w->lab->test->service && is_present(w, i) && seen->has_delivered &&
            seen->delivered > worker->taken &&
            seen->delivered_at + patience < w->now) {
            text_put(text,
                     "the service on server %d has not taken index %" PRIu64
                     ", which has been on its apply channel since %.3f s\n",
                     i, seen->delivered, seconds(seen->delivered_at));
            return;
        }
    }
}

void put_snapshots(const struct ledger *ledger, struct text *text)
{
    int largest = 0;
    for (int i = 0; i < ledger->w->count; i++) {
        if (ledger->workers[i].state_bytes >
            ledger->workers[largest].state_bytes) {
            largest = i;
        }
    }
    const struct worker *worker = &ledger->workers[largest];
    if (ledger->incomplete || worker->state_bytes == 0) {
        return;
    }
    text_put(text, "the service on server %d, which has the largest log, ",
             largest);
    if (worker->snapshot_at == 0) {
        text_put(text, "has never called raft_snapshot()\n");
    } else {
        text_put(text,
                 "last called raft_snapshot() at %.3f s, for index %" PRIu64
                 ", and has taken the entries up to index %" PRIu64 "\n",
                 seconds(worker->snapshot_at),
                 ledger->w->servers[largest].compacted, worker->taken);
    }
}
