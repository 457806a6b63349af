/* peer.c - connects one server to a network, a persister and an apply channel.
 * Layer: raftapi. See peer.h; order of actions: docs/labs.md §3.3. */
#include "raftapi/peer.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"

static void name_server(char name[LAB_PEER_NAME_BYTES], int index)
{
    snprintf(name, LAB_PEER_NAME_BYTES, "server%d", index);
}

void lab_peer_init(struct lab_peer *peer, struct labrpc_network *net,
                   struct sim_node *node, int count)
{
    LAB_ASSERT(sim_node_index(node) < count);
    *peer = (struct lab_peer){
        .net = net,
        .node = node,
        .count = count,
        .persister = persister_new(),
        .ends = lab_xcalloc((size_t)count, sizeof(struct labrpc_end *)),
        .end_names = lab_xcalloc((size_t)count, LAB_PEER_NAME_BYTES),
    };
    name_server(peer->name, sim_node_index(node));
}

static void free_server(struct lab_peer *peer)
{
    if (peer->rpc) {
        labrpc_server_free(peer->rpc);
        peer->rpc = NULL;
    }
}

void lab_peer_release(struct lab_peer *peer)
{
    labrpc_delete_server(peer->net, peer->name);
    free_server(peer);
    persister_free(peer->persister);
    free(peer->ends);
    free(peer->end_names);
}

/* ---- The beginning of a life --------------------------------------------*/

void lab_peer_new_ends(struct lab_peer *peer, uint64_t life)
{
    int me = sim_node_index(peer->node);
    for (int to = 0; to < peer->count; to++) {
        char *name = peer->end_names[to], server[LAB_PEER_NAME_BYTES];
        if (peer->ends[to]) {
            labrpc_end_delete(peer->net, name);
        }

        snprintf(name, LAB_PEER_NAME_BYTES, "%d-%d/%" PRIu64, me, to, life);
        name_server(server, to);
        peer->ends[to] = labrpc_end_new(peer->net, name);
        labrpc_assign_end(peer->net, name, me, to);
        labrpc_connect(peer->net, name, server);
    }
}

void lab_peer_reach(const struct lab_peer *peer, int to, bool yes)
{
    LAB_ASSERT(to >= 0 && to < peer->count);
    if (peer->ends[to]) {
        labrpc_enable(peer->net, peer->end_names[to], yes);
    }
}

void lab_peer_boot(struct lab_peer *peer)
{
    sim_node_boot(peer->node);
    peer->apply = apply_channel_new(sim_node_index(peer->node));
}

struct raft_config lab_peer_config(const struct lab_peer *peer)
{
    return (struct raft_config){
        .me = sim_node_index(peer->node),
        .count = peer->count,
        .peers = peer->ends,
        .persister = peer->persister,
        .apply = peer->apply,
    };
}

void lab_peer_listen(struct lab_peer *peer, const struct lab_service *services,
                     size_t count)
{
    LAB_ASSERT(!peer->rpc);
    peer->rpc = labrpc_server_new(peer->node);
    for (size_t i = 0; i < count; i++) {
        labrpc_server_add(peer->rpc, services[i].name, services[i].receiver,
                          services[i].methods);
    }

    /* Last: handlers run as soon as the network knows the server. */
    labrpc_add_server(peer->net, peer->name, peer->rpc);
}

/* ---- The end of a life --------------------------------------------------*/

/* Threads of the old life may still save to the returned persister, without
 * effect. */
static struct persister *end_life(struct lab_peer *peer)
{
    struct persister *former = peer->persister;
    free_server(peer);
    peer->persister = persister_copy(former);
    apply_channel_close(peer->apply);
    persister_close(former);
    return former;
}

struct persister *lab_peer_detach(struct lab_peer *peer)
{
    labrpc_delete_server(peer->net, peer->name);
    return end_life(peer);
}

void lab_peer_crash(struct lab_peer *peer)
{
    LAB_ASSERT(!sim_is_real());
    /* First the network: no reply of the dying server may arrive (§1.3). */
    labrpc_delete_server(peer->net, peer->name);
    sim_node_crash(peer->node);
    persister_free(end_life(peer));
}
