/* bench_traft.c - how fast traft is, beside raftcore.
 * Layer: tests. As in bench_raftcore.c: messages are handed over directly, one
 * thread, memory storage, compaction each 20,000 records. */
#include "base/assert.h"
#include "tests/bench/bench.h"
#include "tests/bench/bench_raftcore.h"
#include "traft/traft.h"

enum { NODES_MAX = 15, PROPOSALS = 200000, COMPACT_EVERY = 20000, TURNS = 5 };

struct member {
    struct tr_node *node;
    struct tr_saved saved;
    int64_t applied, compacted; /* records */
};

struct cluster {
    int count;
    struct tr_cluster config;
    int64_t now;
    struct member members[NODES_MAX];
};

/* What it sends arrives at once. Return whether there was anything to do. */
static bool perform(struct cluster *cluster, struct member *member)
{
    struct tr_effects todo = tr_node_take(member->node);
    bool busy = todo.change || todo.messages.count > 0 || todo.apply.count > 0;
    if (todo.change) {
        tr_saved_write(&member->saved, todo.change);
    }
    for (size_t i = 0; i < todo.messages.count; i++) {
        const struct tr_message *m = &todo.messages.at[i];
        enum tr_error error =
            tr_node_step(cluster->members[m->to - 1].node, cluster->now, m);
        LAB_ASSERT(error == TR_OK);
    }
    member->applied += (int64_t)todo.apply.count;
    tr_effects_release(&todo);
    if (member->applied >= member->compacted + COMPACT_EVERY) {
        tr_node_compact(member->node, (struct bytes){NULL, 0}, 0);
        member->compacted = member->applied;
    }
    return busy;
}

static void run_until_quiet(struct cluster *cluster)
{
    for (bool busy = true; busy;) {
        busy = false;
        for (int i = 0; i < cluster->count; i++) {
            busy = perform(cluster, &cluster->members[i]) || busy;
        }
    }
}

static void begin(struct cluster *cluster, int nodes)
{
    int64_t ids[NODES_MAX];
    for (int i = 0; i < nodes; i++) {
        ids[i] = i + 1;
    }
    *cluster = (struct cluster){.count = nodes,
                                .config = tr_cluster_of(ids, (size_t)nodes)};
    for (int i = 0; i < cluster->count; i++) {
        struct tr_config config = {
            .id = i + 1, .cluster = &cluster->config, .rules = &tr_map_rules};
        cluster->members[i].node = tr_node_new(&config, NULL, 0);
    }
    struct tr_node *first = cluster->members[0].node;
    cluster->now = tr_node_deadline(first);
    tr_node_tick(first, cluster->now);
    run_until_quiet(cluster);
}

static void end(struct cluster *cluster)
{
    for (int i = 0; i < cluster->count; i++) {
        tr_node_free(cluster->members[i].node);
        tr_saved_release(&cluster->members[i].saved);
    }
    tr_cluster_release(&cluster->config);
}

/* Proposals of 16 bytes, one at a time, each a microsecond after the last. */
static double proposals_per_s(int nodes)
{
    struct cluster cluster;
    struct tr_request request = {
        .command = {.kind = TR_TEXT, .text = bytes_of("xxxxxxxxxxxxxxxx", 16)}};
    int proposals = bench_fewer(PROPOSALS, COMPACT_EVERY);
    begin(&cluster, nodes);
    uint64_t begun = bench_cpu_ns();
    for (int i = 0; i < proposals; i++) {
        struct tr_node *leader = cluster.members[0].node;
        cluster.now += 1000;
        enum tr_error error =
            tr_node_propose(leader, cluster.now, &request, (uint64_t)i);
        LAB_ASSERT(error == TR_OK);
        run_until_quiet(&cluster);
    }
    double seconds = (double)(bench_cpu_ns() - begun) / 1e9;
    LAB_ASSERT(cluster.members[0].applied >= proposals);
    end(&cluster);
    return proposals / seconds;
}

double bench_traft_growth(void)
{
    double few = 1e9, many = 1e9;
    for (int i = 0; i < TURNS; i++) {
        double ns = 1e9 / proposals_per_s(3) / 2;
        few = ns < few ? ns : few;
        ns = 1e9 / proposals_per_s(NODES_MAX) / (NODES_MAX - 1);
        many = ns < many ? ns : many;
    }
    return many / few;
}

struct bench_pair bench_traft(void)
{
    struct bench_pair best = {0, 0};
    for (int i = 0; i < bench_fewer(TURNS, 1); i++) {
        double traft = proposals_per_s(3), raftcore = bench_raftcore_per_s();
        best.traft = traft > best.traft ? traft : best.traft;
        best.raftcore = raftcore > best.raftcore ? raftcore : best.raftcore;
    }
    return best;
}
