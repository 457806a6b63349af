/* network.c - drops, delays and partitions in a cluster.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

bool raftlab_inner_share_side(const struct raftlab_cluster *cluster, int a,
                              int b)
{
    return (cluster->side >> a & 1) == (cluster->side >> b & 1);
}

void raftlab_inner_connect(const struct peer *peer)
{
    const struct raftlab_cluster *cluster = peer->cluster;
    for (int to = 0; to < cluster->options.peers; to++) {
        lab_peer_reach(&peer->wired, to,
                       peer->state == PEER_UP &&
                           raftlab_inner_share_side(cluster, peer->index, to));
    }
}

static void set_side(struct raftlab_cluster *cluster, uint64_t side)
{
    cluster->side = side;
    for (int i = 0; i < cluster->options.peers; i++) {
        raftlab_inner_connect(&cluster->peers[i]);
    }
}

void raftlab_partition(struct raftlab_cluster *cluster, uint64_t side)
{
    raftlab_inner_enter(cluster, __func__);
    if (side >> cluster->options.peers != 0) {
        sim_fail(SIM_MISUSE,
                 "%s(): the side has a peer that does not exist; the peers are "
                 "0 to %d",
                 __func__, cluster->options.peers - 1);
    }
    set_side(cluster, side);
}

void raftlab_heal(struct raftlab_cluster *cluster)
{
    raftlab_inner_enter(cluster, __func__);
    set_side(cluster, 0);
}

void raftlab_set_faults(struct raftlab_cluster *cluster,
                        struct labrpc_faults faults)
{
    raftlab_inner_enter(cluster, __func__);
    labrpc_set_faults(cluster->net, LABRPC_ANY_HOST, LABRPC_ANY_HOST, faults);
}

void raftlab_set_link(struct raftlab_cluster *cluster, int from, int to,
                      struct labrpc_faults faults)
{
    const int hosts[] = {from, to};
    raftlab_inner_enter(cluster, __func__);
    for (size_t i = 0; i < 2; i++) {
        if (hosts[i] != RAFTLAB_CLERKS && hosts[i] != LABRPC_ANY_HOST) {
            raftlab_inner_peer(cluster, hosts[i], __func__);
        }
    }
    labrpc_set_faults(cluster->net, from, to, faults);
}
