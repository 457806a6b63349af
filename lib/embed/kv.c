/* kv.c - the clerks of a key/value service.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <stdlib.h>
#include <utlist.h>

#include "base/owned.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/partition.h"

struct raftlab_clerk {
    struct raftlab_clerk *next;
    struct client *client;
    struct bytes got; /* by the last get */
};

static struct cluster *enter_service(const struct raftlab_cluster *cluster,
                                     const char *function)
{
    struct cluster *c = embed_enter(cluster, function);
    if (!cluster->lab->test->service) {
        sim_fail(
            SIM_MISUSE,
            "%s() needs key/value servers; begin the run with raftlab_run_kv()",
            function);
    }
    return c;
}

static struct cluster *enter_clerk(const struct raftlab_clerk *clerk,
                                   const char *function)
{
    struct cluster *c = enter_service(&embed_cluster, function);
    if (!clerk) {
        sim_fail(SIM_MISUSE, "%s() needs a clerk of raftlab_clerk_new()",
                 function);
    }
    return c;
}

struct raftlab_clerk *raftlab_clerk_new(struct raftlab_cluster *cluster)
{
    struct client *client = client_new(enter_service(cluster, __func__), NULL);

    struct raftlab_clerk *clerk = lab_xcalloc(1, sizeof(*clerk));
    clerk->client = client;
    LL_PREPEND(cluster->clerks, clerk);
    return clerk;
}

void raftlab_clerk_connect(struct raftlab_clerk *clerk, uint64_t peers)
{
    struct cluster *c = enter_clerk(clerk, __func__);
    client_connect(c, clerk->client, SIDE_OF(peers));
}

/* ---- Calls --------------------------------------------------------------*/

static struct bytes operate(struct raftlab_clerk *clerk,
                            enum clerk_function call, struct bytes key,
                            struct bytes value, const char *function)
{
    struct cluster *c = enter_clerk(clerk, function);
    embed_check_bytes(key, function);
    embed_check_bytes(value, function);
    if (client_waiting(clerk->client, &(struct waiting_call){0})) {
        sim_fail(SIM_MISUSE,
                 "%s(): clerk %d is still serving another call; give "
                 "each thread a clerk of its own",
                 function, client_number(clerk->client));
    }

    return client_call(c, clerk->client, call, key, value);
}

struct bytes raftlab_get(struct raftlab_clerk *clerk, struct bytes key)
{
    struct bytes got =
        operate(clerk, CLERK_GET, key, (struct bytes){NULL, 0}, __func__);
    got.data[got.size] = '\0'; /* copy_out() has left room */

    /* Only now, because the key may be what the last get returned. */
    bytes_free(&clerk->got);
    clerk->got = got;
    return got;
}

void raftlab_put(struct raftlab_clerk *clerk, struct bytes key,
                 struct bytes value)
{
    operate(clerk, CLERK_PUT, key, value, __func__);
}

void raftlab_append(struct raftlab_clerk *clerk, struct bytes key,
                    struct bytes value)
{
    operate(clerk, CLERK_APPEND, key, value, __func__);
}

void raftlab_check_history(struct raftlab_cluster *cluster)
{
    driven_check_history(enter_service(cluster, __func__));
}

/* ---- The end ------------------------------------------------------------*/

void embed_end_clerks(struct cluster *c)
{
    driven_check_history(c);
    for (struct raftlab_clerk *at = embed_cluster.clerks; at; at = at->next) {
        client_free(c, at->client);
    }
}

void embed_release_clerks(void)
{
    while (embed_cluster.clerks) {
        OWNED struct raftlab_clerk *clerk = embed_cluster.clerks;
        embed_cluster.clerks = clerk->next;
        bytes_free(&clerk->got);
    }
}
