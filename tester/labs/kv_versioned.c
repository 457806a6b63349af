/* kv_versioned.c - what the tests of all services with versions share.
 * Layer: tester/labs. See kv_versioned.h. */
#include "tester/labs/kv_versioned.h"

#include <inttypes.h>
#include <stdio.h>

#include "tester/harness/clients/history.h"
#include "tester/labs/background.h"

static enum kv_status put_random(struct cluster *c, struct client *client,
                                 const char *key, uint64_t version)
{
    char value[24];
    snprintf(value, sizeof(value), "%08" PRIx64, lab_random(c, UINT32_MAX));
    return put_versioned(c, client, key, value, version);
}

void update(struct cluster *c, struct client *client, const char *key)
{
    put_random(c, client, key, get_version(c, client, key));
}

/* In an exact test the harness checks that KV_MAYBE has a reason. */
static void expect_refusal(struct cluster *c, struct client *client,
                           uint64_t version)
{
    enum kv_status status = put_versioned(c, client, "k", "refused", version);
    REQUIRE(c, status == KV_WRONG_VERSION || status == KV_MAYBE,
            "status and version",
            "key \"k\" has version 1, but a put at version %" PRIu64
            " returned %s",
            version, status_name(status));
}

void status_test(struct cluster *c)
{
    struct client *client = client_new(c, NULL);
    struct client *other = client_new(c, NULL);
    expect_get(c, client, "k", "", 0); /* until a server answers */
    expect_put(c, client, "k", "first", 0, KV_OK);
    expect_get(c, client, "k", "first", 1);
    expect_refusal(c, client, 0);
    expect_refusal(c, client, 7);
    expect_put(c, client, "y", "refused", 1, KV_NO_KEY);
    expect_get(c, client, "y", "", 0);
    expect_get(c, other, "k", "first", 1);

    /* Is an empty value told from a missing key? */
    expect_put(c, other, "k", "", 1, KV_OK);
    expect_get(c, client, "k", "", 2);
    client_free(c, other);
    client_free(c, client);
}

static void put_k(struct cluster *c, struct background *call)
{
    put_random(c, call->client, "k", *(uint64_t *)call->argument);
}

static void get_k(struct cluster *c, struct background *call)
{
    get_version(c, call->client, "k");
}

/* A clerk does not give up, however long no server answers. */
static void expect_patience(struct cluster *c, struct background *call)
{
    enum { OUTAGE_S = 20 };
    cut_off(c, call->client);
    background_start(c, call);
    sleep_ms(OUTAGE_S * 1000);
    REQUIRE(c, !call->returned, "status and version",
            "%s has returned although its clerk could reach no server; it "
            "must send again until one answers",
            call->what);
    resume(c, call);
}

void interrupted_put_test(struct cluster *c,
                          void (*meanwhile)(struct cluster *c, void *context),
                          void *context)
{
    uint64_t version;
    struct background put = {"a put", put_k, client_new(c, NULL),
                             .argument = &version};
    struct client *rival = client_new(c, NULL);
    for (int rival_puts = 0; rival_puts <= 1; rival_puts++) {
        bool more = true;
        for (int round = 0; more; round++) {
            version = get_version(c, put.client, "k");
            more = interrupt(c, &put, round);
            sleep_ms(20); /* a request that has arrived is executed */
            if (meanwhile) {
                meanwhile(c, context);
            }
            if (rival_puts) {
                update(c, rival, "k");
            }
            resume(c, &put);
            get_version(c, rival, "k");
            check_linearizable(c);
        }
    }
    struct background get = {"a get", get_k, .client = rival};
    version = get_version(c, rival, "k");
    expect_patience(c, &put);
    expect_patience(c, &get);
    check_linearizable(c);
    client_free(c, rival);
    client_free(c, put.client);
}
