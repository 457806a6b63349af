/* network.c - drops, delays and partitions in a cluster, and its traffic.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/servers.h"

/* ---- Partitions and disconnections --------------------------------------*/

bool embed_can_reach(int from, int to)
{
    uint64_t both = RAFTLAB_PEER(from) | RAFTLAB_PEER(to);
    uint64_t on_side = embed_cluster.side & both;
    return from == to || (!(embed_cluster.disconnected & both) &&
                          (on_side == 0 || on_side == both));
}

/* In the harness, a partition replaces all disconnections. Here they add up. */
static void set_side(struct cluster *c, uint64_t side)
{
    embed_cluster.side = side;
    if (side != 0) {
        cluster_partition(c, SIDE_OF(side));
    } else {
        cluster_connect_all(c);
    }

    for (int peer = 0; peer < server_count(c); peer++) {
        if (embed_cluster.disconnected & RAFTLAB_PEER(peer)) {
            cluster_disconnect(c, peer);
        }
    }
}

void embed_reconnect(struct cluster *c, int peer)
{
    if (embed_cluster.disconnected & RAFTLAB_PEER(peer)) {
        return;
    }
    if (embed_cluster.side != 0) {
        set_side(c, embed_cluster.side);
    } else {
        cluster_connect(c, peer);
    }
}

void raftlab_partition(struct raftlab_cluster *cluster, uint64_t side)
{
    struct cluster *c = embed_enter(cluster, __func__);
    if (side >> cluster->options.peers != 0) {
        sim_fail(SIM_MISUSE,
                 "%s(): the side has a peer that does not exist; the peers are "
                 "0 to %d",
                 __func__, cluster->options.peers - 1);
    }
    set_side(c, side);
}

void raftlab_heal(struct raftlab_cluster *cluster)
{
    set_side(embed_enter(cluster, __func__), 0);
}

void raftlab_disconnect(struct raftlab_cluster *cluster, int peer)
{
    struct cluster *c = embed_enter_peer(cluster, peer, __func__);
    cluster->disconnected |= RAFTLAB_PEER(peer);
    cluster_disconnect(c, peer);
}

void raftlab_connect(struct raftlab_cluster *cluster, int peer)
{
    struct cluster *c = embed_enter_peer(cluster, peer, __func__);
    cluster->disconnected &= ~RAFTLAB_PEER(peer);
    embed_reconnect(c, peer);
}

bool raftlab_is_connected(struct raftlab_cluster *cluster, int peer)
{
    embed_enter_peer(cluster, peer, __func__);
    return !(cluster->disconnected & RAFTLAB_PEER(peer));
}

/* ---- Drops and delays ---------------------------------------------------*/

void raftlab_set_faults(struct raftlab_cluster *cluster,
                        struct labrpc_faults faults)
{
    driven_set_faults(embed_enter(cluster, __func__), LABRPC_ANY_HOST,
                      LABRPC_ANY_HOST, faults);
}

void raftlab_set_link(struct raftlab_cluster *cluster, int from, int to,
                      struct labrpc_faults faults)
{
    struct cluster *c = embed_enter(cluster, __func__);
    int hosts[] = {from, to};
    for (size_t i = 0; i < 2; i++) {
        if (hosts[i] == RAFTLAB_CLERKS) { /* each is a host after the peers */
            hosts[i] = LABRPC_HOSTS_FROM(cluster->options.peers);
        } else if (hosts[i] != LABRPC_ANY_HOST) {
            embed_enter_peer(cluster, hosts[i], __func__);
        }
    }
    driven_set_faults(c, hosts[0], hosts[1], faults);
}

void raftlab_set_reliable(struct raftlab_cluster *cluster, bool yes)
{
    set_reliable(embed_enter(cluster, __func__), yes);
}

void raftlab_set_long_delays(struct raftlab_cluster *cluster, bool yes)
{
    set_long_delays(embed_enter(cluster, __func__), yes);
}

void raftlab_set_long_reordering(struct raftlab_cluster *cluster, bool yes)
{
    set_long_reordering(embed_enter(cluster, __func__), yes);
}

/* ---- Traffic ------------------------------------------------------------*/

uint64_t raftlab_rpc_count(struct raftlab_cluster *cluster, int peer)
{
    struct lab *lab = embed_enter_peer(cluster, peer, __func__)->lab;
    return labrpc_count(lab->net, lab->names[peer]);
}

uint64_t raftlab_rpc_total(struct raftlab_cluster *cluster)
{
    return labrpc_total_count(embed_enter(cluster, __func__)->lab->net);
}

uint64_t raftlab_rpc_bytes(struct raftlab_cluster *cluster)
{
    return rpc_bytes(embed_enter(cluster, __func__));
}
