/* election.c - terms and votes, made safe against partial partitions.
 * Layer: fullraft. Paper: §5.2, §5.4.1.
 *
 * Three rules work only together. A server asks for pre-votes before it raises
 * its term (thesis §9.6), so one that cannot win disturbs nobody. A server that
 * hears its leader grants nothing (thesis §4.2.3). A leader that hears no
 * quorum steps down (thesis §6.2), or its followers would stay loyal to a
 * leader that cannot commit.
 */
#include <stdlib.h>

#include "course/labs/fullraft/solution/fullraft.h"

/* ---- Terms and timers ----------------------------------------------------*/

void reset_election_timer(struct raft *rf)
{
    int spread = ELECTION_MAX_MS - ELECTION_MIN_MS;
    rf->election_at_ms =
        now_ms() + ELECTION_MIN_MS + (uint64_t)(rand() % spread);
}

void step_down(struct raft *rf)
{
    if (rf->role == LAB_LEADER) {
        reset_election_timer(rf);
        pthread_cond_broadcast(&rf->changed); /* reads give up */
    }
    rf->role = LAB_FOLLOWER;
    rf->ballot.number++;
    report(rf);
}

void see_term(struct raft *rf, uint64_t term)
{
    if (term > rf->saved.current_term) {
        rf->saved.current_term = term;
        rf->saved.voted_for = NOBODY;
        step_down(rf);
        save(rf, NULL);
    }
}

static bool has_heard_quorum(const struct raft *rf, uint64_t within_ms)
{
    uint64_t heard = bit(rf->config.me);
    uint64_t now = now_ms();
    for (int i = 0; i < rf->config.count; i++) {
        heard |= now < rf->peers[i].heard_at_ms + within_ms ? bit(i) : 0;
    }
    return is_quorum(rf, heard);
}

/* ---- Voters --------------------------------------------------------------*/

static bool has_live_leader(const struct raft *rf)
{
    return rf->role == LAB_LEADER ? has_heard_quorum(rf, ELECTION_MIN_MS)
                                  : now_ms() < rf->loyal_until_ms;
}

static bool is_up_to_date(const struct raft *rf, const struct vote_args *args)
{
    uint64_t last_term = entry_at(rf, last_index(rf))->term;
    if (args->last_log_term != last_term) {
        return args->last_log_term > last_term;
    }
    return args->last_log_index >= last_index(rf);
}

/* The voter's own configuration plays no part: it may be out of date, and then
 * only its vote can elect the leader that will update it (thesis §4.1). */
static bool grants(struct raft *rf, const struct vote_args *args)
{
    struct saved *s = &rf->saved;
    if (has_live_leader(rf) && !args->is_transfer) {
        return false;
    }
    if (args->is_pre_vote) { /* it promises nothing, and changes nothing */
        return args->term > s->current_term && is_up_to_date(rf, args);
    }
    see_term(rf, args->term);
    if (args->term < s->current_term || !is_up_to_date(rf, args) ||
        (s->voted_for != NOBODY && s->voted_for != args->candidate_id)) {
        return false;
    }
    s->voted_for = args->candidate_id;
    save(rf, NULL);
    reset_election_timer(rf);
    return true;
}

void on_RequestVote(struct raft *rf, const struct vote_args *args,
                    struct vote_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    reply->vote_granted = grants(rf, args);
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

/* ---- Candidates ----------------------------------------------------------*/

struct vote_call {
    struct raft *rf;
    int peer;
    uint64_t ballot;
    struct vote_args args;
};

static void count_vote(struct raft *rf, int voter, bool is_pre_vote)
{
    rf->ballot.granted |= bit(voter);
    if (!is_quorum(rf, rf->ballot.granted)) {
        return;
    }
    rf->ballot.number++;
    if (is_pre_vote) {
        stand_for_election(rf, false);
    } else {
        become_leader(rf);
    }
}

static void *ask_for_vote(void *argument)
{
    struct vote_call *call = argument;
    struct raft *rf = call->rf;
    struct vote_reply reply = {.vote_granted = false};
    bool ok =
        call_RequestVote(rf->config.peers[call->peer], &call->args, &reply);
    pthread_mutex_lock(&rf->mu);
    if (ok) {
        see_term(rf, reply.term); /* also that of a refused pre-vote */
    }
    if (ok && reply.vote_granted && call->ballot == rf->ballot.number &&
        !rf->dead) {
        count_vote(rf, call->peer, call->args.is_pre_vote);
    }
    free(call);
    thread_end(rf);
    return NULL;
}

static void open_ballot(struct raft *rf, struct vote_args args)
{
    args.candidate_id = rf->config.me;
    args.last_log_index = last_index(rf);
    args.last_log_term = entry_at(rf, last_index(rf))->term;
    rf->ballot = (struct ballot){.number = rf->ballot.number + 1};
    reset_election_timer(rf);
    for (int i = 0; i < rf->config.count; i++) {
        if (i != rf->config.me && (all_voters(rf) & bit(i))) {
            struct vote_call *call = lab_xmalloc(sizeof(*call));
            *call = (struct vote_call){rf, i, rf->ballot.number, args};
            thread_start(rf, ask_for_vote, call);
        }
    }
    count_vote(rf, rf->config.me, args.is_pre_vote);
}

void stand_for_election(struct raft *rf, bool is_transfer)
{
    rf->saved.current_term++;
    rf->saved.voted_for = rf->config.me;
    rf->role = LAB_CANDIDATE;
    save(rf, NULL);
    open_ballot(rf, (struct vote_args){.term = rf->saved.current_term,
                                       .is_transfer = is_transfer});
}

void election_tick(struct raft *rf)
{
    if (rf->role == LAB_LEADER) {
        if (!has_heard_quorum(rf, QUORUM_MS)) {
            step_down(rf);
        }
    } else if (now_ms() >= rf->election_at_ms && may_stand(rf)) {
        open_ballot(rf, (struct vote_args){.term = rf->saved.current_term + 1,
                                           .is_pre_vote = true});
    }
}
