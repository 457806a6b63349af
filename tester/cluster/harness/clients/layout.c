/* layout.c - a configuration of shardkv1, as the tests compute it.
 * Layer: tester/cluster/harness/clients. See layout.h. */
#include "tester/cluster/harness/clients/layout.h"

#include <string.h>

#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/groups.h"

bool layout_has(const struct layout *layout, int gid)
{
    return layout->members >> gid & 1;
}

int layout_owner(const struct layout *layout, const char *key)
{
    return layout->owners[shardkv1_shard_of(bytes_of_text(key))];
}

/* A group that has left counts as overloaded. */
static int load(const struct layout *layout, int gid)
{
    int shards = layout_has(layout, gid) ? 0 : 2 * SHARDKV1_SHARDS;
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        shards += layout->owners[i] == gid;
    }
    return shards;
}

struct layout layout_toggle(struct layout layout, int gid)
{
    layout.number++;
    layout.members ^= 1U << gid;
    LAB_ASSERT(layout.members != 0);
    for (;;) {
        int *most = &layout.owners[0], least = 0;
        for (int i = 0; i < SHARDKV1_SHARDS; i++) {
            if (load(&layout, layout.owners[i]) > load(&layout, *most)) {
                most = &layout.owners[i];
            }
        }
        for (int i = 1; layout.members >> i != 0; i++) {
            least = load(&layout, i) < load(&layout, least) ? i : least;
        }
        if (load(&layout, *most) <= load(&layout, least) + 1) {
            return layout;
        }
        *most = least;
    }
}

struct layout layout_move(struct layout layout, const char *key, int gid)
{
    LAB_ASSERT(layout_has(&layout, gid));
    layout.number++;
    layout.owners[shardkv1_shard_of(bytes_of_text(key))] = gid;
    return layout;
}

static struct bytes pack(const struct cluster *c, const struct layout *layout)
{
    struct owner shards[SHARDKV1_SHARDS];
    struct replica servers[LAB_SERVERS_MAX];
    struct assignment config = {
        .number = (uint64_t)layout->number,
        .shards = shards,
        .shards_count = SHARDKV1_SHARDS,
        .servers = servers,
    };
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        shards[i].gid = group_gid(c, layout->owners[i]);
    }
    for (int gid = 1; gid < group_count(c); gid++) {
        for (int i = 0; layout_has(layout, gid) && i < group_size(c, gid);
             i++) {
            const char *name = server_name(c, group_server(c, gid, i));
            servers[config.servers_count++] =
                (struct replica){group_gid(c, gid), (char *)name};
        }
    }
    return PACK(assignment, &config);
}

void layout_propose(struct cluster *c, struct client *controller,
                    struct layout layout)
{
    struct bytes config = pack(c, &layout);
    int gids[SHARDKV1_SHARDS];
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        gids[i] = group_gid(c, layout.owners[i]);
    }
    announce_config(c, layout.number, gids);
    if (layout.number == 1) {
        controller_init(c, controller, config);
    } else {
        controller_change(c, controller, (uint64_t)layout.number, config);
    }
    bytes_free(&config);
}

struct layout layout_query(struct cluster *c, struct client *controller)
{
    struct assignment config = {0};
    enum lab_err err =
        UNPACK(assignment, controller_query(c, controller), &config);
    LAB_ASSERT(err == LAB_OK); /* these are bytes of pack() */
    struct layout layout = {.number = (int)config.number};
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        layout.owners[i] = group_of_gid(c, config.shards[i].gid);
    }
    for (size_t i = 0; i < config.servers_count; i++) {
        layout.members |= 1U << group_of_gid(c, config.servers[i].gid);
    }
    FREE(assignment, &config);
    return layout;
}

void layout_expect(struct cluster *c, struct client *controller,
                   struct layout layout, const char *after)
{
    struct layout found = layout_query(c, controller);
    if (memcmp(&found, &layout, sizeof(layout)) != 0) {
        cluster_fail(c, "a change is carried out",
                     "after %s the configuration must be number %d, "
                     "but shardkv1_query returned %s %d",
                     after, layout.number,
                     found.number == layout.number ? "a rival with number"
                                                   : "number",
                     found.number);
    }
}
