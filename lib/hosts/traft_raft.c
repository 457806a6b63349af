/* traft_raft.c - traft as a Raft of the labs: the functions of raftapi.h.
 * Layer: hosts. docs/traft.md.
 *
 * The log is ordered. So it has no holes, no leader puts no-ops into it, and
 * the command in slot i is that with index i + 1. */
#include <inttypes.h>
#include <stdlib.h>

#include "hosts/traft_host.h"

RPCS(&rpc_Step);

struct raft {
    struct traft_host host; /* first: deliver() gets this */
    struct apply_channel *apply;
    int64_t taken; /* slots below were handed to the service, or are about to */
    pthread_cond_t apply_wanted;
};

void on_Step(struct raft *rf, const struct step_args *args,
             struct step_reply *reply)
{
    traft_receive(&rf->host, args, reply);
}

/* ---- Applying ------------------------------------------------------------*/

static bool deliver(struct traft_host *host, const struct tr_effects *effects)
{
    struct raft *rf = (struct raft *)host;
    struct tr_status is = tr_node_status(host->node);
    traft_report(host, rf, tb_first_hole(is.committed), is.log_end);
    if (effects->apply.count > 0 || effects->restore) {
        pthread_cond_signal(&rf->apply_wanted);
    }
    return false;
}

/* Wait until the service takes the message, without the lock: it may call this
 * server before it does. False: the channel is closed. */
static bool hand_over(struct raft *rf, struct apply_msg msg)
{
    pthread_mutex_unlock(&rf->host.crew.mu);
    bool taken = apply_put(rf->apply, msg);
    bytes_free(&msg.bytes);
    pthread_mutex_lock(&rf->host.crew.mu);
    return taken;
}

static bool apply_snapshot(struct raft *rf)
{
    const struct tr_snapshot *snapshot = rf->host.snapshot;
    rf->taken = tb_first_hole(&snapshot->applied);
    lab_log("apply", "snapshot up to %" PRId64, rf->taken);
    return hand_over(rf, (struct apply_msg){
                             .is_snapshot = true,
                             .index = (uint64_t)rf->taken,
                             .term = traft_term(&rf->host, snapshot->author),
                             .bytes = bytes_copy(snapshot->state),
                         });
}

static bool apply_next(struct raft *rf)
{
    const struct tr_record *r = tr_node_record(rf->host.node, rf->taken);
    LAB_ASSERT(r->command.kind == TR_TEXT);
    /* Counted before it is handed over: the service may make a snapshot that
     * includes it before this thread runs again. */
    rf->taken++;
    lab_log("apply", "entry %" PRId64, rf->taken);
    return hand_over(rf, (struct apply_msg){
                             .index = (uint64_t)rf->taken,
                             .term = traft_term(&rf->host, r->author),
                             .bytes = bytes_copy(r->command.text),
                         });
}

static void *apply_thread(void *argument)
{
    struct raft *rf = argument;
    bool open = true;
    pthread_mutex_lock(&rf->host.crew.mu);
    while (open && !rf->host.crew.ended) {
        struct tr_status is = tr_node_status(rf->host.node);
        if (rf->taken < is.log_offset) {
            open = apply_snapshot(rf);
        } else if (rf->taken < tb_first_hole(is.applied)) {
            open = apply_next(rf);
        } else {
            crew_wait(&rf->host.crew, &rf->apply_wanted, FOREVER_NS);
        }
    }
    crew_quit(&rf->host.crew);
    return NULL;
}

/* ---- Making and killing --------------------------------------------------*/

struct raft *raft_make(const struct raft_config *config)
{
    struct raft *rf = lab_xcalloc(1, sizeof *rf);
    struct tr_config node = {
        .ordered = true,
        .part = 64 << 10,
    };
    rf->apply = config->apply;
    rf->host.deliver = deliver;
    crew_cond_init(&rf->apply_wanted);
    traft_start(&rf->host, config, node);
    /* The service loads the saved snapshot by itself. */
    rf->taken = tr_node_status(rf->host.node).log_offset;
    crew_start(&rf->host.crew, apply_thread, rf);
    pthread_mutex_unlock(&rf->host.crew.mu);
    return rf;
}

void raft_kill(struct raft *rf)
{
    pthread_mutex_lock(&rf->host.crew.mu);
    rf->host.crew.ended = true;
    pthread_cond_broadcast(&rf->apply_wanted);
    traft_stop(&rf->host);
    pthread_cond_destroy(&rf->apply_wanted);
    free(rf);
}

/* ---- Called by the service -----------------------------------------------*/

struct raft_start raft_start(struct raft *rf, struct bytes command)
{
    struct traft_host *host = &rf->host;
    struct tr_request request = {.command = {.kind = TR_TEXT, .text = command}};
    crew_enter(&host->crew);
    bool leads = !host->crew.ended &&
                 tr_node_propose(host->node, traft_now(), &request, 0) == TR_OK;
    struct tr_status is = tr_node_status(host->node);
    struct raft_start start = {
        .is_leader = leads,
        .index = leads ? (uint64_t)is.log_end : 0,
        .term = traft_term(host, is.voted_for),
    };
    traft_drive(host, -1, NULL);
    crew_leave(&host->crew);
    return start;
}

struct raft_state raft_get_state(struct raft *rf)
{
    return traft_state(&rf->host);
}

void raft_snapshot(struct raft *rf, uint64_t index, struct bytes snapshot)
{
    struct traft_host *host = &rf->host;
    int64_t end = (int64_t)index;
    crew_enter(&host->crew);
    LAB_ASSERT(end <= rf->taken);
    /* Else a newer one was installed meanwhile. */
    if (end > tr_node_status(host->node).log_offset) {
        tr_node_compact_below(host->node, end, bytes_copy(snapshot), 0);
        traft_drive(host, -1, NULL);
    }
    crew_leave(&host->crew);
}
