/* node.c - a node's life, its status, its clock.
 * Layer: traft. docs/traft.md. */
#include <stdlib.h>

#include "base/random.h"
#include "traft/core.h"

const char *tr_error_text(enum tr_error error)
{
    static const char *const texts[] = {
#define TR_ERROR_TEXT(name, text) text,
        TR_ERRORS(TR_ERROR_TEXT)
#undef TR_ERROR_TEXT
    };
    size_t i = (size_t)error;
    return i < sizeof texts / sizeof texts[0] ? texts[i] : "unknown error";
}

/* ---- Life ----------------------------------------------------------------*/

static struct tr_config with_defaults(const struct tr_config *config)
{
    struct tr_config c = *config;
    c.lease = c.lease ? c.lease : 1000 * TR_MS;
    c.heartbeat = c.heartbeat ? c.heartbeat : 200 * TR_MS;
    c.resend = c.resend ? c.resend : 200 * TR_MS;
    c.part = c.part ? c.part : 1 << 20;
    c.batch = c.batch && c.batch < TR_BATCH_MAX ? c.batch : TR_BATCH_MAX;
    c.part = c.part < c.batch ? c.part : c.batch;
    return c;
}

static void load(struct tr_node *node, const struct tr_saved *saved)
{
    struct log *log = &node->log;
    if (tr_ballot_compare(saved->voted_for, node->voted_for) > 0 &&
        RULE(REMEMBER)) {
        node->voted_for = saved->voted_for;
    }
    node->committer = saved->committer;
    log->offset = saved->log_offset;
    log->committed = tb_copy(&saved->committed);
    if (saved->snapshot) {
        node->snapshot = tr_snapshot_share(saved->snapshot);
        node->restore = tr_snapshot_share(saved->snapshot);
        log->applied = tb_copy(&saved->snapshot->applied);
    }
    log_recount(log);
    for (size_t i = 0; i < saved->records.count; i++) {
        if (saved->records.at[i]) {
            log_put(log, saved->records.at[i]);
        }
    }
    tr_records_release(&log->written);
    /* It may have promised, before the crash, to follow a leader who answers
     * reads on the strength of that. */
    node->abstain = node->now + (RULE(ABSTAIN) ? node->config.lease : 0);
}

struct tr_node *tr_node_new(const struct tr_config *config,
                            const struct tr_saved *saved, int64_t now)
{
    struct tr_node *node = lab_xcalloc(1, sizeof *node);
    node->config = with_defaults(config);
    node->first_cluster = tr_cluster_copy(config->cluster);
    node->config.cluster = &node->first_cluster;
    node->now = now;
    node->voted_for.id = config->id;
    node->log.ordered = config->ordered;
    if (saved) {
        load(node, saved);
    }
    core_use_config(node);
    int64_t from = node->abstain > now ? node->abstain : now;
    node->campaign_at = from + core_draw(node, node->config.heartbeat);
    return node;
}

void tr_node_free(struct tr_node *node)
{
    if (!node) {
        return;
    }
    core_forget_peers(node);
    core_forget_transfers(node);
    tr_records_release(&node->offered);
    log_release(&node->log);
    tr_snapshot_drop(node->snapshot);
    tr_snapshot_drop(node->restore);
    tr_messages_release(&node->messages);
    tr_cluster_release(&node->first_cluster);
    free(node->reads);
    free(node->answers.at);
    free(node);
}

/* ---- Time ----------------------------------------------------------------*/

int64_t core_stamp(struct tr_node *node)
{
    node->stamp = node->now > node->stamp ? node->now : node->stamp + 1;
    return node->stamp;
}

int64_t core_draw(struct tr_node *node, int64_t bound)
{
    uint64_t key = random_key(node->config.seed, (uint64_t)node->config.id);
    return (int64_t)random_below(random_at(key, node->draws++),
                                 (uint64_t)bound);
}

void core_set_time(struct tr_node *node, int64_t now)
{
    node->now = now > node->now ? now : node->now;
}

int64_t tr_node_deadline(const struct tr_node *node)
{
    if (node->role != TR_LEADER) {
        return node->campaign_at;
    }
    int64_t at = node->expires;
    at = node->beat_at < at ? node->beat_at : at;
    return node->resend_at < at ? node->resend_at : at;
}

void tr_node_tick(struct tr_node *node, int64_t now)
{
    core_set_time(node, now);
    if (node->role == TR_LEADER) {
        core_renew_lease(node);
        if (node->now < node->expires) {
            return; /* what is due is sent with the effects */
        }
        /* No quorum follows any more: see who does, under a new ballot. */
        core_step_down(node);
        node->campaign_at = node->now;
    }
    if (node->now >= node->campaign_at) {
        core_campaign(node);
    }
}

/* ---- Promises ------------------------------------------------------------*/

void core_step_down(struct tr_node *node)
{
    if (node->role == TR_LEADER) {
        core_drop_reads(node);
        node->established = false;
        node->expires = node->now;
    }
    node->role = TR_FOLLOWER;
}

void core_retry(struct tr_node *node)
{
    int64_t at =
        node->now + 5 * TR_MS + core_draw(node, node->config.heartbeat);
    node->campaign_at = at < node->campaign_at ? at : node->campaign_at;
}

void core_promise(struct tr_node *node, struct tr_ballot ballot)
{
    if (!tr_ballot_equal(ballot, node->voted_for)) {
        LAB_ASSERT(tr_ballot_compare(ballot, node->voted_for) > 0 ||
                   !RULE(PROMISE));
        tr_records_release(&node->offered);
        node->voted_for = ballot;
        node->dirty = true;
    }
    core_step_down(node);
    node->expires = node->now + node->config.lease;
    node->campaign_at = node->expires + core_draw(node, node->config.heartbeat);
}

/* ---- Status --------------------------------------------------------------*/

struct tr_status tr_node_status(const struct tr_node *node)
{
    const struct log *log = &node->log;
    return (struct tr_status){
        .role = node->role,
        .voted_for = node->voted_for,
        .committer = node->committer,
        .expires = node->expires,
        .established = node->established,
        .log_offset = log->offset,
        .log_end = tb_end(&log->accepted),
        .accepted = &log->accepted,
        .committed = &log->committed,
        .applied = &log->applied,
        .cluster = node->cluster,
        .config_slot = node->config_slot,
    };
}

struct tr_record *tr_node_record(const struct tr_node *node, int64_t slot)
{
    const struct slot *at = log_slot(&node->log, slot);
    return at ? at->record : NULL;
}
