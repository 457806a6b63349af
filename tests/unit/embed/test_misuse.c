/* test_misuse.c - a call against its contract ends the run, and is named.
 * Layer: tests. */
#include <stdio.h>

#include "tests/support/embed_helper.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static const struct bytes nowhere = {NULL, 5}, empty = {NULL, 0};
static const struct labrpc_faults lossless;

/* The arguments that the calls below pass, of which a test spoils one. */
static struct raftlab_cluster *cluster;
static int peer;
static struct bytes bytes;
static struct raftlab_clerk *clerk;
static struct apply_msg msg;

/* What a function checks. */
enum {
    CLUSTER = 1,
    PEER = 2,
    BYTES = 4,
    CLERK = 8,
    NO_SERVICE = 16,
    SERVICE = 32,
};

/* X(label, function, what it checks, its arguments...) */
#define CALLS(X)                                                               \
    X(sleep, sleep, CLUSTER, cluster, 1)                                       \
    X(spawn, spawn, CLUSTER, cluster, do_nothing, NULL)                        \
    X(join_all, join_all, CLUSTER, cluster)                                    \
    X(get_state, get_state, CLUSTER | PEER, cluster, peer)                     \
    X(start, start, CLUSTER | PEER | BYTES | NO_SERVICE, cluster, peer, bytes) \
    X(snapshot, snapshot, CLUSTER | PEER | BYTES | NO_SERVICE, cluster, peer,  \
      1, bytes)                                                                \
    X(receive, receive, CLUSTER | PEER | NO_SERVICE, cluster, peer, 1, &msg)   \
    X(await_leader, await_leader, CLUSTER, cluster, 1)                         \
    X(commit, commit, CLUSTER | BYTES | NO_SERVICE, cluster, bytes, 1)         \
    X(applied_count, applied_count, CLUSTER, cluster, 1)                       \
    X(kill, kill, CLUSTER | PEER, cluster, peer)                               \
    X(crash, crash, CLUSTER | PEER, cluster, peer)                             \
    X(restart, restart, CLUSTER | PEER, cluster, peer)                         \
    X(is_up, is_up, CLUSTER | PEER, cluster, peer)                             \
    X(pause, pause, CLUSTER | PEER, cluster, peer)                             \
    X(resume, resume, CLUSTER | PEER, cluster, peer)                           \
    X(persister, persister, CLUSTER | PEER, cluster, peer)                     \
    X(set_faults, set_faults, CLUSTER, cluster, lossless)                      \
    X(link_from, set_link, CLUSTER | PEER, cluster, peer, 0, lossless)         \
    X(link_to, set_link, PEER, cluster, 0, peer, lossless)                     \
    X(partition, partition, CLUSTER, cluster, 1)                               \
    X(heal, heal, CLUSTER, cluster)                                            \
    X(disconnect, disconnect, CLUSTER | PEER, cluster, peer)                   \
    X(connect, connect, CLUSTER | PEER, cluster, peer)                         \
    X(is_connected, is_connected, CLUSTER | PEER, cluster, peer)               \
    X(set_reliable, set_reliable, CLUSTER, cluster, true)                      \
    X(set_long_delays, set_long_delays, CLUSTER, cluster, true)                \
    X(set_long_reordering, set_long_reordering, CLUSTER, cluster, true)        \
    X(rpc_count, rpc_count, CLUSTER | PEER, cluster, peer)                     \
    X(rpc_total, rpc_total, CLUSTER, cluster)                                  \
    X(rpc_bytes, rpc_bytes, CLUSTER, cluster)                                  \
    X(clerk_new, clerk_new, CLUSTER | SERVICE, cluster)                        \
    X(clerk_connect, clerk_connect, CLERK | SERVICE, clerk, 1)                 \
    X(get, get, CLERK | BYTES | SERVICE, clerk, bytes)                         \
    X(put_key, put, CLERK | BYTES | SERVICE, clerk, bytes, empty)              \
    X(put_value, put, BYTES | SERVICE, clerk, empty, bytes)                    \
    X(append, append, CLERK | BYTES | SERVICE, clerk, empty, bytes)            \
    X(check_history, check_history, CLUSTER | SERVICE, cluster)

#define DEFINE(label, function, checks, ...)                                   \
    static void call_##label(void)                                             \
    {                                                                          \
        raftlab_##function(__VA_ARGS__);                                       \
    }
CALLS(DEFINE)

#define ROW(label, function, checks, ...)                                      \
    {"raftlab_" #function, checks, call_##label},
static const struct call {
    const char *name;
    unsigned checks;
    void (*make)(void);
} calls[] = {CALLS(ROW)};

static const struct mistake {
    unsigned spoils;
    int peer;
    const char *words; /* after the function's name */
} mistakes[] = {
    {CLUSTER, 0, "() needs the cluster that the body has received"},
    {PEER, -2, "(): there is no peer -2; the peers are 0 to 2"},
    {PEER, PEERS, "(): there is no peer 3; the peers are 0 to 2"},
    {BYTES, 0, "() got 5 bytes at a null pointer"},
    {CLERK, 0, "() needs a clerk of raftlab_clerk_new()"},
    {NO_SERVICE, 0, "() is for raftlab_run_raft()"},
    {SERVICE, 0, "() needs key/value servers"},
};

struct attempt {
    const struct call *call;
    const struct mistake *mistake;
    bool has_service;
};

static void call_wrongly(struct raftlab_cluster *given, void *argument)
{
    const struct attempt *attempt = argument;
    unsigned spoils = attempt->mistake->spoils;
    cluster = spoils == CLUSTER ? NULL : given;
    peer = attempt->mistake->peer;
    bytes = spoils == BYTES ? nowhere : empty;
    clerk = attempt->has_service && spoils != CLERK ? raftlab_clerk_new(given)
                                                    : NULL;

    attempt->call->make();
}

START_TEST(every_function_checks_its_arguments)
{
    unsigned spoils = mistakes[_i].spoils;
    struct raftlab_options options = usual_options();
    int tried = 0;

    for (int i = 0; i < ROW_COUNT(calls); i++) {
        if (!(calls[i].checks & spoils)) {
            continue;
        }
        struct attempt attempt = {
            &calls[i], &mistakes[_i],
            .has_service = spoils == NO_SERVICE ||
                           (spoils != SERVICE && (calls[i].checks & SERVICE))};
        char words[128];
        snprintf(words, sizeof(words), "%s%s", calls[i].name,
                 mistakes[_i].words);

        expect((attempt.has_service ? raftlab_run_kv : raftlab_run_raft)(
                   &options, call_wrongly, &attempt),
               RAFTLAB_MISUSED, words);
        tried++;
    }
    ck_assert_int_gt(tried, 0);
}
END_TEST

/* ---- Mistakes with one function ------------------------------------------*/

static void separate_stranger(void)
{
    raftlab_partition(cluster, RAFTLAB_PEER(PEERS));
}

static void drop_too_many(void)
{
    raftlab_set_faults(cluster, (struct labrpc_faults){.drop = 20});
}

static void reverse_delays(void)
{
    raftlab_set_faults(cluster, (struct labrpc_faults){.delay_least = SIM_MS});
}

static void snapshot_nothing(void)
{
    raftlab_snapshot(cluster, 0, 0, empty);
}

static void receive_nowhere(void)
{
    raftlab_receive(cluster, 0, 1, NULL);
}

static void spawn_nothing(void)
{
    raftlab_spawn(cluster, NULL, NULL);
}

static void join_all(struct raftlab_cluster *given, void *)
{
    raftlab_join_all(given);
}

static void join_in_thread(void)
{
    raftlab_spawn(cluster, join_all, NULL);
    raftlab_sleep(cluster, SIM_MS);
}

static void nest(void)
{
    struct raftlab_options options = usual_options();
    raftlab_run_raft(&options, do_nothing, NULL);
}

static void put(struct raftlab_cluster *, void *shared)
{
    raftlab_put(shared, empty, empty);
}

static void share_clerk(void)
{
    clerk = raftlab_clerk_new(cluster);
    raftlab_spawn(cluster, put, clerk);
    put(cluster, clerk);
}

static const struct other_mistake {
    void (*make)(void);
    bool has_service;
    const char *words;
} others[] = {
    {separate_stranger, false, "raftlab_partition(): the side has a peer"},
    {drop_too_many, false, "the drop rate is 20"},
    {reverse_delays, false, "delay_most must be at least delay_least"},
    {call_snapshot, false, "peer 0 has not applied index 1"},
    {snapshot_nothing, false, "peer 0 has not applied index 0"},
    {receive_nowhere, false, "raftlab_receive() needs a message"},
    {spawn_nothing, false, "raftlab_spawn() needs a function"},
    {join_in_thread, false, "raftlab_join_all() is for the body"},
    {nest, false, "they cannot nest"},
    {share_clerk, true, "raftlab_put(): clerk 0 is still serving"},
};

static void make_mistake(struct raftlab_cluster *given, void *mistake)
{
    cluster = given;
    ((struct other_mistake *)mistake)->make();
}

START_TEST(a_misuse_is_named_and_harms_no_later_run)
{
    struct other_mistake mistake = others[_i];
    struct raftlab_options options = usual_options();

    struct raftlab_result result =
        (mistake.has_service ? raftlab_run_kv : raftlab_run_raft)(
            &options, make_mistake, &mistake);
    expect(result, RAFTLAB_MISUSED, mistake.words);
    ck_assert_str_eq(result.rule, "misuse");
    ck_assert(!mentions(result, "tape"));

    expect(raftlab_run_raft(&options, commit_once, NULL), RAFTLAB_PASSED,
           "passed");
}
END_TEST

SUITE(embed_misuse)
{
    Suite *suite = suite_create("embed_misuse");
    TCase *all = tcase_create("misuse");
    add_table_test(all, every_function_checks_its_arguments, mistakes);
    add_table_test(all, a_misuse_is_named_and_harms_no_later_run, others);
    suite_add_tcase(suite, all);
    return suite;
}
