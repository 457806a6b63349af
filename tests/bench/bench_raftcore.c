/* bench_raftcore.c - how fast raftcore is, and how large.
 * Layer: tests. The clusters of raftcore/SPEC.md §13.2: messages are
 * handed over directly, one thread, memory storage, compaction each 20,000
 * entries. */
#include "tests/bench/bench_raftcore.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "raftcore/memory_storage.h"
#include "raftcore/rawnode.h"
#include "raftcore/tracker.h"
#include "sim/heap/arena.h"
#include "tests/bench/bench.h"

enum {
    NODES_MAX = 5,
    PROPOSALS = 200000,
    COMPACT_EVERY = 20000,
    GROUPS = 10000,
};

/* ---- Allocations ---------------------------------------------------------*/

size_t bench_allocations;

void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void *__real_realloc(void *old, size_t size);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_realloc(void *old, size_t size);

void *__wrap_malloc(size_t size)
{
    bench_allocations++;
    return __real_malloc(size);
}

void *__wrap_calloc(size_t count, size_t size)
{
    bench_allocations++;
    return __real_calloc(count, size);
}

void *__wrap_realloc(void *old, size_t size)
{
    bench_allocations++;
    return __real_realloc(old, size);
}

/* ---- A cluster in memory -------------------------------------------------*/

struct member {
    struct rc_rawnode *node;
    struct rc_memory_storage *ms;
    struct rc_ready ready;
    uint64_t applied, compacted;
};

struct cluster {
    struct member members[NODES_MAX];
    size_t count;
    struct rc_payload *data;
};

static struct rc_snapshot *first_snapshot(size_t members)
{
    struct rc_snapshot *first = rc_snapshot_new();
    for (size_t i = 0; i < members; i++) {
        rc_ids_append(&first->conf_state.voters, i + 1);
    }
    return first;
}

static struct rc_rawnode *make_node(uint64_t id, struct rc_memory_storage *ms)
{
    const char *wrong;
    struct rc_config config = {
        .id = id,
        .election_tick = 10,
        .heartbeat_tick = 1,
        .storage = rc_memory_storage_interface(ms),
        .max_size_per_msg = 1 << 20,
        .max_inflight_msgs = 256,
    };
    struct rc_rawnode *node = rc_rawnode_new(&config, &wrong);
    LAB_ASSERT(node);
    return node;
}

static void member_init(struct member *member, uint64_t id, size_t members)
{
    struct rc_snapshot *first = first_snapshot(members);
    *member = (struct member){.ms = rc_memory_storage_new()};
    (void)rc_memory_storage_apply_snapshot(member->ms, first);
    rc_snapshot_drop(first);
    member->node = make_node(id, member->ms);
}

static void member_release(struct member *member)
{
    rc_rawnode_free(member->node);
    rc_memory_storage_free(member->ms);
    rc_ready_release(&member->ready);
}

static void compact(struct member *member)
{
    (void)rc_memory_storage_create_snapshot(member->ms, member->applied, NULL,
                                            NULL, NULL);
    (void)rc_memory_storage_compact(member->ms, member->applied);
    member->compacted = member->applied;
}

/* What it sends arrives at once. */
static void handle_ready(struct cluster *cluster, struct member *member)
{
    struct rc_ready *ready = &member->ready;
    rc_rawnode_ready(member->node, ready);
    if (!rc_hard_state_empty(ready->hard_state)) {
        rc_memory_storage_set_hard_state(member->ms, ready->hard_state);
    }
    rc_memory_storage_append(member->ms, &ready->entries);
    for (size_t i = 0; i < ready->messages.count; i++) {
        const struct rc_message *m = &ready->messages.at[i];
        (void)rc_rawnode_step(cluster->members[m->to - 1].node, m);
    }
    const struct rc_entries *committed = &ready->committed_entries;
    if (committed->count > 0) {
        member->applied = committed->at[committed->count - 1].index;
    }
    rc_ready_clear(ready);
    rc_rawnode_advance(member->node);
    if (member->applied >= member->compacted + COMPACT_EVERY) {
        compact(member);
    }
}

static void run_until_quiet(struct cluster *cluster)
{
    bool busy = true;
    while (busy) {
        busy = false;
        for (size_t i = 0; i < cluster->count; i++) {
            struct member *member = &cluster->members[i];
            if (rc_rawnode_has_ready(member->node)) {
                handle_ready(cluster, member);
                busy = true;
            }
        }
    }
}

static void cluster_init(struct cluster *cluster, size_t nodes, size_t bytes)
{
    *cluster = (struct cluster){.count = nodes, .data = rc_payload_new(bytes)};
    LAB_ASSERT(cluster->data);
    memset(cluster->data->bytes, 'x', bytes);
    for (size_t i = 0; i < nodes; i++) {
        member_init(&cluster->members[i], i + 1, nodes);
    }
    (void)rc_rawnode_campaign(cluster->members[0].node);
    run_until_quiet(cluster);
}

static void cluster_release(struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->count; i++) {
        member_release(&cluster->members[i]);
    }
    rc_payload_drop(cluster->data);
}

/* Each proposal brings data of its own, as a user's does. */
static void propose_singly(struct cluster *cluster, int batch)
{
    for (int i = 0; i < batch; i++) {
        (void)rc_rawnode_propose(cluster->members[0].node,
                                 rc_payload_bytes(cluster->data));
    }
}

static void propose_together(struct cluster *cluster, int batch)
{
    struct rc_entry at[64];
    struct rc_entries entries = {NULL, at, (size_t)batch};
    for (int i = 0; i < batch; i++) {
        at[i] = (struct rc_entry){
            .data = rc_payload_of(rc_payload_bytes(cluster->data))};
    }
    (void)rc_rawnode_propose_entries(cluster->members[0].node, &entries);
    for (int i = 0; i < batch; i++) {
        rc_payload_drop(at[i].data);
    }
}

struct throughput {
    double per_s, allocations; /* of a proposal, in all nodes */
};

static struct throughput measure(size_t nodes, size_t bytes, int batch,
                                 bool together)
{
    struct cluster cluster;
    int proposals =
        bench_fewer(PROPOSALS, COMPACT_EVERY + 32); /* whole batches */
    cluster_init(&cluster, nodes, bytes);
    size_t allocations = bench_allocations;
    uint64_t begun = bench_cpu_ns();
    for (int done = 0; done < proposals; done += batch) {
        if (together) {
            propose_together(&cluster, batch);
        } else {
            propose_singly(&cluster, batch);
        }
        run_until_quiet(&cluster);
    }
    double seconds = (double)(bench_cpu_ns() - begun) / 1e9;
    allocations = bench_allocations - allocations;
    for (size_t i = 0; i < nodes; i++) {
        LAB_ASSERT(cluster.members[i].applied >= (uint64_t)proposals);
    }
    cluster_release(&cluster);
    return (struct throughput){proposals / seconds,
                               (double)allocations / proposals};
}

static struct throughput best_of_3(size_t nodes, size_t bytes, int batch,
                                   bool together)
{
    struct throughput best = measure(nodes, bytes, batch, together);
    for (int i = 0; i < bench_fewer(2, 0); i++) {
        struct throughput again = measure(nodes, bytes, batch, together);
        best = again.per_s > best.per_s ? again : best;
    }
    return best;
}

double bench_raftcore_per_s(void)
{
    return measure(3, 16, 1, false).per_s;
}

/* ---- Parts ---------------------------------------------------------------*/

static struct rc_tracker tracker_of(size_t voters)
{
    struct rc_tracker tracker = {.max_inflight = 256};
    for (size_t i = 0; i < voters; i++) {
        struct rc_progress pr = {.id = i + 1, .match = (i * 7919) % 100};
        rc_ids_add(&tracker.config.voters.incoming, i + 1);
        rc_progress_map_add(&tracker.progress, pr);
    }
    return tracker;
}

/* As a leader computes it at each acknowledgement. */
static double committed_ns(size_t voters)
{
    int times = bench_fewer(2000000, 100000);
    struct rc_tracker tracker = tracker_of(voters);
    uint64_t sum = 0, begun = bench_cpu_ns();
    for (int i = 0; i < times; i++) {
        tracker.progress.at[(size_t)i % voters].match++;
        sum += rc_tracker_committed(&tracker);
    }
    double ns = (double)(bench_cpu_ns() - begun) / times;
    LAB_ASSERT(sum > 0);
    rc_tracker_release(&tracker);
    return ns;
}

static double status_ns(size_t members)
{
    int times = bench_fewer(100000, 5000);
    struct member member;
    member_init(&member, 1, members);
    uint64_t begun = bench_cpu_ns();
    for (int i = 0; i < times; i++) {
        struct rc_status status = rc_rawnode_status(member.node);
        rc_status_release(&status);
    }
    double ns = (double)(bench_cpu_ns() - begun) / times;
    member_release(&member);
    return ns;
}

/* ---- Many groups ---------------------------------------------------------*/

struct groups {
    double bytes, ticks_per_s;
};

/* Of the blocks in use. Resident memory would not grow: the allocator reuses
 * what earlier measurements have freed. */
static double heap_bytes(void)
{
    return (double)arena_allocated_bytes();
}

/* Each one node of three, with nothing to do but to wait. The storage, which
 * is the application's, is not counted. */
static struct groups measure_groups(void)
{
    struct rc_memory_storage **ms = calloc(GROUPS, sizeof(*ms));
    struct rc_rawnode **nodes = calloc(GROUPS, sizeof(*nodes));
    struct groups is;
    LAB_ASSERT(ms && nodes);
    for (int i = 0; i < GROUPS; i++) {
        struct rc_snapshot *first = first_snapshot(3);
        ms[i] = rc_memory_storage_new();
        (void)rc_memory_storage_apply_snapshot(ms[i], first);
        rc_snapshot_drop(first);
    }
    double before = heap_bytes();
    for (int i = 0; i < GROUPS; i++) {
        nodes[i] = make_node((uint64_t)i % 3 + 1, ms[i]);
    }
    is.bytes = (heap_bytes() - before) / GROUPS;
    uint64_t begun = bench_cpu_ns();
    for (int tick = 0; tick < 9; tick++) { /* before any campaigns */
        for (int i = 0; i < GROUPS; i++) {
            rc_rawnode_tick(nodes[i]);
        }
    }
    is.ticks_per_s = 9.0 * GROUPS * 1e9 / (double)(bench_cpu_ns() - begun);
    for (int i = 0; i < GROUPS; i++) {
        rc_rawnode_free(nodes[i]);
        rc_memory_storage_free(ms[i]);
    }
    free(nodes);
    free(ms);
    return is;
}

/* ---- All -----------------------------------------------------------------*/

static const struct {
    const char *name;
    size_t nodes, bytes;
    int batch;
    bool together;
} rows[] = {
    {"n3_16b_batch1", 3, 16, 1, false}, {"n3_16b_64x1", 3, 16, 64, false},
    {"n3_16b_1x64", 3, 16, 64, true},   {"n3_1k_batch1", 3, 1024, 1, false},
    {"n3_1k_64x1", 3, 1024, 64, false}, {"n3_1k_1x64", 3, 1024, 64, true},
    {"n5_16b_batch1", 5, 16, 1, false}, {"n5_1k_batch1", 5, 1024, 1, false},
    {"n5_1k_64x1", 5, 1024, 64, false}, {"n5_1k_1x64", 5, 1024, 64, true},
};

typedef void put_figure(json_t *figures, const char *key, double value,
                        const char *unit, double target);

static void bench_clusters(json_t *figures, put_figure *put)
{
    char key[64];
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct throughput is = best_of_3(rows[i].nodes, rows[i].bytes,
                                         rows[i].batch, rows[i].together);
        snprintf(key, sizeof(key), "raftcore.%s_per_s", rows[i].name);
        put(figures, key, is.per_s, "1/s", 0);
        snprintf(key, sizeof(key), "raftcore.%s_allocs", rows[i].name);
        put(figures, key, is.allocations, "", (double)rows[i].nodes);
    }
}

void bench_raftcore(json_t *figures, put_figure *put)
{
    char key[64];
    bench_clusters(figures, put);
    struct throughput single = best_of_3(1, 16, 1, false);
    put(figures, "raftcore.single_ns", 1e9 / single.per_s, "ns", 0);
    put(figures, "raftcore.single_allocs", single.allocations, "", 1.01);
    for (size_t voters = 1; voters <= 11; voters += 2) {
        snprintf(key, sizeof(key), "raftcore.committed_index_%zu_ns", voters);
        put(figures, key, committed_ns(voters), "ns", voters == 7 ? 5 : 0);
    }
    put(figures, "raftcore.status_3_ns", status_ns(3), "ns", 0);
    put(figures, "raftcore.status_100_ns", status_ns(100), "ns", 0);
    struct groups groups = measure_groups();
    put(figures, "raftcore.idle_group_bytes", groups.bytes, "B", 2048);
    put(figures, "raftcore.group_ticks_per_s", groups.ticks_per_s, "1/s", 0);
}
