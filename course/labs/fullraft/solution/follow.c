/* follow.c - what a follower does with entries and snapshots.
 * Layer: fullraft. Paper: Figures 2 and 13.
 *
 * It accepts them from the leader of its term even if neither server is in its
 * own configuration: a new member learns that it is one only in this way. */
#include "course/labs/fullraft/solution/fullraft.h"

static bool is_from_leader(struct raft *rf, uint64_t term)
{
    see_term(rf, term);
    if (term < rf->saved.current_term) {
        return false;
    }
    step_down(rf);
    reset_election_timer(rf);
    rf->loyal_until_ms = now_ms() + ELECTION_MIN_MS;
    return true;
}

/* What a snapshot covers is committed, and therefore equal at the leader. After
 * a conflict, the leader skips the whole conflicting term. */
static bool matches(const struct raft *rf, const struct append_args *args,
                    uint64_t *retry_index)
{
    uint64_t prev = args->prev_log_index;
    if (prev > last_index(rf)) {
        *retry_index = last_index(rf) + 1;
        return false;
    }
    if (prev <= rf->saved.base_index ||
        entry_at(rf, prev)->term == args->prev_log_term) {
        return true;
    }
    while (prev > rf->commit_index + 1 &&
           entry_at(rf, prev - 1)->term == entry_at(rf, prev)->term) {
        prev--;
    }
    *retry_index = prev;
    return false;
}

/* Entries that do not conflict stay: the request may be older than the log. */
static void take_entries(struct raft *rf, const struct append_args *args)
{
    bool changed = false;
    for (size_t i = 0; i < args->entries_count; i++) {
        uint64_t index = args->prev_log_index + 1 + i;
        if (index <= rf->saved.base_index ||
            (index <= last_index(rf) &&
             entry_at(rf, index)->term == args->entries[i].term)) {
            continue;
        }
        if (index <= last_index(rf)) {
            LAB_ASSERT(index > rf->commit_index);
            log_cut_after(rf, index - 1);
        }
        log_append(rf, &args->entries[i]);
        changed = true;
    }
    if (changed) {
        save(rf, NULL);
    }
}

void on_AppendEntries(struct raft *rf, const struct append_args *args,
                      struct append_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    if (is_from_leader(rf, args->term) &&
        matches(rf, args, &reply->retry_index)) {
        take_entries(rf, args);
        reply->success = true;
        uint64_t last_new = args->prev_log_index + args->entries_count;
        uint64_t commit =
            args->leader_commit < last_new ? args->leader_commit : last_new;
        if (commit > rf->commit_index) {
            rf->commit_index = commit;
            report(rf);
            pthread_cond_broadcast(&rf->changed);
        }
    }
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

void on_InstallSnapshot(struct raft *rf, const struct snapshot_args *args,
                        struct term_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    if (is_from_leader(rf, args->term) &&
        args->last_included_index > rf->commit_index) {
        log_rebase(rf, args->last_included_index, args->base[0]);
        rf->commit_index = args->last_included_index;
        save(rf, &args->data);
        pthread_cond_broadcast(&rf->changed);
    }
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}
