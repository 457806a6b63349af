/* server.c - a server of the controller: the list of configurations as a
 * replicated state machine.
 * Layer: shardctrler. Queries go through the log, as gets do in
 * kvraft/server.c. */
#include <stdlib.h>

#include "kvraft/rsm.h"
#include "kvraft/sessions.h"
#include "course/labs/shardctrler/solution/configuration.h"
#include "course/labs/shardctrler/solution/messages.h"

CTRLER_RPCS(&rpc_Configure);

/* The rsm executes one command at a time: no lock. */
struct ctrler {
    struct rsm *rsm;
    struct sessions sessions;
    struct configuration *configs; /* by number */
    int count;
};

/* ---- The state machine --------------------------------------------------*/

/* Takes ownership of the configuration. */
static void append(struct ctrler *ct, struct configuration config)
{
    config.number = ct->count++;
    ct->configs = lab_xrealloc(ct->configs, (size_t)ct->count * sizeof(config));
    ct->configs[config.number] = config;
}

static void change(struct ctrler *ct, const struct ctrler_args *args)
{
    struct configuration next = {0};

    record_copy(&record_configuration, &ct->configs[ct->count - 1], &next);
    for (size_t i = 0; i < args->joining_count; i++) {
        configuration_add(&next, &args->joining[i]);
    }
    for (size_t i = 0; i < args->leaving_count; i++) {
        configuration_remove(&next, args->leaving[i].gid);
    }
    if (args->op != CTRLER_MOVE) {
        configuration_balance(&next);
    } else if (configuration_find(&next, args->gid) >= 0) {
        next.shards[args->shard].gid = args->gid;
    }
    append(ct, next);
}

static struct bytes query(const struct ctrler *ct, int number)
{
    bool exists = number >= 0 && number < ct->count;

    return PACK(configuration, &ct->configs[exists ? number : ct->count - 1]);
}

static struct bytes execute(void *self, struct bytes command)
{
    struct ctrler *ct = self;
    struct ctrler_args args = {0};
    struct bytes result = {NULL, 0};

    enum lab_err err = UNPACK(ctrler_args, command, &args);
    LAB_ASSERT(err == LAB_OK);
    if (args.op == CTRLER_QUERY) {
        result = query(ct, args.number);
    } else if (sessions_begin(&ct->sessions, args.client, args.seq)) {
        change(ct, &args);
    }
    FREE(ctrler_args, &args);
    return result;
}

/* ---- The server ----------------------------------------------------------*/

void on_Configure(struct ctrler *ct, const struct ctrler_args *args,
                  struct ctrler_reply *reply)
{
    struct bytes command = PACK(ctrler_args, args);

    reply->done = rsm_submit(ct->rsm, command, &reply->config);
    bytes_free(&command);
}

struct ctrler *ctrler_make(const struct kv_config *config)
{
    struct ctrler *ct = lab_xcalloc(1, sizeof(*ct));
    struct rsm_config below = {
        .raft = config->raft,
        .max_raft_state = -1,
        .machine = {.self = ct, .execute = execute},
    };

    append(ct, configuration_first());
    ct->rsm = rsm_make(&below);
    return ct;
}

void ctrler_kill(struct ctrler *ct)
{
    rsm_kill(ct->rsm);
    for (int i = 0; i < ct->count; i++) {
        FREE(configuration, &ct->configs[i]);
    }
    free(ct->configs);
    sessions_release(&ct->sessions);
    free(ct);
}
