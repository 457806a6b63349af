/* swarm.c - part W, "swarm": safety under random faults, then progress.
 * Layer: tester/labs. docs/faults.md. */
#include <stdio.h>

#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/labs/nemesis.h"
#include "tester/labs/registry.h"
#include "tester/labs/rounds.h"

/* One configuration leaves logs, terms and snapshots for the next. */
enum { CONFIGURATIONS = 4, CONFIGURATION_MS = 15000 };

#define SWARM_TEST(test, title, ...)                                           \
    LAB_TEST(test, title, .part = "W", .time_limit_s = 600,                    \
             .own_stalls = true, .random = true, __VA_ARGS__)

static void inject_faults(struct cluster *c, struct nemesis *nemesis)
{
    for (int i = 0; i < CONFIGURATIONS; i++) {
        nemesis_run(c, nemesis, CONFIGURATION_MS);
    }
}

static void bring_all_back(struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        if (is_running(c, i)) {
            connect_server(c, i);
        } else {
            restart(c, i);
        }
    }
}

/* ---- A Raft alone -------------------------------------------------------*/

static void swarm_raft(struct cluster *c)
{
    struct nemesis nemesis;
    nemesis_begin(c, &nemesis);
    inject_faults(c, &nemesis);
    int up = nemesis_heal(c, &nemesis);
    agree(c, random_value(c), up, RETRY);
    bring_all_back(c);
    agree(c, random_value(c), ALL_SERVERS, RETRY);
}

SWARM_TEST(TestSwarmThree, "random faults of all kinds, three servers",
           .servers = 3, .snapshots = true)
{
    swarm_raft(c);
}

SWARM_TEST(TestSwarmFour, "the same with four: half of them are no majority",
           .servers = 4, .snapshots = true)
{
    swarm_raft(c);
}

SWARM_TEST(TestSwarmFive, "the same with five", .servers = 5, .snapshots = true)
{
    swarm_raft(c);
}

SWARM_TEST(TestSwarmWholeLogs, "the same without snapshots", .servers = 5)
{
    swarm_raft(c);
}

static void offer_to_all(struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        submit(c, i, random_value(c));
    }
}

static void agree_on_one(struct cluster *c)
{
    agree(c, random_value(c), ALL_SERVERS, RETRY);
}

static void raft_rounds(struct cluster *c, enum round_kinds kinds, int rounds)
{
    set_long_stalls(c, false);
    agree_on_one(c);
    play_rounds(c, kinds,
                (struct episode_plan){agree_on_one, .act = offer_to_all,
                                      .rounds = rounds});
}

SWARM_TEST(TestDenseRaft, "servers crash again and again", .servers = 3,
           .snapshots = true)
{
    raft_rounds(c, DENSE_ROUNDS, 4);
}

SWARM_TEST(TestAbsencesRaft,
           "servers return after many commands, or up to an hour", .servers = 3,
           .snapshots = true)
{
    raft_rounds(c, LONG_ROUNDS, 2);
}

/* B3, after servers have led several times. Retries and elections may go on for
 * a while, so one such second among many is enough. */
static void demand_idle_second(struct cluster *c)
{
    enum { SECONDS = 30, RPCS_MOST = 60 };
    uint64_t least = UINT64_MAX;
    for (int i = 0; i < SECONDS && least > RPCS_MOST; i++) {
        uint64_t before = rpc_count(c);
        sleep_ms(1000);
        uint64_t used = rpc_count(c) - before;
        least = used < least ? used : least;
    }

    REQUIRE(c, least <= RPCS_MOST, "RPC count",
            "after the faults, the servers received at least %d RPCs in each "
            "of %d idle seconds; the limit is %d",
            (int)least, SECONDS, RPCS_MOST);
}

SWARM_TEST(TestRoundsRaft, "rounds of every kind, with slow disks and stalls",
           .servers = 3, .snapshots = true, .checks_terms = true)
{
    raft_rounds(c, ALL_ROUNDS, 4);
    demand_idle_second(c);
}

/* ---- With a key/value service -------------------------------------------*/

enum { USERS = 4, THINK_MS = 300 };
static const char *const keys[] = {"a", "b"};

struct user {
    const struct nemesis *nemesis;
    int number;
    struct helper *thread;
};

static void get(struct cluster *c, struct client *client, const char *key)
{
    struct bytes value = kv_get(c, client, key);
    bytes_free(&value);
}

/* User 0 only reads: one that writes soon leaves a deposed leader. */
static void run_user(struct cluster *c, void *argument)
{
    const struct user *user = argument;
    struct client *client = client_new(c, NULL);
    for (int n = 0; !user->nemesis->over; n++) {
        const char *key = keys[lab_random(c, 2)];
        uint64_t choice = lab_random(c, 16);
        char piece[48];
        snprintf(piece, sizeof(piece), "x %d %d y", user->number, n);
        if (user->number == 0 || choice < 6) {
            get(c, client, key);
        } else if (choice == 6) {
            kv_put(c, client, key, piece);
        } else {
            kv_append(c, client, key, piece);
        }
        sleep_ms(lab_random(c, THINK_MS));
    }
    get(c, client, keys[user->number % 2]);
    client_free(c, client);
}

static void swarm_service(struct cluster *c)
{
    struct nemesis nemesis;
    struct user users[USERS];
    nemesis_begin(c, &nemesis);
    for (int i = 0; i < USERS; i++) {
        users[i] = (struct user){&nemesis, i, NULL};
        users[i].thread = spawn(c, run_user, &users[i]);
    }
    inject_faults(c, &nemesis);
    nemesis_heal(c, &nemesis);
    for (int i = 0; i < USERS; i++) {
        join(users[i].thread);
    }
    struct client *last = client_new(c, NULL);
    kv_append(c, last, keys[0], "after the heal");
    get(c, last, keys[0]);
    client_free(c, last);
    check_linearizable(c);
}

SWARM_TEST(TestSwarmService, "random faults below a key/value service",
           .servers = 5, .service = ROLE_KV)
{
    swarm_service(c);
}

SWARM_TEST(TestSwarmServiceSnapshots, "the same with snapshots", .servers = 3,
           .service = ROLE_KV, .max_raft_state = 1000)
{
    swarm_service(c);
}

LAB_TEST(TestSwarmUnordered, "random faults of all kinds", .part = "U",
         .servers = 5, .service = ROLE_KV, .unordered = true,
         .max_raft_state = 1000, .time_limit_s = 600, .own_stalls = true)
{
    swarm_service(c);
}
