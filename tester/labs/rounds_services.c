/* rounds_services.c - rounds of faults for the services that have one group.
 * Layer: tester/labs. docs/faults.md. Each states its load and its demand for
 * progress; rounds.h has the faults. */
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/locks.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/rsm_calls.h"
#include "tester/cluster/harness/servers.h"
#include "tester/labs/background.h"
#include "tester/labs/kv_special.h"
#include "tester/labs/map_changes.h"
#include "tester/labs/rounds.h"
#include "tester/labs/watched_load.h"

enum { ROUNDS = 2, CLIENTS = 4, KEYS = 3, CALL_MS = 15 };

#define SNAPSHOTS .max_raft_state = 4000, .any_limit = true

/* ---- Key/value services --------------------------------------------------*/

/* S2, for a clerk that has been away. It may take as many puts to recover as
 * the test of speed makes in all. Stalls would distort the measurement. */
static void demand_speed(struct cluster *c, struct client *client)
{
    enum { BATCHES = 100, PUTS = 10 };
    enum sim_policy policy = c->lab->run->settings.policy;
    if (policy == SIM_STALL || policy == SIM_STALL_LONG) {
        return;
    }

    uint64_t version = 0;
    sim_ns took = SIM_FOREVER;
    for (int i = 0; i < BATCHES && !is_fast_enough(PUTS, took); i++) {
        sim_ns begun = sim_now();
        for (int k = 0; k < PUTS; k++) {
            if (c->lab->test->service == ROLE_KVRAFT1) {
                put_versioned(c, client, "speed", "v", version++);
            } else {
                kv_put(c, client, "speed", "v");
            }
        }
        took = sim_now() - begun;
    }
    require_speed(c, PUTS, "puts after the faults", took);
}

static void play_load(struct cluster *c, enum round_kinds kinds)
{
    struct kv_workload *load = load_begin(c, CLIENTS, KEYS);
    load_read(c);

    play_rounds(
        c, kinds,
        (struct episode_plan){load_settle, .load = load, .rounds = ROUNDS});
    if (kinds == LONG_ROUNDS && role_has_raft(c->lab->test->service)) {
        demand_speed(c, workload_client(load, 1));
    }
    load_end(c);
}

#define LOAD_TEST(test, kinds, title, ...)                                     \
    ROUNDS_TEST(test, title, __VA_ARGS__)                                      \
    {                                                                          \
        play_load(c, kinds);                                                   \
    }

LOAD_TEST(TestDenseService, DENSE_ROUNDS,
          "servers crash again and again below a key/value service",
          .service = ROLE_KV, .servers = 3, SNAPSHOTS)

#define ABSENCE_TEST(test, role, ...)                                          \
    LOAD_TEST(test, LONG_ROUNDS,                                               \
              "clerks return after many operations, or up to an hour",         \
              .service = (role), __VA_ARGS__)

ABSENCE_TEST(TestAbsencesKVSrv, ROLE_KVSRV, .servers = 1)
ABSENCE_TEST(TestAbsencesKVSrv1, ROLE_KVSRV1, .servers = 1)
ABSENCE_TEST(TestAbsencesService, ROLE_KV, .servers = 3, .max_raft_state = 4000,
             .about = {"log size"})
ABSENCE_TEST(TestAbsencesKVRaft1, ROLE_KVRAFT1, .servers = 3,
             .max_raft_state = 4000, .about = {"log size"})

#define ALL_ROUNDS_TEST(test, role, ...)                                       \
    LOAD_TEST(test, ALL_ROUNDS, "clerks work through rounds of every kind",    \
              .service = (role), __VA_ARGS__)

ALL_ROUNDS_TEST(TestRoundsKVSrv, ROLE_KVSRV, .servers = 1)
ALL_ROUNDS_TEST(TestRoundsKVSrv1, ROLE_KVSRV1, .servers = 1)
ALL_ROUNDS_TEST(TestRoundsService, ROLE_KV, .servers = 3, SNAPSHOTS)
ALL_ROUNDS_TEST(TestRoundsKVRaft1, ROLE_KVRAFT1, .servers = 3, SNAPSHOTS)

/* ---- Other services ------------------------------------------------------*/

/* Each of them repeats a short job, unless its last one is still running. */
static struct background workers[CLIENTS];
static int worker_count;

static unsigned cut_workers; /* a bit for each */

/* A round cuts off only the clients of a load, so this does the same. */
static void set_cut_off(struct cluster *c, int worker, bool yes)
{
    bool is_cut_off = cut_workers >> worker & 1;
    if (!workers[worker].client || yes == is_cut_off) {
        return;
    }

    cut_workers ^= 1U << worker;
    if (yes) {
        cut_off(c, workers[worker].client);
    } else {
        client_connect(c, workers[worker].client, NULL);
    }
}

static void give_work(struct cluster *c)
{
    for (int i = 0; i < worker_count; i++) {
        background_repeat(c, &workers[i]);
    }

    if (chance_one_in(c, 2)) {
        int worker = (int)lab_random(c, (uint64_t)worker_count);
        sleep_ms((uint64_t)chance_log(c, CALL_MS));
        set_cut_off(c, worker, !(cut_workers >> worker & 1));
    }
}

static void finish_work(struct cluster *c)
{
    for (int i = 0; i < worker_count; i++) {
        set_cut_off(c, i, false);
    }
    for (int i = 0; i < worker_count; i++) {
        finish(c, &workers[i]);
    }
}

static void play_work(struct cluster *c, void (*settle)(struct cluster *c))
{
    play_rounds(
        c, ALL_ROUNDS,
        (struct episode_plan){settle, .act = give_work, .rounds = ROUNDS});

    for (int i = 0; i < worker_count && workers[i].client; i++) {
        client_free(c, workers[i].client);
    }
}

/* ---- The lock ------------------------------------------------------------*/

/* acquire() checks that nobody else holds the lock. */
static void take_turns(struct cluster *c, struct background *call)
{
    enum { TURNS_MOST = 15, HELD_MS_MOST = 255 };
    for (int left = chance_log(c, TURNS_MOST); left > 0; left--) {
        const char *name = chance_one_in(c, 4) ? "other" : "l";
        acquire(c, call->client, name);
        sleep_ms((uint64_t)chance_log(c, HELD_MS_MOST));
        release(c, call->client, name);
    }
}

static void settle_lock(struct cluster *c)
{
    finish_work(c);
    check_linearizable(c);
}

ROUNDS_TEST(TestRoundsLock, "clients take turns through rounds of every kind",
            .service = ROLE_LOCK, .servers = 1)
{
    worker_count = 1 + chance_log(c, CLIENTS - 1);
    for (int i = 0; i < worker_count; i++) {
        workers[i] =
            (struct background){"kvlock_acquire or kvlock_release", take_turns,
                                .client = client_new(c, NULL)};
    }
    play_work(c, settle_lock);
}

/* ---- The rsm -------------------------------------------------------------*/

/* counter_submit() checks each result. */
static bool submit_to_each(struct cluster *c)
{
    uint64_t value;
    bool is_done = false;
    int first = chance_server(c);
    for (int i = 0; i < server_count(c) && !is_done; i++) {
        int server = (first + i) % server_count(c);
        is_done = counter_submit(c, server, COUNTER_INC, &value);
    }
    return is_done;
}

static void submit_some(struct cluster *c, struct background *call)
{
    (void)call;
    for (int left = chance_log(c, 7); left > 0; left--) {
        submit_to_each(c);
    }
}

static void submit_one(struct cluster *c, struct background *call)
{
    enum { RETRY_MS = 100 };
    (void)call;
    while (!submit_to_each(c)) {
        sleep_ms(RETRY_MS);
    }
}

/* Only a new command makes a new leader commit what older calls wait for. */
static void settle_rsm(struct cluster *c)
{
    struct background last = {"rsm_submit", .call = submit_one};
    background_start(c, &last);
    finish(c, &last);
    finish_work(c);
}

ROUNDS_TEST(TestRoundsRSM, "submissions through rounds of every kind",
            .service = ROLE_RSM, .servers = 3, SNAPSHOTS)
{
    worker_count = chance_log(c, CLIENTS);
    for (int i = 0; i < worker_count; i++) {
        workers[i] = (struct background){"rsm_submit", .call = submit_some};
    }

    settle_rsm(c);
    play_work(c, settle_rsm);
}

/* ---- The controller ------------------------------------------------------*/

enum { ADMINS = 2, GIDS = 4, CHANGES_MOST = 12 /* in a round, of each */ };

/* The gids of each are its own, as ctrler_history.h requires. */
static struct administrator {
    int gids[GIDS];
    unsigned joined;
    int changes;
} admins[ADMINS];

static struct client *checker;

static void administer(struct cluster *c, struct background *call)
{
    struct administrator *admin = call->argument;
    if (admin->changes++ < CHANGES_MOST) {
        cluster_map_change(
            HERE(c), call->client,
            draw_change(c, admin->gids, GIDS, &admin->joined, 0));
    }
    map_query(c, call->client, LATEST);
}

/* A handler may wait until another entry takes its index, so there are as many
 * queries as calls can be open, and one more. */
static void settle_ctrler(struct cluster *c)
{
    for (int i = 0; i <= ADMINS; i++) {
        map_query(c, checker, LATEST);
    }
    finish_work(c);
    check_maps(c, checker);

    for (int i = 0; i < ADMINS; i++) {
        admins[i].changes = 0;
    }
}

ROUNDS_TEST(TestRoundsCtrler, "joins and leaves through rounds of every kind",
            .service = ROLE_CTRLER, .servers = 3)
{
    worker_count = ADMINS;
    for (int i = 0; i < ADMINS; i++) {
        for (int k = 0; k < GIDS; k++) {
            admins[i].gids[k] = 1 + i + k * ADMINS;
        }
        workers[i] =
            (struct background){"a join, leave or query", administer,
                                client_new(c, NULL), .argument = &admins[i]};
    }
    checker = client_new(c, NULL);

    settle_ctrler(c);
    play_work(c, settle_ctrler);
    client_free(c, checker);
}
