/* read.c - reads that do not go through the log.
 * Layer: fullraft. Thesis: §6.4.
 *
 * A leader's commit index is current if two things hold: the leader has
 * committed an entry of its own term, and no later leader existed when the read
 * began. A quorum shows the latter by answering requests that were built after
 * the read began. Nothing here depends on clocks. */
#include "course/labs/fullraft/solution/fullraft.h"

static bool is_confirmed(const struct raft *rf, uint64_t round)
{
    uint64_t confirmed = bit(rf->config.me);
    for (int i = 0; i < rf->config.count; i++) {
        confirmed |= rf->peers[i].read_round >= round ? bit(i) : 0;
    }
    return is_quorum(rf, confirmed);
}

/* The wait ends, because a leader that hears no quorum steps down. */
bool raft_read(struct raft *rf, uint64_t *index)
{
    pthread_mutex_lock(&rf->mu);
    uint64_t term = rf->saved.current_term;
    uint64_t round = ++rf->read_round;
    if (still_leads(rf, term)) {
        send_to_all(rf);
    }
    while (still_leads(rf, term) &&
           !(has_committed_in_term(rf) && is_confirmed(rf, round))) {
        pthread_cond_wait(&rf->changed, &rf->mu);
    }
    bool known = still_leads(rf, term);
    *index = entry_at(rf, rf->commit_index)->number;
    pthread_mutex_unlock(&rf->mu);
    return known;
}
