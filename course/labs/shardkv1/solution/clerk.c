/* clerk.c - a client: asks the group that owns the shard, as far as it knows.
 * Layer: shardkv1. */
#include <stdlib.h>

#include "kvraft/clock.h"
#include "course/labs/shardkv1/solution/routes.h"

/* A group that is silent for ROUNDS may have left for good. A shard that is on
 * its way has no owner: ask again after RETRY_MS. */
#define ROUNDS   2
#define RETRY_MS 20

struct shardkv1_clerk {
    struct routes routes;
    struct assignment config; /* the last one read; number 0: none */
};

struct shardkv1_clerk *shardkv1_clerk_make(const struct clerk_config *config)
{
    struct shardkv1_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    routes_init(&ck->routes, config);
    return ck;
}

void shardkv1_clerk_free(struct shardkv1_clerk *ck)
{
    routes_release(&ck->routes);
    FREE(assignment, &ck->config);
    free(ck);
}

/* Wait for the outcome. Return how many copies may have been executed, by
 * all groups: the effect of one moves with its shard. */
static int ask(struct shardkv1_clerk *ck, const struct access *access,
               struct outcome *outcome)
{
    struct request request = {"Group.Serve", &rpc_Serve, access,
                              .rounds = ROUNDS};
    int shard = shardkv1_shard_of(access->key);
    int copies = 0;

    for (;;) {
        if (ck->config.number == 0) {
            ck->config = routes_read(&ck->routes, CURRENT);
        }
        struct replicas *owner = routes_owner(&ck->routes, &ck->config, shard);
        bool done = replicas_call(owner, &request, outcome);

        copies += request.copies;
        if (outcome->status == WRONG_GROUP) {
            copies--; /* this one had no effect */
        } else if (done) {
            return copies;
        }
        FREE(outcome, outcome);
        FREE(assignment, &ck->config);
        clock_sleep_ms(RETRY_MS);
    }
}

enum kv_status shardkv1_get(struct shardkv1_clerk *ck, struct bytes key,
                            struct versioned *found)
{
    struct outcome outcome = {0};

    ask(ck, &(struct access){.key = key}, &outcome);
    return outcome_of_get(outcome, found);
}

enum kv_status shardkv1_put(struct shardkv1_clerk *ck, struct bytes key,
                            struct bytes value, uint64_t version)
{
    struct outcome outcome = {0};
    int copies = ask(ck, &(struct access){true, key, value, version}, &outcome);

    return outcome_of_put(outcome, copies);
}
