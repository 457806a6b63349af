/* clerk.c - a client: sends each request until it gets a reply.
 * Layer: kvsrv1. */
#include <stdlib.h>

#include "kvraft/clock.h"
#include "course/labs/kvsrv1/solution/messages.h"

#define RETRY_MS 10

struct kvsrv1_clerk {
    struct labrpc_end *server;
};

struct kvsrv1_clerk *kvsrv1_clerk_make(const struct clerk_config *config)
{
    struct kvsrv1_clerk *ck = lab_xcalloc(1, sizeof(*ck));

    ck->server = config->servers[0];
    return ck;
}

void kvsrv1_clerk_free(struct kvsrv1_clerk *ck)
{
    free(ck);
}

/* Wait for the outcome. Return how many copies may have been executed. */
static int ask(struct kvsrv1_clerk *ck, const struct access *access,
               struct outcome *outcome)
{
    int copies = 1;

    while (!call_Access(ck->server, access, outcome)) {
        clock_sleep_ms(RETRY_MS);
        copies++;
    }
    return copies;
}

enum kv_status kvsrv1_get(struct kvsrv1_clerk *ck, struct bytes key,
                          struct versioned *found)
{
    struct outcome outcome = {0};

    ask(ck, &(struct access){.key = key}, &outcome);
    return outcome_of_get(outcome, found);
}

enum kv_status kvsrv1_put(struct kvsrv1_clerk *ck, struct bytes key,
                          struct bytes value, uint64_t version)
{
    struct outcome outcome = {0};
    int copies = ask(ck, &(struct access){true, key, value, version}, &outcome);

    return outcome_of_put(outcome, copies);
}
