/* members.c - configurations, quorums, and changes between them.
 * Layer: fullraft. Thesis: §4.1 (one voter), §4.2.1 (learners), §4.3 (joint).
 *
 * If at most one voter differs, any majority of the old voters overlaps any of
 * the new ones, so one entry is enough. Otherwise the cluster passes through a
 * joint configuration, in which a quorum needs a majority of both. */
#include "course/labs/fullraft/solution/fullraft.h"

static const struct entry *members(const struct raft *rf)
{
    return entry_at(rf, rf->members_index);
}

uint64_t members_index_at(const struct raft *rf, uint64_t index)
{
    while (entry_at(rf, index)->voters == 0) {
        index--; /* log[0] has a configuration */
    }
    return index;
}

static bool is_majority(uint64_t servers, uint64_t voters)
{
    return 2 * __builtin_popcountll(servers & voters) >
           __builtin_popcountll(voters);
}

/* A leader or candidate counts itself only if it is one of these voters. */
bool is_quorum(const struct raft *rf, uint64_t servers)
{
    const struct entry *now = members(rf);
    return is_majority(servers, now->voters) &&
           (now->old_voters == 0 || is_majority(servers, now->old_voters));
}

uint64_t all_voters(const struct raft *rf)
{
    return members(rf)->voters | members(rf)->old_voters;
}

uint64_t all_members(const struct raft *rf)
{
    return all_voters(rf) | members(rf)->learners;
}

/* Until its removal is committed, a server may have the only log that can win,
 * so it still stands (thesis §4.2.2). */
bool may_stand(const struct raft *rf)
{
    uint64_t voters = all_voters(rf);
    if (rf->members_index > rf->commit_index) {
        const struct entry *before =
            entry_at(rf, members_index_at(rf, rf->members_index - 1));
        voters |= before->voters | before->old_voters;
    }
    return (voters & bit(rf->config.me)) != 0;
}

void members_committed(struct raft *rf)
{
    const struct entry *now = members(rf);
    if (rf->members_index > rf->commit_index) {
        return;
    }
    if (now->old_voters != 0) {
        propose(rf, (struct entry){.voters = now->voters,
                                   .learners = now->learners});
    } else if (!(now->voters & bit(rf->config.me))) {
        send_to_all(rf); /* so that the others learn of the commit */
        step_down(rf);
    }
}

/* Before a leader has committed in its term, a change of an earlier leader may
 * still win elsewhere. Each would differ from the committed configuration by
 * one voter, but the two might share no majority (raft-dev, July 2015). */
static bool may_change(const struct raft *rf)
{
    bool is_open =
        rf->members_index > rf->commit_index || members(rf)->old_voters != 0;
    return rf->role == LAB_LEADER && rf->transfer_to == NOBODY && !is_open &&
           has_committed_in_term(rf);
}

static struct raft_start change(struct raft *rf, struct raft_members to,
                                struct bytes command)
{
    uint64_t voters = members(rf)->voters;
    bool is_joint = __builtin_popcountll(voters ^ to.voters) > 1;
    for (int i = 0; i < rf->config.count; i++) {
        if (!(all_members(rf) & bit(i))) { /* give it time to answer */
            rf->peers[i].heard_at_ms = now_ms();
        }
    }
    return propose(rf, (struct entry){.is_command = true,
                                      .command = command,
                                      .voters = to.voters,
                                      .old_voters = is_joint ? voters : 0,
                                      .learners = to.learners});
}

struct raft_start raft_change(struct raft *rf, struct raft_members to,
                              struct bytes command)
{
    struct raft_start start = {.is_leader = false};
    pthread_mutex_lock(&rf->mu);
    if (may_change(rf)) {
        start = change(rf, to, command);
    }
    pthread_mutex_unlock(&rf->mu);
    return start;
}
