/* leader.c - replication and commitment (paper §5.3 and §5.4.2).
 *
 * A follower gets one batch at a time. The next one leaves when that is
 * answered, and a heartbeat repeats it if it is not. */
#include "tests/zoo/actor/actor.h"

void take_office(struct node *node)
{
    node->role = LEADER;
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
    if (node->role != LEADER) {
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

void on_append_answer(struct node *node, const struct message *answer)
{
    struct peer *peer = &node->peers[answer->from];
    if (node->role != LEADER || answer->term != node->term) {
        return;
    }
    peer->answered = true;
    if (answer->ok && answer->position > peer->match) {
        peer->match = answer->position;
        if (peer->match >= peer->next) {
            peer->next = peer->match + 1;
            peer->busy = false;
        }
    } else if (!answer->ok && answer->number > 0 &&
               answer->position == peer->next - 1 &&
               answer->position > peer->match) {
        uint64_t next = next_try(&node->log, answer);
        peer->next = next > peer->match ? next : peer->match + 1;
        peer->busy = false;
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

void replicate(struct node *node)
{
    for (int id = 0; id < node->count; id++) {
        struct peer *peer = &node->peers[id];
        bool is_due = node->now >= peer->heartbeat_due;
        if (is_due || !LAZY) {
            peer->released = node->log.last;
        }
        bool has_news = peer->next <= peer->released;
        if (id == node->me || !(is_due || (has_news && !peer->busy))) {
            continue;
        }
        struct message request = peer->next <= node->log.base
                                     ? snapshot_request(node)
                                     : append_request(node, peer->next);
        request.term = node->term;
        post(node, id, request);
        peer->busy = has_news;
        peer->heartbeat_due = node->now + HEARTBEAT_MS;
    }
}
