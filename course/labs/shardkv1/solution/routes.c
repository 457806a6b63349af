/* routes.c - how clerks and controllers find configurations and groups.
 * Layer: shardkv1. */
#include "course/labs/shardkv1/solution/routes.h"

#include <stdlib.h>

struct route {
    struct route *next;
    int gid;
    struct replicas *servers;
};

void routes_init(struct routes *routes, const struct clerk_config *config)
{
    *routes = (struct routes){.kvsrv = kvsrv1_clerk_make(config),
                              .directory = config->directory};
}

void routes_release(struct routes *routes)
{
    while (routes->groups) {
        struct route *route = routes->groups;

        routes->groups = route->next;
        replicas_free(route->servers);
        free(route);
    }
    kvsrv1_clerk_free(routes->kvsrv);
}

struct assignment routes_read(struct routes *routes, struct bytes key)
{
    struct assignment config = {0};
    struct versioned found = {0};

    kvsrv1_get(routes->kvsrv, key, &found);
    enum lab_err err = UNPACK(assignment, found.value, &config);
    LAB_ASSERT(err == LAB_OK);
    LAB_ASSERT(config.number == found.version);
    bytes_free(&found.value);
    return config;
}

static struct replicas *servers_of(const struct directory *directory,
                                   const struct assignment *config, int gid)
{
    struct labrpc_end **ends =
        lab_xcalloc(config->servers_count, sizeof(ends[0]));
    int count = 0;

    for (size_t i = 0; i < config->servers_count; i++) {
        if (config->servers[i].gid == gid) {
            ends[count++] = directory_find(directory, config->servers[i].name);
        }
    }
    struct replicas *servers = replicas_new(count, ends);
    free(ends);
    return servers;
}

struct replicas *routes_owner(struct routes *routes,
                              const struct assignment *config, int shard)
{
    LAB_ASSERT(config->shards_count == SHARDKV1_SHARDS);
    int gid = config->shards[shard].gid;
    struct route *route = routes->groups;

    while (route && route->gid != gid) {
        route = route->next;
    }
    if (!route) {
        route = lab_xmalloc(sizeof(*route));
        *route = (struct route){routes->groups, gid,
                                servers_of(&routes->directory, config, gid)};
        routes->groups = route;
    }
    return route->servers;
}
