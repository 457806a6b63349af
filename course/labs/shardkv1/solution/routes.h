/* routes.h - how clerks and controllers find configurations and groups.
 * Layer: shardkv1. One thread at a time. */
#ifndef SHARDKV1_ROUTES_H
#define SHARDKV1_ROUTES_H

#include "kvraft/replicas.h"
#include "course/labs/shardkv1/solution/messages.h"

/* The keys in the kvsrv1 server. Each holds a configuration, whose number is
 * the version of the key. NEXT is ahead by one while a change is under way. */
#define CURRENT bytes_of_text("current")
#define NEXT    bytes_of_text("next")

struct routes {
    struct kvsrv1_clerk *kvsrv;
    struct directory directory;
    struct route *groups; /* all that were called: each remembers its leader */
};
void routes_init(struct routes *routes, const struct clerk_config *config);
void routes_release(struct routes *routes);

/* Wait for the configuration under a key, the caller's to FREE(). */
struct assignment routes_read(struct routes *routes, struct bytes key);

/* The group that owns a shard in this configuration; borrowed. */
struct replicas *routes_owner(struct routes *routes,
                              const struct assignment *config, int shard);

#endif
