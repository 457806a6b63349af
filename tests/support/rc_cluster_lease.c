/* rc_cluster_lease.c - randomized clusters: attempts to outrun a lease.
 * Layer: tests. Independent random events rarely elect a leader while the old
 * one still believes in its lease, so this file does it on purpose. */
#include "tests/support/rc_cluster_state.h"

void cluster_tick_next(struct cluster *cluster)
{
    cluster->ticker %= cluster->count;
    rc_rawnode_tick(cluster->members[cluster->ticker++].node);
}

/* Let all nodes work and deliver their messages, while no time passes. */
static void rush(struct cluster *cluster, int rounds)
{
    for (int round = 0; round < rounds; round++) {
        for (size_t left = cluster->in_flight.count; left > 0; left--) {
            struct rc_message m = cluster_take_out(&cluster->in_flight, 0);
            cluster_arrive(cluster, &m);
            rc_message_release(&m);
            cluster_check_all(cluster);
        }
        for (uint64_t i = 0; i < cluster->count; i++) {
            cluster_work(cluster, &cluster->members[i]);
            cluster_check_all(cluster);
        }
    }
}

static struct member *any_member(struct cluster *cluster)
{
    return &cluster->members[cluster_below(cluster, cluster->count)];
}

void cluster_depose(struct cluster *cluster, struct member *leader)
{
    enum { RESTARTS, TRANSFER, CAMPAIGN, TIMEOUT, WAYS, TICKS = 14 };
    uint64_t way = cluster_below(cluster, WAYS);
    struct member *rival = any_member(cluster);
    cluster->side = 0;
    rush(cluster, 4);
    if (way == TRANSFER) {
        (void)rc_rawnode_transfer_leader(leader->node, rival->id);
        rush(cluster, 2);
    }
    cluster->side = UINT64_C(1) << leader->id;
    for (uint64_t i = 0; way == RESTARTS && i < cluster->count; i++) {
        if (&cluster->members[i] != leader) {
            cluster_restart(cluster, &cluster->members[i]);
        }
    }
    for (uint64_t i = 0; way == TIMEOUT && i < TICKS * cluster->count; i++) {
        cluster_tick_next(cluster);
        rush(cluster, 1);
    }
    if (way != TRANSFER) {
        (void)rc_rawnode_campaign(rival->node);
    }
    rush(cluster, 12);
    cluster->side = 0;
}
