/* clerks.c - calls of clerks that outlast a step of a scenario.
 * Layer: tester/cluster/scenario/steered. See clerks.h. */
#include "tester/cluster/scenario/steered/clerks.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/rsm_calls.h"

static const char key[] = "x";

static const enum role service_roles[SERVICES] = {
    [SERVICE_UNNAMED] = ROLE_KV,
    [SERVICE_KVRAFT] = ROLE_KV,
    [SERVICE_KVRAFT1] = ROLE_KVRAFT1,
    [SERVICE_RSM] = ROLE_RSM,
};

enum role scenario_role_of(enum scenario_service service)
{
    return service_roles[service];
}

enum scenario_service scenario_service_of(enum role role)
{
    int service = SERVICES - 1;
    while (service > SERVICE_UNNAMED && service_roles[service] != role) {
        service--;
    }
    return (enum scenario_service)service;
}

struct clerk_call {
    struct clerk_call *before;
    enum scenario_kind kind;
    char command[SCENARIO_NAME_BYTES]; /* "" it writes none */
    struct client *client; /* NULL: an increment, or the clerk has moved on */
    int server;            /* of an increment */
    bool refused;
    uint64_t called, returned; /* numbers of these events; 0: not yet */
    uint64_t value;            /* a digest of what it has read */
};

/* Of this run: a process has one. */
static struct {
    struct clerk_call *last;
    uint64_t events;
    uint64_t version; /* the key's, as the latest answer has shown it */
    bool take_turns;
} calls;

void clerks_take_turns(bool yes)
{
    calls.take_turns = yes;
}

static void call_with_version(struct cluster *c, const struct clerk_call *call)
{
    uint64_t version = calls.version;
    if (call->kind == DO_GET) {
        calls.version = get_version(c, call->client, key);
    } else if (put_versioned(c, call->client, key, call->command, version) !=
               KV_WRONG_VERSION) {
        calls.version = version + 1;
    }
}

/* On a thread of its own. */
static void run_call(struct cluster *c, void *argument)
{
    struct clerk_call *call = argument;
    char text[SCENARIO_NAME_BYTES + 1];
    snprintf(text, sizeof(text), "%s ", call->command);
    if (call->kind == DO_INCREMENT) {
        call->refused =
            !counter_submit(c, call->server, COUNTER_INC, &call->value);
    } else if (c->lab->test->service == ROLE_KVRAFT1) {
        call_with_version(c, call);
    } else if (call->kind == DO_APPEND) {
        kv_append(c, call->client, key, text);
    } else if (call->kind == DO_PUT) {
        kv_put(c, call->client, key, text);
    } else {
        struct bytes value = kv_get(c, call->client, key);
        call->value = sim_digest(value);
        bytes_free(&value);
    }
    call->returned = ++calls.events;
}

static struct clerk_call *find_call(const char *command)
{
    struct clerk_call *call = calls.last;
    while (call &&
           (command[0] == '\0' || strcmp(call->command, command) != 0)) {
        call = call->before;
    }
    return call;
}

static struct client *take_clerk(struct cluster *c)
{
    for (struct clerk_call *call = calls.last; calls.take_turns && call;
         call = call->before) {
        struct client *client = call->client;
        if (client && clerk_has_answer(call)) {
            call->client = NULL;
            return client;
        }
    }
    return client_new(c, NULL);
}

struct clerk_call *clerk_call(struct cluster *c,
                              const struct scenario_step *step)
{
    const char *command = step->command;
    struct clerk_call *call = find_call(command);
    if (!call) {
        call = lab_xcalloc(1, sizeof(*call));
        call->kind = step->kind;
        call->server = step->server;
        snprintf(call->command, sizeof(call->command), "%s", command);
        call->client = step->kind == DO_INCREMENT ? NULL : take_clerk(c);
        clerk_reach(c, call, -1);
        call->called = ++calls.events;
        call->before = calls.last;
        calls.last = call;
        spawn(c, run_call, call); /* lives until the run ends, as it may wait */
    }
    return call;
}

static void connect_clerk(struct cluster *c, const struct clerk_call *call,
                          unsigned servers)
{
    if (call->client) {
        client_connect(c, call->client, SIDE_OF(servers));
    }
}

void clerk_reach(struct cluster *c, const struct clerk_call *call, int server)
{
    LAB_ASSERT(server < SCENARIO_SERVERS_MAX);
    connect_clerk(c, call, server >= 0 ? 1U << server : 0);
}

bool clerk_has_answer(const struct clerk_call *call)
{
    return call->returned > 0;
}

bool clerk_has_written(const char *command)
{
    const struct clerk_call *call = find_call(command);
    return call && clerk_has_answer(call);
}

bool clerk_has_succeeded(const struct clerk_call *call)
{
    return clerk_has_answer(call) && !call->refused;
}

void clerks_reach(struct cluster *c, unsigned servers)
{
    for (const struct clerk_call *call = calls.last; call;
         call = call->before) {
        if (!clerk_has_answer(call)) {
            connect_clerk(c, call, servers);
        }
    }
}

int clerks_waiting(unsigned servers)
{
    int count = 0;
    for (const struct clerk_call *call = calls.last; call;
         call = call->before) {
        count += !clerk_has_answer(call) &&
                 (call->kind != DO_INCREMENT || (servers >> call->server & 1));
    }
    return count;
}

uint64_t clerks_digest(void)
{
    uint64_t digest = 0;
    for (const struct clerk_call *call = calls.last; call;
         call = call->before) {
        uint64_t all[] = {digest, call->called, call->returned, call->value,
                          sim_digest(bytes_of_text(call->command))};
        digest = sim_digest(bytes_of(all, sizeof(all)));
    }
    return digest;
}

/* ---- Numbered clerks ----------------------------------------------------*/

/* Of this run. */
static struct numbered {
    struct client *client;
    bool busy;
    struct scenario_step call;
} numbered[SCENARIO_CLERKS_MAX];

/* On a thread of its own. */
static void run_numbered(struct cluster *c, void *argument)
{
    struct numbered *clerk = argument;
    const struct scenario_step *call = &clerk->call;
    if (call->kind == DO_BEGIN_PUT) {
        kv_put(c, clerk->client, call->key, call->command);
    } else if (call->kind == DO_BEGIN_APPEND) {
        kv_append(c, clerk->client, call->key, call->command);
    } else {
        client_read(HERE(c), clerk->client, call->key);
    }
    check_linearizable(c);
    clerk->busy = false;
}

/* In order, so that failures use the numbers of the scenario. */
static void make_clerks(struct cluster *c, int last)
{
    for (int i = 0; i <= last; i++) {
        if (!numbered[i].client) {
            numbered[i].client = client_new(c, NULL);
        }
    }
}

void clerks_prepare(struct cluster *c, const struct scenario *scenario)
{
    for (size_t i = 0; i < scenario->count; i++) {
        if (kind_is(scenario->steps[i].kind, OF_CLERK)) {
            make_clerks(c, scenario->steps[i].clerk);
        }
    }
}

bool clerk_begin(struct cluster *c, const struct scenario_step *step)
{
    struct numbered *clerk = &numbered[step->clerk];
    if (clerk->busy) {
        return false;
    }
    make_clerks(c, step->clerk);
    client_connect(c, clerk->client, step->with ? SIDE_OF(step->with) : NULL);
    clerk->busy = true;
    clerk->call = *step;
    detach(spawn(c, run_numbered, clerk));
    return true;
}

void clerks_heal(struct cluster *c, const struct scenario_step *step)
{
    for (int i = 0; step->clerks && i < SCENARIO_CLERKS_MAX; i++) {
        if (numbered[i].busy) {
            client_connect(c, numbered[i].client, NULL);
        }
    }
}
