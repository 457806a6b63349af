/* stall_shards.c - why nobody serves the shard of a waiting clerk.
 * Layer: tester/debug/diagnose. See ledger.h. Either the clerk does not ask the
 * owner, or the owner has not got the configuration or the shard. */
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/debug/diagnose/ledger.h"

/* False: the clerk does ask the owner. */
static bool put_wrong_group(const struct ledger *ledger, struct text *text,
                            const struct order *order, int owner, sim_ns since)
{
    sim_ns queried_at = 0;
    for (const struct exchange *copy = order->first; copy; copy = copy->next) {
        if (gid_of(ledger, copy->to) == owner && copy->sent_at >= since) {
            return false;
        }
        queried_at = gid_of(ledger, copy->to) == 0 ? copy->sent_at : queried_at;
    }
    text_put(text,
             "; the clerk does not call group %d, which owns the shard in "
             "configuration %d%s",
             owner, ledger->configuration,
             queried_at < since
                 ? ", and does not ask for the configuration again"
                 : "");
    return true;
}

static bool is_of_group(const struct ledger *ledger, int host, int gid)
{
    return host < ledger->w->count && gid_of(ledger, host) == gid;
}

/* The last exchanges of some kinds that got a reply from a leader. */
struct traffic {
    const struct exchange *any, *own; /* between groups; with the owner */
    const struct exchange *carrier;   /* of the key, to any group */
    const struct exchange *numbered;  /* to the owner, naming the key's shard */
    const struct exchange *query;     /* of the owner to the controller */
    const struct exchange *astray;    /* to the owner, answered or not */
    bool has_asked; /* the owner has sent anything to the controller */
    bool named;     /* some transfer may have been about the key's shard */
};

static struct traffic last_traffic(const struct ledger *ledger, int owner,
                                   struct bytes key)
{
    struct traffic last = {.named = false};
    for (size_t i = 0; i < ledger->exchanges.count; i++) {
        const struct exchange *copy = ledger->exchanges.at[i];
        bool from_owner = is_of_group(ledger, copy->from, owner);
        if (is_transfer(ledger, copy) && is_of_group(ledger, copy->to, owner)) {
            last.astray = copy;
        }
        last.has_asked |= from_owner && gid_of(ledger, copy->to) == 0;
        if (!copy->by_leader || !copy->reply.type) {
            continue;
        }
        if (!is_transfer(ledger, copy)) {
            last.query = from_owner ? copy : last.query;
            continue;
        }
        last.any = copy;
        if (from_owner || is_of_group(ledger, copy->to, owner)) {
            last.own = copy;
        }
        if (is_of_other_shard(ledger, copy->request, key)) {
            continue;
        }
        int64_t shard;
        last.named = true;
        if (is_of_group(ledger, copy->to, owner) &&
            find_number(copy->request, "shard", &shard)) {
            last.numbered = copy;
        }
        bool carries =
            contains(copy->request.bytes, key) ||
            (copy->from < ledger->w->count && contains(copy->reply.bytes, key));
        if (carries &&
            (!last.carrier ||
             first_sent(ledger, copy) >= first_sent(ledger, last.carrier))) {
            last.carrier = copy;
        }
    }
    return last;
}

static void put_call(const struct ledger *ledger, struct text *text,
                     const struct exchange *copy)
{
    text_put(text, "%s", copy->method);
    put_numbers(text, copy->request, ALL_NUMBERS);
    if (copy->from < ledger->w->count) {
        text_put(text, " from group %d", gid_of(ledger, copy->from));
    }
    text_put(text, " to group %d, with the reply", gid_of(ledger, copy->to));
    put_message(text, copy->reply);
}

static void put_whereabouts(const struct ledger *ledger, struct text *text,
                            struct traffic last, int owner, struct bytes key)
{
    const struct exchange *carrier = last.carrier;
    if (!last.own && last.astray) {
        text_put(text,
                 ", and its leader has never answered a transfer; the last %s "
                 "went at %.3f s to server %d%s",
                 last.astray->method, seconds(last.astray->sent_at),
                 last.astray->to,
                 leads(&ledger->w->servers[last.astray->to])
                     ? ""
                     : ", which does not lead");
        return;
    }
    if (!carrier && last.numbered) { /* the key may have had no value */
        text_put(text, ", although it got a call about that shard at %.3f s: ",
                 seconds(last.numbered->sent_at));
        put_call(ledger, text, last.numbered);
        return;
    }
    if (!carrier) {
        text_put(text, !last.own ? ", and nobody has ever sent it a shard"
                       : !last.named
                           ? ", and no call has ever moved that shard, "
                             "although others have moved"
                           : ", and no transfer has ever carried that key");
        return;
    }
    bool pushed = contains(carrier->request.bytes, key);
    bool arrived =
        is_of_group(ledger, pushed ? carrier->to : carrier->from, owner);
    text_put(text,
             arrived && says_no(carrier->reply)
                 ? ", and the last attempt to give it the key was refused and "
                   "not repeated, at %.3f s: "
             : arrived
                 ? ", although it was sent the key at %.3f s, by "
                 : ", and nobody has sent it the key, which last moved at "
                   "%.3f s, by ",
             seconds(carrier->sent_at));
    put_call(ledger, text, carrier);
    if (arrived) {
        put_steps(ledger, text, carrier);
    }
    int leader =
        arrived
            ? leader_of(ledger->w, group_of(ledger->w, pushed ? carrier->to
                                                              : carrier->from))
            : -1;
    const struct restore *restore = last_restore(ledger, leader, NEVER);
    if (restore && restore->index > 0 && restore->at > carrier->sent_at) {
        text_put(text, "; after that, ");
        put_restore(ledger, text, restore);
    }
    if (last.own && last.own->delivered_at > carrier->delivered_at &&
        first_sent(ledger, last.own) < first_sent(ledger, carrier)) {
        text_put(text, "; after that came a late or repeated %s",
                 last.own->method);
        put_numbers(text, last.own->request, ALL_NUMBERS);
    }
}

/* Has the owner answered for the shard since it got it, and then lost that? */
static bool put_forgotten(const struct ledger *ledger, struct text *text,
                          const struct order *waiting,
                          const struct exchange *carrier, int owner)
{

    const struct exchange *served = NULL;
    for (size_t i = 0; i < ledger->orders.count; i++) {
        const struct order *order = ledger->orders.at[i];
        const struct exchange *copy = accepted_copy(ledger, order);
        if (order->kind != DOES_OTHER && order->returned_at != NEVER && copy &&
            gid_of(ledger, copy->to) == owner &&
            (!carrier || copy->answered_at > carrier->sent_at) &&
            in_one_shard(ledger, order->key, waiting->key)) {
            served = copy;
        }
    }
    if (served) {
        text_put(text, ", although it still did at %.3f s",
                 seconds(served->answered_at));
        const struct restore *restore = last_restore(
            ledger, leader_of(ledger->w, group_of(ledger->w, served->to)),
            NEVER);
        if (restore && restore->index > 0 &&
            restore->at > served->answered_at) {
            text_put(text, "; since then, ");
            put_restore(ledger, text, restore);
        } else if (restore && restore->at > served->answered_at) {
            text_put(text, "; since then, server %d has restarted",
                     restore->server);
        }
    }
    return served != NULL;
}

void put_shard_stall(const struct ledger *ledger, struct text *text,
                     const struct order *order, sim_ns since)
{
    const struct lab *lab = ledger->w->lab;
    if (!order || order->kind == DOES_OTHER || ledger->incomplete ||
        ledger->announced_at == 0) {
        return;
    }
    int shard = role_info(lab->test->service)->shard_of(order->key);
    uint64_t group =
        (ledger->owners >> OWNER_BITS * shard) % (1U << OWNER_BITS);
    int owner = lab->groups[group].gid;
    if (owner == 0 || put_wrong_group(ledger, text, order, owner, since)) {
        return;
    }
    struct traffic last = last_traffic(ledger, owner, order->key);
    text_put(text,
             "; so group %d does not serve shard %d, which it owns in "
             "configuration %d",
             owner, shard, ledger->configuration);
    if (last.any && last.any->sent_at >= since) {
        text_put(text, ", and a call between groups keeps repeating: ");
        put_call(ledger, text,
                 last.own && last.own->sent_at >= since ? last.own : last.any);
    } else if (!put_forgotten(ledger, text, order, last.carrier, owner)) {
        put_whereabouts(ledger, text, last, owner, order->key);
    }
    if (last.query && last.query->sent_at >= since) {
        text_put(text, "; it keeps asking the controller with");
        put_numbers(text, last.query->request, ALL_NUMBERS);
    } else if (last.query && !last.own &&
               last.query->sent_at < ledger->announced_at) {
        text_put(text, "; it has not asked the controller since that change");
    } else if (!last.has_asked && lab->test->service == ROLE_SHARDKV) {
        text_put(text, "; none of its servers has ever asked the controller "
                       "for a configuration");
    }
}
