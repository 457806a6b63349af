/* election.c - terms, polls and votes (paper §5.2 and §5.4.1, thesis §9.6). */
#include "tests/zoo/actor/actor.h"

int majority(const struct node *node)
{
    return node->count / 2 + 1;
}

void restart_timeout(struct node *node)
{
    int spread = rand() % (TIMEOUT_MAX_MS - TIMEOUT_MIN_MS);
    node->timeout_due = node->now + TIMEOUT_MIN_MS + (uint64_t)spread;
}

static void step_down(struct node *node)
{
    if (node->role == LEADER) {
        restart_timeout(node);
    }
    node->role = FOLLOWER;
}

void adopt_term(struct node *node, uint64_t term)
{
    step_down(node);
    node->term = term;
    node->vote = NOBODY;
    node->loyal_until = 0;
    node->rewrite = true;
}

void follow_leader(struct node *node)
{
    node->role = FOLLOWER;
    node->loyal_until = node->now + TIMEOUT_MIN_MS;
    restart_timeout(node);
}

bool is_loyal(const struct node *node)
{
    return PRE_VOTE && (node->role == LEADER || node->now < node->loyal_until);
}

/* ---- Standing ------------------------------------------------------------*/

/* Count a supporter, and return whether there is now a majority. */
static bool wins_with(struct node *node, int supporter)
{
    int supporters = 0;
    node->peers[supporter].supports = true;
    for (int id = 0; id < node->count; id++) {
        supporters += node->peers[id].supports;
    }
    return supporters >= majority(node);
}

static void canvass(struct node *node, enum kind kind, uint64_t term)
{
    struct message request = {
        .kind = (int)kind,
        .term = term,
        .position = node->log.last,
        .position_term = log_term(&node->log, node->log.last),
    };
    restart_timeout(node);
    for (int id = 0; id < node->count; id++) {
        node->peers[id].supports = false;
        if (id != node->me) {
            post(node, id, request);
        }
    }
}

static void stand(struct node *node)
{
    adopt_term(node, node->term + 1);
    node->role = CANDIDATE;
    node->vote = node->me;
    canvass(node, VOTE, node->term);
    if (wins_with(node, node->me)) {
        take_office(node);
    }
}

static void open_poll(struct node *node)
{
    node->role = POLLING;
    canvass(node, POLL, node->term + 1);
    if (wins_with(node, node->me)) {
        stand(node);
    }
}

static void check_quorum(struct node *node)
{
    int present = 0;
    for (int id = 0; id < node->count; id++) {
        present += id == node->me || node->peers[id].answered;
        node->peers[id].answered = false;
    }
    node->timeout_due = node->now + TIMEOUT_MAX_MS;
    if (CHECK_QUORUM && present < majority(node)) {
        step_down(node);
    }
}

void on_timeout(struct node *node)
{
    if (node->role == LEADER) {
        check_quorum(node);
    } else if (PRE_VOTE) {
        open_poll(node);
    } else {
        stand(node);
    }
}

void on_poll_answer(struct node *node, const struct message *answer)
{
    if (node->role == POLLING && answer->number == node->term + 1 &&
        answer->ok && wins_with(node, answer->from)) {
        stand(node);
    }
}

void on_vote_answer(struct node *node, const struct message *answer)
{
    if (node->role != CANDIDATE || answer->term != node->term) {
        return;
    }
    if (answer->ok && wins_with(node, answer->from)) {
        take_office(node);
    }
}

/* ---- Voting --------------------------------------------------------------*/

static bool is_up_to_date(const struct node *node, const struct message *other)
{
    uint64_t last_term = log_term(&node->log, node->log.last);
    if (other->position_term != last_term) {
        return other->position_term > last_term;
    }
    return other->position >= node->log.last;
}

struct message on_poll(struct node *node, const struct message *poll)
{
    bool ok =
        poll->term > node->term && !is_loyal(node) && is_up_to_date(node, poll);
    return (struct message){
        .kind = POLL_ANSWER, .ok = ok, .number = poll->term};
}

struct message on_vote(struct node *node, const struct message *request)
{
    bool is_free = node->vote == NOBODY || node->vote == request->from;
    bool ok = request->term == node->term && is_free && !is_loyal(node) &&
              is_up_to_date(node, request);
    if (ok) {
        node->rewrite |= node->vote != request->from;
        node->vote = request->from;
        node->role = FOLLOWER;
        restart_timeout(node);
    }
    return (struct message){.kind = VOTE_ANSWER, .ok = ok};
}
