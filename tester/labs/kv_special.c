/* kv_special.c - the bodies of the other key/value tests.
 * Layer: tester/labs. Requirements: docs/labs.md §4.4. */
#include "tester/labs/kv_special.h"

#include <stdio.h>

#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/partition.h"
#include "tester/labs/background.h"
#include "tester/labs/strict.h"

/* ---- Speed ---------------------------------------------------------------*/

/* The limit is three operations per heartbeat interval of 100 ms: a leader that
 * waits for the next heartbeat to send an entry is too slow. */
enum { MICROSECONDS_EACH = 33330 };

bool is_fast_enough(int count, sim_ns took)
{
    return took <= (sim_ns)count * MICROSECONDS_EACH * SIM_US;
}

void require_speed(struct cluster *c, int count, const char *calls, sim_ns took)
{
    REQUIRE(
        c, is_fast_enough(count, took),
        "three operations in a heartbeat interval",
        "%d %s took %.3f s of virtual time, %.3f ms each; the limit is %.2f ms",
        count, calls, (double)took / 1e9, (double)took / 1e6 / count,
        MICROSECONDS_EACH / 1e3);
}

void speed_test(struct cluster *c)
{
    enum { APPENDS = 1000 };
    struct client *client = client_new(c, NULL);
    kv_check(c, client, "x", ""); /* until there is a leader */
    sim_ns begun = sim_now();
    for (int i = 0; i < APPENDS; i++) {
        char piece[32];
        snprintf(piece, sizeof(piece), "x 0 %d y", i);
        kv_append(c, client, "x", piece);
    }
    sim_ns took = sim_now() - begun;
    struct bytes value = kv_get(c, client, "x");
    check_appends(c, client, 0, value, APPENDS);
    bytes_free(&value);
    require_speed(c, APPENDS, "appends", took);
    check_linearizable(c);
    client_free(c, client);
}

/* ---- One key -------------------------------------------------------------*/

enum { APPENDERS = 5, PIECES = 10 };

struct appender {
    int number; /* in its pieces */
    struct client *client;
};

static void append_pieces(struct cluster *c, void *argument)
{
    struct appender *appender = argument;
    struct client *client = client_new(c, NULL);
    appender->client = client;
    for (int i = 0; i < PIECES; i++) {
        char piece[32];
        snprintf(piece, sizeof(piece), "x %d %d y", appender->number, i);
        kv_append(c, client, "k", piece);
    }
    client_free(c, client);
}

void one_key_test(struct cluster *c)
{
    struct client *client = client_new(c, NULL);
    struct appender appenders[APPENDERS];
    struct helper *helpers[APPENDERS];
    kv_put(c, client, "k", "");
    for (int i = 0; i < APPENDERS; i++) {
        appenders[i].number = i;
        helpers[i] = spawn(c, append_pieces, &appenders[i]);
    }
    join_all(helpers, APPENDERS);
    struct bytes value = kv_get(c, client, "k");
    for (int i = 0; i < APPENDERS; i++) {
        check_appends(c, appenders[i].client, i, value, PIECES);
    }
    bytes_free(&value);
    check_linearizable(c);
    client_free(c, client);
}

/* ---- One partition -------------------------------------------------------*/

/* Calls in the minority, which must not return before the partition heals. */
static void put_15(struct cluster *c, struct background *put)
{
    kv_put(c, put->client, "1", "15");
}

static void get_1(struct cluster *c, struct background *get)
{
    client_read(HERE(c), get->client, "1");
}

/* Do both calls in the minority still wait? */
static void require_waiting(struct cluster *c, const struct background *put,
                            const struct background *get)
{
    REQUIRE(c, !put->returned, "no progress in the minority",
            "clerk_put returned, but its clerk reaches only two of five "
            "servers, which cannot commit");
    REQUIRE(c, !get->returned, "no progress in the minority",
            "clerk_get returned, but its clerk reaches only two of five "
            "servers, which cannot commit");
}

/* Does the call return? A server of the minority may force an election first:
 * tester/cluster/oracle/README.md, "How long a test waits". */
static void require_return(struct cluster *c, const struct background *waiting)
{
    for (int i = 0; i < 6000 && !waiting->returned; i++) {
        sleep_ms(10);
    }
    REQUIRE(
        c, waiting->returned, "progress after a partition heals",
        "%s, called in the minority, has not returned 60 s after all servers "
        "were connected again",
        waiting->what);
}

static void in_partition(struct cluster *c, struct client *majority,
                         const struct background *put,
                         const struct background *get)
{
    /* Does the majority make progress meanwhile, and the minority none? */
    sleep_ms(1000);
    require_waiting(c, put, get);
    kv_check(c, majority, "1", "14");
    kv_put(c, majority, "1", "16");
    kv_check(c, majority, "1", "16");
    require_waiting(c, put, get);
}

static void after_heal(struct cluster *c, struct client *everywhere,
                       struct background *put, struct background *get)
{
    /* Do the calls return when the partition heals, and is the put executed? */
    connect_all(c);
    client_connect(c, put->client, NULL);
    client_connect(c, get->client, NULL);
    sleep_ms(1000);
    require_return(c, put);
    require_return(c, get);
    join(put->helper);
    join(get->helper);
    kv_check(c, everywhere, "1", "15");
}

void one_partition_test(struct cluster *c)
{
    enum { SERVERS = 5 };
    struct client *client = client_new(c, NULL);
    bool side[SERVERS], other[SERVERS];
    kv_put(c, client, "1", "13");

    /* The leader is in the minority, so the majority must elect another one. */
    partition_with_leader(c, side);
    for (int i = 0; i < SERVERS; i++) {
        other[i] = !side[i];
    }
    struct client *majority = client_new(c, side);
    struct background put = {"clerk_put", put_15,
                             .client = client_new(c, other)};
    struct background get = {"clerk_get", get_1,
                             .client = client_new(c, other)};
    kv_put(c, majority, "1", "14");
    kv_check(c, majority, "1", "14");

    background_start(c, &put);
    background_start(c, &get);
    in_partition(c, majority, &put, &get);
    after_heal(c, client, &put, &get);
    check_linearizable(c); /* also checks the value that the get returned */
    client_free(c, put.client);
    client_free(c, get.client);
    client_free(c, majority);
    client_free(c, client);
}

/* ---- Snapshots -----------------------------------------------------------*/

void fill_until_snapshot(struct cluster *c, const bool *side)
{
    enum { PUTS = 200, VALUE_BYTES = 100 };
    check_sizes(c);
    if (snapshot_bytes(c) > 0) {
        return;
    }
    struct client *client = client_new(c, side);
    for (int i = 0; i < PUTS && snapshot_bytes(c) == 0; i++) {
        char value[VALUE_BYTES + 1];
        snprintf(value, sizeof(value), "%0*d", VALUE_BYTES, i);
        kv_put(c, client, "filler", value);
        check_sizes(c);
    }
    REQUIRE(
        c, snapshot_bytes(c) > 0, "snapshots are taken",
        "clerks have written %d bytes, far more than max_raft_state, but no "
        "server has saved a snapshot with any content",
        PUTS * VALUE_BYTES);
    client_free(c, client);
}

void snapshot_rpc_test(struct cluster *c)
{
    enum { PUTS = 50 };
    struct client *client = client_new(c, NULL);
    kv_put(c, client, "a", "A");
    kv_check(c, client, "a", "A");

    /* C misses many entries, and the others trim them from their logs. */
    const bool *without_c = SIDE_OF(BOTH(A, B));
    partition(c, without_c);
    struct client *first = client_new(c, without_c);
    for (int i = 0; i < PUTS; i++) {
        char number[16];
        snprintf(number, sizeof(number), "%d", i);
        kv_put(c, first, number, number);
    }
    sleep_ms(1000);
    kv_put(c, first, "b", "B");
    fill_until_snapshot(c, without_c);

    /* Without B a majority needs C: does the leader send it a snapshot? */
    const bool *without_b = SIDE_OF(BOTH(A, C));
    partition(c, without_b);
    struct client *second = client_new(c, without_b);
    kv_put(c, second, "c", "C");
    kv_put(c, second, "d", "D");
    kv_check(c, second, "a", "A");
    kv_check(c, second, "b", "B");
    kv_check(c, second, "1", "1");
    kv_check(c, second, "49", "49");

    /* Does B catch up, too? */
    connect_all(c);
    kv_put(c, client, "e", "E");
    kv_check(c, client, "c", "C");
    kv_check(c, client, "e", "E");
    kv_check(c, client, "1", "1");
    check_linearizable(c);
    client_free(c, second);
    client_free(c, first);
    client_free(c, client);
}

void snapshot_size_test(struct cluster *c)
{
    enum { ROUNDS = 200, SNAPSHOT_BYTES_MAX = 500 };
    struct client *client = client_new(c, NULL);
    for (int i = 0; i < ROUNDS; i++) {
        kv_put(c, client, "x", "0");
        kv_check(c, client, "x", "0");
        kv_put(c, client, "x", "1");
        kv_check(c, client, "x", "1");
    }
    check_sizes(c);
    size_t bytes = snapshot_bytes(c);
    REQUIRE(c, bytes <= SNAPSHOT_BYTES_MAX, "snapshot size",
            "a server has saved a snapshot of %zu bytes; the limit is %d\nit "
            "must hold the value of one key and the latest call of one client",
            bytes, SNAPSHOT_BYTES_MAX);
    fill_until_snapshot(c, NULL);
    check_linearizable(c);
    client_free(c, client);
}
