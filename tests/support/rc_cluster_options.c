/* rc_cluster_options.c - randomized clusters: the options of their nodes.
 * Layer: tests. A node draws them anew at each start, except those that
 * config.h requires to be the same everywhere. */
#include "tests/support/rc_cluster_state.h"

static uint64_t draw_for_core(void *cluster, uint64_t bound)
{
    return cluster_below(cluster, bound);
}

static uint64_t group_of(void *cluster, uint64_t id)
{
    return id % ((struct cluster *)cluster)->groups;
}

static bool wants_all(void *, enum rc_log_level)
{
    return true;
}

static void check_line(void *, enum rc_log_level level, const char *text)
{
    LAB_ASSERT(level < RC_LOG_FATAL && text[0] != '\0');
}

static void check_event(void *, const struct rc_trace_record *record)
{
    LAB_ASSERT(record->hard_state.commit <= record->last_index);
}

/* Both ends of the range, sizes near those of entries, and any magnitude. */
static uint64_t draw_limit(struct cluster *cluster)
{
    switch (cluster_below(cluster, 5)) {
    case 0:
        return cluster_below(cluster, 3);
    case 1:
        return RC_NO_LIMIT;
    case 2:
        return UINT64_C(1) << cluster_below(cluster, 64);
    default:
        return cluster_below(cluster, 100);
    }
}

static void draw_limits(struct cluster *cluster, struct rc_config *config)
{
    config->max_size_per_msg = draw_limit(cluster);
    config->max_committed_size_per_ready = draw_limit(cluster);
    config->max_uncommitted_entries_size = draw_limit(cluster);
    config->max_inflight_msgs = draw_limit(cluster);
    config->max_inflight_msgs += config->max_inflight_msgs == 0;
    config->max_inflight_bytes = draw_limit(cluster);
    if (config->max_inflight_bytes < config->max_size_per_msg) {
        config->max_inflight_bytes =
            cluster_chance(cluster, 50) ? config->max_size_per_msg : 0;
    }
}

/* The options on which progress depends. */
static void draw_elections(struct cluster *cluster, struct rc_config *config)
{
    bool all = cluster->options == OPTIONS_RECOMMENDED;
    bool any = cluster->options == OPTIONS_ANY;
    uint64_t ticks =
        any ? 2 + cluster_below(cluster, 20) : 8 + cluster_below(cluster, 5);
    if (any && cluster_chance(cluster, 5)) {
        ticks = UINT64_C(2) << cluster_below(cluster, 30);
    }
    if (cluster->leases && config != &cluster->shared) {
        ticks = (uint64_t)cluster->shared.election_tick;
    }

    config->election_tick = (int)ticks;
    config->heartbeat_tick =
        1 + (int)cluster_below(cluster, any ? ticks - 1 : 3);
    config->check_quorum =
        all || cluster->leases || cluster_chance(cluster, 30);
    config->pre_vote = all || cluster_chance(cluster, 50);
    config->step_down_on_removal = all || cluster_chance(cluster, 50);
    config->commit_in_votes = !any || cluster_chance(cluster, 50);
}

void cluster_draw_shared(struct cluster *cluster)
{
    struct rc_config *shared = &cluster->shared;
    cluster->options = (enum options)cluster_below(cluster, OPTIONS_COUNT);
    cluster->leases = cluster_chance(cluster, 30);
    cluster->priorities = cluster_chance(cluster, 30);
    cluster->rejects = cluster_chance(cluster, 20);
    cluster->groups = 1 + cluster_below(cluster, 4);

    draw_elections(cluster, shared);
    shared->read_only_option =
        cluster->leases ? RC_READ_ONLY_LEASE_BASED : RC_READ_ONLY_SAFE;
    shared->member_epochs = cluster_chance(cluster, 50);
    shared->report_refused_changes = cluster_chance(cluster, 50);
    shared->disable_conf_change_validation = cluster_chance(cluster, 20);
    if (cluster_chance(cluster, 25)) {
        shared->commit_group = group_of;
        shared->commit_group_self = cluster;
    }
}

struct rc_config cluster_draw_config(struct cluster *cluster)
{
    static const struct rc_logger logger = {NULL, wants_all, check_line};
    static const struct rc_tracer tracer = {NULL, check_event};
    struct rc_config config = cluster->shared;

    if (cluster->options == OPTIONS_ANY) {
        draw_elections(cluster, &config);
    }
    draw_limits(cluster, &config);
    config.async_storage_writes = cluster_chance(cluster, 30);
    config.disable_proposal_forwarding = cluster_chance(cluster, 20);
    config.keep_going_after_loss = cluster_chance(cluster, 50);
    config.priority = cluster->priorities ? draw_limit(cluster) : 0;
    config.logger = cluster_chance(cluster, 5) ? &logger : NULL;
    config.tracer = cluster_chance(cluster, 10) ? &tracer : NULL;
    config.seed = cluster_below(cluster, UINT64_MAX);
    if (cluster_chance(cluster, 50)) {
        config.random = draw_for_core;
        config.random_self = cluster;
    }
    return config;
}

void cluster_follow_recommendation(struct cluster *cluster)
{
    cluster->options = OPTIONS_RECOMMENDED;
    draw_elections(cluster, &cluster->shared);
    for (uint64_t i = 0; i < cluster->count; i++) {
        cluster_restart(cluster, &cluster->members[i]);
    }
}
