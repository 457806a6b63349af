/* phases_reads.c - gets that do not go through the log meet slow appliers and
 * leaders that are deposed.
 * Layer: tester/labs. Scenes and reasons: docs/labs.md §10.6.
 *
 * A scene only arranges. Each ends with a repair, after which its calls must
 * return, and the history of the calls decides. */
#include <stdio.h>
#include <stdlib.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/clients/reconfigure.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/partition.h"
#include "tester/labs/deployment.h"
#include "tester/labs/depose.h"
#include "tester/labs/kv_memory.h"
#include "tester/labs/strict.h"

/* LAG_MS outlasts a scene. DWELL_MS outlasts the patience of a server that
 * waits for a while and then answers anyway. */
enum { LAG_MS = 60000, DWELL_MS = 2500, SPREAD_MS = 400, ARRIVE_MS = 40 };
enum { POLL_MS = 10, PATIENCE_MS = 10000 };
enum { SIZE = 3, READS_MAX = 4 * SIZE };

struct stage {
    int group;
    unsigned members;
    int leader;    /* when the scene began */
    int writes;    /* so far */
    bool writing;  /* the write has been started, and not finished */
    bool arranged; /* every step of the scene has worked so far */
    struct background write, reads[READS_MAX];
    int read_count;
};

/* ---- Calls ----------------------------------------------------------------*/

static bool is_ctrler(const struct cluster *c)
{
    return c->lab->test->service == ROLE_CTRLER;
}

static bool has_versions(const struct cluster *c)
{
    return c->lab->test->service & (ROLE_KVRAFT1 | ROLE_SHARDKV1);
}

static void newest_key(const struct stage *s, char *key)
{
    snprintf(key, KEY_BYTES, "new%d", s->writes);
}

static void run_write(struct cluster *c, struct background *call)
{
    const struct stage *s = call->argument;
    char key[KEY_BYTES];
    if (is_ctrler(c)) {
        map_change(c, call->client, JOIN, s->writes);
        return;
    }
    char *value = random_text(c, 8);
    kv_put(c, call->client, "k", value);
    if (has_versions(c)) {
        newest_key(s, key);
        put_versioned(c, call->client, key, value, 0);
    }
    free(value);
}

static void run_get(struct cluster *c, struct background *call)
{
    if (is_ctrler(c)) {
        map_query(c, call->client, LATEST);
    } else {
        client_read(HERE(c), call->client, "k");
    }
}

/* A refusal is a read too. A stale one says KV_NO_KEY, which no clerk may turn
 * into KV_MAYBE (docs/raft-contract.md, S12). */
static void run_refused_put(struct cluster *c, struct background *call)
{
    char key[KEY_BYTES];
    newest_key(call->argument, key);
    put_versioned(c, call->client, key, "refused", 7);
}

/* ---- Steps of scenes ------------------------------------------------------*/

/* Let a client reach these members, and every server of other groups. */
static void confine(struct cluster *c, const struct stage *s,
                    struct client *client, unsigned servers)
{
    client_connect(c, client, SIDE_OF(servers | ~s->members));
}

static void start_write(struct cluster *c, struct stage *s, unsigned servers)
{
    LAB_ASSERT(!s->writing);
    confine(c, s, s->write.client, servers);
    s->writes++;
    s->writing = true;
    background_start(c, &s->write);
}

static void write_at(struct cluster *c, struct stage *s, unsigned servers)
{
    start_write(c, s, servers);
    for (int ms = 0; ms < PATIENCE_MS && !s->write.returned; ms += POLL_MS) {
        sleep_ms(POLL_MS);
    }
    s->arranged &= s->write.returned;
}

/* A new clerk, which has seen nothing that it could compare the answer with. */
static void run_read(struct cluster *c, struct stage *s, int server,
                     struct background read)
{
    LAB_ASSERT(s->read_count < READS_MAX);
    struct background *call = &s->reads[s->read_count++];
    *call = read;
    call->argument = s;
    call->client = client_new(c, NULL);
    confine(c, s, call->client, SERVER(server));
    background_start(c, call);
    for (int ms = 0; client_requests(call->client, server) == 0; ms++) {
        if (ms == PATIENCE_MS) {
            s->arranged = false;
            return;
        }
        sleep_ms(1);
    }
}

static void read_at(struct cluster *c, struct stage *s, unsigned servers)
{
    for (int i = 0; i < server_count(c); i++) {
        if (!(servers & s->members & SERVER(i))) {
            continue;
        }
        run_read(c, s, i, (struct background){"a read", .call = run_get});
        if (has_versions(c)) {
            run_read(c, s, i,
                     (struct background){"a put", .call = run_refused_put});
        }
    }
    sleep_ms(ARRIVE_MS);
}

static void lag(struct cluster *c, const struct stage *s, unsigned servers,
                uint64_t ms)
{
    history_note_fault(c->lab, ms > 0 ? "appliers begin to lag"
                                      : "the appliers catch up");
    for (int i = 0; i < server_count(c); i++) {
        if (servers & s->members & SERVER(i)) {
            delay_applier(c, i, ms);
        }
    }
}

/* The others write without the leader, which does not hear of it. */
static void depose(struct cluster *c, struct stage *s)
{
    s->arranged &= find_leader_of(c, s->group) == s->leader;
    sever_leader(c, s->group, s->leader);
    write_at(c, s, ~SERVER(s->leader));
}

/* ---- Scenes ---------------------------------------------------------------*/

static void followers_lag(struct cluster *c, struct stage *s)
{
    lag(c, s, ~SERVER(s->leader), LAG_MS);
    write_at(c, s, s->members);
    read_at(c, s, s->members);
}

/* What a follower has shown, the leader may not take back. */
static void leader_lags(struct cluster *c, struct stage *s)
{
    lag(c, s, SERVER(s->leader), LAG_MS);
    start_write(c, s, s->members);
    sleep_ms(DWELL_MS);
    read_at(c, s, ~SERVER(s->leader));
    sleep_ms(SPREAD_MS);
    read_at(c, s, SERVER(s->leader));
}

static void successor_lags(struct cluster *c, struct stage *s)
{
    lag(c, s, ~SERVER(s->leader), LAG_MS);
    write_at(c, s, s->members);
    sever_leader(c, s->group, s->leader);
    s->arranged &= await_one_of(c, s->group, ~SERVER(s->leader));
    read_at(c, s, ~SERVER(s->leader));
}

/* What it knew in its first term proves nothing in its second. */
static void former_leader_lags(struct cluster *c, struct stage *s)
{
    lag(c, s, SERVER(s->leader), LAG_MS);
    depose(c, s);
    replace_leader(c, s->group, s->leader, LEADER_CUT_OFF);
    s->arranged &= elect_again(c, s->group, s->leader);
    read_at(c, s, SERVER(s->leader));
}

static void all_restart_and_lag(struct cluster *c, struct stage *s)
{
    write_at(c, s, s->members);
    crash_group(c, s->group);
    lag(c, s, s->members, LAG_MS);
    start_group(c, s->group);
    s->arranged &= await_one_of(c, s->group, s->members);
    read_at(c, s, s->members);
}

static void deposed_before(struct cluster *c, struct stage *s)
{
    depose(c, s);
    read_at(c, s, SERVER(s->leader));
}

/* In the last two scenes the followers confirm the leader for a first read.
 * That reaches its service only after a second read has begun. */
static void deposed_awaiting_replies(struct cluster *c, struct stage *s)
{
    for (int i = 0; i < SIZE; i++) {
        int member = group_server(c, s->group, i);
        if (member != s->leader) {
            set_answers(c, member, s->leader, FLOW_HOLD);
        }
    }
    read_at(c, s, SERVER(s->leader));
    deposed_before(c, s);
    for (int i = 0; i < SIZE; i++) {
        release_flow(c, group_server(c, s->group, i), s->leader, FLOW_BOTH);
    }
}

static void deposed_awaiting_applier(struct cluster *c, struct stage *s)
{
    lag(c, s, SERVER(s->leader), LAG_MS);
    read_at(c, s, SERVER(s->leader));
    deposed_before(c, s);
    lag(c, s, SERVER(s->leader), 0);
}

static const struct scene {
    const char *what;
    void (*play)(struct cluster *c, struct stage *s);
} scenes[] = {
    {"followers whose appliers lag", followers_lag},
    {"a leader whose applier lags", leader_lags},
    {"a new leader whose applier lags", successor_lags},
    {"a returning leader whose applier lags", former_leader_lags},
    {"restarted servers whose appliers lag", all_restart_and_lag},
    {"a deposed leader", deposed_before},
    {"a leader deposed while it awaits replies", deposed_awaiting_replies},
    {"a leader deposed while it awaits its applier", deposed_awaiting_applier},
};

/* ---- The test -------------------------------------------------------------*/

static void finish_write(struct cluster *c, struct stage *s)
{
    if (s->writing) {
        resume(c, &s->write);
        s->writing = false;
    }
}

/* Further writes free a handler that waits until its index is applied. */
static void finish_calls(struct cluster *c, struct stage *s)
{
    int spare_writes = READS_MAX;
    for (int i = 0; i < s->read_count; i++) {
        client_connect(c, s->reads[i].client, NULL);
    }
    finish_write(c, s);
    for (int i = 0; i < s->read_count; i++) {
        while (!s->reads[i].returned && spare_writes-- > 0) {
            sleep_ms(SPREAD_MS);
            start_write(c, s, s->members);
            finish_write(c, s);
        }
        finish(c, &s->reads[i]);
        client_free(c, s->reads[i].client);
    }
    s->read_count = 0;
}

/* False: a step did not work, so the scene has not shown what it should. */
static bool play(struct cluster *c, struct stage *s, const struct scene *scene)
{
    await_one_of(c, s->group, s->members);
    s->leader = await_leader(c, s->group);
    /* The leader gets whatever lets it answer by itself, such as a lease. */
    read_at(c, s, SERVER(s->leader));
    finish_calls(c, s);
    sleep_ms(SPREAD_MS); /* the followers apply what is committed */
    s->arranged = true;
    scene->play(c, s);
    sleep_ms(DWELL_MS);
    lag(c, s, s->members, 0);
    set_links(c, s->leader, s->members, FLOW_PASS);
    finish_calls(c, s);
    if (!is_ctrler(c)) {
        check_linearizable(c);
    }
    return s->arranged;
}

static void reads_test(struct cluster *c, int group)
{
    enum { TRIES = 3 };
    const struct scene *missed = NULL;
    struct stage s = {.group = group, .members = group_members(c, group)};
    s.write = (struct background){"a write", run_write, client_new(c, NULL),
                                  .argument = &s};
    start_write(c, &s, s.members);
    finish_calls(c, &s);
    for (size_t i = 0; i < sizeof(scenes) / sizeof(scenes[0]); i++) {
        bool played = false;
        for (int k = 0; k < TRIES && !played; k++) {
            played = play(c, &s, &scenes[i]);
        }
        missed = played ? missed : &scenes[i];
    }
    if (is_ctrler(c)) {
        check_maps(c, s.write.client);
    }
    client_free(c, s.write.client);
    if (missed) {
        not_applicable(c, "read", "no read could be aimed at %s", missed->what);
    }
}

#define READS_TEST(test, ...)                                                  \
    LAB_TEST(                                                                  \
        test, "S14: no read is stale when appliers lag or leaders change",     \
        .part = "phases", .exact = true, .time_limit_s = 3600, __VA_ARGS__)

READS_TEST(TestPhasesReadKVRaft, .servers = SIZE, .service = ROLE_KV)
{
    require_control(c);
    reads_test(c, 0);
}

READS_TEST(TestPhasesReadKVRaft1, .servers = SIZE, .service = ROLE_KVRAFT1)
{
    require_control(c);
    reads_test(c, 0);
}

READS_TEST(TestPhasesReadCtrler, .servers = SIZE, .service = ROLE_CTRLER)
{
    require_control(c);
    reads_test(c, 0);
}

static const struct lab_groups one_group[] = {
    {ROLE_CTRLER, .count = 1, .servers = SIZE},
    {ROLE_SHARDKV, .count = 1, .servers = SIZE, .first_gid = 1},
    {0},
};

READS_TEST(TestPhasesReadShard, .servers = 2 * SIZE, .groups = one_group,
           .service = ROLE_SHARDKV)
{
    require_control(c);
    struct client *admin = client_new_as(c, ROLE_CTRLER, NULL);
    reconfigure(c, admin, JOIN, 1);
    client_free(c, admin);
    reads_test(c, 1);
}

static const struct lab_groups one_versioned_group[] = {
    {ROLE_KVSRV1, .count = 1, .servers = 1},
    {ROLE_SHARDKV1, .count = 1, .servers = SIZE, .first_gid = 1},
    {0},
};

READS_TEST(TestPhasesReadShardKV1, .servers = 1 + SIZE,
           .groups = one_versioned_group, .service = ROLE_SHARDKV1)
{
    require_control(c);
    struct client *controller = client_new_as(c, ROLE_CONTROLLER, NULL);
    propose(c, controller, layout_toggle((struct layout){0}, 1));
    client_free(c, controller);
    reads_test(c, 1);
}
