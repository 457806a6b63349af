/* clerk.c - a client: gives its operations serial numbers.
 * Layer: kvraft. Paper: §8. */
#include "kvraft/kvraft.h"

#include <stdlib.h>

#include "kvraft/messages.h"
#include "kvraft/replicas.h"

struct clerk {
    uint64_t id;
    uint64_t seq; /* of the last Put or Append */
    struct replicas *servers;
};

struct clerk *clerk_make(const struct clerk_config *config)
{
    struct clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->id = config->id;
    ck->servers = replicas_new(config->count, config->servers);
    return ck;
}

void clerk_free(struct clerk *ck)
{
    replicas_free(ck->servers);
    free(ck);
}

struct bytes clerk_get(struct clerk *ck, struct bytes key)
{
    struct get_args args = {.key = key};
    struct get_reply reply = {0};
    struct request request = {"KV.Get", &rpc_Get, .args = &args};

    replicas_call(ck->servers, &request, &reply);
    return reply.value;
}

static void put_append(struct clerk *ck, bool append, struct bytes key,
                       struct bytes value)
{
    struct put_append_args args = {ck->id, ++ck->seq, append, key, value};
    struct put_append_reply reply = {0};
    struct request request = {"KV.PutAppend", &rpc_PutAppend, .args = &args};

    replicas_call(ck->servers, &request, &reply);
}

void clerk_put(struct clerk *ck, struct bytes key, struct bytes value)
{
    put_append(ck, false, key, value);
}

void clerk_append(struct clerk *ck, struct bytes key, struct bytes value)
{
    put_append(ck, true, key, value);
}
