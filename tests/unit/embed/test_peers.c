/* test_peers.c - what the steps of a body do to the peers and the network.
 * Layer: tests. tests/e2e/embed.sh runs longer programs at many seeds. */
#include <errno.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "tests/support/embed_helper.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static int leader_of(struct raftlab_cluster *cluster)
{
    int leader = raftlab_await_leader(cluster, PATIENCE);
    RAFTLAB_REQUIRE(leader >= 0);
    return leader;
}

/* ---- A leader that stops -------------------------------------------------*/

static void isolate(struct raftlab_cluster *cluster, int peer)
{
    raftlab_partition(cluster, RAFTLAB_PEER(peer));
}

static void heal(struct raftlab_cluster *cluster, int)
{
    raftlab_heal(cluster);
}

/* A disconnection outlasts both of these. */
static void disconnect_and_heal(struct raftlab_cluster *cluster, int peer)
{
    raftlab_disconnect(cluster, peer);
    raftlab_heal(cluster);
}

static void disconnect_and_restart(struct raftlab_cluster *cluster, int peer)
{
    raftlab_disconnect(cluster, peer);
    raftlab_restart(cluster, peer);
}

static const struct outage {
    void (*begin)(struct raftlab_cluster *cluster, int peer);
    void (*end)(struct raftlab_cluster *cluster, int peer);
    bool is_up, is_connected, answers;
} outages[] = {
    {raftlab_kill, raftlab_restart, false, true, false},
    {raftlab_crash, raftlab_restart, false, true, false},
    {raftlab_pause, raftlab_resume, true, true, false},
    {raftlab_disconnect, raftlab_connect, true, false, true},
    {disconnect_and_heal, raftlab_connect, true, false, true},
    {disconnect_and_restart, raftlab_connect, true, false, false},
    {isolate, heal, true, true, true},
};

static void stop_leader(struct raftlab_cluster *cluster, void *argument)
{
    const struct outage *outage = argument;
    struct apply_msg msg;
    int old = leader_of(cluster);

    outage->begin(cluster, old);
    RAFTLAB_REQUIRE(raftlab_is_up(cluster, old) == outage->is_up);
    RAFTLAB_REQUIRE(raftlab_is_connected(cluster, old) == outage->is_connected);
    RAFTLAB_REQUIRE(raftlab_get_state(cluster, old).is_leader ==
                    outage->answers);
    RAFTLAB_REQUIRE(raftlab_await_leader(cluster, 0) < 0);

    commit_once(cluster, NULL);
    RAFTLAB_REQUIRE(!raftlab_receive(cluster, old, SIM_SECOND, &msg));
    RAFTLAB_REQUIRE(raftlab_applied_count(cluster, 1) == PEERS - 1);

    outage->end(cluster, old);
    RAFTLAB_REQUIRE(raftlab_is_up(cluster, old));
    RAFTLAB_REQUIRE(raftlab_is_connected(cluster, old));
    RAFTLAB_REQUIRE(raftlab_receive(cluster, old, PATIENCE, &msg));
    RAFTLAB_REQUIRE(msg.index == 1 && strcmp((char *)msg.bytes.data, "a") == 0);
}

START_TEST(a_leader_that_stops_is_replaced_and_catches_up)
{
    struct outage outage = outages[_i];
    struct raftlab_options options = usual_options();
    expect(raftlab_run_raft(&options, stop_leader, &outage), RAFTLAB_PASSED,
           "passed");
}
END_TEST

/* ---- Waiting -------------------------------------------------------------*/

static bool has_waited(sim_ns since, sim_ns timeout)
{
    return sim_now() - since >= timeout && sim_now() - since < 2 * timeout;
}

static void wait_in_vain(struct raftlab_cluster *cluster, void *)
{
    struct apply_msg msg;
    leader_of(cluster);
    raftlab_set_faults(cluster, (struct labrpc_faults){.drop = 1});

    sim_ns since = sim_now();
    RAFTLAB_REQUIRE(!raftlab_commit(cluster, bytes_of_text("a"), SIM_SECOND));
    RAFTLAB_REQUIRE(has_waited(since, SIM_SECOND));

    since = sim_now();
    RAFTLAB_REQUIRE(!raftlab_receive(cluster, 0, SIM_SECOND, &msg));
    RAFTLAB_REQUIRE(has_waited(since, SIM_SECOND));

    raftlab_crash(cluster, 0);
    raftlab_crash(cluster, 1);
    since = sim_now();
    RAFTLAB_REQUIRE(raftlab_await_leader(cluster, SIM_SECOND) < 0);
    RAFTLAB_REQUIRE(has_waited(since, SIM_SECOND));
}

static void count_late(struct raftlab_cluster *cluster, void *count)
{
    raftlab_sleep(cluster, SIM_SECOND);
    ++*(int *)count;
}

static void join_twice(struct raftlab_cluster *cluster, void *)
{
    int count = 0;
    for (int round = 1; round <= 2; round++) {
        raftlab_spawn(cluster, count_late, &count);
        raftlab_spawn(cluster, count_late, &count);
        raftlab_join_all(cluster);
        RAFTLAB_REQUIRE(count == 2 * round);
    }
}

static void restart_first(struct raftlab_cluster *cluster, void *)
{
    raftlab_restart(cluster, 0);
}

/* Threads that restart or kill the same peer take turns. */
static void restart_at_once(struct raftlab_cluster *cluster, void *unused)
{
    for (int i = 0; i < 3; i++) {
        raftlab_spawn(cluster, restart_first, unused);
    }
    raftlab_kill(cluster, 0);
    raftlab_join_all(cluster);

    raftlab_restart(cluster, 0);
    raftlab_crash(cluster, 1);
    commit_once(cluster, unused);
}

/* The word has another value than this expects, so the kernel returns at once.
 */
static bool futex_reaches_kernel(void)
{
    int word = 0;
    return syscall(SYS_futex, &word, FUTEX_WAIT, 1, NULL, NULL, 0) == -1 &&
           errno == EAGAIN;
}

START_TEST(the_rest_of_the_program_may_wait_for_a_futex)
{
    struct raftlab_options options = usual_options();
    ck_assert(futex_reaches_kernel());
    expect(raftlab_run_raft(&options, commit_once, NULL), RAFTLAB_PASSED,
           "passed");
    ck_assert(futex_reaches_kernel());
}
END_TEST

static const raftlab_body waits[] = {wait_in_vain, join_twice, restart_at_once};

START_TEST(a_step_waits_as_long_as_the_header_says)
{
    struct raftlab_options options = usual_options();
    expect(raftlab_run_raft(&options, waits[_i], NULL), RAFTLAB_PASSED,
           "passed");
}
END_TEST

/* ---- The modes of the network --------------------------------------------*/

static const struct mode {
    void (*set)(struct raftlab_cluster *cluster, bool yes);
    bool yes; /* in the table: as at first */
} modes[] = {
    {raftlab_set_reliable, true},
    {raftlab_set_long_delays, false},
    {raftlab_set_long_reordering, false},
};

static void run_in_mode(struct raftlab_cluster *cluster, void *argument)
{
    const struct mode *mode = argument;
    mode->set(cluster, mode->yes);
    raftlab_disconnect(cluster, 0);
    raftlab_sleep(cluster, 3 * SIM_SECOND);
}

static uint64_t hash_in_mode(struct mode *mode)
{
    struct raftlab_options options = usual_options();
    struct raftlab_result result =
        raftlab_run_raft(&options, run_in_mode, mode);
    expect(result, RAFTLAB_PASSED, "passed");
    return result.hash;
}

START_TEST(a_mode_changes_the_run)
{
    struct mode usual = modes[_i], other = {usual.set, !usual.yes};
    ck_assert_uint_ne(hash_in_mode(&usual), hash_in_mode(&other));
}
END_TEST

SUITE(embed_peers)
{
    Suite *suite = suite_create("embed_peers");
    TCase *all = tcase_create("peers");
    add_table_test(all, a_leader_that_stops_is_replaced_and_catches_up,
                   outages);
    add_table_test(all, a_step_waits_as_long_as_the_header_says, waits);
    tcase_add_test(all, the_rest_of_the_program_may_wait_for_a_futex);
    add_table_test(all, a_mode_changes_the_run, modes);
    suite_add_tcase(suite, all);
    return suite;
}
