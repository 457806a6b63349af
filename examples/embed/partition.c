/* partition.c - five Raft peers lose their leader, and still agree.
 *
 *     cc partition.c $(pkg-config --cflags --libs raftlab-raft) && ./a.out 7
 *
 * The seed decides each timeout and each loss, so it repeats the run. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "embed/cluster.h"

enum { PEERS = 5 };

static const sim_ns patience = 10 * SIM_SECOND;

static void commit(struct raftlab_cluster *cluster, const char *command)
{
    uint64_t index = raftlab_commit(cluster, bytes_of_text(command), patience);
    RAFTLAB_REQUIRE(index > 0);
    printf("\"%s\" is committed at index %" PRIu64 "\n", command, index);
}

static void print_applied(struct raftlab_cluster *cluster, int peer)
{
    struct apply_msg msg;
    printf("peer %d applies:", peer);
    while (raftlab_receive(cluster, peer, 0, &msg)) {
        printf(" %s", (const char *)msg.bytes.data);
    }
    printf("\n");
}

static void play(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct labrpc_faults lossy = {
        .drop = 0.1, .delay_least = 5 * SIM_MS, .delay_most = 20 * SIM_MS};
    raftlab_set_faults(cluster, lossy);
    commit(cluster, "one");

    int leader = raftlab_await_leader(cluster, patience);
    RAFTLAB_REQUIRE(leader >= 0);
    uint64_t term = raftlab_get_state(cluster, leader).term;
    printf("peer %d leads term %" PRIu64 ", and is cut off\n", leader, term);
    raftlab_partition(cluster, RAFTLAB_PEER(leader));

    /* It still accepts a command, but cannot commit it alone (paper §5.3). */
    raftlab_start(cluster, leader, bytes_of_text("lost"));
    commit(cluster, "two");

    int other = (leader + 1) % PEERS;
    raftlab_crash(cluster, other);
    size_t saved = persister_state_bytes(raftlab_persister(cluster, other));
    printf("peer %d crashes, and restarts from %zu bytes\n", other, saved);
    raftlab_restart(cluster, other);

    printf("the partition heals\n");
    raftlab_heal(cluster);
    commit(cluster, "three");

    raftlab_sleep(cluster, 2 * SIM_SECOND);
    for (int peer = 0; peer < PEERS; peer++) {
        print_applied(cluster, peer);
    }
}

int main(int argc, char **argv)
{
    char *rest = NULL;
    uint64_t seed = argc == 2 ? strtoull(argv[1], &rest, 10) : 0;
    if (argc != 2 || rest == argv[1] || *rest != '\0') {
        fprintf(stderr, "usage: %s SEED\n", argv[0]);
        return 2;
    }

    struct raftlab_options options = {.seed = seed, .peers = PEERS};
    struct raftlab_result result = raftlab_run_raft(&options, play, NULL);
    printf("%s\n", result.text);
    return result.outcome == RAFTLAB_PASSED ? 0 : 1;
}
