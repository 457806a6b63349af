/* workload.c - clients that use a key/value service in every way.
 * Layer: tester/cluster/harness/clients. See workload.h. */
#include "tester/cluster/harness/clients/workload.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/log_bound.h"

enum { KEY_BYTES_MOST = 1000, FILLING_BYTES_MOST = 1200, POLL_MS = 20 };

/* The quick calls exceed eight times the largest max_raft_state of a round. */
enum { IDLE_QUICK_CALLS = 40, IDLE_SLOW_CALLS = LOG_OVERDUE_S + 3 };

struct user {
    struct kv_workload *workload;
    struct client *client;
    struct helper *helper; /* NULL: it was joined */
    bool is_busy;
    int writes;
    uint64_t versions[WORKLOAD_KEYS_MAX]; /* as it last saw them */
};

struct kv_workload {
    int user_count, key_count;
    struct user users[WORKLOAD_CLIENTS_MAX];
    struct bytes keys[WORKLOAD_KEYS_MAX]; /* a zero byte follows each */
    const unsigned *shares;               /* by enum clerk_function */
    bool has_odd_values;
    uint64_t pause_ms;
    int rush; /* operations that are left */
    enum idle_calls idle_calls;
    int idle_left;
    bool stops, has_new_clerks;
};

/* ---- Keys and values -----------------------------------------------------*/

/* How the keys of a family differ from each other. */
enum family {
    PLAIN,         /* "a", "b", "c" */
    PREFIXES,      /* "", "k", "kk" */
    FINAL_ZEROS,   /* "k", "k\0", "k\0\0" */
    AFTER_A_ZERO,  /* "k\0a", "k\0b" */
    LAST_OF_MANY,  /* only in the last of up to 1000 bytes */
    SPECIAL_BYTES, /* in case, in white space, or in the highest bit */
    FAMILIES
};
enum { FAMILY_KEYS = 3 };

/* The first byte decides the shard, so each family of a run has its own. */
static struct bytes make_key(enum family family, int number, size_t long_size)
{
    static const char special[2 * FAMILY_KEYS + 1] = "kK\xeb \n%";
    size_t member = (size_t)(number % FAMILY_KEYS);
    size_t size = family == PLAIN          ? 1
                  : family == PREFIXES     ? member + (number >= FAMILY_KEYS)
                  : family == FINAL_ZEROS  ? member + 1
                  : family == LAST_OF_MANY ? long_size
                                           : 3;
    struct bytes key = {lab_xcalloc(1, size + 1), size};
    bool has_zeros = family == FINAL_ZEROS || family == AFTER_A_ZERO;
    memset(key.data, 'p' + number / FAMILY_KEYS, has_zeros ? 1 : size);
    if (family == SPECIAL_BYTES) {
        key.data[1] = (uint8_t)special[member + long_size % 2 * FAMILY_KEYS];
    } else if (family != PREFIXES && family != FINAL_ZEROS) {
        key.data[size - 1] = (uint8_t)('a' + number);
    }
    return key;
}

/* Plain keys are the most likely, because their failures are easy to read. */
static void draw_keys(struct cluster *c, struct kv_workload *workload)
{
    static const unsigned weights[FAMILIES] = {4, 1, 1, 1, 1, 1};
    for (int first = 0; first < workload->key_count; first += FAMILY_KEYS) {
        enum family family = (enum family)chance_weighted(c, weights, FAMILIES);
        size_t long_size = KEY_BYTES_MOST / (size_t)chance_log(c, 31);
        for (int i = first; i < first + FAMILY_KEYS && i < workload->key_count;
             i++) {
            workload->keys[i] = make_key(family, i, long_size);
        }
    }
}

/* A piece in the form of pieces.h, and in some runs any bytes behind it. Only
 * the rare empty value repeats. */
static struct bytes draw_value(struct cluster *c, struct user *user)
{
    enum { EMPTY, FILLED, PIECE, FORMS };
    static const unsigned weights[FORMS] = {1, 4, 11};
    size_t form = user->workload->has_odd_values
                      ? chance_weighted(c, weights, FORMS)
                      : PIECE;
    char piece[32];
    int size = form == EMPTY
                   ? 0
                   : snprintf(piece, sizeof(piece), "x %d %d y",
                              client_number(user->client), user->writes++);
    int filling = form == FILLED ? chance_log(c, FILLING_BYTES_MOST) : 0;
    struct bytes value = {lab_xcalloc(1, (size_t)(size + filling) + 1),
                          (size_t)(size + filling)};
    memcpy(value.data, piece, (size_t)size);
    for (int i = 0; i < filling; i++) {
        value.data[size + i] = (uint8_t)(i * 37);
    }
    return value;
}

/* ---- Operations ----------------------------------------------------------*/

/* Returns the key's version, or 0 in a service without versions. */
static uint64_t get(struct cluster *c, struct client *client, struct bytes key)
{
    struct versioned got = {.version = 0};
    if (client->impl->versioned_get) {
        got = client_get_bytes(c, client, key);
    } else {
        got.value = client_call(c, client, CLERK_GET, key, bytes_of_text(""));
    }
    bytes_free(&got.value);
    return got.version;
}

/* A wrong version must be one that the key never reaches later. Otherwise one
 * copy of the put may be refused, and another take effect after its return. */
static void put_at_version(struct cluster *c, struct user *user, int key,
                           struct bytes value)
{
    uint64_t *seen = &user->versions[key];
    uint64_t wrong[] = {0, *seen + (1 << 16), *seen + (UINT64_C(1) << 32)};
    uint64_t version = chance_one_in(c, 8) ? wrong[lab_random(c, 3)] : *seen;
    struct bytes name = user->workload->keys[key];
    if (client_put_bytes(c, user->client, name, value, version) == KV_OK) {
        *seen = version + 1;
    } else {
        *seen = get(c, user->client, name);
    }
}

static void operate(struct cluster *c, struct user *user)
{
    const struct kv_workload *workload = user->workload;
    int key = (int)lab_random(c, (uint64_t)workload->key_count);
    enum clerk_function call =
        (enum clerk_function)chance_weighted(c, workload->shares, 3);
    if (call == CLERK_GET) {
        user->versions[key] = get(c, user->client, workload->keys[key]);
        return;
    }
    struct bytes value = draw_value(c, user);
    if (user->client->impl->versioned_put) {
        put_at_version(c, user, key, value);
    } else {
        struct bytes old =
            client_call(c, user->client, call, workload->keys[key], value);
        bytes_free(&old);
    }
    bytes_free(&value);
}

/* Such a put neither makes a value long nor hides a repeated write. */
static void put_aside(struct cluster *c, const struct user *user)
{
    struct client *client =
        user->workload->has_new_clerks ? client_new(c, NULL) : user->client;
    struct bytes key = bytes_of_text("another"), value = bytes_of_text("v");
    if (client->impl->versioned_put) {
        client_put_bytes(c, client, key, value, 0);
    } else {
        struct bytes old = client_call(c, client, CLERK_PUT, key, value);
        bytes_free(&old);
    }
    if (client != user->client) {
        client_free(c, client);
    }
}

/* The longest key fills a log with few calls. No call ever creates it. */
static void call_idly(struct cluster *c, const struct user *user)
{
    struct kv_workload *workload = user->workload;
    uint8_t name[KEY_BYTES_MOST + 1] = {0};
    struct bytes key = {memset(name, 'i', KEY_BYTES_MOST), KEY_BYTES_MOST};

    bool is_slow = workload->idle_left-- <= IDLE_SLOW_CALLS;
    if (workload->idle_calls == IDLE_READS) {
        get(c, user->client, key);
    } else {
        client_put_bytes(c, user->client, key, bytes_of_text("v"), 1);
    }
    sleep_ms(is_slow && workload->idle_left > 0 ? 1000 : 0);
}

static void run_user(struct cluster *c, void *argument)
{
    struct user *user = argument;
    struct kv_workload *workload = user->workload;
    while (!workload->stops) {
        if (workload->idle_left > 0 && user == workload->users) {
            call_idly(c, user);
        } else if (workload->idle_left > 0) {
            sleep_ms(POLL_MS);
        } else if (workload->rush == 0 || user != workload->users) {
            operate(c, user);
            sleep_ms(lab_random(c, workload->pause_ms + 1));
        } else if (workload->rush-- % 32 == 0) {
            operate(c, user);
        } else {
            put_aside(c, user);
        }
    }
    user->is_busy = false;
}

/* ---- The workload --------------------------------------------------------*/

struct kv_workload *workload_new(struct cluster *c, int clients, int keys)
{
    /* A put hides a lost append, and only a get between two puts shows that one
     * of them was repeated. So a run favours one kind of write, or neither. */
    static const unsigned shares[][3] = {
        {[CLERK_GET] = 1, [CLERK_PUT] = 0, [CLERK_APPEND] = 3},
        {[CLERK_GET] = 5, [CLERK_PUT] = 4, [CLERK_APPEND] = 1},
        {[CLERK_GET] = 3, [CLERK_PUT] = 1, [CLERK_APPEND] = 4},
    };
    LAB_ASSERT(clients >= 1 && clients <= WORKLOAD_CLIENTS_MAX);
    LAB_ASSERT(keys >= 1 && keys <= WORKLOAD_KEYS_MAX);
    struct kv_workload *workload = lab_xcalloc(1, sizeof(*workload));
    workload->user_count = clients;
    workload->key_count = keys;
    workload->shares = shares[lab_random(c, countof(shares))];
    workload->has_odd_values = chance_one_in(c, 2);
    draw_keys(c, workload);
    for (int i = 0; i < clients; i++) {
        workload->users[i].workload = workload;
        workload->users[i].client = client_new(c, NULL);
    }
    return workload;
}

void workload_start(struct cluster *c, struct kv_workload *workload,
                    uint64_t pause_ms)
{
    workload->pause_ms = pause_ms;
    workload->stops = false;
    for (int i = 0; i < workload->user_count; i++) {
        struct user *user = &workload->users[i];
        LAB_ASSERT(!user->helper);
        user->is_busy = true;
        user->helper = spawn(c, run_user, user);
    }
}

void workload_visit(struct cluster *c, struct kv_workload *workload)
{
    enum { OPERATIONS = 4 };
    struct user user = {.workload = workload, .client = client_new(c, NULL)};

    for (int i = 0; i < workload->key_count && !workload->stops; i++) {
        user.versions[i] = get(c, user.client, workload->keys[i]);
    }
    for (int i = 0; i < OPERATIONS && !workload->stops; i++) {
        operate(c, &user);
    }
}

sim_ns workload_longest_wait(const struct kv_workload *workload)
{
    sim_ns longest = 0;
    for (int i = 0; i < workload->user_count; i++) {
        const struct client *client = workload->users[i].client;
        sim_ns wait = client->calls ? sim_now() - client->called_at : 0;
        longest = wait > longest ? wait : longest;
    }
    return longest;
}

void workload_rush(struct kv_workload *workload, int count, bool new_clerks,
                   uint64_t pause_ms)
{
    workload->rush = count;
    workload->has_new_clerks = new_clerks;
    if (pause_ms > workload->pause_ms) {
        workload->pause_ms = pause_ms;
    }
}

int workload_rush_left(const struct kv_workload *workload)
{
    return workload->rush;
}

void workload_idle(struct kv_workload *workload, enum idle_calls calls)
{
    bool has_versions = workload->users[0].client->impl->versioned_put != NULL;
    bool lasts =
        calls == IDLE_READS || (calls == IDLE_REFUSALS && has_versions);

    workload->idle_calls = calls;
    workload->idle_left = lasts ? IDLE_QUICK_CALLS + IDLE_SLOW_CALLS : 0;
}

bool workload_is_idle(const struct kv_workload *workload)
{
    return workload->idle_left > 0;
}

bool workload_is_busy(const struct kv_workload *workload)
{
    bool any = false;
    for (int i = 0; i < workload->user_count; i++) {
        any |= workload->users[i].is_busy;
    }
    return any;
}

void workload_halt(struct kv_workload *workload)
{
    workload->stops = true;
}

bool workload_stop(struct kv_workload *workload, uint64_t wait_ms)
{
    workload_halt(workload);
    for (uint64_t ms = 0; workload_is_busy(workload); ms += POLL_MS) {
        if (ms >= workload->pause_ms + wait_ms) {
            return false;
        }
        sleep_ms(POLL_MS);
    }
    for (int i = 0; i < workload->user_count; i++) {
        if (workload->users[i].helper) {
            join(workload->users[i].helper);
            workload->users[i].helper = NULL;
        }
    }
    return true;
}

struct client *workload_client(const struct kv_workload *workload, int number)
{
    bool exists = number >= 0 && number < workload->user_count;
    return exists ? workload->users[number].client : NULL;
}

int workload_key_count(const struct kv_workload *workload)
{
    return workload->key_count;
}

struct bytes workload_key(const struct kv_workload *workload, int number)
{
    LAB_ASSERT(number >= 0 && number < workload->key_count);
    return workload->keys[number];
}

void workload_read_all(struct cluster *c, const struct kv_workload *workload,
                       struct client *client)
{
    for (int i = 0; i < workload->key_count; i++) {
        get(c, client, workload->keys[i]);
    }
}
