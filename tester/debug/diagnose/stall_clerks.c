/* stall_clerks.c - why the operations of clerks take long, or never return.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include <string.h>

#include "tester/cluster/harness/clients/clients.h"
#include "tester/debug/diagnose/ledger.h"

/* ---- Slow operations ----------------------------------------------------*/

enum { PHASES = 7, SAMPLES = 200 };

/* Where an operation can be; see add_phases(). */
static const char *const phases[PHASES] = {
    "before the clerk sent the request that succeeded",
    "between the clerk's request and the handler's call of raft_start()",
    "between raft_start() and Raft's delivery of the entry",
    "while the entry waited on the apply channel",
    "between the service's taking of the entry and the handler's reply",
    "while the reply was on the network",
    "between the arrival of the reply and the clerk's return",
};

/* False: the operation did not pass all phases in order. */
static bool add_phases(const struct order *order, const struct exchange *copy,
                       sim_ns sums[PHASES])
{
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

bool stall_of_speed(const struct ledger *ledger, struct claim *claim)
{
    sim_ns sums[PHASES] = {0}, total = 0;
    uint64_t count = 0, retried = 0, overtaken = 0;
    int longest = 0, server = 0;
    for (size_t i = ledger->orders.count; i > 0 && count < SAMPLES; i--) {
        const struct order *order = ledger->orders.at[i - 1];
        const struct exchange *copy = accepted_copy(ledger, order);
        if (copy && add_phases(order, copy, sums)) {
            count++;
            retried += copy != order->first;
            overtaken += copy->taken > copy->index;
            server = copy->to;
        }
    }
    for (int i = 0; i < PHASES; i++) {
        total += sums[i];
        longest = sums[i] > sums[longest] ? i : longest;
    }
    if (count == 0 || total / count < 30 * SIM_MS) {
        return false;
    }
    struct text text = claim_begin(ledger->w, claim, server, NULL);
    text_put(&text,
             "operations do return, but the last %" PRIu64 " took %" PRIu64
             " ms on average, of which %" PRIu64 " ms passed %s",
             count, total / count / SIM_MS, sums[longest] / count / SIM_MS,
             phases[longest]);
    if (longest == 0 && 2 * retried > count) {
        text_put(&text, "; its first request usually failed");
    } else if (longest == 4 && 2 * overtaken > count) {
        text_put(&text, ", which usually came only after a later entry");
    }
    return true;
}

/* ---- A waiting clerk ----------------------------------------------------*/

static void put_asked(const struct witness *w, struct text *text, int server)
{
    const struct group *group = group_of(w, server);
    int leader = role_has_raft(group->role) ? leader_of(w, group) : -1;
    text_put(text, "server %d", server);
    if (leader == server) {
        text_put(text, ", the leader,");
    } else if (leader >= 0) {
        text_put(text, ", which is not the leader (server %d is),", leader);
    }
}

/* Say how far the request of a handler that does not return has come. */
static void add_entry(const struct ledger *ledger, int host,
                      struct claim *claim)
{
    struct text text = {claim->text + strlen(claim->text),
                        claim->text + CLAIM_BYTES};
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        if (copy->from != host || copy->delivered_at != claim->at ||
            copy->index == 0) {
            continue;
        }
        const struct committed *entry =
            ledger_committed(ledger, copy->to, copy->index);
        text_put(&text, "; its entry at index %" PRIu64 " %s", copy->index,
                 entry->at == 0                  ? "was never committed"
                 : entry->digest != copy->digest ? "was replaced by another"
                 : copy->taken_at != NEVER
                     ? "was committed, and the service has taken it"
                     : "was committed");
        return;
    }
}

/* The oldest call that still gets replies, among the operations on a key or
 * among the others. NULL: there is none. */
static const struct order *refused_order(const struct ledger *ledger,
                                         bool of_key)
{
    sim_ns lately = ledger->w->now - SIM_SECOND;
    for (size_t i = 0; i < ledger->orders.count && !ledger->incomplete; i++) {
        const struct order *order = ledger->orders.at[i];
        if ((order->kind != DOES_OTHER) != of_key ||
            order->returned_at != NEVER || order->called_at > lately) {
            continue;
        }
        for (const struct exchange *at = order->first; at; at = at->next) {
            if (at->returned_at != NEVER && at->returned_at > lately &&
                (!of_key || stores_keys(ledger, at->to))) {
                return order;
            }
        }
    }
    return NULL;
}

/* The order of a waiting call; NULL: it is not known. */
static const struct order *order_of(const struct ledger *ledger, int client)
{
    for (size_t i = ledger->orders.count; i > 0; i--) {
        const struct order *order = ledger->orders.at[i - 1];
        if (order->client == client) {
            return order;
        }
    }
    return NULL;
}

/* The last two requests of an order that a server has answered; NULL: none. */
static void last_answered(const struct order *order, int server,
                          const struct exchange *last[2])
{
    last[0] = last[1] = NULL;
    for (const struct exchange *at = order ? order->first : NULL; at;
         at = at->next) {
        if (at->to == server && at->reply.type) {
            last[1] = last[0];
            last[0] = at;
        }
    }
}

/* A lock stays held if its release has failed. */
static void put_release(const struct ledger *ledger, struct text *text,
                        const struct order *waiting)
{
    for (size_t i = ledger->orders.count; i > 0; i--) {
        const struct order *order = ledger->orders.at[i - 1];
        if (order->returned_at == NEVER ||
            !bytes_equal(order->key, waiting->key)) {
            continue;
        }
        if (is_call(order, "kvlock_release")) {
            text_put(text, "; the last kvlock_release had returned after ");
            if (order->last) {
                put_exchange(text, order->last);
            } else {
                text_put(text, "sending nothing");
            }
        }
        return;
    }
}

/* An acquire may wait for a value that it has written itself. */
static bool put_own_write(struct text *text, const struct exchange *read)
{
    struct bytes value = bytes_named(read->reply, "value");
    for (const struct exchange *at = read->order->first;
         value.size > 0 && at != read; at = at->next) {
        if (is_write(at) &&
            bytes_equal(value, bytes_named(at->request, "value"))) {
            text_put(text, "; this very call had put that value at %.3f s",
                     seconds(at->sent_at));
            return true;
        }
    }
    return false;
}

/* Add how far a leader's handler had come when it refused. */
static void put_refusal(const struct ledger *ledger, struct text *text,
                        const struct exchange *copy)
{
    if (!copy->by_leader || ledger->has_strays ||
        gid_of(ledger, copy->to) > 0) {
        return;
    }
    if (copy->index == 0) {
        text_put(text, ", without adding an entry to the log");
    } else if (copy->taken < copy->index) {
        text_put(
            text,
            ", %.3g ms after raft_start() and before the entry was applied",
            (double)(copy->answered_at - copy->started_at) / (double)SIM_MS);
    } else {
        text_put(text, ", although the entry was applied");
    }
}

static void put_replies(const struct ledger *ledger, struct text *text,
                        const struct order *order, const struct link *link)
{
    const struct exchange *last[2];
    last_answered(ledger->incomplete ? NULL : order, link->last.to, last);
    if (last[1] && link->alike < 2) {
        text_put(text, " last answered ");
        put_exchange(text, last[1]);
        text_put(text, ", and then ");
        put_exchange(text, last[0]);
        return;
    }
    text_put(text, " answered its last %" PRIu64 " calls of %s with the reply",
             link->alike, link->last.method);
    put_quote(text, &link->reply);
    if (last[0]) {
        put_status(text, last[0]->reply);
    }
    if (last[0] && order->kind != DOES_OTHER) {
        put_refusal(ledger, text, last[0]);
    } else if (last[0]) {
        text_put(text, "; the last request was");
        put_message(text, last[0]->request);
        if (!put_own_write(text, last[0])) {
            put_release(ledger, text, order);
        }
    }
}

bool stall_of_clerk(const struct ledger *ledger, struct claim *claim)
{
    const struct witness *w = ledger->w;
    struct waiting_call call;
    if (!clients_waiting(w->lab, &call) || call.since + SIM_SECOND > w->now) {
        return stall_of_speed(ledger, claim);
    }
    /* A test may leave a client without servers on purpose, and a controller
     * may wait for the same thing as a clerk. So prefer a clerk that gets
     * replies. */
    const struct order *refused = refused_order(ledger, true);
    const struct order *chosen =
        refused ? refused : refused_order(ledger, false);
    bool is_other_call = chosen && !refused && chosen->client != call.client;
    if (chosen) {
        call.client = chosen->client;
        call.since = chosen->called_at;
    }
    int host = w->count + call.client, best = -1, latest = 0;
    uint64_t asked = 0;
    if (stall_of_handlers(w, host, claim)) {
        add_entry(ledger, host, claim);
        return true;
    }
    sim_ns since = call.since + (w->now - call.since) / 2;
    for (int i = 0; i < w->count; i++) {
        const struct link *link = link_of(w, host, i);
        asked |= (uint64_t)(link->sent_at >= since) << i;
        latest = link->sent_at > link_of(w, host, latest)->sent_at ? i : latest;
        if (link->answered_at >= since &&
            (!refused || stores_keys(ledger, i)) &&
            (best < 0 || leader_of(w, group_of(w, i)) == i)) {
            best = i;
        }
    }
    struct text text = claim_begin(w, claim, latest, NULL);
    claim->site = link_of(w, host, latest)->sites[ASKS_OTHER];
    claim->at = call.since;
    if (asked == 0) {
        text_put(&text, "client %d has sent nothing since %.3f s", call.client,
                 seconds(link_of(w, host, latest)->sent_at));
        return true;
    }
    if (is_other_call) {
        text_put(&text, "in %s(), ", chosen->function);
    }
    text_put(&text, "client %d keeps calling %s", call.client,
             (asked & (asked - 1)) == 0 && w->count > 1 ? "only " : "");
    put_servers(&text, asked);
    if (best < 0) {
        text_put(&text, ", and gets no reply");
        put_shard_stall(ledger, &text, order_of(ledger, call.client), since);
        return true;
    }
    const struct link *link = link_of(w, host, best);
    text_put(&text, ", and ");
    put_asked(w, &text, best);
    put_replies(ledger, &text, order_of(ledger, call.client), link);
    put_shard_stall(ledger, &text, order_of(ledger, call.client), since);
    return true;
}
