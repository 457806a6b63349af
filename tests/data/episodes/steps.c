/* steps.c - the general steps of labapi/test_more.h, on each kind of lab. */
#include "labapi/test_more.h"

LAB_RULE(plan_is_kept, "EP1", "an episode stays within its plan",
         "a mistake of raftlab");
LAB_RULE(newer_demand, "EP2", "a demand that the first text did not make",
         "an older solution");

/* ---- One episode for every built-in lab ----------------------------------*/

static struct kv_workload *load;
static uint64_t commands;
static int rounds;

static void offer(struct cluster *c)
{
    submit(c, (int)lab_random(c, 3), ++commands);
}

static void commit(struct cluster *c)
{
    agree(c, ++commands, ALL_SERVERS, RETRY);
}

static void read_all(struct cluster *c)
{
    kv_load_stop(c, load, 60000, plan_is_kept);
    struct client *client = kv_load_client(c, load, 0);
    kv_load_read(c, load, client);
}

LAB_TEST(TestOnRaft, "", .part = "correct", .servers = 3)
{
    play_episode(c, .act = offer, .settle = commit, .timeout_ms = 500,
                 .crashes = 2, .victims = 2, .duplicates = true);
}

#define ON_SERVICE(test, name, count, lost)                                    \
    LAB_TEST(test, "", .part = name "_own", .lab = (name), .servers = (count)) \
    {                                                                          \
        load = kv_load_new(c, 3, 3);                                           \
        play_episode(c, .load = load, .settle = read_all, .timeout_ms = 300,   \
                     .crashes = (lost), .rounds = 1,                           \
                     .only_lulls = (lost) > 0);                                \
        play_episode(c, .load = load, .settle = read_all, .timeout_ms = 300,   \
                     .crashes = (lost), .rounds = 2, .victims = 2);            \
    }
ON_SERVICE(TestOnKVRaft, "kvraft", 3, 3)
ON_SERVICE(TestOnKVRaft1, "kvraft1", 3, 3)
ON_SERVICE(TestOnKVSrv, "kvsrv", 1, 0)
ON_SERVICE(TestOnKVSrv1, "kvsrv1", 1, 0)

/* ---- The limits of a plan ------------------------------------------------*/

static int count_crashes(struct cluster *c)
{
    int crashes = 0;
    for (int i = 0; i < cluster_size(c); i++) {
        crashes += is_running(c, i) ? (int)life_of_server(c, i) - 1 : 1;
    }
    return crashes;
}

static void check_limits(struct cluster *c)
{
    static int before;
    int now = count_crashes(c);
    REQUIRE(c, life_of_server(c, 0) == 1, plan_is_kept, "server 0 has crashed");
    REQUIRE(c, now <= before + 1, plan_is_kept, "two crashes in one round");
    before = now;
    rounds++;
}

LAB_TEST(TestRestarts, "", .part = "correct", .servers = 3)
{
    play_episode(c, .settle = check_limits, .timeout_ms = 100, .rounds = 40,
                 .spared = SERVER(0), .crashes = 1);
    REQUIRE(c, rounds == 40 && count_crashes(c) > 1, plan_is_kept,
            "%d rounds had %d crashes", rounds, count_crashes(c));
}

LAB_TEST(TestLulls, "", .part = "correct", .servers = 3)
{
    play_episode(c, .act = offer, .settle = check_limits, .timeout_ms = 100,
                 .rounds = 40, .spared = SERVER(0), .crashes = 1,
                 .only_lulls = true);
    REQUIRE(c, commands == 40 && count_crashes(c) == 40, plan_is_kept,
            "40 lulls had %d commands and %d crashes", (int)commands,
            count_crashes(c));
}

LAB_TEST(TestNoRestarts, "", .part = "correct", .servers = 3)
{
    play_episode(c, .settle = check_limits, .timeout_ms = 100, .rounds = 40,
                 .spared = SERVER(0), .crashes = 1, .no_restarts = true);
    REQUIRE(c, is_running(c, 1) != is_running(c, 2), plan_is_kept,
            "not exactly one server is down");
}

/* ---- Single faults, on each lab whose servers talk and save --------------*/

static void check_single_faults(struct cluster *c)
{
    REQUIRE(c, saved_bytes(c, 0) == 0, plan_is_kept, "saved before any vote");
    crash_at_point(c, 0, CRASH_AFTER_SAVE, 1);
    crash_at_point(c, 1, CRASH_BEFORE_SAVE, 1);
    crash_at_point(c, 2, CRASH_AFTER_SAVE, 1);
    crash_at_point(c, 2, CRASH_AFTER_SAVE, 0);
    WAIT_UNTIL(!is_running(c, 0) && !is_running(c, 1), 60000);
    REQUIRE(c, now_ms() < 60000 && is_running(c, 2), plan_is_kept,
            "not exactly servers 0 and 1 have crashed");
    REQUIRE(c, saved_bytes(c, 0) > 0 && saved_bytes(c, 1) == 0, plan_is_kept,
            "a server has crashed on the wrong side of its save");

    enum { TRIES = 40 };
    for (int i = 0; i < TRIES; i++) {
        restart_some(c, SERVER(0) | SERVER(1));
    }
    int life = (int)life_of_server(c, 0);
    REQUIRE(c, life > 1 && life <= TRIES && life_of_server(c, 2) == 1,
            plan_is_kept, "server 0 is in life %d, or server 2 has restarted",
            life);
}

#define SINGLE_FAULTS(test, ...)                                               \
    LAB_TEST(test, "", .servers = 3, __VA_ARGS__)                              \
    {                                                                          \
        check_single_faults(c);                                                \
    }
SINGLE_FAULTS(TestFaultsOnRaft, .part = "correct")
SINGLE_FAULTS(TestFaultsOnKVRaft, .part = "kvraft_own", .lab = "kvraft")
SINGLE_FAULTS(TestFaultsOnKVRaft1, .part = "kvraft1_own", .lab = "kvraft1")

static uint64_t time_to_commit(struct cluster *c)
{
    uint64_t start = now_ms();
    for (int i = 0; i < 20; i++) {
        commit(c);
    }
    return now_ms() - start;
}

LAB_TEST(TestDelays, "", .part = "correct", .servers = 3)
{
    commit(c);
    set_delay(c, 100);
    uint64_t delayed = time_to_commit(c);
    set_delay(c, 0);
    sleep_ms(1000);
    REQUIRE(c, delayed > 2 * time_to_commit(c), plan_is_kept,
            "the delays have not begun, or not ended");
}

/* ---- Single messages -----------------------------------------------------*/

/* The count is that of the requests that have arrived at a follower. */
LAB_TEST(TestHolds, "", .part = "correct", .servers = 2)
{
    int leader = check_one_leader(c), follower = 1 - leader;
    int orphan = message_hold(c, ORPHANED_REQUEST, leader, follower, 1);
    int reply = message_hold(c, HELD_REPLY, follower, leader, 1);
    int never = message_hold(c, HELD_REQUEST, leader, follower, 100000);
    REQUIRE(c, !message_is_held(c, orphan), plan_is_kept, "held too soon");
    sleep_ms(2000);
    REQUIRE(c, message_is_held(c, orphan) && !message_is_held(c, never),
            plan_is_kept, "the wrong request is held");
    REQUIRE(c, message_is_held(c, reply), plan_is_kept, "no reply is held");
    disconnect(c, leader);
    sleep_ms(100);
    uint64_t before = rpc_count(c, follower);
    message_release(c, orphan);
    message_release(c, never);
    sleep_ms(1);
    REQUIRE(c, rpc_count(c, follower) == before + 1, plan_is_kept,
            "not exactly one request has arrived");
}

/* ---- Ends that are no pass, or no failure --------------------------------*/

LAB_TEST(TestNoSituation, "", .part = "ends", .servers = 3)
{
    APPLIES_IF(c, true, "this one has arisen");
    APPLIES_IF(c, now_ms() > 1000, "only %d servers exist", cluster_size(c));
}

LAB_TEST(TestOnlyWarns, "", .part = "ends", .servers = 3)
{
    check_one_leader(c);
    only_warn_from_here(c);
    REQUIRE(c, cluster_size(c) == 5, newer_demand, "there are too few servers");
}
