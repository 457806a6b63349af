/* leader.c - replication and commitment (paper §5.3 and §5.4.2).
 *
 * Unless batches are sent AHEAD, a follower gets one at a time. The next one
 * leaves when that is answered, and a heartbeat repeats it if it is not. */
#include "tests/zoo/actor/actor.h"

/* Batches that leave together overtake each other, and are then refused. */
enum { PACE_MS = 10 };

void take_office(struct node *node)
{
    node->role = LEADER;
    node->warm_at = node->now + WARM_UP_MS;
    node->timeout_due = node->now + TIMEOUT_MAX_MS;
    for (int id = 0; id < node->count; id++) {
        node->peers[id] = (struct peer){.next = node->log.last + 1};
    }
    if (NO_OP) {
        log_append(&node->log,
                   &(struct entry){.TERM = node->term, .blank = true});
    }
}

struct raft_start submit(struct node *node, struct bytes command)
{
    struct log *log = &node->log;
    if (node->role != LEADER || node->now < node->warm_at) {
        return (struct raft_start){.term = node->term};
    }
    log_append(log, &(struct entry){.TERM = node->term, .command = command});
    return (struct raft_start){true, log_at(log, log->last)->index, node->term};
}

/* Skip the follower's conflicting term, except for our own part of it (B7). */
static uint64_t next_try(const struct log *log, const struct message *answer)
{
    uint64_t position = answer->position - 1;
    while (position >= answer->number && position > log->base &&
           log_term(log, position) != answer->position_term) {
        position--;
    }
    return position >= answer->number && position > log->base ? position + 1
                                                              : answer->number;
}

static void on_match(struct peer *peer, uint64_t position)
{
    if (position > peer->match) {
        peer->match = position;
    }
    if (position >= peer->next) {
        peer->next = position + 1;
        peer->busy = AHEAD > 0 && position < peer->sent;
    }
}

static void on_mismatch(const struct log *log, struct peer *peer,
                        const struct message *answer)
{
    if (answer->position + 1 == peer->next && answer->position > peer->match) {
        uint64_t next = WHOLE_TERMS ? answer->number : next_try(log, answer);
        peer->next = next > peer->match ? next : peer->match + 1;
        peer->busy = false;
    } else if (AHEAD > 0 && answer->position >= peer->next &&
               peer->resent != peer->next) {
        peer->resent = peer->next; /* a batch was lost or overtaken */
        peer->busy = false;
    }
}

void on_append_answer(struct node *node, const struct message *answer)
{
    struct peer *peer = &node->peers[answer->from];
    if (node->role != LEADER || answer->term != node->term) {
        return;
    }
    peer->answered = true;
    if (answer->ok) {
        on_match(peer, answer->position);
    } else if (answer->number > 0) {
        on_mismatch(&node->log, peer, answer);
    }
}

static bool is_on_majority(const struct node *node, uint64_t position)
{
    int copies = 0;
    for (int id = 0; id < node->count; id++) {
        copies += id == node->me || node->peers[id].match >= position;
    }
    return copies >= majority(node);
}

void advance_commit(struct node *node)
{
    uint64_t position = node->commit;
    while (position < node->log.last && is_on_majority(node, position + 1)) {
        position++;
    }
    if (log_term(&node->log, position) == node->term) {
        node->commit = position;
    }
}

static struct message snapshot_request(const struct node *node)
{
    const struct log *log = &node->log;
    return (struct message){.kind = SNAPSHOT,
                            .position = log->base,
                            .position_term = log_term(log, log->base),
                            .number = log_at(log, log->base)->index,
                            .snapshot = persister_snapshot(node->persister)};
}

static struct message append_request(const struct node *node, uint64_t next)
{
    const struct log *log = &node->log;
    size_t count = log->last + 1 - next;
    if (BATCH > 0 && count > BATCH) {
        count = BATCH;
    }
    struct entry *entries = log_borrow(log, next, count);
    for (size_t i = 0; i < count; i++) {
        entries[i].command = bytes_copy(entries[i].command);
    }
    return (struct message){.kind = APPEND,
                            .position = next - 1,
                            .position_term = log_term(log, next - 1),
                            .number = node->commit,
                            .entries = entries,
                            .entries_count = count};
}

static void send_from(struct node *node, int id, uint64_t next)
{
    struct message request = next <= node->log.base
                                 ? snapshot_request(node)
                                 : append_request(node, next);
    request.term = node->term;
    node->peers[id].sent = request.position + request.entries_count;
    node->peers[id].sent_at = node->now;
    post(node, id, request);
}

static uint64_t ahead_due(const struct peer *peer)
{
    bool may = AHEAD > 0 && peer->busy && peer->next == peer->match + 1 &&
               peer->sent < peer->released &&
               peer->sent <= peer->match + (uint64_t)AHEAD * BATCH;
    return may ? peer->sent_at + PACE_MS : UINT64_MAX;
}

uint64_t next_send(const struct peer *peer)
{
    uint64_t ahead = ahead_due(peer);
    return ahead < peer->heartbeat_due ? ahead : peer->heartbeat_due;
}

static void replicate_to(struct node *node, int id)
{
    struct peer *peer = &node->peers[id];
    bool is_due = node->now >= peer->heartbeat_due;
    if (is_due || !LAZY) {
        peer->released = node->log.last;
    }
    bool has_news = peer->next <= peer->released;
    if (is_due || (has_news && !peer->busy)) {
        send_from(node, id, peer->next);
        peer->busy = has_news;
        peer->heartbeat_due = node->now + HEARTBEAT_MS;
    } else if (node->now >= ahead_due(peer)) {
        send_from(node, id, peer->sent + 1);
    }
}

void replicate(struct node *node)
{
    for (int id = 0; id < node->count; id++) {
        if (id != node->me) {
            replicate_to(node, id);
        }
    }
}
