/* rc_cluster.c - randomized clusters: events and faults.
 * Layer: tests. */
#include "tests/support/rc_cluster.h"

#include <stdlib.h>
#include <string.h>

#include "base/random.h"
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

static uint64_t draw_for_core(void *cluster, uint64_t bound)
{
    return cluster_below(cluster, bound);
}

/* ---- Beginning -----------------------------------------------------------*/

static uint64_t group_of(void *unused, uint64_t id)
{
    (void)unused;
    return id % 3;
}

static void member_start(struct cluster *cluster, struct member *member)
{
    const char *wrong;
    struct rc_snapshot *newest;
    struct rc_storage ms = rc_memory_storage_interface(member->ms);
    struct rc_config config = {
        .id = member->id,
        .election_tick = 10,
        .heartbeat_tick = 2,
        .storage = ms,
        .async_storage_writes = member->async,
        .max_size_per_msg = cluster->small ? 30 : RC_NO_LIMIT,
        .max_committed_size_per_ready = cluster->small ? 40 : RC_NO_LIMIT,
        .max_inflight_msgs = cluster->small ? 2 : 64,
        .max_inflight_bytes = cluster->small ? 40 : 0,
        .max_uncommitted_entries_size = cluster->small ? 50 : 0,
        .check_quorum = cluster->check_quorum,
        .read_only_option =
            cluster->leases ? RC_READ_ONLY_LEASE_BASED : RC_READ_ONLY_SAFE,
        .pre_vote = cluster->pre_vote,
        .step_down_on_removal = cluster->step_down,
        .report_refused_changes = true,
        .member_epochs = cluster->epochs,
        .commit_in_votes = true,
        .priority = cluster->priorities ? member->id % 3 : 0,
        .commit_group = cluster->groups ? group_of : NULL,
        .random = draw_for_core,
        .random_self = cluster,
    };
    (void)ms.snapshot(ms.self, &newest);
    config.applied = newest->index;
    member->applied = newest->index;
    member->chain = cluster_chain_of(newest);
    rc_conf_state_copy(&member->conf_state, &newest->conf_state);
    rc_snapshot_drop(newest);
    member->node = rc_rawnode_new(&config, &wrong);
    LAB_ASSERT(member->node);
    member->handed_out = false;
}

/* first: the members at the start; NULL: a node that joins, and waits to be
 * added. */
static void member_add(struct cluster *cluster, struct rc_snapshot *first)
{
    struct member *member = &cluster->members[cluster->count++];
    member->id = cluster->count;
    member->async = cluster_chance(cluster, 30);
    member->ms = rc_memory_storage_new();
    if (first) {
        (void)rc_memory_storage_apply_snapshot(member->ms, first);
    }
    member_start(cluster, member);
}

static void cluster_begin(struct cluster *cluster, uint64_t seed)
{
    *cluster = (struct cluster){.key = random_key_text(seed, "rct_world")};
    cluster->small = cluster_chance(cluster, 40);
    cluster->check_quorum = cluster_chance(cluster, 50);
    cluster->leases = cluster->check_quorum && cluster_chance(cluster, 60);
    cluster->pre_vote = cluster_chance(cluster, 50);
    cluster->step_down = cluster_chance(cluster, 50);
    cluster->epochs = cluster_chance(cluster, 50);
    cluster->priorities = cluster_chance(cluster, 30);
    cluster->groups = cluster_chance(cluster, 20);
    cluster->loss = cluster_below(cluster, 3) * 10;
    struct rc_snapshot *first = rc_snapshot_new();
    uint64_t voters = 1 + cluster_below(cluster, 5);
    /* No log has the entries before, so a node that joins needs a snapshot:
     * only that has the first members. */
    first->index = first->term = 1;
    for (uint64_t id = 1; id <= voters; id++) {
        rc_ids_append(&first->conf_state.voters, id);
    }
    for (uint64_t i = 0; i < voters; i++) {
        member_add(cluster, first);
    }
    rc_snapshot_drop(first);
}

static void stop(struct member *member)
{
    rc_rawnode_free(member->node);
    member->node = NULL;
    rc_messages_clear(&member->append_work);
    rc_messages_clear(&member->apply_work);
    rc_messages_clear(&member->own);
    rc_ready_clear(&member->ready);
    rc_conf_state_release(&member->conf_state);
}

static void cluster_end(struct cluster *cluster)
{
    for (uint64_t i = 0; i < cluster->count; i++) {
        struct member *member = &cluster->members[i];
        stop(member);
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

/* ---- Writing, applying, sending ------------------------------------------*/

static struct rc_hard_state written(const struct member *member)
{
    struct rc_storage ms = rc_memory_storage_interface(member->ms);
    struct rc_hard_state hs;
    struct rc_conf_state cs;
    (void)ms.initial_state(ms.self, &hs, &cs);
    rc_conf_state_release(&cs);
    return hs;
}

/* What is applied is saved as committed first (rawnode.h); with asynchronous
 * writes that is for the application to see to. */
static void write_commit(const struct member *member, uint64_t index)
{
    struct rc_hard_state hs = written(member);
    if (hs.commit < index) {
        hs.commit = index;
        rc_memory_storage_set_hard_state(member->ms, hs);
    }
}

static void write(struct cluster *cluster, struct member *member,
                  struct rc_hard_state hs, const struct rc_entries *entries,
                  struct rc_snapshot *snapshot)
{
    if (!rc_hard_state_empty(hs)) {
        uint64_t commit = written(member).commit;
        hs.commit = hs.commit > commit ? hs.commit : commit;
        rc_memory_storage_set_hard_state(member->ms, hs);
    }
    if (!rc_snapshot_empty(snapshot)) {
        (void)rc_memory_storage_apply_snapshot(member->ms, snapshot);
        cluster_restored(cluster, member, snapshot);
        rc_conf_state_release(&member->conf_state);
        rc_conf_state_copy(&member->conf_state, &snapshot->conf_state);
    }
    rc_memory_storage_append(member->ms, entries);
}

static void apply_change(struct cluster *cluster, struct member *member,
                         const struct rc_entry *entry)
{
    struct rc_conf_change cc;
    if (rc_conf_change_decode(entry, &cc) != RC_OK) {
        cluster_broken(cluster, "a change cannot be decoded");
        return;
    }
    rc_conf_state_release(&member->conf_state);
    member->conf_state = rc_rawnode_apply_conf_change(member->node, &cc);
    rc_conf_change_release(&cc);
    cluster->result.changes++;
}

static void apply(struct cluster *cluster, struct member *member,
                  const struct rc_entries *entries)
{
    for (size_t i = 0; i < entries->count && !cluster->result.broken; i++) {
        const struct rc_entry *entry = &entries->at[i];
        if (entry->index <= member->applied && member->async) {
            continue; /* a snapshot has overtaken it */
        }
        write_commit(member, entry->index);
        cluster_applied(cluster, member, entry);
        if (entry->type != RC_ENTRY_NORMAL) {
            apply_change(cluster, member, entry);
        }
    }
}

static void send(struct cluster *cluster, struct member *member,
                 const struct rc_messages *messages)
{
    for (size_t i = 0; i < messages->count; i++) {
        struct rc_message m = rc_message_share(&messages->at[i]);
        rc_messages_append(m.to == RC_APPEND_THREAD  ? &member->append_work
                           : m.to == RC_APPLY_THREAD ? &member->apply_work
                           : m.to == member->id      ? &member->own
                                                     : &cluster->in_flight,
                           &m);
    }
}

void cluster_restart(struct cluster *cluster, struct member *member)
{
    stop(member);
    member_start(cluster, member);
    cluster_forget_reads(cluster, member);
}

static void answer_reads(struct cluster *cluster, const struct rc_ready *ready)
{
    for (size_t i = 0; i < ready->read_states.count; i++) {
        cluster_read(cluster, &ready->read_states.at[i]);
    }
}

/* A node may crash between any two of these. */
static void handle_ready(struct cluster *cluster, struct member *member)
{
    struct rc_ready *ready = &member->ready;
    uint64_t crash = cluster->quiet ? 300 : cluster_below(cluster, 300);
    if (!rc_rawnode_has_ready(member->node)) {
        return;
    }
    rc_rawnode_ready(member->node, ready);
    cluster_check_sizes(cluster, member, ready);
    answer_reads(cluster, ready);
    if (member->async) {
        send(cluster, member, &ready->messages);
        return;
    }
    if (crash == 0) {
        cluster_restart(cluster, member);
        return;
    }
    write(cluster, member, ready->hard_state, &ready->entries, ready->snapshot);
    if (crash == 1) {
        cluster_restart(cluster, member);
        return;
    }
    send(cluster, member, &ready->messages);
    apply(cluster, member, &ready->committed_entries);
    if (crash == 2) {
        cluster_restart(cluster, member);
        return;
    }
    rc_rawnode_advance(member->node);
}

/* ---- Threads of asynchronous writes --------------------------------------*/

struct rc_message cluster_take_out(struct rc_messages *messages, uint64_t i)
{
    struct rc_message m = messages->at[i];
    messages->count--;
    memmove(messages->at + i, messages->at + i + 1,
            (messages->count - i) * sizeof(*messages->at));
    return m;
}

static void work(struct cluster *cluster, struct member *member,
                 struct rc_messages *queue)
{
    if (queue->count == 0) {
        return;
    }
    struct rc_message m = cluster_take_out(queue, 0);
    if (m.type == RC_MSG_STORAGE_APPEND) {
        struct rc_hard_state hs = {m.term, rc_extra(&m)->vote, m.commit};
        write(cluster, member, hs, &m.entries, rc_extra(&m)->snapshot);
    } else {
        apply(cluster, member, &m.entries);
    }
    send(cluster, member, &rc_extra(&m)->responses);
    rc_message_release(&m);
}

/* What a node says to itself, in order. */
static void hear_self(struct member *member)
{
    if (member->own.count > 0) {
        struct rc_message m = cluster_take_out(&member->own, 0);
        (void)rc_rawnode_step(member->node, &m);
        rc_message_release(&m);
    }
}

void cluster_work(struct cluster *cluster, struct member *member)
{
    handle_ready(cluster, member);
    work(cluster, member, &member->append_work);
    work(cluster, member, &member->apply_work);
    hear_self(member);
}

/* ---- The network ---------------------------------------------------------*/

static bool is_cut(const struct cluster *cluster, uint64_t a, uint64_t b)
{
    return (cluster->side >> a & 1) != (cluster->side >> b & 1);
}

void cluster_arrive(struct cluster *cluster, const struct rc_message *m)
{
    if (m->to >= 1 && m->to <= cluster->count &&
        !is_cut(cluster, m->from, m->to)) {
        (void)rc_rawnode_step(cluster->members[m->to - 1].node, m);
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
    uint8_t data[8];
    uint64_t number = ++cluster->proposals;
    memcpy(data, &number, sizeof(data));
    (void)rc_rawnode_propose(member->node, rc_bytes_of(data, sizeof(data)));
}

static void propose_change(struct cluster *cluster, struct member *member)
{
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
    /* Not before the core knows that it is applied. */
    if (index != rc_rawnode_basic_status(member->node).applied ||
        index > ms.last_index(ms.self) || index < ms.first_index(ms.self)) {
        return;
    }
    struct rc_payload *data = cluster_snapshot_data(member);
    if (rc_memory_storage_create_snapshot(
            member->ms, index, &member->conf_state, data, NULL) == RC_OK &&
        cluster_chance(cluster, 70)) {
        (void)rc_memory_storage_compact(member->ms, index);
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
        handle_ready(cluster, member);
    } else if (what < 760) {
        deliver(cluster);
    } else if (what < 820) {
        work(cluster, member, &member->append_work);
    } else if (what < 860) {
        work(cluster, member, &member->apply_work);
    } else if (what < 920) {
        hear_self(member);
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
