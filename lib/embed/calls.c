/* calls.c - calls the Raft of a peer, and takes what it applies.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <inttypes.h>

#include "tester/cluster/harness/agree.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/oracle/oracle.h"

static void require_no_service(const struct raftlab_cluster *cluster,
                               const char *function)
{
    if (cluster->lab->test->service) {
        sim_fail(SIM_MISUSE,
                 "%s() is for raftlab_run_raft(); here the log belongs to the "
                 "key/value servers, so use a clerk",
                 function);
    }
}

/* The server of a peer that can take a call; or else NULL, after a yield. */
static struct server *callable(struct raftlab_cluster *cluster, int peer)
{
    struct server *server = lab_server(cluster->lab, peer);
    if (raftlab_is_up(cluster, peer) && !sim_node_paused(server->node)) {
        return server;
    }
    driven_yield();
    return NULL;
}

/* ---- GetState -----------------------------------------------------------*/

struct raft_state raftlab_get_state(struct raftlab_cluster *cluster, int peer)
{
    embed_enter_peer(cluster, peer, __func__);

    struct raft_state state = {.is_leader = false};
    struct server *server = callable(cluster, peer);
    if (server) {
        server_get_state(cluster->lab, server, &state);
    }
    return state;
}

/* At most one term has a majority. A peer that hears nobody may be far ahead,
 * so the highest term would not do. */
static int find_leader(struct raftlab_cluster *cluster)
{
    int count = cluster->options.peers;
    struct raft_state states[RAFTLAB_PEERS_MAX];
    for (int i = 0; i < count; i++) {
        states[i] = raftlab_get_state(cluster, i);
    }

    for (int i = 0; i < count; i++) {
        int followers = 0;
        for (int k = 0; states[i].is_leader && k < count; k++) {
            followers +=
                states[k].term == states[i].term && embed_can_reach(i, k);
        }
        if (followers > count / 2) {
            return i;
        }
    }
    return -1;
}

int raftlab_await_leader(struct raftlab_cluster *cluster, sim_ns timeout)
{
    embed_enter(cluster, __func__);
    sim_ns deadline = sim_now() + embed_within_limit(timeout);
    driven_yield();

    int leader = find_leader(cluster);
    while (leader < 0 && sim_now() < deadline) {
        sleep_ns(POLL_PERIOD);
        leader = find_leader(cluster);
    }
    return leader;
}

/* ---- Start --------------------------------------------------------------*/

struct raft_start raftlab_start(struct raftlab_cluster *cluster, int peer,
                                struct bytes command)
{
    struct cluster *c = embed_enter_peer(cluster, peer, __func__);
    require_no_service(cluster, __func__);
    embed_check_bytes(command, __func__);

    struct raft_start start = {.is_leader = false};
    if (callable(cluster, peer)) {
        cluster_offer(c, peer, command, &start);
    }
    return start;
}

/* An entry of an earlier term commits only with a later one (paper §5.4.2), so
 * waiting is useless once its leader is gone. */
static bool await_index(struct raftlab_cluster *cluster, int leader,
                        struct raft_start start, sim_ns deadline)
{
    while (oracle_highest(cluster->lab->oracle) < start.index &&
           sim_now() < deadline && find_leader(cluster) == leader &&
           raftlab_get_state(cluster, leader).term == start.term) {
        sleep_ns(POLL_PERIOD);
    }
    return oracle_highest(cluster->lab->oracle) >= start.index;
}

uint64_t raftlab_commit(struct raftlab_cluster *cluster, struct bytes command,
                        sim_ns timeout)
{
    embed_enter(cluster, __func__);
    require_no_service(cluster, __func__);
    embed_check_bytes(command, __func__);
    sim_ns deadline = sim_now() + embed_within_limit(timeout);

    for (sim_ns now = sim_now(); now < deadline; now = sim_now()) {
        int leader = raftlab_await_leader(cluster, deadline - now);
        if (leader < 0) {
            break;
        }

        struct raft_start start = raftlab_start(cluster, leader, command);
        if (start.is_leader && await_index(cluster, leader, start, deadline) &&
            oracle_command(cluster->lab->oracle, start.index).value ==
                oracle_key_of(command)) {
            return start.index;
        }
        sleep_ns(POLL_PERIOD); /* a new leader may refuse commands (R24) */
    }
    return 0;
}

/* ---- Applied messages and snapshots -------------------------------------*/

int raftlab_applied_count(struct raftlab_cluster *cluster, uint64_t index)
{
    embed_enter(cluster, __func__);
    return oracle_committed(cluster->lab->oracle, index);
}

bool raftlab_receive(struct raftlab_cluster *cluster, int peer, sim_ns timeout,
                     struct apply_msg *msg)
{
    struct cluster *c = embed_enter_peer(cluster, peer, __func__);
    require_no_service(cluster, __func__);
    if (!msg) {
        sim_fail(SIM_MISUSE, "%s() needs a message to fill", __func__);
    }

    const struct apply_msg *next =
        driven_receive(c, peer, embed_within_limit(timeout));
    if (next) {
        *msg = *next;
    }
    return next != NULL;
}

void raftlab_snapshot(struct raftlab_cluster *cluster, int peer, uint64_t index,
                      struct bytes snapshot)
{
    embed_enter_peer(cluster, peer, __func__);
    require_no_service(cluster, __func__);
    embed_check_bytes(snapshot, __func__);
    struct server *server = callable(cluster, peer);
    if (!server) {
        return;
    }

    uint64_t applied = oracle_applied(cluster->lab->oracle, peer);
    if (index == 0 || index > applied) {
        sim_fail(SIM_MISUSE,
                 "%s(): peer %d has not applied index %" PRIu64
                 " in this life; its last one is %" PRIu64,
                 __func__, peer, index, applied);
    }
    server_snapshot(server, index, snapshot);
}
