/* calls.c - calls the Raft of a peer, and shows the oracle what it answers.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <inttypes.h>

#include "tester/cluster/oracle/oracle.h"

static const sim_ns poll_period = 10 * SIM_MS;

/* A peer's code may be stopped anywhere, so it runs on threads of its own. */
struct call {
    struct raft *raft;
    struct bytes bytes;
    uint64_t index;
    struct raft_state state;
    struct raft_start start;
};

/* False: the peer has gone down meanwhile, so its answer does not count. */
static bool call_peer(struct peer *peer, const char *name, void (*run)(void *),
                      struct call *call)
{
    LAB_ASSERT(peer->state == PEER_UP);
    const struct life *life = peer->life;
    call->raft = life->raft;

    peer->open_calls++;
    bool returned = sim_node_call(peer->node, name, run, call);
    peer->open_calls--;
    return returned && peer->state == PEER_UP && peer->life == life;
}

static void require_no_service(const struct raftlab_cluster *cluster,
                               const char *function)
{
    if (cluster->service) {
        sim_fail(SIM_MISUSE,
                 "%s() is for raftlab_run_raft(); here the log belongs to the "
                 "key/value servers, so use a clerk",
                 function);
    }
}

/* ---- GetState -----------------------------------------------------------*/

static void run_get_state(void *argument)
{
    struct call *call = argument;
    call->state = raft_get_state(call->raft);
}

struct raft_state raftlab_get_state(struct raftlab_cluster *cluster, int index)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    struct call call = {.raft = NULL};
    if (peer->state != PEER_UP) {
        sim_yield(); /* or a loop that polls would never let time pass */
        return (struct raft_state){.is_leader = false};
    }

    struct oracle_call seen = oracle_call_begins(cluster->oracle, index);
    if (!call_peer(peer, "raft_get_state", run_get_state, &call)) {
        return (struct raft_state){.is_leader = false};
    }
    oracle_saw_state(cluster->oracle, &seen, call.state);
    return call.state;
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
        for (int k = 0; k < count; k++) {
            followers += states[k].term == states[i].term &&
                         raftlab_inner_share_side(cluster, i, k);
        }
        if (states[i].is_leader && followers > count / 2) {
            return i;
        }
    }
    return -1;
}

int raftlab_await_leader(struct raftlab_cluster *cluster, sim_ns timeout)
{
    raftlab_inner_enter(cluster, __func__);
    sim_ns deadline = raftlab_inner_deadline(timeout);
    sim_yield();

    int leader = find_leader(cluster);
    while (leader < 0 && sim_now() < deadline) {
        sim_sleep(poll_period);
        leader = find_leader(cluster);
    }
    return leader;
}

/* ---- Start --------------------------------------------------------------*/

/* The copy lies in the peer's heap, so a Raft that keeps the pointer gets a
 * memory error, as it does in the labs. */
static void run_start(void *argument)
{
    struct call *call = argument;
    struct bytes command = bytes_copy(call->bytes);
    call->start = raft_start(call->raft, command);
    bytes_free(&command);
}

struct raft_start raftlab_start(struct raftlab_cluster *cluster, int index,
                                struct bytes command)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    require_no_service(cluster, __func__);
    raftlab_inner_check_bytes(command, __func__);
    struct call call = {.bytes = command};
    if (peer->state != PEER_UP) {
        sim_yield();
        return (struct raft_start){.is_leader = false};
    }

    struct oracle_call seen = oracle_call_begins(cluster->oracle, index);
    if (!call_peer(peer, "raft_start", run_start, &call)) {
        return (struct raft_start){.is_leader = false};
    }
    oracle_saw_start(cluster->oracle, &seen, call.start);
    return call.start;
}

/* An entry of an earlier term commits only with a later one (paper §5.4.2), so
 * waiting is useless once its leader is gone. */
static bool await_index(struct raftlab_cluster *cluster, int leader,
                        struct raft_start start, sim_ns deadline)
{
    while (oracle_highest(cluster->oracle) < start.index &&
           sim_now() < deadline && find_leader(cluster) == leader &&
           raftlab_get_state(cluster, leader).term == start.term) {
        sim_sleep(poll_period);
    }
    return oracle_highest(cluster->oracle) >= start.index;
}

uint64_t raftlab_commit(struct raftlab_cluster *cluster, struct bytes command,
                        sim_ns timeout)
{
    raftlab_inner_enter(cluster, __func__);
    require_no_service(cluster, __func__);
    raftlab_inner_check_bytes(command, __func__);
    sim_ns deadline = raftlab_inner_deadline(timeout);

    for (sim_ns now = sim_now(); now < deadline; now = sim_now()) {
        int leader = raftlab_await_leader(cluster, deadline - now);
        if (leader < 0) {
            break;
        }

        struct raft_start start = raftlab_start(cluster, leader, command);
        if (start.is_leader && await_index(cluster, leader, start, deadline) &&
            oracle_command(cluster->oracle, start.index).value ==
                sim_digest(command)) {
            return start.index;
        }
    }
    return 0;
}

/* ---- Snapshots ----------------------------------------------------------*/

static void run_snapshot(void *argument)
{
    struct call *call = argument;
    struct bytes snapshot = bytes_copy(call->bytes);
    raft_snapshot(call->raft, call->index, snapshot);
    bytes_free(&snapshot);
}

void raftlab_snapshot(struct raftlab_cluster *cluster, int index, uint64_t last,
                      struct bytes snapshot)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    require_no_service(cluster, __func__);
    raftlab_inner_check_bytes(snapshot, __func__);
    if (peer->state != PEER_UP) {
        return;
    }

    uint64_t applied = oracle_applied(cluster->oracle, index);
    if (last == 0 || last > applied) {
        sim_fail(SIM_MISUSE,
                 "%s(): peer %d has not applied index %" PRIu64
                 " in this life; its last one is %" PRIu64,
                 __func__, index, last, applied);
    }
    cluster->has_snapshots = true;
    call_peer(peer, "raft_snapshot", run_snapshot,
              &(struct call){.bytes = snapshot, .index = last});
}
