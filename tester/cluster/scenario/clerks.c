/* clerks.c - calls of clerks that outlast a step of a scenario.
 * Layer: tester/cluster/scenario. See clerks.h. */
#include "tester/cluster/scenario/clerks.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/lab.h"

static const char key[] = "x";

struct clerk_call {
    struct clerk_call *before;
    char command[SCENARIO_NAME_BYTES]; /* "" it reads */
    struct client *client;
    uint64_t called, returned; /* numbers of these events; 0: not yet */
    uint64_t value;            /* a digest of what it has read */
};

/* Of this run: a process has one. */
static struct {
    struct clerk_call *last;
    uint64_t events;
} calls;

/* On a thread of its own. */
static void run_call(struct cluster *c, void *argument)
{
    struct clerk_call *call = argument;
    if (call->command[0] != '\0') {
        char text[SCENARIO_NAME_BYTES + 1];
        snprintf(text, sizeof(text), "%s ", call->command);
        kv_append(c, call->client, key, text);
    } else {
        struct bytes value = kv_get(c, call->client, key);
        call->value = sim_digest(value);
        bytes_free(&value);
    }
    call->returned = ++calls.events;
}

struct clerk_call *clerk_call(struct cluster *c, const char *command)
{
    struct clerk_call *call = calls.last;
    while (call &&
           (command[0] == '\0' || strcmp(call->command, command) != 0)) {
        call = call->before;
    }
    if (!call) {
        call = lab_xcalloc(1, sizeof(*call));
        snprintf(call->command, sizeof(call->command), "%s", command);
        call->client = client_new(c, NULL);
        clerk_reach(c, call, -1);
        call->called = ++calls.events;
        call->before = calls.last;
        calls.last = call;
        spawn(c, run_call, call); /* lives until the run ends, as it may wait */
    }
    return call;
}

void clerk_reach(struct cluster *c, const struct clerk_call *call, int server)
{
    bool side[SCENARIO_SERVERS_MAX] = {false};
    LAB_ASSERT(server < SCENARIO_SERVERS_MAX);
    if (server >= 0) {
        side[server] = true;
    }
    client_connect(c, call->client, side);
}

bool clerk_has_answer(const struct clerk_call *call)
{
    return call->returned > 0;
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
    } else {
        struct bytes value = kv_get(c, clerk->client, call->key);
        bytes_free(&value);
    }
    check_linearizable(c);
    clerk->busy = false;
}

bool clerk_begin(struct cluster *c, const struct scenario_step *step)
{
    struct numbered *clerk = &numbered[step->clerk];
    bool side[SCENARIO_SERVERS_MAX];
    if (clerk->busy) {
        return false;
    }
    /* In order, so that failures use the numbers of the scenario. */
    for (int i = 0; i <= step->clerk; i++) {
        if (!numbered[i].client) {
            numbered[i].client = client_new(c, NULL);
        }
    }
    for (int i = 0; i < SCENARIO_SERVERS_MAX; i++) {
        side[i] = step->with == 0 || (step->with >> i & 1) != 0;
    }
    client_connect(c, clerk->client, side);
    clerk->busy = true;
    clerk->call = *step;
    detach(spawn(c, run_numbered, clerk));
    return true;
}
