/* rc_cluster_duties.c - randomized clusters: an application does its duties, in
 * each of the orders that raftcore.h allows.
 * Layer: tests. */
#include <string.h>

#include "raftcore/reconfigure.h"
#include "tests/support/rc_cluster_state.h"

/* ---- Writing and sending -------------------------------------------------*/

struct rc_hard_state cluster_written(const struct member *member)
{
    struct rc_storage ms = rc_memory_storage_interface(member->ms);
    struct rc_hard_state hs;
    struct rc_conf_state cs;
    (void)ms.initial_state(ms.self, &hs, &cs);
    rc_conf_state_release(&cs);
    return hs;
}

void cluster_sync_commit(struct member *member, uint64_t index)
{
    struct rc_hard_state hs = cluster_written(member);
    if (hs.commit < index) {
        hs.commit = index;
        rc_memory_storage_set_hard_state(member->ms, hs);
    }
    member->synced_commit = hs.commit;
}

static void write(struct member *member, struct rc_hard_state hs,
                  const struct rc_entries *entries,
                  struct rc_snapshot *snapshot, bool syncs)
{
    if (!rc_hard_state_empty(hs)) {
        uint64_t commit = cluster_written(member).commit;
        hs.commit = hs.commit > commit ? hs.commit : commit;
        syncs = syncs || hs.term != cluster_written(member).term;
        rc_memory_storage_set_hard_state(member->ms, hs);
    }
    if (snapshot) {
        (void)rc_memory_storage_apply_snapshot(member->ms, snapshot);
    }
    rc_memory_storage_append(member->ms, entries);
    if (syncs || snapshot) {
        cluster_sync_commit(member, 0);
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

/* ---- Applying ------------------------------------------------------------*/

bool cluster_rejects(const struct cluster *cluster,
                     const struct rc_entry *entry,
                     const struct rc_conf_change *cc)
{
    return cluster->rejects && entry->index > cluster->founders &&
           entry->index % 3 == 0 && !rc_conf_change_leaves(cc);
}

static bool is_possible(const struct rc_conf_state *members,
                        const struct rc_conf_change *cc)
{
    struct rc_tracker tracker = {.max_inflight = 1};
    struct rc_text why = {NULL, 0, 0};
    bool possible = rc_reconfigure_restore(&tracker, 1, members, &why) &&
                    rc_reconfigure_possible(&tracker, cc, &why);
    rc_tracker_release(&tracker);
    rc_text_release(&why);
    return possible;
}

static void apply_change(struct cluster *cluster, struct member *member,
                         const struct rc_entry *entry)
{
    struct rc_conf_change cc;
    if (rc_conf_change_decode(entry, &cc) != RC_OK) {
        cluster_broken(cluster, "a change cannot be decoded");
        return;
    }

    bool was_checked = cluster->shared.report_refused_changes &&
                       !cluster->shared.disable_conf_change_validation;
    if (!cluster_rejects(cluster, entry, &cc) &&
        (was_checked || is_possible(&member->given_members, &cc))) {
        cluster_sync_commit(member, entry->index);
        rc_conf_state_release(&member->given_members);
        member->given_members = rc_rawnode_apply_conf_change(member->node, &cc);
        cluster->result.changes++;
    }
    rc_conf_change_release(&cc);
}

/* A task for the state machine is a message with one entry or a snapshot. With
 * the entry of a change, the snapshot holds only the members after it. */
static void run_task(struct cluster *cluster, struct member *member,
                     const struct rc_message *task)
{
    const struct rc_snapshot *snapshot = rc_extra(task)->snapshot;
    if (snapshot) {
        rc_conf_state_release(&member->conf_state);
        rc_conf_state_copy(&member->conf_state, &snapshot->conf_state);
    }
    if (task->entries.count > 0) {
        cluster_applied(cluster, member, task->entries.at);
    } else {
        cluster_restored(cluster, member, snapshot);
    }
}

/* Takes what the task holds. */
static void give(struct cluster *cluster, struct member *member,
                 struct rc_message *task)
{
    if (member->advances_early) {
        rc_messages_append(&member->apply_work, task);
    } else {
        run_task(cluster, member, task);
        rc_message_release(task);
    }
}

static void restore(struct cluster *cluster, struct member *member,
                    struct rc_snapshot *snapshot)
{
    struct rc_message task = {.type = RC_MSG_SNAP};
    if (!snapshot) {
        return;
    }

    member->given = snapshot->index;
    rc_conf_state_release(&member->given_members);
    rc_conf_state_copy(&member->given_members, &snapshot->conf_state);
    rc_extend(&task)->snapshot = rc_snapshot_share(snapshot);
    give(cluster, member, &task);
}

static void apply(struct cluster *cluster, struct member *member,
                  const struct rc_entries *entries)
{
    bool may_skip =
        member->config.async_storage_writes || member->config.applied == 0;
    for (size_t i = 0; i < entries->count && !cluster->result.broken; i++) {
        const struct rc_entry *entry = &entries->at[i];
        if (entry->index <= member->given && may_skip) {
            continue; /* a snapshot includes it */
        }

        struct rc_message task = {
            .type = RC_MSG_APP, .entries = rc_entries_share(entries, i, i + 1)};
        member->given = entry->index;
        if (entry->type != RC_ENTRY_NORMAL) {
            struct rc_snapshot *after = rc_snapshot_new();
            apply_change(cluster, member, entry);
            rc_conf_state_copy(&after->conf_state, &member->given_members);
            rc_extend(&task)->snapshot = after;
        }
        give(cluster, member, &task);
    }
}

/* ---- Readys --------------------------------------------------------------*/

/* Thesis §10.2.1: a leader's disk may write while its followers' do. */
static bool may_send_first(const struct member *member)
{
    struct rc_basic_status is = rc_rawnode_basic_status(member->node);
    struct rc_hard_state saved = cluster_written(member);
    return is.soft_state.state == RC_LEADER &&
           is.hard_state.term == saved.term && is.hard_state.vote == saved.vote;
}

static void take_ready(struct cluster *cluster, struct member *member)
{
    struct rc_ready *ready = &member->ready;
    bool async = member->config.async_storage_writes;
    rc_rawnode_ready(member->node, ready);
    cluster_check_sizes(cluster, member, ready);
    for (size_t i = 0; i < ready->read_states.count; i++) {
        cluster_read(cluster, &ready->read_states.at[i]);
    }

    if (async || (may_send_first(member) && cluster_chance(cluster, 30))) {
        send(cluster, member, &ready->messages);
        rc_messages_clear(&ready->messages);
    }
    member->duty = async ? DUTY_NONE : DUTY_PERSIST;
}

static void do_duty(struct cluster *cluster, struct member *member)
{
    const struct rc_ready *ready = &member->ready;
    switch (member->duty++) {
    case DUTY_PERSIST:
        write(member, ready->hard_state, &ready->entries, ready->snapshot,
              ready->must_sync);
        break;
    case DUTY_SEND:
        send(cluster, member, &ready->messages);
        break;
    case DUTY_APPLY:
        restore(cluster, member, ready->snapshot);
        apply(cluster, member, &ready->committed_entries);
        break;
    default:
        cluster->result.early += member->applied < member->given;
        rc_rawnode_advance(member->node);
        member->duty = DUTY_NONE;
    }
}

void cluster_handle_ready(struct cluster *cluster, struct member *member)
{
    if (member->duty == DUTY_NONE && rc_rawnode_has_ready(member->node)) {
        take_ready(cluster, member);
    }
    while (member->duty != DUTY_NONE) {
        bool has_applied = member->duty == DUTY_ADVANCE &&
                           member->ready.committed_entries.count > 0;
        if (!cluster->quiet &&
            cluster_below(cluster, has_applied ? 20 : 400) == 0) {
            cluster_restart(cluster, member);
        } else if (!cluster->quiet && member->pauses &&
                   cluster_chance(cluster, 25)) {
            return;
        } else {
            do_duty(cluster, member);
        }
    }
}

/* ---- Other threads -------------------------------------------------------*/

struct rc_message cluster_take_out(struct rc_messages *messages, uint64_t i)
{
    struct rc_message m = messages->at[i];
    messages->count--;
    memmove(messages->at + i, messages->at + i + 1,
            (messages->count - i) * sizeof(*messages->at));
    return m;
}

void cluster_run_thread(struct cluster *cluster, struct member *member,
                        struct rc_messages *queue)
{
    if (queue->count == 0) {
        return;
    }
    struct rc_message m = cluster_take_out(queue, 0);
    if (m.type == RC_MSG_STORAGE_APPEND) {
        struct rc_hard_state hs = {m.term, rc_extra(&m)->vote, m.commit};
        write(member, hs, &m.entries, rc_extra(&m)->snapshot,
              rc_extra(&m)->responses.count > 0);
        restore(cluster, member, rc_extra(&m)->snapshot);
    } else if (member->advances_early) {
        run_task(cluster, member, &m);
    } else {
        apply(cluster, member, &m.entries);
    }
    send(cluster, member, &rc_extra(&m)->responses);
    rc_message_release(&m);
}

/* What a node says to itself, in order. */
void cluster_hear_self(struct member *member)
{
    if (member->own.count > 0) {
        struct rc_message m = cluster_take_out(&member->own, 0);
        (void)rc_rawnode_step(member->node, &m);
        rc_message_release(&m);
    }
}

void cluster_work(struct cluster *cluster, struct member *member)
{
    cluster_handle_ready(cluster, member);
    cluster_run_thread(cluster, member, &member->append_work);
    cluster_run_thread(cluster, member, &member->apply_work);
    cluster_hear_self(member);
}
