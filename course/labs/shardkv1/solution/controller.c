/* controller.c - changes of the configuration.
 * Layer: shardkv1.
 *
 * A change is decided by a put of NEXT, carried out, and published by a put of
 * CURRENT. Both name the version before, so each succeeds once for a number.
 * All between may be repeated (shard.h). So controllers need no lock or lease:
 * each carries out what NEXT holds, whoever has put it there. */
#include <stdlib.h>

#include "course/labs/shardkv1/solution/routes.h"

/* Ask a silent group so often before looking whether it is still needed. */
#define ROUNDS 20

struct shardkv1_controller {
    struct routes routes;
};

struct shardkv1_controller *
shardkv1_controller_make(const struct clerk_config *config)
{
    struct shardkv1_controller *ct = lab_xcalloc(1, sizeof(*ct));

    routes_init(&ct->routes, config);
    return ct;
}

void shardkv1_controller_free(struct shardkv1_controller *ct)
{
    routes_release(&ct->routes);
    free(ct);
}

/* ---- Moving shards -------------------------------------------------------*/

/* One step of a move. Its outcome replaces move->table. False: no answer. */
static bool step(struct replicas *group, const char *method,
                 const struct labrpc_method *rpc, struct move *move)
{
    struct request request = {method, rpc, move, .rounds = ROUNDS};
    struct outcome outcome = {0};
    bool done = replicas_call(group, &request, &outcome);

    bytes_free(&move->table);
    move->table = outcome.value;
    return done;
}

static bool move_shards(struct routes *routes, const struct assignment *current,
                        const struct assignment *next)
{
    bool moved = true;

    for (int shard = 0; moved && shard < SHARDKV1_SHARDS; shard++) {
        struct replicas *from = routes_owner(routes, current, shard);
        struct replicas *to = routes_owner(routes, next, shard);
        struct move move = {.shard = shard, .number = next->number};

        if (from != to) {
            moved = step(from, "Group.Freeze", &rpc_Freeze, &move) &&
                    step(to, "Group.Install", &rpc_Install, &move) &&
                    step(from, "Group.Delete", &rpc_Delete, &move);
        }
    }
    return moved;
}

/* ---- Configurations ------------------------------------------------------*/

/* Whatever the status of the put, the key is past the predecessor then. */
static void advance(struct routes *routes, struct bytes key,
                    const struct assignment *config)
{
    struct bytes packed = PACK(assignment, config);

    kvsrv1_put(routes->kvsrv, key, packed, config->number - 1);
    bytes_free(&packed);
}

/* Return when the change is published, by this controller or another. */
static void carry_out(struct routes *routes, const struct assignment *next)
{
    bool published = false;

    while (!published) {
        struct assignment current = routes_read(routes, CURRENT);

        published = current.number >= next->number;
        if (!published && move_shards(routes, &current, next)) {
            advance(routes, CURRENT, next);
            published = true;
        }
        FREE(assignment, &current);
    }
}

void shardkv1_recover(struct shardkv1_controller *ct)
{
    struct assignment next = routes_read(&ct->routes, NEXT);

    carry_out(&ct->routes, &next);
    FREE(assignment, &next);
}

void shardkv1_change(struct shardkv1_controller *ct, struct bytes next)
{
    struct assignment current = routes_read(&ct->routes, CURRENT);
    struct assignment wanted = {0};

    enum lab_err err = UNPACK(assignment, next, &wanted);
    LAB_ASSERT(err == LAB_OK);
    if (wanted.number == current.number + 1) {
        advance(&ct->routes, NEXT, &wanted);
        shardkv1_recover(ct);
    }
    FREE(assignment, &wanted);
    FREE(assignment, &current);
}

void shardkv1_init(struct shardkv1_controller *ct, struct bytes first)
{
    kvsrv1_put(ct->routes.kvsrv, CURRENT, first, 0);
    kvsrv1_put(ct->routes.kvsrv, NEXT, first, 0);
}

struct bytes shardkv1_query(struct shardkv1_controller *ct)
{
    struct versioned found = {0};

    kvsrv1_get(ct->routes.kvsrv, CURRENT, &found);
    return found.value;
}
