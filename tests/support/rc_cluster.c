/* rc_cluster.c - randomized clusters: events and faults.
 * Layer: tests. */
#include "tests/support/rc_cluster.h"

#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "raftcore/rawnode_state.h"
#include "raftcore/wire.h"
#include "tests/support/rc_cluster_state.h"

/* ---- Chance --------------------------------------------------------------*/

uint64_t cluster_below(struct cluster *cluster, uint64_t bound)
{
    return random_below(random_at(cluster->key, cluster->draws++), bound);
}

bool cluster_chance(struct cluster *cluster, uint64_t percent)
{
    return cluster_below(cluster, 100) < percent;
}

/* ---- Beginning -----------------------------------------------------------*/

/* first: the members at the start; NULL: a node that is bootstrapped, or that
 * joins and waits to be added. */
static void member_add(struct cluster *cluster, struct rc_snapshot *first)
{
    struct member *member = &cluster->members[cluster->count++];
    member->id = cluster->count;
    member->ms = rc_memory_storage_new();
    if (first) {
        (void)rc_memory_storage_apply_snapshot(member->ms, first);
    }
    cluster_start(cluster, member);
}

static void cluster_begin(struct cluster *cluster, uint64_t seed)
{
    *cluster = (struct cluster){.key = random_key_text(seed, "rct_world")};
    cluster_draw_shared(cluster);
    cluster->loss = cluster_below(cluster, 3) * 10;
    struct rc_snapshot *first = rc_snapshot_new();
    uint64_t voters = 1 + cluster_below(cluster, 5);
    /* No log has the entries before, so a node that joins needs a snapshot:
     * only that has the first members. */
    first->index = first->term = 1;
    for (uint64_t id = 1; id <= voters; id++) {
        rc_ids_append(&first->conf_state.voters, id);
    }
    cluster->founders = cluster_chance(cluster, 40) ? voters : 0;
    for (uint64_t i = 0; i < voters; i++) {
        member_add(cluster, cluster->founders > 0 ? NULL : first);
    }
    rc_snapshot_drop(first);
}

static void cluster_end(struct cluster *cluster)
{
    for (uint64_t i = 0; i < cluster->count; i++) {
        struct member *member = &cluster->members[i];
        cluster_stop(member);
        rc_snapshot_drop(member->durable);
        rc_messages_release(&member->append_work);
        rc_messages_release(&member->apply_work);
        rc_messages_release(&member->own);
        rc_ready_release(&member->ready);
        rc_memory_storage_free(member->ms);
    }
    rc_messages_release(&cluster->in_flight);
    free(cluster->committed);
    free(cluster->leaders);
}

/* ---- The network ---------------------------------------------------------*/

static bool is_cut(const struct cluster *cluster, uint64_t a, uint64_t b)
{
    return (cluster->side >> a & 1) != (cluster->side >> b & 1);
}

/* Some messages travel as bytes. No node may refuse what another has sent. */
static void step(struct cluster *cluster, const struct rc_message *m)
{
    struct rc_message copy;
    if (cluster_chance(cluster, 25)) {
        struct rc_bytes bytes = rc_wire_encode_message(m);
        enum rc_error decoded = rc_wire_decode_message(bytes, &copy);
        LAB_ASSERT(decoded == RC_OK);
        rc_bytes_free(&bytes);
    } else {
        copy = rc_message_share(m);
    }

    struct rc_rawnode *node = cluster->members[m->to - 1].node;
    enum rc_error error = rc_rawnode_step(node, &copy);
    if (error == RC_MALFORMED || error == RC_LOG_LOST) {
        cluster_broken(cluster, rc_rawnode_why(node));
    }
    rc_message_release(&copy);
}

void cluster_arrive(struct cluster *cluster, const struct rc_message *m)
{
    if (m->to >= 1 && m->to <= cluster->count &&
        !is_cut(cluster, m->from, m->to)) {
        step(cluster, m);
    }
    /* As every transport must: when the response arrives the log may begin
     * behind the snapshot. */
    if (m->type == RC_MSG_SNAP) {
        rc_rawnode_report_snapshot(cluster->members[m->from - 1].node, m->to,
                                   true);
    }
}

static void report_loss(struct cluster *cluster, const struct rc_message *m)
{
    struct member *from = &cluster->members[m->from - 1];
    if (m->type == RC_MSG_SNAP) {
        rc_rawnode_report_snapshot(from->node, m->to, false);
    } else if (cluster_chance(cluster, 50)) {
        rc_rawnode_report_unreachable(from->node, m->to);
    }
}

static void deliver(struct cluster *cluster)
{
    struct rc_messages *all = &cluster->in_flight;
    if (all->count == 0) {
        return;
    }
    /* Mostly in order. */
    uint64_t i =
        cluster_chance(cluster, 80) ? 0 : cluster_below(cluster, all->count);
    struct rc_message m = cluster_take_out(all, i);
    if (cluster_chance(cluster, cluster->loss) ||
        is_cut(cluster, m.from, m.to)) {
        report_loss(cluster, &m);
    } else {
        cluster_arrive(cluster, &m);
        if (cluster_chance(cluster, 3)) {
            struct rc_message again = rc_message_share(&m);
            rc_messages_append(all, &again);
        }
    }
    rc_message_release(&m);
}

/* ---- What else happens ---------------------------------------------------*/

void cluster_propose(struct cluster *cluster, struct member *member)
{
    uint8_t data[200] = {0};
    uint64_t number = ++cluster->proposals;
    size_t size = cluster_chance(cluster, 80)
                      ? sizeof(number)
                      : cluster_below(cluster, sizeof(data));
    memcpy(data, &number, sizeof(number));
    (void)rc_rawnode_propose(member->node, rc_bytes_of(data, size));
}

static void propose_change(struct cluster *cluster, struct member *member)
{
    /* Without validation, the application sees to one change at a time. */
    const struct core *core = member->node->core;
    if (core->config.disable_conf_change_validation &&
        (core->state != RC_LEADER ||
         core->log.applied < core->pending_conf_index)) {
        return;
    }

    struct rc_conf_change cc = {
        .transition = (enum rc_transition)cluster_below(cluster, 3)};
    uint64_t count = cluster_below(cluster, 4);
    for (uint64_t i = 0; i < count; i++) {
        uint64_t known =
            cluster->count < MEMBERS_MAX ? cluster->count + 1 : MEMBERS_MAX;
        uint64_t id = 1 + cluster_below(cluster, known);
        rc_conf_change_add(&cc, (enum rc_change_type)cluster_below(cluster, 4),
                           id);
    }
    bool v1 = count == 1 && cc.transition == RC_TRANSITION_AUTO;
    if (rc_rawnode_propose_conf_change(member->node, &cc, v1) == RC_OK &&
        cluster->count < MEMBERS_MAX && count > 0) {
        member_add(cluster, NULL);
    }
    rc_conf_change_release(&cc);
}

void cluster_compact(struct cluster *cluster, struct member *member)
{
    struct rc_storage ms = rc_memory_storage_interface(member->ms);
    uint64_t index = member->applied;
    if (index < ms.first_index(ms.self)) {
        return;
    }

    struct rc_payload *data = cluster_snapshot_data(member);
    uint64_t kept =
        cluster_chance(cluster, 60) ? 0 : cluster_below(cluster, index + 1);
    cluster_sync_commit(member, index);
    if (rc_memory_storage_create_snapshot(
            member->ms, index, &member->conf_state, data, NULL) == RC_OK) {
        (void)rc_memory_storage_compact(member->ms, index - kept);
    }
    rc_payload_drop(data);
}

static void cut(struct cluster *cluster)
{
    cluster->side = cluster_chance(cluster, 50)
                        ? 0
                        : cluster_below(cluster, 1 << MEMBERS_MAX) << 1;
}

static void happen(struct cluster *cluster, struct member *member)
{
    uint64_t what = cluster_below(cluster, 1000);
    if (cluster->leases && what < 10 && member->was_leader) {
        cluster_depose(cluster, member);
    } else if (cluster->leases && what < 250) {
        cluster_tick_next(cluster);
    } else if (what < 250) {
        rc_rawnode_tick(member->node);
    } else if (what < 450) {
        cluster_handle_ready(cluster, member);
    } else if (what < 760) {
        deliver(cluster);
    } else if (what < 820) {
        cluster_run_thread(cluster, member, &member->append_work);
    } else if (what < 860) {
        cluster_run_thread(cluster, member, &member->apply_work);
    } else if (what < 864) {
        cluster_save_machine(member);
    } else if (what < 920) {
        cluster_hear_self(member);
    } else if (what < 960) {
        cluster_propose(cluster, member);
    } else if (what < 968) {
        propose_change(cluster, member);
    } else if (what < 976) {
        cluster_ask(cluster, member, cluster_below(cluster, 2));
    } else if (what < 984) {
        cluster_compact(cluster, member);
    } else if (what < 988) {
        (void)rc_rawnode_transfer_leader(
            member->node, 1 + cluster_below(cluster, cluster->count));
    } else if (what < 991) {
        (void)rc_rawnode_campaign(member->node);
    } else if (what < 994) {
        cut(cluster);
    } else if (what < 996) {
        (void)rc_rawnode_forget_leader(member->node);
    } else if (what < 997) {
        (void)rc_rawnode_request_snapshot(member->node);
    } else {
        cluster_restart(cluster, member);
    }
}

struct cluster_result cluster_run(uint64_t seed, uint64_t steps)
{
    struct cluster cluster;
    cluster_begin(&cluster, seed);
    for (uint64_t i = 0; i < steps && !cluster.result.broken; i++) {
        struct member *member =
            &cluster.members[cluster_below(&cluster, cluster.count)];
        cluster.result.step = i;
        happen(&cluster, member);
        cluster_check_all(&cluster);
    }
    cluster.result.config = cluster.members[cluster.count - 1].config;
    if (!cluster.result.broken && cluster.options == OPTIONS_ANY) {
        cluster_follow_recommendation(&cluster);
    }
    if (!cluster.result.broken) {
        cluster_elect(&cluster);
    }
    if (!cluster.result.broken) {
        cluster_come_to_rest(&cluster);
    }
    struct cluster_result result = cluster.result;
    result.committed = cluster.top;
    cluster_end(&cluster);
    return result;
}
