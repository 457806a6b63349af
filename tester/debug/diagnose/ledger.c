/* ledger.c - follows each operation of a clerk through requests into the log.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include "tester/debug/diagnose/ledger.h"

#include <string.h>

#include "tester/util/number_map.h"

enum { EXCHANGES_MAX = 300000, BYTES_MAX = 128 << 20, INDEX_MAX = 1 << 20 };

static struct {
    struct ledger ledger;
    size_t bytes;              /* that were copied */
    struct number_map by_call; /* the latest copy of each request */
    struct number_map working; /* the latest order of each client */
    struct number_map entries[LAB_SERVERS_MAX]; /* by group */
} kept;

static void *add(struct list *list, size_t size)
{
    if (list->count == list->room) {
        list->room = 2 * list->room + 64;
        list->at = lab_xrealloc((void *)list->at, list->room * sizeof(void *));
    }
    return list->at[list->count++] = lab_xcalloc(1, size);
}

static struct bytes keep(struct bytes bytes)
{
    kept.ledger.incomplete |= bytes.size > BYTES_MAX - kept.bytes;
    if (kept.ledger.incomplete) {
        return (struct bytes){NULL, 0};
    }
    kept.bytes += bytes.size;
    return bytes_copy(bytes);
}

/* The value of a key in a map, which begins as zeros. */
static void *value_at(struct number_map *map, uint64_t key, size_t size)
{
    void *value = number_map_find(map, key);
    if (!value) {
        value = lab_xcalloc(1, size);
        number_map_add(map, key, value);
    }
    return value;
}

static struct exchange **copy_of(uint64_t call)
{
    return (struct exchange **)value_at(&kept.by_call, call, sizeof(void *));
}

static struct order **order_of(int client)
{
    return (struct order **)value_at(&kept.working, (uint64_t)client,
                                     sizeof(void *));
}

static struct committed *entry_of(int server, uint64_t index)
{
    int group = group_of(kept.ledger.w, server)->index;
    kept.ledger.incomplete |= index >= INDEX_MAX;
    return value_at(&kept.entries[group], index < INDEX_MAX ? index : 0,
                    sizeof(struct committed));
}

/* ---- Events -------------------------------------------------------------*/

static void hear_order(const struct event *event)
{
    const struct event_call *call = &event->call;
    struct order **latest = order_of(call->client);
    if (event->kind == EVENT_RETURN) {
        if (*latest) {
            (*latest)->returned_at = event->at;
            (*latest)->status = call->term;
            (*latest)->version = call->index;
            (*latest)->result = keep(call->value);
        }
        return;
    }
    const char *verb = strrchr(call->function, '_');
    struct order *order = add(&kept.ledger.orders, sizeof(*order));
    *order = (struct order){
        .kind = !verb                          ? DOES_OTHER
                : strcmp(verb, "_get") == 0    ? GETS
                : strcmp(verb, "_put") == 0    ? PUTS
                : strcmp(verb, "_append") == 0 ? APPENDS
                                               : DOES_OTHER,
        .client = call->client,
        .function = call->function,
        .key = keep(call->key),
        .value = keep(call->value),
        .called_at = event->at,
        .returned_at = NEVER,
    };
    order->has_result =
        order->kind == GETS ||
        (order->kind == APPENDS && lab_running()->test->service == ROLE_KVSRV);
    *latest = order;
}

static struct exchange *add_copy(struct exchange like)
{
    struct exchange *copy = add(&kept.ledger.exchanges, sizeof(*copy));
    struct order *order = like.order;
    *copy = (struct exchange){.order = order,
                              .from = like.from,
                              .to = like.to,
                              .request = like.request,
                              .sent_at = like.sent_at};
    memcpy(copy->method, like.method, METHOD_BYTES);
    copy->delivered_at = copy->answered_at = copy->returned_at = NEVER;
    copy->started_at = copy->put_at = copy->taken_at = NEVER;
    if (order) {
        *(order->last ? &order->last->next : &order->first) = copy;
        order->last = copy;
    }
    kept.ledger.incomplete |= kept.ledger.exchanges.count == EXCHANGES_MAX;
    return copy;
}

static void hear_sent(const struct labrpc_event *rpc, sim_ns now)
{
    const struct witness *w = kept.ledger.w;
    const char *dot = strchr(rpc->method, '.');
    struct order *order =
        rpc->from >= w->count ? *order_of(rpc->from - w->count) : NULL;
    struct exchange like = {
        .order = order && order->returned_at == NEVER ? order : NULL,
        .from = rpc->from,
        .to = rpc->to,
        .request = {rpc->type, keep(rpc->content)},
        .sent_at = now,
    };
    snprintf(like.method, METHOD_BYTES, "%s", dot ? dot + 1 : rpc->method);
    *copy_of(rpc->call) = add_copy(like);
}

static void hear_rpc(const struct labrpc_event *rpc, sim_ns now)
{
    const struct witness *w = kept.ledger.w;
    if (rpc->from < 0 || rpc->to < 0 || rpc->to >= w->count ||
        (rpc->from < w->count &&
         group_of(w, rpc->from) == group_of(w, rpc->to))) {
        return;
    }
    struct exchange **latest = copy_of(rpc->call), *copy = *latest;
    if (rpc->what == LABRPC_SENT) {
        hear_sent(rpc, now);
    } else if (copy && rpc->what == LABRPC_DELIVERED) {
        *latest = copy->delivered_at == NEVER ? copy : add_copy(*copy);
        (*latest)->delivered_at = now;
        (*latest)->taken_before = kept.ledger.workers[rpc->to].taken;
    } else if (copy && rpc->what == LABRPC_ANSWERED) {
        copy->answered_at = now;
        copy->taken = kept.ledger.workers[rpc->to].taken;
        copy->by_leader = leads(&w->servers[rpc->to]);
        if (rpc->is_reply) {
            copy->reply = (struct message){rpc->type, keep(rpc->content)};
        }
    } else if (copy && rpc->what == LABRPC_RETURNED) {
        copy->returned_at = now;
    }
}

static void hear_started(const struct event *event)
{
    uint64_t call = labrpc_served_here(lab_running()->net);
    struct exchange *copy = call != 0 ? *copy_of(call) : NULL;
    const struct order *order = NULL;
    if (copy) {
        copy->index = event->call.index;
        copy->digest = sim_digest(event->call.value);
        copy->started_at = event->at;
        entry_of(event->server, copy->index)->proposer = copy;
        return;
    }
    /* A service may add entries of its own, but if one carries the latest write
     * of a clerk, it has a thread that submits for its handlers. */
    for (size_t i = kept.ledger.orders.count; i > 0 && !order; i--) {
        order = kept.ledger.orders.at[i - 1];
        order = order->kind != DOES_OTHER && order->value.size >= TELLING_BYTES
                    ? order
                    : NULL;
    }
    kept.ledger.has_strays |= order && order->returned_at == NEVER &&
                              contains(event->call.value, order->value);
}

static void add_restore(int server, sim_ns now, bool by_restart, uint64_t index,
                        struct bytes snapshot)
{
    struct restore *restore = add(&kept.ledger.restores, sizeof(*restore));
    *restore = (struct restore){server, by_restart, now, index, keep(snapshot)};
    kept.ledger.workers[server].taken = index;
    kept.ledger.workers[server].taken_at = now;
}

static void hear_apply(const struct event *event)
{
    const struct apply_msg *msg = event->apply.msg;
    bool is_put = event->apply.what == APPLY_PUT;
    if (msg->is_snapshot) {
        if (!is_put) {
            add_restore(event->server, event->at, false, msg->index,
                        msg->bytes);
        }
        return;
    }
    struct committed *entry = entry_of(event->server, msg->index);
    struct exchange *copy = entry->proposer;
    if (entry->at == 0) {
        entry->at = event->at;
        entry->digest = sim_digest(msg->bytes);
    }
    if (copy && copy->to == event->server && copy->answered_at == NEVER) {
        *(is_put ? &copy->put_at : &copy->taken_at) = event->at;
    }
    if (!is_put) {
        kept.ledger.workers[event->server].taken = msg->index;
        kept.ledger.workers[event->server].taken_at = event->at;
    }
}

static void hear_server(const struct event *event)
{
    int server = event->server;
    const struct seen *seen = &kept.ledger.w->servers[server];
    struct worker *worker = &kept.ledger.workers[server];
    if (event->kind == EVENT_APPLY) {
        hear_apply(event);
    } else if (event->kind == EVENT_SAVE) {
        worker->state_bytes = event->save->state.size;
        if (event->save->has_snapshot) {
            bytes_free(&worker->snapshot);
            worker->snapshot = bytes_copy(event->save->snapshot);
        }
    } else if (event->kind == EVENT_STEP && seen->life > 1 &&
               strcmp(event->step.name, "start") == 0) {
        add_restore(server, event->at, true, seen->disk.base, worker->snapshot);
    } else if (event->kind == EVENT_RETURN && event->call.yes &&
               strcmp(event->call.function, "raft_start") == 0) {
        hear_started(event);
    } else if (event->kind == EVENT_CALL &&
               strcmp(event->call.function, "raft_snapshot") == 0) {
        worker->snapshot_at = event->at;
        if (worker->taken > event->call.index) {
            entry_of(server, event->call.index)->overtaken = worker->taken;
        }
    }
}

static void hear(void *unused, const struct event *event)
{
    const struct lab *lab = lab_running();
    (void)unused;
    if (!lab->test->service || lab->body_done || kept.ledger.incomplete) {
        return;
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc, event->at);
    } else if (event->kind == EVENT_THREAD) {
        if (strcmp(event->step.name, "configuration") == 0) {
            kept.ledger.configuration = (int)event->step.args[0].value;
            kept.ledger.owners = (uint64_t)event->step.args[1].value;
            kept.ledger.announced_at = event->at;
        }
    } else if (event->server >= 0 && event->server < lab->count) {
        hear_server(event);
        if (lab->test->service == ROLE_RSM &&
            (event->kind == EVENT_CALL || event->kind == EVENT_RETURN)) {
            submissions_hear(kept.ledger.w, event);
        }
    } else if ((event->kind == EVENT_CALL || event->kind == EVENT_RETURN) &&
               event->call.client >= 0) {
        hear_order(event);
    }
}

const struct ledger *ledger_open(const struct witness *w)
{
    kept.ledger.w = w;
    observe(hear, NULL);
    return &kept.ledger;
}

/* ---- Questions ----------------------------------------------------------*/

bool contains(struct bytes whole, struct bytes part)
{
    return part.size > 0 && whole.size >= part.size &&
           memmem(whole.data, whole.size, part.data, part.size) != NULL;
}

const struct committed *ledger_committed(const struct ledger *ledger,
                                         int server, uint64_t index)
{
    (void)ledger;
    return entry_of(server, index);
}

sim_ns executed_at(const struct ledger *ledger, const struct exchange *copy)
{
    if (!role_has_raft(group_of(ledger->w, copy->to)->role)) {
        return copy->delivered_at;
    }
    const struct committed *entry = entry_of(copy->to, copy->index);
    return copy->index > 0 && entry->at != 0 && entry->digest == copy->digest
               ? entry->at
               : NEVER;
}

/* A clerk may have several requests open, so the last reply can be a refusal
 * that it has ignored. */
const struct exchange *accepted_copy(const struct ledger *ledger,
                                     const struct order *order)
{
    const struct exchange *best = NULL;
    int best_rank = 0;
    for (const struct exchange *copy = order->first; copy; copy = copy->next) {
        int rank = 8 * (gid_of(ledger, copy->to) > 0) +
                   4 * contains(copy->reply.bytes, order->result) +
                   2 * (executed_at(ledger, copy) <= copy->answered_at) +
                   (copy->index > 0);
        if (copy->returned_at != NEVER &&
            copy->returned_at <= order->returned_at &&
            (!best || rank > best_rank ||
             (rank == best_rank && copy->returned_at > best->returned_at))) {
            best = copy;
            best_rank = rank;
        }
    }
    return best;
}

const struct exchange *first_copy(const struct exchange *copy)
{
    const struct exchange *first = NULL;
    for (const struct exchange *at = copy->order->first; at != copy;
         at = at->next) {
        bool is_alike = bytes_equal(at->request.bytes, copy->request.bytes) &&
                        at->returned_at > copy->sent_at;
        first = !is_alike ? NULL : first ? first : at;
    }
    return first ? first : copy;
}

const struct restore *last_restore(const struct ledger *ledger, int server,
                                   sim_ns before)
{
    for (size_t i = ledger->restores.count; i > 0; i--) {
        const struct restore *restore = ledger->restores.at[i - 1];
        if (restore->server == server && restore->at <= before) {
            return restore;
        }
    }
    return NULL;
}
