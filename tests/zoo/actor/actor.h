/* actor.h - a Raft in which one thread, the owner, has all the state.
 * It is model-written from the lab text and the contract alone (../README.md).
 *
 *     handlers, raft_*() --> mailbox --> owner --> outbox  --> senders
 *                                              --> applies --> applier
 *
 * The owner works in turns. It handles all waiting events, saves once, and
 * only then lets messages and answers out, which is how it obeys R3. Only the
 * owner may call a function that takes a struct node.
 *
 * A position counts all entries of the log. An index, which is what the
 * service sees, counts only commands. They differ if there are no-ops. */
#ifndef ACTOR_ACTOR_H
#define ACTOR_ACTOR_H

#include "raftapi/lab_helpers.h"
#include "raftapi/raftapi.h"

#include "tests/zoo/actor/options.h"

/* RECORD() quotes its fields as written, so a name that depends on an option
 * must pass through the parameter of another macro. */
#if OTHER_NAMES
#define TERM epoch
#else
#define TERM term
#endif
#define ENTRY_RECORD(t) RECORD(entry, U64(t) BYTES(command) BOOL(blank))
ENTRY_RECORD(TERM);

enum { NOBODY = -1 };

/* ---- Messages ------------------------------------------------------------*/

enum kind {
    NO_MESSAGE,
    POLL, /* a pre-vote */
    POLL_ANSWER,
    VOTE,
    VOTE_ANSWER,
    APPEND,
    SNAPSHOT,
    APPEND_ANSWER, /* also answers a snapshot */
};

/* The form of all messages inside a server; wire.c has those on the network.
 *
 *     kind           position, position_term      number
 *     POLL, VOTE     the last entry
 *     POLL_ANSWER                                 the term that was polled
 *     APPEND         the entry before the first   the commit position
 *     SNAPSHOT       the last entry covered       its index
 *     APPEND_ANSWER  the last that matches, or    after a mismatch, where to
 *                    the one that does not        try next */
RECORD(message,
       INT(kind) INT(from) U64(term) BOOL(ok) U64(position) U64(position_term)
           U64(number) LIST(entry, entries) BYTES(snapshot));

/* ---- Queues (queue.c); any thread ----------------------------------------*/

enum purpose { DELIVER, SUBMIT, INSPECT, COMPACT, SEND, APPLY };

struct event {
    struct event *next;
    enum purpose purpose;
    int to;                 /* SEND */
    struct message message; /* DELIVER, SEND */
    struct apply_msg item;  /* SUBMIT, COMPACT, APPLY */
    /* An awaited event belongs to its caller, and only borrows the above. */
    bool awaited, done;
    pthread_cond_t finished;
    struct message answer;    /* DELIVER */
    struct raft_start result; /* SUBMIT, INSPECT */
};

struct events {
    struct event *first, *last;
};

struct queue {
    pthread_mutex_t mutex; /* guards the rest */
    pthread_cond_t filled;
    struct events events;
    int spare; /* threads in queue_take(), less the waiting events */
    bool closed;
};

struct event *event_new(enum purpose purpose);
void event_free(struct event *event);
void events_push(struct events *list, struct event *event);
struct event *events_pop(struct events *list); /* NULL if it is empty */

void queue_init(struct queue *queue);
void queue_close(struct queue *queue);
void queue_destroy(struct queue *queue);

/* Hand over an event. Returns whether an idle thread is there to take it. */
bool queue_put(struct queue *queue, struct event *event);

/* Lend an event, and wait for queue_finish() unless the queue is closed. */
void queue_ask(struct queue *queue, struct event *event);
void queue_finish(struct queue *queue, struct event *event);

/* Wait for one event; NULL once the queue is closed. */
struct event *queue_take(struct queue *queue);

/* Take all events, waiting for the first until clock_ms() reaches the
 * deadline. Returns false if these are the last. */
bool queue_drain(struct queue *queue, uint64_t deadline, struct events *to);

/* ---- The log (log.c) -----------------------------------------------------*/

struct cell {
    struct entry entry;
    uint64_t index; /* the number of commands up to here */
};

struct log {
    uint64_t base, last; /* the positions after base, up to last, are held */
    struct cell edge;    /* stands for base, unless there is a dummy */
    struct cell *ring, **chunks;
    size_t head, used, room; /* in cells */
};

void log_init(struct log *log, uint64_t base, uint64_t term, uint64_t index);
void log_free(struct log *log);

/* These take a position from base to last. */
const struct cell *log_at(const struct log *log, uint64_t position);
uint64_t log_term(const struct log *log, uint64_t position);
void log_keep_until(struct log *log, uint64_t position);
void log_rebase(struct log *log, uint64_t position);

void log_append(struct log *log, const struct entry *entry); /* copies it */

/* Return shallow copies of count entries; free() the array alone. */
struct entry *log_borrow(const struct log *log, uint64_t first, size_t count);

/* ---- What the owner owns -------------------------------------------------*/

enum role { FOLLOWER, POLLING, CANDIDATE, LEADER };

struct peer {
    bool supports; /* in this poll or election */
    bool answered; /* since the last check of the quorum */
    bool busy;     /* a request with content has no answer yet */
    uint64_t next, match;
    uint64_t sent;     /* the last entry that is on its way */
    uint64_t resent;   /* the last gap that was filled without waiting */
    uint64_t released; /* entries up to here need not wait for a heartbeat */
    uint64_t sent_at, heartbeat_due;
};

struct node {
    int me, count;
    struct persister *persister;
    uint64_t now; /* clock_ms() in this turn */

    uint64_t term;
    int vote;
    struct log log;

    /* What the next save must do. */
    bool rewrite, has_snapshot;
    struct bytes snapshot;
    uint64_t saved_last;

    enum role role;
    uint64_t commit, applied; /* positions */
    uint64_t timeout_due;     /* a leader checks its quorum then */
    uint64_t loyal_until, warm_at;
    struct peer *peers;
    struct events unsent;
};

/* disk.c */
void disk_load(struct node *node);
void disk_save(struct node *node);
void disk_stage_snapshot(struct node *node, struct bytes snapshot);

/* election.c; a function on_X() that returns a message returns the answer. */
int majority(const struct node *node);
void restart_timeout(struct node *node);
void adopt_term(struct node *node, uint64_t term);
void follow_leader(struct node *node);
bool is_loyal(const struct node *node);
void on_timeout(struct node *node);
struct message on_poll(struct node *node, const struct message *poll);
struct message on_vote(struct node *node, const struct message *request);
void on_poll_answer(struct node *node, const struct message *answer);
void on_vote_answer(struct node *node, const struct message *answer);

/* follower.c */
struct message on_append(struct node *node, const struct message *request);
struct message on_snapshot(struct node *node, const struct message *request);
void compact(struct node *node, uint64_t index, struct bytes snapshot);

/* leader.c; the last two rely on a saved log. */
void take_office(struct node *node);
struct raft_start submit(struct node *node, struct bytes command);
void on_append_answer(struct node *node, const struct message *answer);
uint64_t next_send(const struct peer *peer); /* a time */
void advance_commit(struct node *node);
void replicate(struct node *node);

/* owner.c: send a message, and give up its memory, at the end of the turn. */
void post(struct node *node, int to, struct message message);

/* ---- The server ----------------------------------------------------------*/

struct raft {
    struct raft_config config;
    struct queue mailbox, outbox, applies;
    struct queue inbox; /* holds messages until the next tick */
    pthread_mutex_t group_mutex;
    struct thread_group threads;
    struct node node;
};

/* The bodies of the threads: owner.c, wire.c. */
void owner(void *raft, void *unused);
void sender(void *raft, void *unused);

#endif
