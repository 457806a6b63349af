/* kv.c - a key/value server above each Raft, its clerks and their history.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <utlist.h>

#include "kvraft/kvraft.h"
#include "lincheck/explain.h"

struct raftlab_clerk {
    struct raftlab_clerk *next;
    struct raftlab_cluster *cluster;
    uint32_t number; /* from 0 */
    struct labrpc_end *ends[RAFTLAB_PEERS_MAX];
    struct clerk *clerk;

    /* The call that it serves. */
    bool is_busy;
    enum lin_function function;
    struct bytes key, value; /* borrowed */
    struct bytes got;        /* by the last get */
};

struct clerks {
    struct sim_node *node; /* of all clerks */
    struct raftlab_clerk *list;
    uint32_t count;
    struct lin_history *history;
    int64_t stamp; /* the time of the last call or return */
};

/* ---- Clerks -------------------------------------------------------------*/

static void require_service(const struct raftlab_cluster *cluster,
                            const char *function)
{
    raftlab_inner_enter(cluster, function);
    if (!cluster->service) {
        sim_fail(
            SIM_MISUSE,
            "%s() needs key/value servers; begin the run with raftlab_run_kv()",
            function);
    }
}

static struct clerks *clerks_of(struct raftlab_cluster *cluster)
{
    if (!cluster->clerks) {
        cluster->clerks = lab_xcalloc(1, sizeof(struct clerks));
        cluster->clerks->history = lin_history_new(&lin_kv);
        cluster->clerks->node = sim_node_new("clerks", RAFTLAB_CLERKS);
        sim_node_boot(cluster->clerks->node);
    }
    return cluster->clerks;
}

/* Each clerk begins at another server. */
static void connect_clerk(struct raftlab_clerk *clerk)
{
    struct raftlab_cluster *cluster = clerk->cluster;
    int count = cluster->options.peers;
    for (int i = 0; i < count; i++) {
        int to = (i + (int)(clerk->number % (uint32_t)count)) % count;
        char name[LAB_PEER_NAME_BYTES];
        snprintf(name, sizeof(name), "c%" PRIu32 "-%d", clerk->number, to);

        clerk->ends[i] = labrpc_end_new(cluster->net, name);
        labrpc_assign_end(cluster->net, name, RAFTLAB_CLERKS, to);
        labrpc_connect(cluster->net, name, cluster->peers[to].wired.name);
        labrpc_enable(cluster->net, name, true);
    }
}

static void run_clerk_make(void *argument)
{
    struct raftlab_clerk *clerk = argument;
    clerk->clerk = clerk_make(&(struct clerk_config){
        .count = clerk->cluster->options.peers,
        .servers = clerk->ends,
        .id = (uint64_t)clerk->number + 1,
    });
}

struct raftlab_clerk *raftlab_clerk_new(struct raftlab_cluster *cluster)
{
    require_service(cluster, __func__);
    struct clerks *clerks = clerks_of(cluster);
    struct raftlab_clerk *clerk = lab_xcalloc(1, sizeof(*clerk));
    clerk->cluster = cluster;
    clerk->number = clerks->count++;
    LL_PREPEND(clerks->list, clerk);

    connect_clerk(clerk);
    sim_node_call(clerks->node, "clerk_make", run_clerk_make, clerk);
    return clerk;
}

/* Two events in one nanosecond must keep their order. */
static int64_t next_stamp(struct clerks *clerks)
{
    int64_t now = (int64_t)sim_now();
    clerks->stamp = now > clerks->stamp ? now : clerks->stamp + 1;
    return clerks->stamp;
}

static void run_operation(void *argument)
{
    struct raftlab_clerk *clerk = argument;
    if (clerk->function == LIN_WRITE) {
        clerk_put(clerk->clerk, clerk->key, clerk->value);
    } else if (clerk->function == LIN_APPEND) {
        clerk_append(clerk->clerk, clerk->key, clerk->value);
    } else {
        struct bytes got = clerk_get(clerk->clerk, clerk->key);
        clerk->value = raftlab_inner_copy(got);
        bytes_free(&got);
    }
}

static void operate(struct raftlab_clerk *clerk, enum lin_function function,
                    struct bytes key, struct bytes value, const char *name)
{
    sim_require_run(name);
    if (!clerk) {
        sim_fail(SIM_MISUSE, "%s() needs a clerk of raftlab_clerk_new()", name);
    }
    raftlab_inner_enter(clerk->cluster, name);
    raftlab_inner_check_bytes(key, name);
    raftlab_inner_check_bytes(value, name);
    if (clerk->is_busy) {
        sim_fail(SIM_MISUSE,
                 "%s(): clerk %" PRIu32 " is still serving another call; give "
                 "each thread a clerk of its own",
                 name, clerk->number);
    }

    struct clerks *clerks = clerk->cluster->clerks;
    bool reads = function == LIN_READ;
    size_t op = lin_call(clerks->history, &(struct lin_request){
                                              .at = next_stamp(clerks),
                                              .client = clerk->number,
                                              .function = function,
                                              .key = key,
                                              .value = reads ? NULL : &value,
                                          });

    clerk->is_busy = true;
    clerk->function = function;
    clerk->key = key;
    clerk->value = value;
    sim_node_call(clerks->node, name, run_operation, clerk);
    clerk->is_busy = false;

    /* Only now, because the key or the value may be what the last get returned.
     */
    if (reads) {
        bytes_free(&clerk->got);
        clerk->got = clerk->value;
    }
    lin_return(clerks->history, op,
               &(struct lin_response){.at = next_stamp(clerks),
                                      .value = reads ? &clerk->got : NULL});
}

struct bytes raftlab_get(struct raftlab_clerk *clerk, struct bytes key)
{
    operate(clerk, LIN_READ, key, (struct bytes){NULL, 0}, __func__);
    return clerk->got;
}

void raftlab_put(struct raftlab_clerk *clerk, struct bytes key,
                 struct bytes value)
{
    operate(clerk, LIN_WRITE, key, value, __func__);
}

void raftlab_append(struct raftlab_clerk *clerk, struct bytes key,
                    struct bytes value)
{
    operate(clerk, LIN_APPEND, key, value, __func__);
}

/* ---- The history --------------------------------------------------------*/

static void describe_violation(const struct lin_history *history,
                               const struct lin_result *result, char *text,
                               size_t bytes)
{
    const struct lin_key_result *key = result->keys;
    while (key->verdict != LIN_NOT_LINEARIZABLE) {
        key++;
    }

    char name[80], operation[128], state[128];
    int64_t called = 0, returned = 0;
    lin_op_key_text(history, key->blocked, name, sizeof(name));
    lin_op_text(history, key->blocked, operation, sizeof(operation));
    lin_op_times(history, key->blocked, &called, &returned);
    lin_state_text(history, key, state, sizeof(state));
    snprintf(text, bytes,
             "key %s: %s fits no order of the operations\nit was called at "
             "%.6f s and returned at %.6f s; the operations before it leave %s",
             name, operation, (double)called / SIM_SECOND,
             (double)returned / SIM_SECOND,
             key->prefix_count > 0 ? state : "another value");
}

void raftlab_check_history(struct raftlab_cluster *cluster)
{
    require_service(cluster, __func__);
    if (!cluster->clerks) {
        return;
    }

    struct lin_result result;
    char violation[512] = "";
    lin_check(cluster->clerks->history, &lin_default_options, &result);
    enum lin_verdict verdict = result.verdict;
    if (verdict == LIN_NOT_LINEARIZABLE) {
        describe_violation(cluster->clerks->history, &result, violation,
                           sizeof(violation));
    }
    lin_result_release(&result);

    if (verdict == LIN_NOT_LINEARIZABLE) {
        sim_fail_rule(SIM_FAILED, "linearizability", "%s", violation);
    }
    if (verdict == LIN_UNKNOWN) {
        cluster->is_undecided = true;
        sim_fail_rule(SIM_FAILED, "undecided",
                      "the search gave up, so the history may or may not be "
                      "linearizable; let fewer clerks share a key");
    }
}

/* ---- The service --------------------------------------------------------*/

static void make_server(struct life *life, const struct raft_config *config)
{
    int64_t limit = life->peer->cluster->options.max_raft_state;
    life->server =
        kv_make(&(struct kv_config){*config, limit > 0 ? limit : -1});
    life->raft = lab_peer_raft(config->me);
    if (life->server && !life->raft) {
        sim_fail(SIM_MISUSE,
                 "kv_make() has not called a raft_make() in another file; keep "
                 "the Raft in a file of its own, and compile without -flto");
    }
}

static void kill_server(struct life *life)
{
    kv_kill(life->server);
}

static void run_clerks_free(void *argument)
{
    const struct clerks *clerks = argument;
    for (struct raftlab_clerk *clerk = clerks->list; clerk;
         clerk = clerk->next) {
        clerk_free(clerk->clerk);
    }
}

static void check_and_free_clerks(struct raftlab_cluster *cluster)
{
    raftlab_check_history(cluster);
    if (cluster->clerks) {
        sim_node_call(cluster->clerks->node, "clerk_free", run_clerks_free,
                      cluster->clerks);
    }
}

/* With the servers gone, the calls that a clerk has left behind fail soon. */
static void end_clerks(struct raftlab_cluster *cluster)
{
    static const sim_ns patience = SIM_SECOND, poll_period = 10 * SIM_MS;
    if (!cluster->clerks) {
        return;
    }

    sim_extend_limit(2 * patience);
    sim_ns limit = sim_now() + patience;
    while (sim_node_threads(cluster->clerks->node) > 0 && sim_now() < limit) {
        sim_sleep(poll_period);
    }
    sim_node_crash(cluster->clerks->node);
}

static void release(struct raftlab_cluster *cluster)
{
    struct clerks *clerks = cluster->clerks;
    if (!clerks) {
        return;
    }

    while (clerks->list) {
        struct raftlab_clerk *clerk = clerks->list;
        LL_DELETE(clerks->list, clerk);
        bytes_free(&clerk->got);
        free(clerk);
    }
    lin_history_free(clerks->history);
    sim_node_free(clerks->node);
    free(clerks);
}

struct raftlab_result raftlab_run_kv(const struct raftlab_options *options,
                                     raftlab_body body, void *argument)
{
    static const struct service service = {
        .rpc_name = "KV",
        .maker = "kv_make",
        .killer = "kv_kill",
        .methods = kv_rpcs,
        .make = make_server,
        .kill = kill_server,
        .after_body = check_and_free_clerks,
        .after_peers = end_clerks,
        .release = release,
    };
    return raftlab_inner_run(options, &service, body, argument);
}
