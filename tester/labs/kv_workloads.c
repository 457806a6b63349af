/* kv_workloads.c - part "workload": each service on the whole range of its
 * inputs, under its faults.
 * Layer: tester/labs. docs/labs.md §10.7. */
#include <limits.h>
#include <stdio.h>

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/layout.h"
#include "tester/cluster/harness/clients/reconfigure.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/leader.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/rotation.h"
#include "tester/cluster/harness/rsm_calls.h"
#include "tester/cluster/harness/saved_sizes.h"
#include "tester/cluster/harness/servers.h"
#include "tester/labs/background.h"
#include "tester/labs/kv_special.h"
#include "tester/labs/map_changes.h"
#include "tester/labs/registry.h"
#include "tester/labs/watched_load.h"

enum { ROUNDS = 8, CLIENTS = 4, FAULT_MS = 1500 };

/* ---- Faults ---------------------------------------------------------------*/

/* Any servers of a group that has a Raft, and often its leader. */
static unsigned draw_victims(struct cluster *c)
{
    int group = (int)lab_random(c, (uint64_t)group_count(c));
    if (!role_has_raft(c->lab->groups[group].role)) {
        return 0; /* a single server neither crashes nor has peers */
    }
    unsigned members = ((1U << group_size(c, group)) - 1)
                       << group_server(c, group, 0);
    int leader = chance_one_in(c, 2) ? find_leader_of(c, group) : -1;
    return leader >= 0 ? 1U << leader : chance_servers(c, members);
}

static void strike(struct cluster *c)
{
    unsigned victims = draw_victims(c);
    bool crashes = chance_one_in(c, 2), side[LAB_SERVERS_MAX] = {false};
    for (int i = 0; i < server_count(c); i++) {
        side[i] = victims >> i & 1;
        if (crashes && side[i]) {
            crash(c, i);
        }
    }
    if (victims && !crashes) {
        partition(c, side);
    }
}

/* Only faults that the text of every service names. Copies of requests are left
 * to the swarm, because a put with a version cannot tell them from a rival. */
static void inject_faults_and_heal(struct cluster *c)
{
    set_reliable(c, chance_one_in(c, 4));
    for (int i = 0; i < 2; i++) {
        sleep_ms((uint64_t)chance_log(c, FAULT_MS / 2));
        strike(c);
    }
    sleep_ms(lab_random(c, FAULT_MS));
    set_reliable(c, true);
    for (int i = 0; i < server_count(c); i++) {
        if (!is_running(c, i)) {
            restart(c, i);
        }
    }
    connect_all(c);
}

/* ---- Changes of the configuration -----------------------------------------*/

static int any_group(struct cluster *c)
{
    return 1 + (int)lab_random(c, (uint64_t)group_count(c) - 1);
}

/* What the thread that changes a sharded service's configuration remembers. */
struct placement {
    unsigned joined;      /* shardkv: bit i stands for group i + 1 */
    struct layout layout; /* shardkv1 */
};

static void change_map(struct cluster *c, struct background *call)
{
    struct placement *placement = call->argument;
    cluster_reconfigure(HERE(c), call->client,
                        draw_group_change(c, &placement->joined));
}

/* One configuration may let several groups join and leave. */
static void change_layout(struct cluster *c, struct background *call)
{
    struct layout *layout = &((struct placement *)call->argument)->layout;
    int number = layout->number + 1;
    do {
        int group = number == 1 ? 1 : any_group(c);
        if (layout->members != 1U << group) {
            *layout = layout_toggle(*layout, group);
        }
    } while (layout->number < number || (number > 1 && chance_one_in(c, 3)));
    layout->number = number;
    propose(c, call->client, *layout);
    expect_layout(c, call->client, *layout, "shardkv1_change");
}

/* ---- Key/value services ---------------------------------------------------*/

/* Each round waits until the service answers again, so that a slow one meets as
 * many faults as a fast one. */
static void run_workload(struct cluster *c, struct background *change)
{
    int keys = change ? WORKLOAD_KEYS_MAX : WORKLOAD_KEYS_MAX / 2;
    if (change) {
        background_start(c, change);
        finish(c, change);
    }
    workload_start(c, load_begin(c, CLIENTS, keys), 150);
    for (int round = 0; round < ROUNDS; round++) {
        if (change) {
            background_start(c, change);
        }
        inject_faults_and_heal(c);
        if (change) {
            finish(c, change);
        }
        load_read(c);
    }
    load_settle(c);
    if (c->lab->test->max_raft_state > 0 && !change) {
        /* A write replaces what deposed leaders have left in their logs. */
        kv_put(c, load_reader(), "last", "value");
        fill_until_snapshot(c, NULL);
    }
    load_end(c);
}

/* A table must grow, and come back from a snapshot. A service with a Raft gets
 * fewer keys, because it may save all of them after each put. */
static void check_many_keys(struct cluster *c)
{
    bool has_raft = role_has_raft(c->lab->test->service);
    int count = has_raft ? 300 : 1100;
    char key[KEY_BYTES];
    struct client *client = client_new(c, NULL);
    for (int i = 0; i < count; i++) {
        snprintf(key, sizeof(key), "K%d", i);
        kv_put(c, client, key, key);
    }

    if (has_raft) {
        restart(c, 0);
    }
    for (int i = 0; i < count; i++) {
        snprintf(key, sizeof(key), "K%d", i);
        client_check(HERE(c), client, key, key);
    }
    client_free(c, client);
}

static void unsharded_test(struct cluster *c)
{
    run_workload(c, NULL);
    if (server_count(c) == 1 && number_in_role(c, 1, 8) == 0) {
        check_many_keys(c);
    }
}

static void run_sharded(struct cluster *c, enum role role,
                        struct background change)
{
    struct placement placement = {.joined = 0};
    change.client = client_new_as(c, role, NULL);
    change.argument = &placement;
    run_workload(c, &change);
    client_free(c, change.client);
}

static void shardkv_test(struct cluster *c)
{
    run_sharded(c, ROLE_CTRLER,
                (struct background){"a join or leave", .call = change_map});
}

static void shardkv1_test(struct cluster *c)
{
    run_sharded(c, ROLE_CONTROLLER,
                (struct background){"shardkv1_change", .call = change_layout});
}

/* ---- The controller -------------------------------------------------------*/

/* The gids of each are its own, as ctrler_history.h requires. */
struct administrator {
    struct background call;
    int gids[CHANGE_NUMBERS_MAX];
    unsigned joined;
};

static void administer(struct cluster *c, struct background *call)
{
    struct administrator *admin = call->argument;
    for (int i = 0; i < 3; i++) {
        sleep_ms(lab_random(c, FAULT_MS / 2));
        cluster_map_change(
            HERE(c), call->client,
            draw_change(c, admin->gids, CHANGE_NUMBERS_MAX, &admin->joined, 0));
        map_query(c, call->client, LATEST);
    }
}

static void join_alone(struct cluster *c, struct background *call)
{
    map_change(c, call->client, JOIN, *(const int *)call->argument);
}

/* Each of a few joins is interrupted at another moment, and many new clerks
 * make a change before it is sent again. The gids from `gid` on must be free.
 */
static void retry_after_crowd(struct cluster *c, struct client *checker,
                              int gid)
{
    enum { JOINS = 12, CROWD = 140 };
    struct background joins[JOINS];
    int gids[JOINS], count = 0;
    for (bool more = true; more && count < JOINS; count++) {
        gids[count] = gid++;
        joins[count] =
            (struct background){"a join", join_alone, client_new(c, NULL),
                                .argument = &gids[count]};
        more = interrupt(c, &joins[count], count);
    }

    for (int i = 0; i < CROWD; i++) {
        struct client *client = client_new(c, NULL);
        cluster_map_change(HERE(c), client,
                           i % 2 ? MAP_CALL(LEAVE, gid) : MAP_CALL(JOIN, gid));
        client_free(c, client);
    }

    for (int i = 0; i < count; i++) {
        resume(c, &joins[i]);
        client_free(c, joins[i].client);
    }
    check_maps(c, checker);
}

/* An administrator's gids agree in their low 16 bits, and span all of int. */
static void ctrler_test(struct cluster *c)
{
    enum {
        ADMINS = 2,
        STRIDE = (INT_MAX / (CHANGE_NUMBERS_MAX - 1)) & ~0xffff
    };
    struct administrator admins[ADMINS] = {{.joined = 0}};
    for (int i = 0; i < ADMINS; i++) {
        admins[i].call =
            (struct background){"a join, leave or query", administer,
                                client_new(c, NULL), .argument = &admins[i]};
        for (int k = 0; k < CHANGE_NUMBERS_MAX; k++) {
            admins[i].gids[k] = 1 + i + k * STRIDE;
        }
    }
    struct client *checker = client_new(c, NULL);
    for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < ADMINS; i++) {
            background_start(c, &admins[i].call);
        }
        inject_faults_and_heal(c);
        for (int i = 0; i <= ADMINS; i++) {
            map_query(c, checker,
                      LATEST); /* a handler may wait for its index */
        }
        for (int i = 0; i < ADMINS; i++) {
            finish(c, &admins[i].call);
        }
        struct shard_map map = check_maps(c, checker);
        if (map.count > 0) {
            int gid = map.gids[lab_random(c, (uint64_t)map.count)];
            int shard = (int)lab_random(c, SHARD_COUNT);
            reconfigure(c, checker, MOVE, shard, gid);
        }
    }
    if (server_count(c) == 1 && number_in_role(c, 1, 4) == 0) {
        retry_after_crowd(c, checker, 1 + ADMINS);
    }
    for (int i = 0; i < ADMINS; i++) {
        client_free(c, admins[i].call.client);
    }
    client_free(c, checker);
}

/* ---- The rsm --------------------------------------------------------------*/

/* counter_submit() checks each result. */
static void keep_submitting(struct cluster *c, struct background *call)
{
    enum { COMMANDS = 15 };
    uint64_t value;
    (void)call;
    for (int done = 0, server = 0; done < COMMANDS;) {
        if (counter_submit(c, server, COUNTER_INC, &value)) {
            done++;
        } else {
            server = (server + 1) % server_count(c);
        }
        sleep_ms(1 + lab_random(c, 100));
    }
}

/* The commands add up to more than twice any limit (M4). */
static void rsm_test(struct cluster *c)
{
    struct background submitters[CLIENTS];
    for (int round = 0; round < ROUNDS; round++) {
        for (int i = 0; i < CLIENTS; i++) {
            submitters[i] =
                (struct background){"rsm_submit", .call = keep_submitting};
            background_start(c, &submitters[i]);
        }
        inject_faults_and_heal(c);
        for (int i = 0; i < CLIENTS; i++) {
            finish(c, &submitters[i]);
        }
    }
    REQUIRE(c, snapshot_bytes(c) > 0, "snapshots are taken",
            "no server has saved a snapshot, although max_raft_state is %d "
            "and the commands are far larger",
            (int)c->lab->groups[0].max_raft_state);
}

/* ---- The tests ------------------------------------------------------------*/

#define WORKLOAD_TEST(test, body, title, ...)                                  \
    LAB_TEST(test, title, .part = "workload", .random = true, .any_ids = true, \
             .time_limit_s = 1800, __VA_ARGS__)                                \
    {                                                                          \
        body(c);                                                               \
    }
#define SNAPSHOTS                                                              \
    .max_raft_state = 4000, .any_limit = true, .about = {"log size"}

/* The later gids agree with the first in their low 16 bits. */
#define GROUPS_OF(role)                                                        \
    {role, .count = 1, .servers = 1, .first_gid = SHARDKV1_FIRST_GID},         \
        {role, .count = 1, .servers = 4, .first_gid = 0x7fff0001},             \
        {role, .count = 1, .servers = 5, .first_gid = 0x10001}
static const struct lab_groups shardkv_groups[] = {
    {ROLE_CTRLER, .count = 1, .servers = 2}, GROUPS_OF(ROLE_SHARDKV), {0}};
static const struct lab_groups shardkv1_groups[] = {
    {ROLE_KVSRV1, .count = 1, .servers = 1}, GROUPS_OF(ROLE_SHARDKV1), {0}};

WORKLOAD_TEST(TestWorkloadKVSrv, unsharded_test,
              "any keys, values and clerk ids on an unreliable network",
              .service = ROLE_KVSRV, .servers = 1)
WORKLOAD_TEST(TestWorkloadKVSrv1, unsharded_test,
              "any keys, values and versions on an unreliable network",
              .service = ROLE_KVSRV1, .servers = 1)

WORKLOAD_TEST(TestWorkloadFourServers, unsharded_test,
              "any keys, values and clerk ids under faults, four servers",
              .service = ROLE_KV, .servers = 4)
WORKLOAD_TEST(TestWorkloadOneServer, unsharded_test,
              "the same with one server, and snapshots at any limit",
              .service = ROLE_KV, .servers = 1, SNAPSHOTS)
WORKLOAD_TEST(TestWorkloadThreeServers, unsharded_test,
              "the same with three servers", .service = ROLE_KV, .servers = 3,
              SNAPSHOTS)

WORKLOAD_TEST(TestWorkloadOneRSM, rsm_test,
              "submissions under faults, one server, snapshots at any limit",
              .service = ROLE_RSM, .servers = 1, SNAPSHOTS)
WORKLOAD_TEST(TestWorkloadFourRSM, rsm_test, "the same with four servers",
              .service = ROLE_RSM, .servers = 4, SNAPSHOTS)

WORKLOAD_TEST(TestWorkloadOneKVRaft1, unsharded_test,
              "any keys, values and versions under faults, one server",
              .service = ROLE_KVRAFT1, .servers = 1, SNAPSHOTS)
WORKLOAD_TEST(TestWorkloadFourKVRaft1, unsharded_test,
              "the same with four servers", .service = ROLE_KVRAFT1,
              .servers = 4, SNAPSHOTS)

WORKLOAD_TEST(TestWorkloadOneCtrler, ctrler_test,
              "any gids and many groups in a call under faults, one server",
              .service = ROLE_CTRLER, .servers = 1,
              .about = {"shards are balanced", "the fewest shards move"})
WORKLOAD_TEST(TestWorkloadFourCtrler, ctrler_test, "the same with four servers",
              .service = ROLE_CTRLER, .servers = 4)

WORKLOAD_TEST(TestWorkloadShard, shardkv_test,
              "any keys, clerk ids and gids, and groups of 1, 4 and 5 servers",
              .service = ROLE_SHARDKV, .servers = 12, .groups = shardkv_groups,
              SNAPSHOTS)
WORKLOAD_TEST(TestWorkloadShardKV1, shardkv1_test,
              "any keys, versions and gids, and groups of 1, 4 and 5 servers",
              .service = ROLE_SHARDKV1, .servers = 11,
              .groups = shardkv1_groups, SNAPSHOTS)

#define WITH_SEVEN(first, role)                                                \
    (const struct lab_groups[])                                                \
    {                                                                          \
        {first, .count = 1, .servers = 1},                                     \
            {role, .count = 2, .servers = 1, .first_gid = SHARDKV1_FIRST_GID}, \
            {role, .count = 1, .servers = 7, .first_gid = 0x10001}, {0}        \
    }

WORKLOAD_TEST(TestWorkloadSevenShard, shardkv_test, "a group of seven servers",
              .service = ROLE_SHARDKV, .servers = 10,
              .groups = WITH_SEVEN(ROLE_CTRLER, ROLE_SHARDKV), SNAPSHOTS)
WORKLOAD_TEST(TestWorkloadSevenShardKV1, shardkv1_test,
              "a group of seven servers", .service = ROLE_SHARDKV1,
              .servers = 10, .groups = WITH_SEVEN(ROLE_KVSRV1, ROLE_SHARDKV1),
              SNAPSHOTS)
