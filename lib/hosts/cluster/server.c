/* server.c - one server: a service, and the Raft below it.
 * Layer: hosts/cluster. */
#include <malloc.h>
#include <stdio.h>
#include <unistd.h>

#include "hosts/cluster/sockets.h"
#include "raftapi/members.h"

enum { MAX_RAFT_STATE = 64 << 10, WATCH_MS = 50, LARGE_BYTES = 1 << 20 };
enum { RAFT, KV };

static struct service services[] = {
    [RAFT] = {.prefix = "Raft."}, [KV] = {.prefix = "KV."}, {.prefix = NULL}};

/* ---- The service's calls bind to these, which learn the Raft's address ---*/

static struct {
    typeof(raft_make) *make;
    typeof(raft_start) *start;
    typeof(raft_get_state) *get_state;
    typeof(raft_snapshot) *snapshot;
    typeof(raft_kill) *kill;
} below;

static void check_is_server(void)
{
    if (!below.make) {
        give_up("raft_make was called by a clerk or a constructor");
    }
}

struct raft *raft_make(const struct raft_config *config)
{
    check_is_server();
    struct raft *rf = below.make(config);
    services[RAFT].receiver = rf;
    return rf;
}

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    return below.start(rf, command);
}

struct raft_state raft_get_state(struct raft *rf)
{
    return below.get_state(rf);
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    below.snapshot(rf, index, snapshot);
}

void raft_kill(struct raft *rf)
{
    below.kill(rf);
}

uint64_t lab_first_voters(void)
{
    return (UINT64_C(1) << cluster.count) - 1;
}

/* ---- What the console shows ----------------------------------------------*/

/* A Raft need not call this, so it only tells candidates from followers. */
void lab_state(struct raft *, uint64_t, enum lab_role role, uint64_t, uint64_t)
{
    cluster.gauges[cluster.me].campaigns = role == LAB_CANDIDATE;
}

static void *watch_role(void *argument)
{
    struct gauges *gauges = argument;
    for (;; usleep(WATCH_MS * 1000)) {
        if (services[RAFT].receiver) {
            struct raft_state state = raft_get_state(services[RAFT].receiver);
            gauges->leads = gauges->leads && state.is_leader;
            gauges->term = state.term;
            gauges->leads = state.is_leader;
        }
    }
    return NULL;
}

/* By default, each of glibc's arenas keeps the snapshots that were freed in it,
 * and there are up to eight arenas for each processor. */
static void return_large_blocks(void)
{
    if (!mallopt(M_MMAP_THRESHOLD, LARGE_BYTES) ||
        !mallopt(M_TRIM_THRESHOLD, 2 * LARGE_BYTES)) {
        fprintf(stderr, "malloc() may keep the memory of freed snapshots\n");
    }
}

void server_main(void)
{
    static struct labrpc_end *peers[SERVERS_MAX];
    return_large_blocks();
    for (int i = 0; i < cluster.count; i++) {
        peers[i] = end_to(i);
    }
    struct kv_config config = {
        {cluster.me, cluster.count, peers, persister_open(), apply_open()},
        MAX_RAFT_STATE};
    void *raft = plugin_load(cluster.raft_path);
    void *service = plugin_load(cluster.service_path);
    below.make = PLUGIN_FIND(raft, raft_make);
    below.start = PLUGIN_FIND(raft, raft_start);
    below.get_state = PLUGIN_FIND(raft, raft_get_state);
    below.snapshot = PLUGIN_FIND(raft, raft_snapshot);
    below.kill = PLUGIN_FIND(raft, raft_kill);
    services[RAFT].methods = plugin_symbol(raft, "raft_rpcs");
    services[KV].methods = plugin_symbol(service, "kv_rpcs");
    services[KV].receiver = PLUGIN_FIND(service, kv_make)(&config);
    thread_start(watch_role, &cluster.gauges[cluster.me]);
    calls_serve(services);
}
