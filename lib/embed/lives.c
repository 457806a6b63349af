/* lives.c - restarts, kills, crashes and pauses the peers of a cluster.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/servers.h"

/* Take a step when no other thread restarts or kills that peer. */
static void change(struct raftlab_cluster *cluster, int peer,
                   void (*step)(struct cluster *c, int peer),
                   const char *function)
{
    struct cluster *c = embed_enter_peer(cluster, peer, function);
    while (cluster->changing & RAFTLAB_PEER(peer)) {
        sleep_ns(POLL_PERIOD);
    }

    cluster->changing |= RAFTLAB_PEER(peer);
    step(c, peer);
    cluster->changing &= ~RAFTLAB_PEER(peer);
}

static void start_and_connect(struct cluster *c, int peer)
{
    if (!(embed_cluster.disconnected & RAFTLAB_PEER(peer)) &&
        embed_cluster.side == 0) {
        cluster_expect(c, peer);
    }
    cluster_start(c, peer);
    embed_reconnect(c, peer);
}

void raftlab_kill(struct raftlab_cluster *cluster, int peer)
{
    change(cluster, peer, driven_kill, __func__);
}

void raftlab_crash(struct raftlab_cluster *cluster, int peer)
{
    change(cluster, peer, cluster_crash, __func__);
}

void raftlab_restart(struct raftlab_cluster *cluster, int peer)
{
    change(cluster, peer, start_and_connect, __func__);
}

void raftlab_pause(struct raftlab_cluster *cluster, int peer)
{
    change(cluster, peer, pause_server, __func__);
}

void raftlab_resume(struct raftlab_cluster *cluster, int peer)
{
    change(cluster, peer, resume_server, __func__);
}

bool raftlab_is_up(struct raftlab_cluster *cluster, int peer)
{
    return is_running(embed_enter_peer(cluster, peer, __func__), peer) &&
           !(cluster->changing & RAFTLAB_PEER(peer));
}

struct persister *raftlab_persister(struct raftlab_cluster *cluster, int peer)
{
    embed_enter_peer(cluster, peer, __func__);
    return lab_server(cluster->lab, peer)->wired.persister;
}
