/* clerk.c - a client of the controller.
 * Layer: shardctrler. */
#include <stdlib.h>

#include "kvraft/replicas.h"
#include "course/labs/shardctrler/solution/messages.h"

struct ctrler_clerk {
    uint64_t id;
    uint64_t seq; /* of the last change */
    struct replicas *servers;
};

struct ctrler_clerk *ctrler_clerk_make(const struct clerk_config *config)
{
    struct ctrler_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->id = config->id;
    ck->servers = replicas_new(config->count, config->servers);
    return ck;
}

void ctrler_clerk_free(struct ctrler_clerk *ck)
{
    replicas_free(ck->servers);
    free(ck);
}

static bool call(struct ctrler_clerk *ck, const struct ctrler_args *args,
                 int rounds, struct ctrler_reply *reply)
{
    struct request request = {"Ctrler.Configure", &rpc_Configure, args,
                              .rounds = rounds};

    return replicas_call(ck->servers, &request, reply);
}

/* ---- Changes -------------------------------------------------------------*/

/* Only reads what args points to. */
static void change(struct ctrler_clerk *ck, struct ctrler_args args)
{
    struct ctrler_reply reply = {0};

    args.client = ck->id;
    args.seq = ++ck->seq;
    call(ck, &args, 0, &reply);
}

void ctrler_join(struct ctrler_clerk *ck, const struct replica_group *groups,
                 size_t count)
{
    change(ck, (struct ctrler_args){.op = CTRLER_JOIN,
                                    .joining = (struct replica_group *)groups,
                                    .joining_count = count});
}

void ctrler_leave(struct ctrler_clerk *ck, const struct group_id *groups,
                  size_t count)
{
    change(ck, (struct ctrler_args){.op = CTRLER_LEAVE,
                                    .leaving = (struct group_id *)groups,
                                    .leaving_count = count});
}

void ctrler_move(struct ctrler_clerk *ck, int shard, int gid)
{
    LAB_ASSERT(shard >= 0 && shard < SHARD_COUNT);
    change(ck,
           (struct ctrler_args){.op = CTRLER_MOVE, .shard = shard, .gid = gid});
}

/* ---- Queries -------------------------------------------------------------*/

static bool query(struct ctrler_clerk *ck, int number, int rounds,
                  struct configuration *config)
{
    struct ctrler_args args = {.op = CTRLER_QUERY, .number = number};
    struct ctrler_reply reply = {0};

    if (!call(ck, &args, rounds, &reply)) {
        return false;
    }
    enum lab_err err = UNPACK(configuration, reply.config, config);
    LAB_ASSERT(err == LAB_OK);
    FREE(ctrler_reply, &reply);
    return true;
}

struct configuration ctrler_query(struct ctrler_clerk *ck, int number)
{
    struct configuration config = {0};

    query(ck, number, 0, &config);
    return config;
}

bool ctrler_try_query(struct ctrler_clerk *ck, int number,
                      struct configuration *config)
{
    return query(ck, number, 1, config);
}
