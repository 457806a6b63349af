/* ledger.c - follows each operation of a clerk through requests into the log.
 * Layer: tester/debug/diagnose. See ledger.h. */
#include "tester/debug/diagnose/ledger.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/debug/view/map.h"

enum { EXCHANGES_MAX = 300000, BYTES_MAX = 128 << 20, INDEX_MAX = 1 << 20 };

static struct {
    struct ledger ledger;
    size_t bytes, exchanges; /* that were copied */
    struct map *by_call;     /* the latest copy of each request */
    struct map *working;     /* the latest order of each client */
    struct map *entries;     /* by group and index */
} kept;

static struct bytes keep(struct bytes bytes)
{
    kept.ledger.incomplete |= bytes.size > BYTES_MAX - kept.bytes;
    if (kept.ledger.incomplete) {
        return (struct bytes){NULL, 0};
    }
    kept.bytes += bytes.size;
    return bytes_copy(bytes);
}

static struct exchange **copy_of(uint64_t call)
{
    return (struct exchange **)map_at(&kept.by_call, KEY(call), sizeof(void *));
}

static struct order **order_of(int client)
{
    return (struct order **)map_at(&kept.working, KEY(client), sizeof(void *));
}

static struct committed *entry_of(int server, uint64_t index)
{
    uint64_t place[] = {(uint64_t)group_of(kept.ledger.w, server)->index,
                        index < INDEX_MAX ? index : 0};
    kept.ledger.incomplete |= index >= INDEX_MAX;
    return map_at(&kept.entries, KEY(place), sizeof(struct committed));
}

/* ---- Events -------------------------------------------------------------*/

/* Events name a clerk's functions as the key/value lab does, or by the slot
 * that all labs with versions share. */
static const char *own_name(const char *function)
{
    enum role service = lab_running()->test->service;
    const size_t slots[] = {SLOT(clerk_get), SLOT(clerk_put),
                            SLOT(clerk_append)};
    for (size_t i = 0; i < countof(slots); i++) {
        const char *own = role_function(service, slots[i]);
        if (own && strcmp(function, role_function(ROLE_KV, slots[i])) == 0) {
            return own;
        }
    }

    const char *own = strcmp(function, "versioned_get") == 0
                          ? role_function(service, SLOT(versioned_get))
                      : strcmp(function, "versioned_put") == 0
                          ? role_function(service, SLOT(versioned_put))
                          : NULL;
    return own ? own : function;
}

static void hear_order(const struct event *event)
{
    struct order *order = operations_hear(event);
    kept.bytes += event->call.key.size + event->call.value.size;
    kept.ledger.incomplete |= kept.bytes > BYTES_MAX;
    kept.ledger.orders = operations_all(&kept.ledger.count);
    if (event->kind == EVENT_CALL) {
        order->function = own_name(order->function);
        *order_of(order->client) = order;
    }
}

static struct exchange *add_copy(struct exchange like, bool is_duplicate)
{
    struct exchange *copy = lab_xmalloc(sizeof(*copy));
    struct order *order = like.order;
    *copy = like;
    copy->is_duplicate = is_duplicate;
    copy->next = NULL;
    copy->index = 0;
    copy->reply = (struct message){.type = NULL};
    copy->delivered_at = copy->answered_at = copy->returned_at = NEVER;
    copy->started_at = copy->put_at = copy->taken_at = NEVER;
    *(order->last ? &order->last->next : &order->first) = copy;
    order->last = copy;
    kept.ledger.incomplete |= ++kept.exchanges == EXCHANGES_MAX;
    return copy;
}

static void hear_sent(const struct labrpc_event *rpc, sim_ns now)
{
    struct order *order = *order_of(rpc->from - kept.ledger.w->count);
    if (!order || order->returned_at != NEVER) {
        return;
    }
    struct exchange like = {
        .order = order,
        .is_cut = rpc->why != LABRPC_FINE,
        .to = rpc->to,
        .request = {rpc->type, keep(rpc->content)},
        .sent_at = now,
    };
    memcpy(like.method, kept.ledger.w->calls[rpc->call % CALLS_KEPT].method,
           METHOD_BYTES);
    order->reached_at = like.is_cut ? order->reached_at : now;
    *copy_of(rpc->call) = add_copy(like, false);
}

static void hear_rpc(const struct labrpc_event *rpc, sim_ns now)
{
    const struct witness *w = kept.ledger.w;
    if (rpc->from < w->count || rpc->to < 0 || rpc->to >= w->count) {
        return;
    }
    struct exchange **latest = copy_of(rpc->call), *copy = *latest;
    if (rpc->what == LABRPC_SENT) {
        hear_sent(rpc, now);
    } else if (copy && rpc->what == LABRPC_DELIVERED) {
        *latest = copy->delivered_at == NEVER ? copy : add_copy(*copy, true);
        (*latest)->delivered_at = now;
    } else if (copy && rpc->what == LABRPC_ANSWERED) {
        copy->answered_at = now;
    } else if (copy && rpc->what == LABRPC_RETURNED) {
        copy->returned_at = now;
        copy->reply = (struct message){rpc->type, keep(rpc->content)};
    }
}

static void hear_started(const struct event *event)
{
    uint64_t call = labrpc_served_here(lab_running()->net);
    struct exchange *copy = call != 0 ? *copy_of(call) : NULL;
    if (copy) {
        copy->index = event->call.index;
        copy->digest = sim_digest(event->call.value);
        copy->started_at = event->at;
        entry_of(event->server, copy->index)->proposer = copy;
        kept.ledger.handlers_submit = true;
    }
}

static void hear_apply(const struct event *event)
{
    const struct apply_msg *msg = event->apply.msg;
    struct worker *worker = &kept.ledger.workers[event->server];
    bool is_put = event->apply.what == APPLY_PUT;
    worker->taken = is_put ? worker->taken : msg->index;
    if (msg->is_snapshot) {
        claim(kept.ledger.w, NO_MISTAKE, &worker->restored, event->server, NULL,
              "the service on server %d was handed a snapshot up to index "
              "%" PRIu64,
              event->server, msg->index);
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
    } else if (event->kind == EVENT_STEP && seen->life > 1 &&
               step_type_of(event->step.name)->kind == STEP_RESTART) {
        worker->taken = 0;
        claim(kept.ledger.w, NO_MISTAKE, &worker->restored, server, NULL,
              "server %d restarted%s", server,
              !role_has_raft(group_of(kept.ledger.w, server)->role) ? ""
              : seen->snapshot_mark != 0 ? " from a snapshot"
                                         : " without a snapshot");
    } else if (event->kind == EVENT_RETURN && event->call.yes &&
               strcmp(event->call.function, "raft_start") == 0) {
        hear_started(event);
    } else if (event->kind == EVENT_CALL &&
               strcmp(event->call.function, "raft_snapshot") == 0) {
        worker->snapshot_at = event->at;
    }
}

static void hear(void *, const struct event *event)
{
    const struct lab *lab = lab_running();
    if (!lab->test->service || lab->body_done || kept.ledger.incomplete) {
        return;
    }
    if (event->kind == EVENT_RPC) {
        hear_rpc(event->rpc, event->at);
    } else if (event->server >= 0 && event->server < lab->count) {
        hear_server(event);
    } else if ((event->kind == EVENT_CALL || event->kind == EVENT_RETURN) &&
               event->call.client >= 0) {
        hear_order(event);
    }
}

const struct ledger *ledger_open(struct witness *w)
{
    kept.ledger.w = w;
    observe(hear, NULL);
    return &kept.ledger;
}

const struct committed *ledger_committed(int server, uint64_t index)
{
    return entry_of(server, index);
}
