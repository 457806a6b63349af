/* cluster_cases.c - one case of tests/e2e/embed.sh in each process.
 * Layer: tests. Usage: cluster_cases CASE [real] [RUNS]
 *
 * It prints the outcome and the text of its last run. IMPL may name a plug-in.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

#include "embed/cluster.h"
#include "raftapi/peer.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

enum { PEERS = 3 };

static const sim_ns patience = 20 * SIM_SECOND;
static struct raftlab_cluster *last_cluster;

static struct bytes text(const char *words)
{
    return bytes_of_text(words);
}

static bool says(struct bytes bytes, const char *words)
{
    return bytes_equal(bytes, text(words));
}

static int leader_of(struct raftlab_cluster *cluster)
{
    int leader = raftlab_await_leader(cluster, patience);
    RAFTLAB_REQUIRE(leader >= 0);
    return leader;
}

static struct apply_msg next_of(struct raftlab_cluster *cluster, int peer)
{
    struct apply_msg msg;
    RAFTLAB_REQUIRE(raftlab_receive(cluster, peer, patience, &msg));
    return msg;
}

/* ---- Correct programs ---------------------------------------------------*/

static void kills(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) == 1);
    for (int peer = 0; peer < PEERS; peer++) {
        RAFTLAB_REQUIRE(says(next_of(cluster, peer).bytes, "a"));
        raftlab_kill(cluster, peer);
        RAFTLAB_REQUIRE(!raftlab_is_up(cluster, peer));
        RAFTLAB_REQUIRE(!raftlab_start(cluster, peer, text("b")).is_leader);
        RAFTLAB_REQUIRE(
            persister_state_bytes(raftlab_persister(cluster, peer)) > 0);
    }

    for (int peer = 0; peer < PEERS; peer++) {
        raftlab_restart(cluster, peer);
    }
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text(""), patience) >= 2);
    RAFTLAB_REQUIRE(says(next_of(cluster, 0).bytes, "a"));
    RAFTLAB_REQUIRE(next_of(cluster, 0).bytes.size == 0);
}

static void snapshots(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    raftlab_crash(cluster, 2);
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) == 1);
    for (int peer = 0; peer < 2; peer++) {
        raftlab_snapshot(cluster, peer, next_of(cluster, peer).index,
                         text("all"));
        raftlab_restart(cluster, peer);
    }

    raftlab_restart(cluster, 2);
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("b"), patience) == 2);
    struct apply_msg first = next_of(cluster, 2);
    RAFTLAB_REQUIRE(first.is_snapshot && says(first.bytes, "all"));
}

static void partitions(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct apply_msg msg;
    int old = leader_of(cluster);
    raftlab_partition(cluster, RAFTLAB_PEER(old));
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) == 1);
    RAFTLAB_REQUIRE(leader_of(cluster) != old);

    raftlab_restart(cluster, old);
    RAFTLAB_REQUIRE(!raftlab_receive(cluster, old, 3 * SIM_SECOND, &msg));
    raftlab_heal(cluster);
    RAFTLAB_REQUIRE(says(next_of(cluster, old).bytes, "a"));
}

static void links(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct apply_msg msg;
    raftlab_set_faults(cluster, (struct labrpc_faults){.drop = 1});
    RAFTLAB_REQUIRE(raftlab_await_leader(cluster, 5 * SIM_SECOND) < 0);

    raftlab_set_faults(cluster,
                       (struct labrpc_faults){0, 30 * SIM_MS, 30 * SIM_MS});
    raftlab_set_link(cluster, LABRPC_ANY_HOST, 2,
                     (struct labrpc_faults){.drop = 1});
    raftlab_set_link(cluster, 2, LABRPC_ANY_HOST,
                     (struct labrpc_faults){.drop = 1});
    leader_of(cluster);
    sim_ns began = sim_now();
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) > 0);
    RAFTLAB_REQUIRE(sim_now() - began >= 60 * SIM_MS);
    RAFTLAB_REQUIRE(!raftlab_receive(cluster, 2, SIM_SECOND, &msg));
}

static void append_thrice(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct raftlab_clerk *clerk = raftlab_clerk_new(cluster);
    for (int i = 0; i < 3; i++) {
        raftlab_append(clerk, text("k"), text("x"));
    }
}

static void clerks(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct raftlab_clerk *clerk = raftlab_clerk_new(cluster);
    raftlab_set_faults(cluster, (struct labrpc_faults){.drop = 0.1});
    raftlab_put(clerk, text("k"), text("0"));
    raftlab_spawn(cluster, append_thrice, NULL);
    raftlab_spawn(cluster, append_thrice, NULL);

    /* Requests keep arriving while the leader ends. */
    int leader = leader_of(cluster);
    raftlab_kill(cluster, leader);
    raftlab_restart(cluster, leader);
    raftlab_join_all(cluster);

    raftlab_put(clerk, text("copy"), raftlab_get(clerk, text("k")));
    RAFTLAB_REQUIRE(says(raftlab_get(clerk, text("copy")), "0xxxxxx"));
}

static void disconnections(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    int old = leader_of(cluster), other = (old + 1) % PEERS;
    raftlab_disconnect(cluster, old);
    raftlab_disconnect(cluster, other);
    RAFTLAB_REQUIRE(raftlab_await_leader(cluster, 0) < 0);

    raftlab_heal(cluster);
    raftlab_restart(cluster, old);
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), 3 * SIM_SECOND) == 0);
    RAFTLAB_REQUIRE(raftlab_rpc_count(cluster, old) == 0);

    raftlab_partition(cluster, RAFTLAB_PEER(old));
    raftlab_connect(cluster, old);
    raftlab_connect(cluster, other);
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) == 1);
    raftlab_sleep(cluster, SIM_SECOND);
    RAFTLAB_REQUIRE(raftlab_applied_count(cluster, 1) == PEERS - 1);
}

static void pauses(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct apply_msg msg;
    int old = leader_of(cluster);
    raftlab_pause(cluster, old);
    RAFTLAB_REQUIRE(raftlab_commit(cluster, text("a"), patience) == 1);
    RAFTLAB_REQUIRE(!raftlab_receive(cluster, old, SIM_SECOND, &msg));

    raftlab_resume(cluster, old);
    RAFTLAB_REQUIRE(says(next_of(cluster, old).bytes, "a"));
    raftlab_pause(cluster, old);
    raftlab_kill(cluster, old);
}

static void traffic(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    static char large[50000];
    RAFTLAB_REQUIRE(
        raftlab_commit(cluster, bytes_of(large, sizeof(large)), patience));
    raftlab_sleep(cluster, SIM_SECOND);
    RAFTLAB_REQUIRE(raftlab_rpc_bytes(cluster) / sizeof(large) == PEERS - 1);

    uint64_t arrived = 0;
    for (int peer = 0; peer < PEERS; peer++) {
        arrived += raftlab_rpc_count(cluster, peer);
    }
    RAFTLAB_REQUIRE(arrived > 0 &&
                    raftlab_rpc_total(cluster) - arrived < PEERS);
}

/* The commands of these states were submitted in another run. */
static void carries_state(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    static struct bytes states[PEERS];
    for (int peer = 0; peer < PEERS; peer++) {
        raftlab_crash(cluster, peer);
        struct persister *persister = raftlab_persister(cluster, peer);
        persister_save(persister, text(""), text(""));
        persister_save_state(persister, text("x"));
        persister_save_end(persister, 0, states[peer]);
        raftlab_restart(cluster, peer);
    }

    uint64_t seed = sim_seed();
    RAFTLAB_REQUIRE(raftlab_commit(cluster, bytes_of(&seed, sizeof(seed)),
                                   patience) == seed);
    for (int peer = 0; peer < PEERS; peer++) {
        bytes_free(&states[peer]);
        states[peer] = persister_state(raftlab_persister(cluster, peer));
    }
    RAFTLAB_REQUIRE(seed != 31); /* for a tape */
}

static void put_once(struct raftlab_cluster *cluster, void *clerk)
{
    (void)cluster;
    raftlab_put(clerk, text("k"), text("v"));
}

static void clerk_sides(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    struct raftlab_clerk *lonely = raftlab_clerk_new(cluster);
    struct raftlab_clerk *other = raftlab_clerk_new(cluster);
    uint64_t minority = RAFTLAB_PEER(leader_of(cluster));
    raftlab_partition(cluster, minority);
    raftlab_clerk_connect(lonely, minority);

    raftlab_spawn(cluster, put_once, lonely);
    raftlab_sleep(cluster, patience);
    RAFTLAB_REQUIRE(says(raftlab_get(other, text("k")), ""));

    raftlab_clerk_connect(lonely, ~minority);
    raftlab_join_all(cluster);
    RAFTLAB_REQUIRE(says(raftlab_get(other, text("k")), "v"));
}

/* Their retries are the program's load, and no storm of the servers. */
static void crowd(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    raftlab_disconnect(cluster, 0);
    raftlab_disconnect(cluster, 1);
    for (int i = 0; i < 1500; i++) {
        raftlab_spawn(cluster, put_once, raftlab_clerk_new(cluster));
    }

    raftlab_sleep(cluster, 9 * SIM_SECOND);
    RAFTLAB_REQUIRE(raftlab_rpc_total(cluster) > 200000);
    raftlab_connect(cluster, 0);
}

/* ---- Runs that end in the middle of everything --------------------------*/

static void gives_up(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    raftlab_set_faults(cluster,
                       (struct labrpc_faults){0.2, SIM_MS, 40 * SIM_MS});
    raftlab_spawn(cluster, append_thrice, NULL);
    raftlab_sleep(cluster, (300 + sim_seed() % 700) * SIM_MS);
    raftlab_restart(cluster, 0);
    raftlab_sleep(cluster, sim_seed() % 50 * SIM_MS);
    raftlab_fail("that is %s", "enough");
}

/* ---- Mistakes -----------------------------------------------------------*/

static void bad_state(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    raftlab_crash(cluster, 0);
    persister_save_state(raftlab_persister(cluster, 0), text("garbage"));
    raftlab_restart(cluster, 0);
}

static void keeps_cluster(struct raftlab_cluster *cluster, void *unused)
{
    (void)unused;
    last_cluster = cluster;
}

/* ---- Wiring of one's own ------------------------------------------------*/

struct own {
    struct lab_peer wired;
    struct raft *raft;
};

static void make_raft(void *argument)
{
    struct own *own = argument;
    struct raft_config config = lab_peer_config(&own->wired);
    own->raft = raft_make(&config);
}

static void kill_slowly(void *argument)
{
    const struct own *own = argument;
    nanosleep(&(struct timespec){.tv_nsec = 500000000}, NULL);
    raft_kill(own->raft);
}

/* The peers stay bound while they end, so votes and heartbeats reach them. */
static void end_while_bound(void *unused)
{
    (void)unused;
    static struct own peers[PEERS];
    struct labrpc_network *net = labrpc_new(sim_seed());
    for (int i = 0; i < PEERS; i++) {
        struct lab_peer *wired = &peers[i].wired;
        lab_peer_init(wired, net, sim_node_new("server", i), PEERS);
        lab_peer_new_ends(wired, 1);
        lab_peer_boot(wired);
        sim_node_call(wired->node, "raft_make", make_raft, &peers[i]);
        lab_peer_listen(
            wired, &(struct lab_service){"Raft", peers[i].raft, raft_rpcs}, 1);
        for (int to = 0; to < PEERS; to++) {
            lab_peer_reach(wired, to, true);
        }
    }

    sim_sleep(500 * SIM_MS);
    for (int i = 0; i < PEERS - 1; i++) {
        for (int to = 0; to < PEERS; to++) {
            lab_peer_reach(&peers[i].wired, to, false);
        }
        apply_channel_close(peers[i].wired.apply);
        sim_node_end(peers[i].wired.node, "kill", kill_slowly, &peers[i]);
    }
}

static int run_own_wiring(int runs)
{
    static struct sim_result result;
    for (int i = 0; i < runs; i++) {
        sim_run(&(struct sim_options){.seed = 1, .real = true}, end_while_bound,
                NULL, &result);
    }
    printf("%s: %s\n", sim_end_text(result.end), result.what);
    return result.end != SIM_DONE;
}

/* ---- The program --------------------------------------------------------*/

#define RAFT(body) {#body, raftlab_run_raft, body}
#define KV(body)   {#body, raftlab_run_kv, body}

static const struct test_case {
    const char *name;
    struct raftlab_result (*run)(const struct raftlab_options *, raftlab_body,
                                 void *);
    raftlab_body body;
} cases[] = {
    RAFT(kills),         RAFT(snapshots),      RAFT(partitions), RAFT(links),
    KV(clerks),          RAFT(disconnections), RAFT(pauses),     RAFT(traffic),
    RAFT(carries_state), KV(clerk_sides),      KV(crowd),        KV(gives_up),
    RAFT(bad_state),     RAFT(keeps_cluster),
};

static long peak_kib(void)
{
    struct rusage usage;
    return getrusage(RUSAGE_SELF, &usage) == 0 ? usage.ru_maxrss : -1;
}

/* The growth is that of the second half of the runs. */
static int run_case(const struct test_case *chosen, bool real, int runs)
{
    static const char *const outcomes[] = {"passed", "failed", "undecided",
                                           "misused"};
    struct raftlab_result result = {.outcome = RAFTLAB_UNDECIDED};
    int passed = 0;
    long halfway_kib = 0;
    for (int i = 1; i <= runs; i++) {
        struct raftlab_options options = {.seed = (uint64_t)i,
                                          .peers = PEERS,
                                          .real = real,
                                          .impl = getenv("IMPL")};
        options.time_limit = real ? 600 * SIM_SECOND : 0;
        result = chosen->run(&options, chosen->body, NULL);
        passed += result.outcome == RAFTLAB_PASSED;
        halfway_kib = i == (runs + 1) / 2 ? peak_kib() : halfway_kib;
    }

    printf("%d of %d passed; grew by %ld KiB\n", passed, runs,
           peak_kib() - halfway_kib);
    printf("%s: %s\n", outcomes[result.outcome], result.text);
    if (last_cluster) {
        raftlab_heal(last_cluster);
    }
    return passed != runs;
}

int main(int argc, char **argv)
{
    const char *name = argc > 1 ? argv[1] : "";
    bool real = argc > 2 && strcmp(argv[2], "real") == 0;
    int runs = argc > 2 + real ? (int)strtol(argv[2 + real], NULL, 10) : 1;

    if (strcmp(name, "own_wiring") == 0) {
        return run_own_wiring(runs);
    }
    if (strcmp(name, "no_run") == 0) {
        end_while_bound(NULL);
    }
    if (strcmp(name, "fails_without_run") == 0) {
        raftlab_fail("too early");
    }
    for (size_t i = 0; i < COUNT(cases); i++) {
        if (strcmp(name, cases[i].name) == 0) {
            return run_case(&cases[i], real, runs);
        }
    }
    fprintf(stderr, "there is no case '%s'\n", name);
    return 125;
}
