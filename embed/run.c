/* run.c - a run of a cluster, from its options to its result.
 * Layer: embed. See cluster.h. */
#include "embed/state.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utlist.h>

#include "raftapi/service.h"
#include "tester/cluster/oracle/oracle.h"

#define DEFAULT_TIME_LIMIT (120 * SIM_SECOND)

/* Observers have no argument. Being static also makes a pointer to the cluster
 * safe to examine after its run. */
static struct raftlab_cluster current;

/* ---- Checks of calls ----------------------------------------------------*/

void raftlab_inner_enter(const struct raftlab_cluster *cluster,
                         const char *function)
{
    sim_require_run(function);
    if (cluster != &current || !current.net) {
        sim_fail(SIM_MISUSE,
                 "%s() needs the cluster that the body has received", function);
    }
    if (sim_server() >= 0) {
        sim_fail(SIM_MISUSE,
                 "%s() was called by the code of a peer or a clerk; only the "
                 "body and its threads may call it",
                 function);
    }
}

struct peer *raftlab_inner_peer(struct raftlab_cluster *cluster, int index,
                                const char *function)
{
    raftlab_inner_enter(cluster, function);
    if (index < 0 || index >= cluster->options.peers) {
        sim_fail(SIM_MISUSE, "%s(): there is no peer %d; the peers are 0 to %d",
                 function, index, cluster->options.peers - 1);
    }
    return &cluster->peers[index];
}

void raftlab_inner_check_bytes(struct bytes bytes, const char *function)
{
    if (bytes.size > 0 && !bytes.data) {
        sim_fail(SIM_MISUSE, "%s() got %zu bytes at a null pointer", function,
                 bytes.size);
    }
}

/* Any longer wait ends at the time limit too, and its end could overflow. */
static sim_ns within_limit(sim_ns duration)
{
    sim_ns most = current.options.time_limit + SIM_SECOND;
    return duration < most ? duration : most;
}

sim_ns raftlab_inner_deadline(sim_ns timeout)
{
    return sim_now() + within_limit(timeout);
}

struct bytes raftlab_inner_copy(struct bytes bytes)
{
    struct bytes copy = {sim_framework_alloc(bytes.size + 1), bytes.size};
    if (bytes.size > 0) {
        memcpy(copy.data, bytes.data, bytes.size);
    }
    copy.data[bytes.size] = '\0';
    return copy;
}

/* ---- Your threads -------------------------------------------------------*/

void raftlab_fail(const char *format, ...)
{
    char sentence[1024];
    va_list arguments;
    sim_require_run(__func__);
    va_start(arguments, format);
    vsnprintf(sentence, sizeof(sentence), format, arguments);
    va_end(arguments);
    sim_fail(SIM_FAILED, "%s", sentence);
}

void raftlab_sleep(struct raftlab_cluster *cluster, sim_ns duration)
{
    raftlab_inner_enter(cluster, __func__);
    sim_sleep(within_limit(duration));
}

static void run_task(void *argument)
{
    const struct task *task = argument;
    task->body(&current, task->argument);

    sim_enter(&current.mutex);
    current.running_tasks--;
    sim_wake_all(&current.joiners);
    sim_leave(&current.mutex);
}

void raftlab_spawn(struct raftlab_cluster *cluster, raftlab_body thread,
                   void *argument)
{
    raftlab_inner_enter(cluster, __func__);
    if (!thread) {
        sim_fail(SIM_MISUSE, "%s() needs a function to run", __func__);
    }

    struct task *task = lab_xmalloc(sizeof(*task));
    *task = (struct task){.body = thread, .argument = argument};
    LL_PREPEND(cluster->tasks, task);
    cluster->running_tasks++;
    sim_spawn("spawned", run_task, task);
}

void raftlab_join_all(struct raftlab_cluster *cluster)
{
    raftlab_inner_enter(cluster, __func__);
    sim_enter(&cluster->mutex);
    while (cluster->running_tasks > 0) {
        sim_wait(&cluster->mutex, &cluster->joiners, SIM_FOREVER,
                 "the threads of raftlab_spawn()");
    }
    sim_leave(&cluster->mutex);
}

/* ---- What the oracle sees -----------------------------------------------*/

static void rule_broken(void *context, const char *rule, const char *sentence)
{
    (void)context;
    sim_fail_rule(SIM_FAILED, rule, "%s", sentence);
}

/* What a peer does while it is being killed is never saved or sent. */
static bool is_watched(int server)
{
    return server >= 0 && server < current.options.peers &&
           current.peers[server].state != PEER_STOPPING;
}

static void show_report(const struct lab_state_report *report)
{
    if (is_watched(report->server)) {
        oracle_saw_report(current.oracle, report);
    }
}

static void show_applied(enum apply_what what, int server,
                         const struct apply_msg *msg)
{
    if (what == APPLY_PUT || !is_watched(server)) {
        return;
    }
    if (msg->is_snapshot) {
        oracle_saw_snapshot(current.oracle, server, msg->index, msg->bytes);
    } else {
        oracle_saw_command(current.oracle, server, msg->index, msg->bytes);
    }
}

static void print_log(sim_ns now, int server, const char *topic,
                      const char *text)
{
    fprintf(stderr, "[%10.6f] peer %d, %s: %s\n", (double)now / SIM_SECOND,
            server, topic, text);
}

/* ---- The run ------------------------------------------------------------*/

static void run_body(void *argument)
{
    const struct task *body = argument;
    int count = current.options.peers;
    current.net = labrpc_new(current.options.seed);
    current.oracle = oracle_new(0, count, rule_broken, NULL);
    oracle_of_service(current.oracle);

    for (int i = 0; i < count; i++) {
        struct peer *peer = &current.peers[i];
        *peer = (struct peer){
            .cluster = &current, .index = i, .node = sim_node_new("peer", i)};
        lab_peer_init(&peer->wired, current.net, peer->node, count);
    }
    for (int i = 0; i < count; i++) {
        raftlab_restart(&current, i);
    }

    body->body(&current, body->argument);
    raftlab_join_all(&current);

    if (current.service) {
        current.service->after_body(&current);
    }
    raftlab_inner_kill_all(&current);
    if (current.service) {
        current.service->after_peers(&current);
    }
}

static void release_cluster(void)
{
    labrpc_forget_calls(current.net);
    if (current.service) {
        current.service->release(&current);
    }
    for (int i = 0; i < current.options.peers; i++) {
        raftlab_inner_release_peer(&current.peers[i]);
    }

    while (current.tasks) {
        struct task *task = current.tasks;
        LL_DELETE(current.tasks, task);
        free(task);
    }
    oracle_free(current.oracle);
    labrpc_free(current.net);
    current = (struct raftlab_cluster){.net = NULL};
}

static enum raftlab_outcome outcome_of(enum sim_end end)
{
    if (current.is_undecided || end == SIM_BUG || end == SIM_CPU_LIMIT) {
        return RAFTLAB_UNDECIDED;
    }
    return end == SIM_DONE     ? RAFTLAB_PASSED
           : end == SIM_MISUSE ? RAFTLAB_MISUSED
                               : RAFTLAB_FAILED;
}

static struct raftlab_result result_of(const struct sim_result *run)
{
    struct raftlab_result result = {
        .outcome = outcome_of(run->end),
        .hash = run->hash,
        .ended_at = run->now,
        .threads = run->threads,
    };
    const char *kind =
        run->rule[0] != '\0' ? run->rule : sim_end_text(run->end);
    uint64_t seed = current.options.seed;
    double seconds = (double)run->now / SIM_SECOND;

    if (run->end == SIM_DONE) {
        snprintf(result.text, sizeof(result.text),
                 "seed %" PRIu64 " passed after %.3f s", seed, seconds);
    } else {
        snprintf(result.rule, sizeof(result.rule), "%s", kind);
        snprintf(result.text, sizeof(result.text),
                 "seed %" PRIu64 ", at %.3f s: %s: %s", seed, seconds, kind,
                 run->what);
    }
    return result;
}

/* Why there can be no such run, or NULL. */
static const char *objection_to(const struct raftlab_options *options,
                                raftlab_body body)
{
    static const sim_ns year = SIM_SECOND * 3600 * 24 * 365;
    if (!options || !body) {
        return "a run needs options and a body";
    }
    if (sim_is_real()) {
        return "no run can follow one on real threads, because these cannot be "
               "stopped; fork() for each real run";
    }
    if (options->peers < 1 || options->peers > RAFTLAB_PEERS_MAX) {
        return "the option peers must be from 1 to 32";
    }
    if ((unsigned)options->policy >= SIM_SURW) {
        return "the option policy must be one of sim/sim.h, other than "
               "SIM_SURW";
    }
    return options->time_limit > year
               ? "the option time_limit must be at most a year"
               : NULL;
}

struct raftlab_result raftlab_inner_run(const struct raftlab_options *options,
                                        const struct service *service,
                                        raftlab_body body, void *argument)
{
    static struct sim_result run; /* too large for a stack */
    if (sim_active()) {
        sim_fail(SIM_MISUSE,
                 "a run was begun within another; they cannot nest");
    }
    const char *objection = objection_to(options, body);
    if (objection) {
        struct raftlab_result result = {
            .outcome = RAFTLAB_MISUSED, .rule = "misuse", .threads = ""};
        snprintf(result.text, sizeof(result.text), "misuse: %s", objection);
        return result;
    }

    current = (struct raftlab_cluster){.options = *options, .service = service};
    current.has_snapshots = service && options->max_raft_state > 0;
    if (options->time_limit == 0) {
        current.options.time_limit = DEFAULT_TIME_LIMIT;
    }
    lab_state_observe(show_report);
    apply_observe(show_applied);
    lab_log_select(options->log, print_log);

    struct sim_options settings = {
        .seed = options->seed,
        .policy = options->policy,
        .time_limit = current.options.time_limit,
        .real = options->real,
        .is_one_of_many = true,
    };
    sim_run(&settings, run_body,
            &(struct task){.body = body, .argument = argument}, &run);
    struct raftlab_result result = result_of(&run);

    /* The threads of a failed real run may still use all of this. */
    if (!options->real || run.end == SIM_DONE) {
        lab_state_observe(NULL);
        apply_observe(NULL);
        lab_log_select(NULL, NULL);
        if (current.net) {
            release_cluster();
        }
    }
    return result;
}

struct raftlab_result raftlab_run_raft(const struct raftlab_options *options,
                                       raftlab_body body, void *argument)
{
    return raftlab_inner_run(options, NULL, body, argument);
}
