/* lives.c - starts, kills and crashes the peers of a cluster.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <stdlib.h>
#include <utlist.h>

#include "tester/cluster/oracle/oracle.h"

/* No Raft can know of a handler that has not run yet, and raft_kill() would
 * free what that is about to use. */
static const sim_ns handlers_finish = 100 * SIM_MS;
static const sim_ns kill_limit = 20 * SIM_SECOND;
static const sim_ns poll_period = 10 * SIM_MS;

/* ---- Applied messages ---------------------------------------------------*/

static void free_received(struct received *received)
{
    if (received) {
        bytes_free(&received->msg.bytes);
        free(received);
    }
}

static void drop_received(struct peer *peer)
{
    while (peer->received) {
        struct received *first = peer->received;
        DL_DELETE(peer->received, first);
        free_received(first);
    }
}

/* The channel has no buffer, so a peer would stall whenever nobody asks it. */
static void run_applier(void *argument)
{
    struct life *life = argument;
    struct peer *peer = life->peer;
    for (struct apply_msg msg; apply_take(life->apply, &msg);) {
        struct received *received = lab_xmalloc(sizeof(*received));
        received->msg = msg;
        received->msg.bytes = raftlab_inner_copy(msg.bytes);
        bytes_free(&msg.bytes);

        sim_enter(&peer->cluster->mutex);
        DL_APPEND(peer->received, received);
        sim_wake_all(&peer->receivers);
        sim_leave(&peer->cluster->mutex);
    }
}

bool raftlab_receive(struct raftlab_cluster *cluster, int index, sim_ns timeout,
                     struct apply_msg *msg)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    if (cluster->service) {
        sim_fail(SIM_MISUSE,
                 "%s() is for raftlab_run_raft(); here the key/value servers "
                 "take the messages",
                 __func__);
    }
    if (!msg) {
        sim_fail(SIM_MISUSE, "%s() needs a message to fill", __func__);
    }

    /* Or a loop that polls would never let time pass. */
    sim_yield();
    sim_ns deadline = raftlab_inner_deadline(timeout);
    sim_enter(&cluster->mutex);
    while (!peer->received && sim_now() < deadline) {
        sim_wait(&cluster->mutex, &peer->receivers, deadline, "an ApplyMsg");
    }
    sim_leave(&cluster->mutex);
    if (!peer->received) {
        return false;
    }

    free_received(peer->lent);
    peer->lent = peer->received;
    DL_DELETE(peer->received, peer->lent);
    *msg = peer->lent->msg;
    return true;
}

/* ---- The end of a life --------------------------------------------------*/

/* Another of your threads may be starting or killing it. */
static void await_rest(const struct peer *peer)
{
    while (peer->state == PEER_STARTING || peer->state == PEER_STOPPING) {
        sim_sleep(poll_period);
    }
}

static void run_kill(void *argument)
{
    struct life *life = argument;
    const struct service *service = life->peer->cluster->service;
    if (service) {
        service->kill(life);
    } else {
        raft_kill(life->raft);
    }
}

static const char *killer_of(const struct peer *peer)
{
    const struct service *service = peer->cluster->service;
    return service ? service->killer : "raft_kill";
}

static void begin_kill(struct peer *peer)
{
    LAB_ASSERT(peer->state == PEER_UP);
    peer->state = PEER_STOPPING;
    raftlab_inner_connect(peer);
    peer->life->abandoned = lab_peer_detach(&peer->wired);
}

/* False: some of its threads have not ended, and were stopped by a crash. */
static bool finish_kill(struct peer *peer)
{
    bool has_ended = true;
    while (peer->open_calls > 0) {
        sim_sleep(poll_period);
    }

    if (sim_is_real()) {
        sim_node_end(peer->node, killer_of(peer), run_kill, peer->life);
    } else {
        sim_ns limit = sim_now() + kill_limit;
        sim_node_spawn(peer->node, killer_of(peer), run_kill, peer->life);
        while (sim_node_threads(peer->node) > 0 && sim_now() < limit) {
            sim_sleep(poll_period);
        }
        has_ended = sim_node_threads(peer->node) == 0;
        sim_node_crash(peer->node);
    }

    peer->state = PEER_DOWN;
    return has_ended;
}

void raftlab_kill(struct raftlab_cluster *cluster, int index)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    await_rest(peer);
    if (peer->state == PEER_DOWN) {
        return;
    }

    begin_kill(peer);
    sim_sleep(handlers_finish);
    if (!finish_kill(peer)) {
        sim_fail_rule(SIM_FAILED, "orderly end",
                      "peer %d still has threads 20 s after the call of %s()",
                      index, killer_of(peer));
    }
}

void raftlab_inner_kill_all(struct raftlab_cluster *cluster)
{
    struct peer *first = cluster->peers, *end = first + cluster->options.peers;
    /* The time limit is for the body. */
    sim_extend_limit(handlers_finish + (sim_ns)cluster->options.peers *
                                           (kill_limit + SIM_SECOND));

    for (struct peer *peer = first; peer < end; peer++) {
        if (peer->state == PEER_UP) {
            begin_kill(peer);
        }
    }
    sim_sleep(handlers_finish);
    for (struct peer *peer = first; peer < end; peer++) {
        if (peer->state == PEER_STOPPING) {
            finish_kill(peer);
        }
    }
}

void raftlab_crash(struct raftlab_cluster *cluster, int index)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    if (sim_is_real()) {
        raftlab_kill(cluster, index);
        return;
    }

    await_rest(peer);
    if (peer->state == PEER_UP) {
        peer->state = PEER_DOWN;
        raftlab_inner_connect(peer);
        lab_peer_crash(&peer->wired);
    }
}

/* ---- The beginning of a life --------------------------------------------*/

static void run_make(void *argument)
{
    struct life *life = argument;
    const struct service *service = life->peer->cluster->service;
    struct raft_config config = lab_peer_config(&life->peer->wired);
    if (service) {
        service->make(life, &config);
    } else {
        life->raft = raft_make(&config);
    }
}

static struct life *boot(struct peer *peer)
{
    struct raftlab_cluster *cluster = peer->cluster;
    struct life *life = lab_xcalloc(1, sizeof(*life));
    life->peer = peer;
    LL_PREPEND(peer->life, life);

    lab_peer_new_ends(&peer->wired, ++peer->life_count);
    lab_peer_boot(&peer->wired);
    life->apply = peer->wired.apply;

    /* A snapshot may have no bytes, so the persister cannot tell. */
    oracle_boot(cluster->oracle, peer->index, (struct bytes){NULL, 0});
    if (cluster->has_snapshots && peer->life_count > 1) {
        oracle_allow_empty_snapshot(cluster->oracle, peer->index);
    }
    return life;
}

void raftlab_restart(struct raftlab_cluster *cluster, int index)
{
    struct peer *peer = raftlab_inner_peer(cluster, index, __func__);
    const struct service *service = cluster->service;
    const char *maker = service ? service->maker : "raft_make";
    while (peer->state != PEER_DOWN) {
        raftlab_crash(cluster, index);
    }

    peer->state = PEER_STARTING;
    drop_received(peer);
    struct life *life = boot(peer);
    if (!service) {
        sim_spawn("applier", run_applier, life);
    }
    sim_node_call(peer->node, maker, run_make, life);
    if (!life->raft || (service && !life->server)) {
        sim_fail_rule(SIM_FAILED, "a server is made",
                      "%s() returned NULL on peer %d", maker, index);
    }

    struct lab_service services[2] = {{"Raft", life->raft, raft_rpcs}};
    if (service) {
        services[1] = (struct lab_service){service->rpc_name, life->server,
                                           service->methods};
    }
    lab_peer_listen(&peer->wired, services, service ? 2 : 1);
    peer->state = PEER_UP;
    raftlab_inner_connect(peer);
}

/* ---- Questions, and the end ---------------------------------------------*/

bool raftlab_is_up(struct raftlab_cluster *cluster, int index)
{
    return raftlab_inner_peer(cluster, index, __func__)->state == PEER_UP;
}

struct persister *raftlab_persister(struct raftlab_cluster *cluster, int index)
{
    return raftlab_inner_peer(cluster, index, __func__)->wired.persister;
}

void raftlab_inner_release_peer(struct peer *peer)
{
    while (peer->life) {
        struct life *life = peer->life;
        LL_DELETE(peer->life, life);
        apply_channel_free(life->apply);
        if (life->abandoned) {
            persister_free(life->abandoned);
        }
        free(life);
    }

    drop_received(peer);
    free_received(peer->lent);
    lab_peer_release(&peer->wired);
    sim_node_free(peer->node);
}
