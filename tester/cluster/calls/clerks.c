/* clerks.c - the steps of a tape that concern clerks, locks and controllers.
 * Layer: tester/cluster/calls. See clerks.h. */
#include "tester/cluster/calls/clerks.h"

#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/ctrler_calls.h"
#include "tester/cluster/harness/clients/locks.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/clients/versions.h"

/* ---- Clerks ---------------------------------------------------------------*/

static void new_client(const struct making *m, enum role role, int group)
{
    bool side[CALL_SERVERS];
    if (clients_have(m->c->lab, role) && group < m->c->lab->group_count) {
        m->c->draws = (uint64_t)m->args[2];
        struct client *client =
            client_new_at(m->c, role, group, side_of(m->args[1], side));
        /* Now, because other threads have made clients meanwhile. */
        make_room(&m->state->clients, &m->state->client_count, m->args[0]);
        m->state->clients[m->args[0]] = client;
    }
}

void do_client_new(const struct making *m)
{
    new_client(m, m->c->lab->test->service, 0);
}

void do_client_new_as(const struct making *m)
{
    new_client(m, (enum role)m->args[3], (int)m->args[4]);
}

static struct client *client_at(const struct making *m, int64_t number)
{
    return number >= 0 && (size_t)number < m->state->client_count
               ? m->state->clients[number]
               : NULL;
}

void do_client_connect(const struct making *m)
{
    bool side[CALL_SERVERS];
    struct client *client = client_at(m, m->args[0]);
    if (client) {
        client_connect(m->c, client, side_of(m->args[1], side));
    }
}

void do_client_free(const struct making *m)
{
    struct client *client = client_at(m, m->args[0]);
    /* Nobody could release its locks afterwards. */
    if (client && !client->calls && !client_holds_any(client)) {
        m->state->clients[m->args[0]] = NULL;
        client_free(m->c, client);
    }
}

/* The client of a call. NULL unless it exists and has this function: a tape may
 * say anything. */
static struct client *caller(const struct making *m, size_t slot)
{
    struct client *client = client_at(m, m->args[0]);
    return client && role_function(client->impl->role, slot) ? client : NULL;
}

void do_clerk_get(const struct making *m)
{
    struct client *client = caller(m, SLOT(clerk_get));
    if (client) {
        struct bytes value =
            client_call(m->c, client, CLERK_GET, m->key, m->value);
        bytes_free(&value);
    }
}

void do_clerk_put(const struct making *m)
{
    struct client *client = caller(m, SLOT(clerk_put));
    if (client) {
        client_call(m->c, client, CLERK_PUT, m->key, m->value);
    }
}

void do_clerk_append(const struct making *m)
{
    struct client *client = caller(m, SLOT(clerk_put));
    if (client) {
        struct bytes old =
            client_call(m->c, client, CLERK_APPEND, m->key, m->value);
        bytes_free(&old);
    }
}

void do_versioned_get(const struct making *m)
{
    struct client *client = caller(m, SLOT(versioned_get));
    if (client) {
        struct versioned found = client_get_bytes(m->c, client, m->key);
        bytes_free(&found.value);
    }
}

void do_versioned_put(const struct making *m)
{
    struct client *client = caller(m, SLOT(versioned_put));
    if (client) {
        client_put_bytes(m->c, client, m->key, m->value, (uint64_t)m->args[1]);
    }
}

void do_kvlock_acquire(const struct making *m)
{
    struct client *client = caller(m, SLOT(lock_acquire));
    if (client && !client_holds(client, m->key)) {
        client_acquire(m->c, client, m->key);
    }
}

void do_kvlock_release(const struct making *m)
{
    struct client *client = caller(m, SLOT(lock_release));
    if (client && client_holds(client, m->key)) {
        client_release(m->c, client, m->key);
    }
}

/* ---- Shards ---------------------------------------------------------------*/

void do_change(const struct making *m)
{
    m->state->is_served = false;
    announce_change(m->c);
}

void do_configuration(const struct making *m)
{
    uint64_t owners = (uint64_t)m->args[1];
    m->state->configurations++;
    m->state->is_served = true;
    for (int i = 0; i < role_info(m->c->lab->test->service)->shards; i++) {
        m->state->is_served &= owners % (1U << OWNER_BITS) != 0;
        owners >>= OWNER_BITS;
    }
    announce_owners(m->c, (int)m->args[0], (uint64_t)m->args[1]);
}

void do_ctrler(const struct making *m, enum map_op op)
{
    ctrler_repeat(m->c, client_at(m, m->args[0]), op,
                  m->key.data ? (const char *)m->key.data : "");
}

void do_shardkv1_init(const struct making *m)
{
    struct client *client = caller(m, SLOT(controller_init));
    if (client) {
        controller_init(m->c, client, m->value);
    }
}

void do_shardkv1_change(const struct making *m)
{
    struct client *client = caller(m, SLOT(controller_change));
    if (client) {
        controller_change(m->c, client, (uint64_t)m->args[1], m->value);
    }
}

void do_shardkv1_recover(const struct making *m)
{
    struct client *client = caller(m, SLOT(controller_recover));
    if (client) {
        controller_recover(m->c, client);
    }
}

void do_shardkv1_query(const struct making *m)
{
    struct client *client = caller(m, SLOT(controller_query));
    if (client) {
        controller_query(m->c, client);
    }
}
