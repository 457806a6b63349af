/* calls.c - what a test does to the cluster, as data.
 * Layer: tester/cluster/tape. See calls.h. */
#include "tester/cluster/tape/calls.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/harness/server_calls.h"
#include "tester/cluster/tape/clerks.h"
#include "tester/cluster/tape/faults.h"

/* ---- Threads of the test --------------------------------------------------*/

static void do_sleep(const struct making *m)
{
    sleep_ns((sim_ns)m->args[0]);
}

struct thread_start {
    struct call_state *state;
    int64_t number;
};

static void run_thread(struct cluster *c, void *argument)
{
    struct thread_start start = *(struct thread_start *)argument;
    free(argument);
    start.state->thread(c, start.number);
}

static void do_spawn(const struct making *m)
{
    struct thread_start *start;
    make_room(&m->state->helpers, &m->state->helper_count, m->args[0]);
    if (!m->state->helpers[m->args[0]]) {
        start = lab_xmalloc(sizeof(*start));
        *start = (struct thread_start){m->state, m->args[0]};
        m->state->helpers[m->args[0]] = spawn(m->c, run_thread, start);
    }
}

static void do_join(const struct making *m)
{
    size_t number = (size_t)m->args[0];
    if (number < m->state->helper_count && m->state->helpers[number]) {
        struct helper *helper = m->state->helpers[number];
        m->state->helpers[number] = NULL;
        join(helper);
    }
}

/* ---- Servers and network --------------------------------------------------*/

static void do_crash(const struct making *m)
{
    m->state->ending &= ~SERVER(m->server);
    cluster_crash(m->c, m->server);
}

/* Nobody may call a Raft that is being ended (docs/raft-contract.md, R13). */
static bool can_call(const struct making *m)
{
    return is_running(m->c, m->server) &&
           !(m->state->ending & SERVER(m->server));
}

static void do_shut_down(const struct making *m)
{
    if (can_call(m) && m->state->calling[m->server] == 0) {
        m->state->ending |= SERVER(m->server);
        cluster_shut_down(m->c, m->server);
    }
}

static void do_start(const struct making *m)
{
    m->state->ending &= ~SERVER(m->server);
    cluster_start(m->c, m->server);
}

/* Crash what is shut down: nothing may reach it any more. */
static void crash_ending(struct cluster *c, struct call_state *state)
{
    for (int i = 0; i < server_count(c); i++) {
        if (state->ending & SERVER(i)) {
            cluster_crash(c, i);
        }
    }
    state->ending = 0;
}

static void do_connect(const struct making *m)
{
    crash_ending(m->c, m->state);
    cluster_connect(m->c, m->server);
}

static void do_disconnect(const struct making *m)
{
    cluster_disconnect(m->c, m->server);
}

static void do_connect_all(const struct making *m)
{
    crash_ending(m->c, m->state);
    cluster_connect_all(m->c);
}

static void do_partition(const struct making *m)
{
    bool side[CALL_SERVERS];
    crash_ending(m->c, m->state);
    cluster_partition(m->c, side_of(m->args[0], side));
}

/* ---- Calls of a Raft or a state machine -----------------------------------*/

static void do_start_command(const struct making *m)
{
    struct raft_start start;
    if (can_call(m)) {
        m->state->calling[m->server]++;
        cluster_offer(m->c, m->server, m->value, &start);
        m->state->calling[m->server]--;
    }
}

static void do_get_state(const struct making *m)
{
    struct lab *lab = m->c->lab;
    struct raft_state state;
    if (can_call(m)) {
        m->state->calling[m->server]++;
        server_get_state(lab, &lab->servers[m->server], &state);
        m->state->calling[m->server]--;
    }
}

/* Of what this run has applied, which may be another one than on the tape. */
static void do_snapshot(const struct making *m)
{
    const struct lab_test *test = m->c->lab->test;
    if (can_call(m) && test->snapshots && !test->service) {
        m->state->calling[m->server]++;
        cluster_snapshot_to(m->c, m->server, (uint64_t)m->args[1]);
        m->state->calling[m->server]--;
    }
}

static void do_transfer(const struct making *m)
{
    if (can_call(m) && m->args[1] < server_count(m->c) && m->args[1] >= 0) {
        m->state->calling[m->server]++;
        cluster_transfer(m->c, m->server, (int)m->args[1]);
        m->state->calling[m->server]--;
    }
}

static void do_read(const struct making *m)
{
    if (can_call(m)) {
        m->state->calling[m->server]++;
        cluster_read(m->c, m->server);
        m->state->calling[m->server]--;
    }
}

/* May still wait when its server is shut down. */
static void do_rsm_submit(const struct making *m)
{
    struct server *server = &m->c->lab->servers[m->server];
    struct bytes result = {NULL, 0};
    bool done;
    if (can_call(m) && server->rsm) {
        server_submit(server, m->value, &result, &done);
        bytes_free(&result);
    }
}

/* ---- The table ------------------------------------------------------------*/

/* Limits of arguments. */
#define ANY     0, INT64_MAX
#define YES     0, 1
#define SERVERS 0, -1 /* the number of one */
#define NUMBERS                                                                \
    0, 100000 /* of threads and clients: more than a run can have              \
               */
#define DELAYS 0, 4 * SIM_SECOND
#define SHARES 0, 1000
#define RATES  1, 1000000
#define CLOCKS -1000000000, 1000000000 /* milliseconds: 11 days */

static const struct call_kind {
    const char *name;
    bool on_server;
    void (*make)(const struct making *making);
    struct {
        const char *name;
        int64_t least, most;
    } args[CALL_ARGS];
} kinds[] = {
    {"sleep", false, do_sleep, {{"ns", ANY}}},
    {"spawn", false, do_spawn, {{"thread", NUMBERS}}},
    {"join", false, do_join, {{"thread", NUMBERS}}},
    {"crash", true, do_crash, {{NULL, ANY}}},
    {"shut_down", true, do_shut_down, {{NULL, ANY}}},
    {"start", true, do_start, {{"life", ANY}}},
    {"connect", true, do_connect, {{NULL, ANY}}},
    {"disconnect", true, do_disconnect, {{NULL, ANY}}},
    {"connect_all", false, do_connect_all, {{NULL, ANY}}},
    {"partition", false, do_partition, {{"side", ANY}}},
    {"set_reliable", false, do_set_reliable, {{"yes", YES}}},
    {"allow_loss",
     false,
     do_allow_loss,
     {{"from", NUMBERS}, {"to", SERVERS}, {"nth", ANY}, {"is_reply", YES}}},
    {"set_long_reordering", false, do_set_long_reordering, {{"yes", YES}}},
    {"set_long_stalls", false, do_set_long_stalls, {{"yes", YES}}},
    {"set_latency",
     false,
     do_set_latency,
     {{"least_ns", 1, SIM_SECOND}, {"spread_ns", 0, SIM_SECOND}}},
    {"set_clock",
     true,
     do_set_clock,
     {{"numerator", 0, 1000000}, {"denominator", RATES}}},
    {"step_clock", true, do_step_clock, {{"ms", CLOCKS}}},
    {"pause", true, do_pause, {{NULL, ANY}}},
    {"resume", true, do_resume, {{NULL, ANY}}},
    {"share_random", true, do_share_random, {{"other", SERVERS}}},
    {"crash_at",
     true,
     do_crash_at,
     {{"point", 0, SIM_STOP_POINTS - 1}, {"nth", ANY}}},
    {"hold_at", true, do_hold_at, {{"nth", ANY}}},
    {"release_held", true, do_release_held, {{NULL, ANY}}},
    {"set_service", true, do_set_service, {{"ms", 0, 10000}}},
    {"set_disk", true, do_set_disk, {{"ms", 0, 10000}}},
    {"set_snapshots",
     true,
     do_set_snapshots,
     {{"every", 1, INT64_MAX}, {"lag", ANY}}},
    {"watch_saves", false, do_watch_saves, {{NULL, ANY}}},
    {"branch", false, do_branch, {{"sleep", ANY}}},
    {"set_delay",
     true,
     do_set_delay,
     {{"to", SERVERS},
      {"kind", 0, FLOW_HEAVY_TAIL},
      {"least_ns", DELAYS},
      {"most_ns", DELAYS}}},
    {"set_slow",
     true,
     do_set_slow,
     {{"kind", 0, FLOW_HEAVY_TAIL}, {"least_ns", DELAYS}, {"most_ns", DELAYS}}},
    {"set_capacity",
     true,
     do_set_capacity,
     {{"to", SERVERS}, {"bytes_per_s", ANY}}},
    {"set_late",
     false,
     do_set_late,
     {{"requests", SHARES}, {"replies", SHARES}, {"copies", SHARES}}},
    {"control_flows", false, do_control_flows, {{NULL, ANY}}},
    {"set_flow",
     true,
     do_set_flow,
     {{"to", SERVERS},
      {"kinds", FLOW_REQUESTS, FLOW_BOTH},
      {"fate", FLOW_PASS, FLOW_DUPLICATE}}},
    {"link",
     true,
     do_link,
     {{"to", SERVERS},
      {"kinds", FLOW_REQUESTS, FLOW_BOTH},
      {"fate", FLOW_PASS, FLOW_HOLD}}},
    {"lose_message",
     true,
     do_lose_message,
     {{"to", SERVERS},
      {"kinds", FLOW_REQUESTS, FLOW_BOTH},
      {"earliest_ns", ANY},
      {"latest_ns", ANY}}},
    {"release", false, do_release, {{"message", ANY}}},
    {"deliver", false, do_deliver, {{"message", ANY}}},
    {"discard", false, do_discard, {{"message", ANY}}},
    {"client_new",
     false,
     do_client_new,
     {{"client", NUMBERS}, {"servers", ANY}, {"draws", ANY}}},
    {"client_new_as",
     false,
     do_client_new_as,
     {{"client", NUMBERS},
      {"servers", ANY},
      {"draws", ANY},
      {"role", 1, 1 << ROLES_MAX},
      {"group", SERVERS}}},
    {"client_connect",
     false,
     do_client_connect,
     {{"client", NUMBERS}, {"servers", ANY}}},
    {"client_free", false, do_client_free, {{"client", NUMBERS}}},
    {"change", false, do_change, {{NULL, ANY}}},
    {"configuration",
     false,
     do_configuration,
     {{"number", NUMBERS}, {"owners", ANY}}},
    /* Calls of code under test. */
    {"raft_start", true, do_start_command, {{NULL, ANY}}},
    {"raft_get_state", true, do_get_state, {{NULL, ANY}}},
    {"raft_snapshot", true, do_snapshot, {{NULL, ANY}}},
    {"raft_transfer", true, do_transfer, {{NULL, ANY}}},
    {"raft_read", true, do_read, {{NULL, ANY}}},
    {"rsm_submit", true, do_rsm_submit, {{NULL, ANY}}},
    {"ctrler_join", false, do_ctrler_join, {{NULL, ANY}}},
    {"ctrler_leave", false, do_ctrler_leave, {{NULL, ANY}}},
    {"ctrler_move", false, do_ctrler_move, {{NULL, ANY}}},
    {"ctrler_query", false, do_ctrler_query, {{NULL, ANY}}},
    {"versioned_get", false, do_versioned_get, {{NULL, ANY}}},
    {"versioned_put", false, do_versioned_put, {{NULL, ANY}}},
    {"kvlock_acquire", false, do_kvlock_acquire, {{NULL, ANY}}},
    {"kvlock_release", false, do_kvlock_release, {{NULL, ANY}}},
    {"shardkv1_init", false, do_shardkv1_init, {{NULL, ANY}}},
    {"shardkv1_change", false, do_shardkv1_change, {{NULL, ANY}}},
    {"shardkv1_recover", false, do_shardkv1_recover, {{NULL, ANY}}},
    {"shardkv1_query", false, do_shardkv1_query, {{NULL, ANY}}},
    {"clerk_get", false, do_clerk_get, {{NULL, ANY}}},
    {"clerk_put", false, do_clerk_put, {{NULL, ANY}}},
    {"clerk_append", false, do_clerk_append, {{NULL, ANY}}},
};
enum { KINDS = sizeof(kinds) / sizeof(kinds[0]) };

static const struct call_kind *find_kind(const char *name)
{
    for (size_t i = 0; i < KINDS; i++) {
        if (strcmp(kinds[i].name, name) == 0) {
            return &kinds[i];
        }
    }
    return NULL;
}

/* Take the arguments, which must be those of the kind. */
static bool take_args(struct call *call, const struct step_arg *args,
                      int servers)
{
    size_t i = 0;
    for (; i < CALL_ARGS && call->kind->args[i].name; i++) {
        int64_t least = call->kind->args[i].least;
        int64_t most = call->kind->args[i].most;
        if (!args[i].name || strcmp(args[i].name, call->kind->args[i].name) ||
            args[i].value < least ||
            args[i].value > (most < 0 ? servers - 1 : most)) {
            return false;
        }
        call->args[i] = args[i].value;
    }
    return args[i].name == NULL;
}

/* With a zero byte behind them, so that they can be a text. */
static struct bytes copy(struct bytes from)
{
    struct bytes to = {lab_xcalloc(1, from.size + 1), from.size};
    if (from.size > 0) {
        memcpy(to.data, from.data, from.size);
    }
    return to;
}

bool call_of_event(const struct event *event, int servers, struct call *call,
                   char *error, size_t size)
{
    bool is_call = event->kind == EVENT_CALL;
    const char *name = is_call ? event->call.function : event->step.name;
    *call = (struct call){.server = event->server, .at = event->at};
    if (!is_call && event->kind != EVENT_STEP && event->kind != EVENT_THREAD) {
        return true;
    }
    call->kind = find_kind(name);
    if (is_call && !call->kind) {
        return true; /* raft_make(), ...: part of a step */
    }
    if (!call->kind) {
        snprintf(error, size, "has a step '%.40s', which cannot be repeated",
                 name);
        return false;
    }
    if ((call->kind->on_server &&
         (event->server < 0 || event->server >= servers)) ||
        (!is_call && !take_args(call, event->step.args, servers))) {
        snprintf(error, size, "has a step '%s' that its cluster does not allow",
                 call->kind->name);
        return false;
    }
    if (is_call) {
        call->args[0] = event->call.client;
        call->args[1] = (int64_t)event->call.index;
        call->key = copy(event->call.key);
        call->value = copy(event->call.value);
    }
    return true;
}

void call_make(struct cluster *c, struct call_state *state,
               const struct call *call)
{
    call->kind->make(&(struct making){c, state, call->server, call->args,
                                      call->key, call->value});
}

void call_end(struct cluster *c, struct call_state *state)
{
    /* The threads of a scenario or a directed test are clerks, which may never
     * get an answer. */
    const struct lab_test *test = c->lab->test;
    bool directed = test->scenario || (test->exact && c->lab->flows);
    /* A body that was given up leaves its threads, and no server for them to
     * call (tester/cluster/harness/stalled_body.h). */
    bool any_runs = false;
    for (int i = 0; i < server_count(c); i++) {
        any_runs |= is_running(c, i);
    }
    size_t awaited = directed || !any_runs ? 0 : state->helper_count;
    for (size_t i = 0; i < awaited; i++) {
        do_join(
            &(struct making){c, state, -1, (int64_t[]){(int64_t)i}, {0}, {0}});
    }
    crash_ending(c, state);
}

const char *call_name(const struct call *call)
{
    return call->kind->name;
}

void call_release(struct call *call)
{
    bytes_free(&call->key);
    bytes_free(&call->value);
}
