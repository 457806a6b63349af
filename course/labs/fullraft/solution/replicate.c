/* replicate.c - what a leader sends, and when it commits.
 * Layer: fullraft. Paper: §5.3, §5.4.2, §7. */
#include <stdlib.h>

#include "course/labs/fullraft/solution/fullraft.h"

bool still_leads(const struct raft *rf, uint64_t term)
{
    return rf->role == LAB_LEADER && rf->saved.current_term == term &&
           !rf->dead;
}

bool has_committed_in_term(const struct raft *rf)
{
    return entry_at(rf, rf->commit_index)->term == rf->saved.current_term;
}

/* ---- Replies -------------------------------------------------------------*/

static uint64_t servers_with(const struct raft *rf, uint64_t index)
{
    uint64_t servers = bit(rf->config.me);
    for (int i = 0; i < rf->config.count; i++) {
        servers |= rf->peers[i].match_index >= index ? bit(i) : 0;
    }
    return servers;
}

/* Only entries of the leader's own term are committed by counting (§5.4.2). */
static void advance_commit_index(struct raft *rf)
{
    for (uint64_t n = last_index(rf);
         n > rf->commit_index &&
         entry_at(rf, n)->term == rf->saved.current_term;
         n--) {
        if (is_quorum(rf, servers_with(rf, n))) {
            rf->commit_index = n;
            report(rf);
            pthread_cond_broadcast(&rf->changed);
            members_committed(rf);
            return;
        }
    }
}

/* One request to a follower: entries, or else a snapshot. */
struct call {
    struct raft *rf;
    int peer;
    uint64_t term, read_round; /* when it was built */
    uint64_t last_index;       /* that the follower has if it accepts */
    struct append_args append;
    struct snapshot_args snapshot;
};

static void take_reply(struct raft *rf, const struct call *call,
                       const struct append_reply *reply)
{
    struct peer *peer = &rf->peers[call->peer];
    peer->heard_at_ms = now_ms();
    if (call->read_round > peer->read_round) {
        peer->read_round = call->read_round;
        pthread_cond_broadcast(&rf->changed);
    }
    if (reply->success) {
        if (call->last_index > peer->match_index) {
            peer->match_index = call->last_index;
        }
        if (peer->next_index <= peer->match_index) {
            peer->next_index = peer->match_index + 1;
        }
        if (call->peer == rf->transfer_to) {
            transfer_if_ready(rf);
        }
        advance_commit_index(rf); /* last: the leader may step down here */
    } else if (reply->retry_index < peer->next_index) {
        /* A late refusal takes back nothing that was acknowledged since. */
        peer->next_index = reply->retry_index > peer->match_index
                               ? reply->retry_index
                               : peer->match_index + 1;
        rf->heartbeat_at_ms = 0; /* at the next tick, once for many refusals */
    }
}

/* ---- Requests ------------------------------------------------------------*/

static bool exchange(const struct call *call, struct append_reply *reply)
{
    struct labrpc_end *end = call->rf->config.peers[call->peer];
    struct term_reply installed = {.term = 0};
    if (call->snapshot.base_count == 0) {
        return call_AppendEntries(end, &call->append, reply);
    }
    bool ok = call_InstallSnapshot(end, &call->snapshot, &installed);
    *reply = (struct append_reply){.term = installed.term, .success = true};
    return ok;
}

static void *call_follower(void *argument)
{
    struct call *call = argument;
    struct raft *rf = call->rf;
    struct append_reply reply = {.success = false};
    bool ok = exchange(call, &reply);
    pthread_mutex_lock(&rf->mu);
    if (ok) {
        see_term(rf, reply.term);
    }
    if (ok && still_leads(rf, call->term)) {
        take_reply(rf, call, &reply);
    }
    FREE(append_args, &call->append);
    FREE(snapshot_args, &call->snapshot);
    free(call);
    thread_end(rf);
    return NULL;
}

/* The log may change during a call, so each call has its own copies. */
static struct entry *copy_entries(const struct raft *rf, uint64_t first,
                                  size_t count)
{
    struct entry *entries = lab_xcalloc(count, sizeof(*entries));
    for (size_t i = 0; i < count; i++) {
        record_copy(&record_entry, entry_at(rf, first + i), &entries[i]);
    }
    return entries;
}

/* Assume that the request arrives, so that the next one carries only what is
 * new. If it is lost, the follower refuses the next one. */
static void send_to(struct raft *rf, int server)
{
    struct peer *peer = &rf->peers[server];
    struct call *call = lab_xmalloc(sizeof(*call));
    uint64_t prev = peer->next_index - 1, base = rf->saved.base_index;
    *call = (struct call){.rf = rf,
                          .peer = server,
                          .term = rf->saved.current_term,
                          .read_round = rf->read_round,
                          .last_index = prev < base ? base : last_index(rf)};
    if (prev < base) {
        call->snapshot = (struct snapshot_args){
            .term = call->term,
            .leader_id = rf->config.me,
            .last_included_index = base,
            .base = copy_entries(rf, base, 1),
            .base_count = 1,
            .data = persister_snapshot(rf->config.persister),
        };
    } else {
        call->append = (struct append_args){
            .term = call->term,
            .leader_id = rf->config.me,
            .prev_log_index = prev,
            .prev_log_term = entry_at(rf, prev)->term,
            .entries = copy_entries(rf, prev + 1, last_index(rf) - prev),
            .entries_count = last_index(rf) - prev,
            .leader_commit = rf->commit_index,
        };
    }
    peer->next_index = call->last_index + 1;
    thread_start(rf, call_follower, call);
}

void send_to_all(struct raft *rf)
{
    rf->heartbeat_at_ms = now_ms() + HEARTBEAT_MS;
    for (int i = 0; i < rf->config.count; i++) {
        if (i != rf->config.me && (all_members(rf) & bit(i))) {
            send_to(rf, i);
        }
    }
}

/* ---- New entries ---------------------------------------------------------*/

struct raft_start propose(struct raft *rf, struct entry entry)
{
    entry.term = rf->saved.current_term;
    entry.number = entry_at(rf, last_index(rf))->number + entry.is_command;
    log_append(rf, &entry);
    save(rf, NULL);
    send_to_all(rf);
    advance_commit_index(rf); /* the leader may be a quorum by itself */
    return (struct raft_start){true, entry.number, entry.term};
}

void become_leader(struct raft *rf)
{
    rf->role = LAB_LEADER;
    rf->transfer_to = NOBODY;
    for (int i = 0; i < rf->config.count; i++) {
        rf->peers[i] = (struct peer){.next_index = last_index(rf) + 1,
                                     .heard_at_ms = now_ms()};
    }
    /* Changes and reads wait until an entry of this term is committed. */
    propose(rf, (struct entry){.is_command = false});
}
