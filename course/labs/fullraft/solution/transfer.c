/* transfer.c - hands the leadership over to another voter.
 * Layer: fullraft. Thesis: §3.10.
 *
 * The leader stops taking commands, brings the target's log up to date, and
 * tells it to stand at once. The target's vote requests say that the leader has
 * asked for this election, so voters do not stay loyal. */
#include <stdlib.h>

#include "course/labs/fullraft/solution/fullraft.h"

struct timeout_call {
    struct raft *rf;
    int peer;
    struct timeout_args args;
};

static void *send_timeout(void *argument)
{
    struct timeout_call *call = argument;
    struct raft *rf = call->rf;
    struct term_reply reply = {.term = 0};
    bool ok =
        call_TimeoutNow(rf->config.peers[call->peer], &call->args, &reply);
    pthread_mutex_lock(&rf->mu);
    if (ok) {
        see_term(rf, reply.term);
    }
    free(call);
    thread_end(rf);
    return NULL;
}

/* Each acknowledgement of the target leads here, so a lost call is repeated. */
void transfer_if_ready(struct raft *rf)
{
    if (rf->peers[rf->transfer_to].match_index == last_index(rf)) {
        struct timeout_call *call = lab_xmalloc(sizeof(*call));
        *call = (struct timeout_call){
            rf, rf->transfer_to, {.term = rf->saved.current_term}};
        thread_start(rf, send_timeout, call);
    }
}

void transfer_tick(struct raft *rf)
{
    if (now_ms() >= rf->transfer_until_ms) {
        rf->transfer_to = NOBODY;
    }
}

void on_TimeoutNow(struct raft *rf, const struct timeout_args *args,
                   struct term_reply *reply)
{
    pthread_mutex_lock(&rf->mu);
    see_term(rf, args->term);
    if (args->term == rf->saved.current_term && may_stand(rf)) {
        stand_for_election(rf, true);
    }
    reply->term = rf->saved.current_term;
    pthread_mutex_unlock(&rf->mu);
}

void raft_transfer(struct raft *rf, int to)
{
    pthread_mutex_lock(&rf->mu);
    if (rf->role == LAB_LEADER && to != rf->config.me &&
        (all_voters(rf) & bit(to))) {
        rf->transfer_to = to;
        rf->transfer_until_ms = now_ms() + TRANSFER_MS;
        send_to_all(rf);
    }
    pthread_mutex_unlock(&rf->mu);
}
