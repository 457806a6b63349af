/* controllers.c - steps of a test on the controllers of shardkv1/shardkv1.h.
 * Layer: tester/cluster/harness/clients. See controllers.h. */
#include "tester/cluster/harness/clients/controllers.h"

#include <inttypes.h>

#include "tester/cluster/harness/clients/operation.h"
#include "tester/cluster/harness/observe.h"

struct proposal {
    struct proposal *older;
    uint64_t number;
    struct bytes config;
    bool seen; /* a query has returned it */
};

struct controller_call {
    struct client *client;
    size_t slot;
    uint64_t number;
    struct bytes config;
    struct returned result;
};

static void run_call(void *argument)
{
    struct controller_call *call = argument;
    const struct service_impl *impl = call->client->impl;
    void *controller = call->client->clerk;
    struct bytes current = {NULL, 0};
    switch (call->slot) {
    case SLOT(controller_init):
        DOOR_CALL(impl->controller_init(controller, call->config));
        break;
    case SLOT(controller_change):
        DOOR_CALL(impl->controller_change(controller, call->config));
        break;
    case SLOT(controller_recover):
        DOOR_CALL(impl->controller_recover(controller));
        break;
    default:
        DOOR_CALL(current = impl->controller_query(controller));
        call->result = returned_value(current);
    }
}

static struct bytes make_call(struct cluster *c, struct controller_call call)
{
    struct event_call event = {
        .function = role_function(ROLE_CONTROLLER, call.slot),
        .client = call.client->number,
        .index = call.number,
        .value = call.config,
    };
    tell_call(-1, &event);
    client_run(c, call.client, call.slot, run_call, &call);
    require_value(c, event.function, call.result);
    event.value = call.result.bytes;
    tell_return(-1, &event);
    return call.result.bytes;
}

static struct proposal *find(const struct clients *clients, struct bytes config)
{
    struct proposal *proposal = clients->proposals;
    while (proposal && !bytes_equal(proposal->config, config)) {
        proposal = proposal->older;
    }
    return proposal;
}

static void propose(struct cluster *c, struct controller_call call)
{
    struct clients *clients = c->lab->clients;
    if (!find(clients, call.config)) {
        struct proposal *proposal = lab_xmalloc(sizeof(*proposal));
        *proposal = (struct proposal){clients->proposals, call.number,
                                      .config = bytes_copy(call.config)};
        clients->proposals = proposal;
    }
    make_call(c, call);
}

void controller_init(struct cluster *c, struct client *controller,
                     struct bytes first)
{
    propose(c, (struct controller_call){controller, SLOT(controller_init), 1,
                                        .config = first});
    c->lab->clients->has_config = true;
}

void controller_change(struct cluster *c, struct client *controller,
                       uint64_t number, struct bytes next)
{
    propose(c, (struct controller_call){controller, SLOT(controller_change),
                                        number, .config = next});
}

void controller_recover(struct cluster *c, struct client *controller)
{
    for (struct client *at = c->lab->clients->youngest; at; at = at->older) {
        at->is_replaced = at->is_cut_off && at != controller &&
                          at->impl->role == ROLE_CONTROLLER;
    }
    make_call(c, (struct controller_call){controller,
                                          .slot = SLOT(controller_recover)});
}

static uint64_t highest_seen(const struct clients *clients)
{
    uint64_t highest = 0;
    for (const struct proposal *at = clients->proposals; at; at = at->older) {
        highest = at->seen && at->number > highest ? at->number : highest;
    }
    return highest;
}

struct bytes controller_query(struct cluster *c, struct client *controller)
{
    struct clients *clients = c->lab->clients;
    uint64_t least = highest_seen(clients);
    struct bytes config =
        make_call(c, (struct controller_call){controller,
                                              .slot = SLOT(controller_query)});
    struct proposal *found = find(clients, config);
    if (!found) {
        cluster_fail(
            c, "one sequence of configurations",
            "shardkv1_query returned %zu bytes that no controller was given",
            config.size);
    }
    if (found->number < least) {
        cluster_fail(c, "one sequence of configurations",
                     "shardkv1_query returned configuration %" PRIu64
                     ", but %" PRIu64 " was returned before this call",
                     found->number, least);
    }
    for (const struct proposal *at = clients->proposals; at; at = at->older) {
        if (at != found && at->seen && at->number == found->number) {
            cluster_fail(c, "one sequence of configurations",
                         "shardkv1_query has returned two different "
                         "configurations with number %" PRIu64,
                         found->number);
        }
    }
    found->seen = true;
    bytes_free(&config);
    return found->config;
}
