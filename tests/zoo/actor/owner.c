/* owner.c - the thread that owns the state, and what it does in a turn. */
#include "tests/zoo/actor/actor.h"

void post(struct node *node, int to, struct message message)
{
    struct event *event = event_new(SEND);
    event->to = to;
    event->message = message;
    event->message.from = node->me;
    events_push(&node->unsent, event);
}

/* Return the answer, whose kind is NO_MESSAGE if none is needed. */
static struct message dispatch(struct node *node, const struct message *message)
{
    switch (message->kind) {
    case POLL:
        return on_poll(node, message);
    case VOTE:
        return on_vote(node, message);
    case APPEND:
        return on_append(node, message);
    case SNAPSHOT:
        return on_snapshot(node, message);
    case POLL_ANSWER:
        on_poll_answer(node, message);
        break;
    case VOTE_ANSWER:
        on_vote_answer(node, message);
        break;
    case APPEND_ANSWER:
        on_append_answer(node, message);
        break;
    default:
        break;
    }
    return (struct message){.kind = NO_MESSAGE};
}

static void deliver(struct node *node, struct event *event)
{
    const struct message *message = &event->message;
    /* A poll names a term that has not begun. */
    bool is_binding =
        message->kind != POLL && !(message->kind == VOTE && is_loyal(node));
    if (is_binding && message->term > node->term) {
        adopt_term(node, message->term);
    }
    struct message answer = dispatch(node, message);
    answer.from = node->me;
    answer.term = node->term;
    if (event->awaited) {
        event->answer = answer;
    } else if (answer.kind != NO_MESSAGE) {
        post(node, message->from, answer);
    }
}

static void handle(struct node *node, struct event *event)
{
    if (event->purpose == DELIVER) {
        deliver(node, event);
    } else if (event->purpose == SUBMIT) {
        event->result = submit(node, event->item.bytes);
    } else if (event->purpose == COMPACT) {
        compact(node, event->item.index, event->item.bytes);
    }
}

static void report(struct raft *rf)
{
    static const enum lab_role roles[] = {[FOLLOWER] = LAB_FOLLOWER,
                                          [POLLING] = LAB_FOLLOWER,
                                          [CANDIDATE] = LAB_CANDIDATE,
                                          [LEADER] = LAB_LEADER};
    const struct node *node = &rf->node;
    if (!SILENT) {
        lab_state(rf, node->term, roles[node->role],
                  log_at(&node->log, node->commit)->index,
                  log_at(&node->log, node->log.last)->index);
    }
}

static void hand_over(struct raft *rf, bool is_snapshot, struct bytes bytes)
{
    const struct cell *cell = log_at(&rf->node.log, rf->node.applied);
    struct event *event = event_new(APPLY);
    event->item =
        (struct apply_msg){is_snapshot, cell->index, cell->entry.TERM, bytes};
    queue_put(&rf->applies, event);
}

static void apply_committed(struct raft *rf)
{
    struct node *node = &rf->node;
    if (node->applied < node->log.base) {
        node->applied = node->log.base;
        hand_over(rf, true, persister_snapshot(node->persister));
    }
    while (node->applied < node->commit) {
        const struct entry *entry = &log_at(&node->log, ++node->applied)->entry;
        if (!entry->blank) {
            hand_over(rf, false, bytes_copy(entry->command));
        }
    }
}

/* A call may take 7 s, so no message waits for a sender that is in one. */
static void send_posted(struct raft *rf)
{
    for (struct event *event; (event = events_pop(&rf->node.unsent)) != NULL;) {
        if (!queue_put(&rf->outbox, event)) {
            GROUP_START(&rf->threads, sender, 0);
        }
    }
}

static void release(struct raft *rf, struct events *events)
{
    for (struct event *event; (event = events_pop(events)) != NULL;) {
        if (event->purpose == INSPECT) {
            event->result.is_leader = rf->node.role == LEADER;
            event->result.term = rf->node.term;
        }
        if (event->awaited) {
            queue_finish(&rf->mailbox, event);
        } else {
            event_free(event);
        }
    }
}

static void take_turn(struct raft *rf, struct events *events)
{
    struct node *node = &rf->node;
    node->now = clock_ms();
    for (struct event *event = events->first; event; event = event->next) {
        handle(node, event);
    }
    if (node->now >= node->timeout_due) {
        on_timeout(node);
    }
    disk_save(node);
    if (node->role == LEADER) {
        advance_commit(node);
        replicate(node);
    }
    report(rf);
    send_posted(rf);
    release(rf, events);
    apply_committed(rf);
}

static uint64_t next_deadline(const struct node *node)
{
    uint64_t deadline = node->timeout_due;
    for (int id = 0; node->role == LEADER && id < node->count; id++) {
        if (id != node->me && next_send(&node->peers[id]) < deadline) {
            deadline = next_send(&node->peers[id]);
        }
    }
    return deadline;
}

void owner(void *raft, void *unused)
{
    struct raft *rf = raft;
    (void)unused;
    report(rf);
    for (bool open = true; open;) {
        struct events events;
        open = queue_drain(&rf->mailbox, next_deadline(&rf->node), &events);
        take_turn(rf, &events);
    }
}
