/* traft.c - measures traft, with and without an order.
 * Layer: hosts/compare. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"
#include "hosts/compare/protocol.h"
#include "traft/traft.h"

static void *make(int id, int servers, uint64_t seed, bool ordered)
{
    int64_t ids[COMPARE_SERVERS_MAX];
    for (int i = 0; i < servers; i++) {
        ids[i] = i + 1;
    }
    struct tr_cluster cluster = tr_cluster_of(ids, (size_t)servers);
    struct tr_config config = {
        .id = id,
        .cluster = &cluster,
        .rules = ordered ? NULL : &tr_map_rules,
        .seed = seed,
        .lease = LEASE_MS * TR_MS,
        .heartbeat = RESEND_MS * TR_MS,
        .resend = RESEND_MS * TR_MS,
        .pre_vote = true,
        .ordered = ordered,
    };
    struct tr_node *node = tr_node_new(&config, NULL, 0);
    tr_cluster_release(&cluster);
    return node;
}

static void *make_ordered(int id, int servers, uint64_t seed)
{
    return make(id, servers, seed, true);
}

static void *make_unordered(int id, int servers, uint64_t seed)
{
    return make(id, servers, seed, false);
}

static void free_node(void *node)
{
    tr_node_free(node);
}

static void free_message(void *message)
{
    tr_message_release(message);
    free(message);
}

static int64_t deadline(const void *node)
{
    return tr_node_deadline(node);
}

static void tick(void *node, int64_t now)
{
    tr_node_tick(node, now);
}

static void step(void *node, int64_t now, const void *message)
{
    enum tr_error error = tr_node_step(node, now, message);
    LAB_ASSERT(error == TR_OK || error == TR_TOO_FAR);
}

/* "add" is overridden by nothing: each command of a key waits for all before
 * it. */
static bool propose(void *node, int64_t now, int64_t command, int64_t key)
{
    char op[] = "add", text[24];
    snprintf(text, sizeof text, "%" PRId64, key);
    struct tr_request request = {
        .command = {.kind = TR_NUMBER,
                    .op = op,
                    .key = text,
                    .number = command},
    };
    return tr_node_propose(node, now, &request, (uint64_t)command) == TR_OK;
}

static bool leads(const void *node)
{
    return tr_node_status(node).role == TR_LEADER;
}

static void perform(void *node, struct world *world)
{
    struct tr_effects todo = tr_node_take(node);
    for (size_t i = 0; i < todo.messages.count; i++) {
        const struct tr_message *m = &todo.messages.at[i];
        struct tr_message *copy = lab_xmalloc(sizeof *copy);
        *copy = tr_message_copy(m);
        world_send(world, (int)m->to, copy, m->records.count);
    }
    for (size_t i = 0; i < todo.apply.count; i++) {
        const struct tr_command *command = &todo.apply.at[i]->command;
        world_apply(world, command->kind == TR_NUMBER ? command->number : -1);
    }
    tr_effects_release(&todo);
}

#define TRAFT(maker)                                                           \
    {                                                                          \
        .make = maker, .free = free_node, .free_message = free_message,        \
        .deadline = deadline, .tick = tick, .step = step, .propose = propose,  \
        .leads = leads, .perform = perform,                                    \
    }

const struct protocol compare_traft_ordered = TRAFT(make_ordered);
const struct protocol compare_traft = TRAFT(make_unordered);
