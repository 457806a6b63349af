/* lock.c - part lock: a lock on top of a clerk with versions.
 * Layer: tester/labs. Requirements: docs/labs.md §10.3. Each acquire()
 * checks mutual exclusion. */
#include <stdlib.h>

#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/locks.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/background.h"
#include "tester/labs/kv_memory.h"
#include "tester/labs/registry.h"

#define LOCK_TEST(test, title, ...)                                            \
    LAB_TEST(test, title, .part = "lock", .servers = 1, .service = ROLE_LOCK,  \
             __VA_ARGS__)

static void take_turn(struct cluster *c, struct background *call)
{
    acquire(c, call->client, call->argument);
    release(c, call->client, call->argument);
}

/* The holder releases a lock, for which another client has waited. */
static void hand_over(struct cluster *c, struct client *holder, char *name,
                      uint64_t after_ms)
{
    struct background waiter = {"kvlock_acquire", take_turn,
                                client_new(c, NULL), .argument = name};
    background_start(c, &waiter);
    sleep_ms(after_ms);
    release(c, holder, name);
    finish(c, &waiter);
    client_free(c, waiter.client);
}

LOCK_TEST(TestReliableBasicLock, "a lock is held until it is released",
          .points = 5)
{
    struct client *client = client_new(c, NULL);
    acquire(c, client, "l");
    hand_over(c, client, "l", waits_long(c) ? PAST_TIMEOUTS_S * 1000 : 5000);
    client_free(c, client);
}

LOCK_TEST(TestReliableNestedLock, "two locks, taken and released in each order",
          .points = 3)
{
    char *names[] = {"lock", "lock2"};
    struct client *client = client_new(c, NULL);
    for (int order = 0; order < 4; order++) {
        acquire(c, client, names[order / 2]);
        acquire(c, client, names[1 - order / 2]);
        hand_over(c, client, names[order % 2], 200);
        hand_over(c, client, names[1 - order % 2], 200);
    }
    client_free(c, client);
}

static void take_named(struct cluster *c, struct background *call)
{
    client_acquire(HERE(c), call->client, *(struct bytes *)call->argument);
}

LOCK_TEST(TestNamesLock,
          "S11: names that differ in any byte are different locks", .points = 2)
{
    enum { LONG_BYTES = 1000, NAMES = 8 };
    char *letters = random_text(c, LONG_BYTES);
    struct bytes names[NAMES] = {
        bytes_of("l", 1),
        bytes_of("l\0", 2),
        bytes_of("l\0a", 3),
        bytes_of("l\0b", 3),
        bytes_of("\0", 1),
        bytes_of("", 0),
        bytes_of(letters, LONG_BYTES - 1),
        bytes_of(letters, LONG_BYTES),
    };
    struct background calls[NAMES];
    for (int i = 0; i < NAMES; i++) {
        calls[i] = (struct background){
            "kvlock_acquire of a free lock, whose name differs from that of a "
            "held one only in or after a zero byte, or in its 1000th byte,",
            take_named, client_new(c, NULL), .argument = &names[i]};
        background_start(c, &calls[i]);
        finish(c, &calls[i]);
    }
    /* A lock that never makes anybody wait would pass so far. */
    hand_over(c, calls[0].client, "l", 200);
    for (int i = 0; i < NAMES; i++) {
        if (i > 0) {
            client_release(HERE(c), calls[i].client, names[i]);
        }
        client_free(c, calls[i].client);
    }
    free(letters);
}

/* ---- Contention -----------------------------------------------------------*/

enum { CONTENDERS_MAX = 10, CONTEST_MS = 2000, INSIDE_MS = 10 };

struct contest {
    char *names[2];
    sim_ns end;
};

static void work_inside(struct cluster *c, struct client *client)
{
    struct versioned found = get_versioned(c, client, "l0");
    if (found.value.size > 0) {
        cluster_blame(
            HERE(c), ROLE_KVSRV1, "a get returns what was put",
            "each holder of the lock leaves key \"l0\" empty, but the next one "
            "finds %zu bytes",
            found.value.size);
    }
    put_versioned(c, client, "l0", "inside", found.version);
    sleep_ms(INSIDE_MS);
    put_versioned(c, client, "l0", "", found.version + 1);
    bytes_free(&found.value);
}

static void contend(struct cluster *c, void *argument)
{
    const struct contest *contest = argument;
    struct client *client = client_new(c, NULL);
    for (int i = 0; i < 2; i++) {
        acquire(c, client, contest->names[i]);
        release(c, client, contest->names[i]);
    }
    do {
        acquire(c, client, "l");
        work_inside(c, client);
        release(c, client, "l");
    } while (sim_now() < contest->end);
    acquire(c, client, "l");
    hand_over(c, client, "l", 100); /* so even one client has a rival */
    client_free(c, client);
}

static void contest_test(struct cluster *c, int clients)
{
    struct contest contest = {.end = sim_now() + CONTEST_MS * SIM_MS};
    struct helper *helpers[CONTENDERS_MAX];
    contest.names[0] = random_text(c, 12);
    contest.names[1] = random_text(c, 12);
    for (int i = 0; i < clients; i++) {
        helpers[i] = spawn(c, contend, &contest);
    }
    join_all(helpers, clients);
    check_linearizable(c);
    free(contest.names[0]);
    free(contest.names[1]);
}

#define CONTEST_TEST(test, title, clients, ...)                                \
    LOCK_TEST(test, title, __VA_ARGS__)                                        \
    {                                                                          \
        contest_test(c, clients);                                              \
    }

CONTEST_TEST(TestOneClientReliableLock, "one client", 1, .points = 5)

CONTEST_TEST(TestManyClientsReliableLock, "many clients", 10, .points = 10)

CONTEST_TEST(TestOneClientUnreliableLock, "unreliable network, one client", 1,
             .points = 5, .unreliable = true)

CONTEST_TEST(TestManyClientsUnreliableLock, "unreliable network, many clients",
             10, .points = 10, .unreliable = true)

/* ---- Retries --------------------------------------------------------------*/

static void hold_long(struct cluster *c, struct background *call)
{
    acquire(c, call->client, "l");
    hand_over(c, call->client, "l", 600);
}

static void only_acquire(struct cluster *c, struct background *call)
{
    acquire(c, call->client, "l");
}

static void only_release(struct cluster *c, struct background *call)
{
    release(c, call->client, "l");
}

/* The rival keeps the lock until the interrupted release has returned. */
static void outstay_releases(struct cluster *c, struct client *holder,
                             struct client *rival)
{
    enum { PATIENCE_S = 60, POLL_MS = 10 };
    struct background leave = {"kvlock_release", only_release,
                               .client = holder};
    struct background enter = {"kvlock_acquire", only_acquire, .client = rival};
    bool more = true;
    for (int round = 0; more; round++) {
        acquire(c, holder, "l");
        more = interrupt(c, &leave, round);
        background_start(c, &enter);
        sleep_ms(200);
        client_connect(c, holder, NULL);
        finish(c, &enter);
        for (int ms = 0; !leave.returned && ms < PATIENCE_S * 1000;
             ms += POLL_MS) {
            sleep_ms(POLL_MS);
        }
        REQUIRE(c, leave.returned, "a release waits for nobody",
                "kvlock_release has not returned, although the next client "
                "has had the lock for %d s",
                PATIENCE_S);
        release(c, rival, "l");
        finish(c, &leave);
    }
}

/* So KV_MAYBE comes with each of its meanings: an acquire has won or has lost,
 * and a release is done and the lock already another's. */
LOCK_TEST(TestInterruptedLock,
          "a rival takes the lock between a put and its retry", .points = 10,
          .time_limit_s = 1800, .any_ids = true)
{
    struct background turn = {"kvlock_acquire or kvlock_release", take_turn,
                              client_new(c, NULL), .argument = "l"};
    struct background rival = {"kvlock_acquire", hold_long,
                               .client = client_new(c, NULL)};
    for (int races = 0; races <= 4; races++) {
        bool more = true;
        for (int round = 0; more; round++) {
            if (races > 0) { /* both see the lock free, and either may win */
                background_start(c, &rival);
            }
            more = interrupt(c, &turn, round) && (races == 0 || round < 16);
            if (races == 0) {
                background_start(c, &rival);
            }
            sleep_ms(200);
            resume(c, &turn);
            finish(c, &rival);
        }
    }
    outstay_releases(c, turn.client, rival.client);
    client_free(c, turn.client);
    client_free(c, rival.client);
}
