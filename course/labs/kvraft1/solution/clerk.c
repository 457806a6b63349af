/* clerk.c - a client: asks the servers until their leader has answered.
 * Layer: kvraft1. */
#include <stdlib.h>

#include "kvraft/replicas.h"
#include "course/labs/kvraft1/solution/messages.h"

struct kvraft1_clerk {
    struct replicas *servers;
};

struct kvraft1_clerk *kvraft1_clerk_make(const struct clerk_config *config)
{
    struct kvraft1_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->servers = replicas_new(config->count, config->servers);
    return ck;
}

void kvraft1_clerk_free(struct kvraft1_clerk *ck)
{
    replicas_free(ck->servers);
    free(ck);
}

/* Wait for the outcome. Return how many copies may have been executed: also
 * a server that refuses may have led, and have put the command into its log. */
static int ask(struct kvraft1_clerk *ck, const struct access *access,
               struct outcome *outcome)
{
    struct request request = {"KV.Access", &rpc_Access, .args = access};

    replicas_call(ck->servers, &request, outcome);
    return request.copies;
}

enum kv_status kvraft1_get(struct kvraft1_clerk *ck, struct bytes key,
                           struct versioned *found)
{
    struct outcome outcome = {0};

    ask(ck, &(struct access){.key = key}, &outcome);
    return outcome_of_get(outcome, found);
}

enum kv_status kvraft1_put(struct kvraft1_clerk *ck, struct bytes key,
                           struct bytes value, uint64_t version)
{
    struct outcome outcome = {0};
    int copies = ask(ck, &(struct access){true, key, value, version}, &outcome);

    return outcome_of_put(outcome, copies);
}
