/* clerk.c - a client: sends each request until it gets a reply.
 * Layer: kvsrv. */
#include <stdlib.h>

#include "kvraft/clock.h"
#include "course/labs/kvsrv/solution/messages.h"

#define RETRY_MS 10

struct kvsrv_clerk {
    struct labrpc_end *server;
    uint64_t id;
    uint64_t seq; /* of the last Put or Append */
};

struct kvsrv_clerk *kvsrv_clerk_make(const struct clerk_config *config)
{
    struct kvsrv_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->server = config->servers[0];
    ck->id = config->id;
    return ck;
}

void kvsrv_clerk_free(struct kvsrv_clerk *ck)
{
    free(ck);
}

struct bytes kvsrv_get(struct kvsrv_clerk *ck, struct bytes key)
{
    struct read_args args = {key};
    struct value_reply reply = {0};

    while (!call_Read(ck->server, &args, &reply)) {
        clock_sleep_ms(RETRY_MS);
    }
    return reply.value;
}

static struct bytes put_append(struct kvsrv_clerk *ck, bool append,
                               struct bytes key, struct bytes value)
{
    struct write_args args = {ck->id, ++ck->seq, append, key, value};
    struct value_reply reply = {0};

    while (!call_Write(ck->server, &args, &reply)) {
        clock_sleep_ms(RETRY_MS);
    }
    return reply.value;
}

void kvsrv_put(struct kvsrv_clerk *ck, struct bytes key, struct bytes value)
{
    put_append(ck, false, key, value);
}

struct bytes kvsrv_append(struct kvsrv_clerk *ck, struct bytes key,
                          struct bytes value)
{
    return put_append(ck, true, key, value);
}
