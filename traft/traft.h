/* traft.h - a node of a replicated log that commits and applies out of order.
 * Layer: traft; what a program includes. traft/README.md has the protocol.
 *
 * Raft with three changes. A record is committed when a quorum has it, whatever
 * is missing before it, and applied when those are applied that it interferes
 * with. Candidates collect what they lack from their voters. Quorums are
 * listed, so that a configuration may be followed by any other whose quorums
 * meet its own.
 *
 *     ballot.h   names of leaderships       record.h   records of the log
 *     cluster.h  members and quorums        rules.h    which of them interfere
 *     bitmap.h   sets of slots              message.h  messages between nodes
 *     saved.h    what survives a crash      wire.h     both as bytes
 *
 * A node is a state machine: it starts no thread, reads no clock, sends and
 * writes nothing. Each call is an event, which happens at the time now; then
 * take what there is to do:
 *
 *     tr_node_tick(node, now);             // when tr_node_deadline() has come
 *     tr_node_step(node, now, &message);   // a message has arrived
 *     tr_node_propose(node, now, &request, 17);
 *
 *     struct tr_effects todo = tr_node_take(node);
 *     save(todo.change);                   // duty 1: durable before the next
 *     send(&todo.messages);                // duty 2
 *     restore(todo.restore);               // duty 3
 *     apply(&todo.apply);                  // duty 4: in this order
 *     answer(&todo.answers);               // duty 5
 *     tr_effects_release(&todo);
 *
 * Several events may come before one tr_node_take(): then one write serves them
 * all. A crash may come between any two duties.
 *
 * To restart, pass what was saved to tr_node_new(), and begin with an empty
 * state machine: the first effects rebuild it. A command that was applied
 * before the crash, or before a todo.restore, may therefore be handed out
 * again.
 *
 * Times are nanoseconds, not negative, and never go back while the node runs.
 * The clocks of two nodes need not agree, only run at the same speed, as far as
 * config.drift_permille says: reads by lease rely on it, nothing else does.
 *
 * Threads: one at a time for a node, and for all that shares records with it.
 */
#ifndef TRAFT_TRAFT_H
#define TRAFT_TRAFT_H

#include "traft/message.h"
#include "traft/rules.h"
#include "traft/saved.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Outcomes ------------------------------------------------------------*/

/* What a call refuses changes nothing. */
#define TR_ERRORS(X)                                                           \
    X(TR_OK, "no error")                                                       \
    X(TR_NOT_LEADER, "I am not leader")                                        \
    X(TR_NO_LEADER, "vote expired")                                            \
    X(TR_BUSY, "too many commands are not committed yet")                      \
    X(TR_STRANGER, "message of another cluster, or not for this node")         \
    X(TR_MALFORMED, "malformed message")                                       \
    X(TR_TOO_FAR, "slot too far ahead of the log")                             \
    X(TR_CONFLICT, "another record has this slot")                             \
    X(TR_NOT_READY, "the last configuration or leader is not established yet") \
    X(TR_BAD_CONFIG, "configuration not well formed, or not legal from here")  \
    X(TR_TOO_LARGE, "command too large for a message")

enum tr_error {
#define TR_ERROR_ENUM(name, text) name,
    TR_ERRORS(TR_ERROR_ENUM)
#undef TR_ERROR_ENUM
};

/* Return the text of an error: constant, never NULL. */
const char *tr_error_text(enum tr_error error);

/* ---- A node --------------------------------------------------------------*/

#define TR_MS INT64_C(1000000) /* in nanoseconds */

enum {
    /* A leader takes no command this many slots behind the first that is not
     * committed. */
    TR_WINDOW = 1024,
    /* A node refuses records this far behind the first slot that it does not
     * know to be committed. */
    TR_REACH = 8 * TR_WINDOW,
    /* Bytes of a command's op, key and text together, and of config.batch. The
     * rest of a message fits into the remainder of TR_WIRE_MAX. */
    TR_BATCH_MAX = 63 << 20
};

struct tr_config {
    int64_t id;
    uint64_t cluster_id; /* messages with another one are refused */
    const struct tr_cluster *cluster; /* the first configuration; copied. The
                                         same on every node */
    const struct tr_rules *rules;     /* borrowed until the node is freed */
    uint64_t seed;                    /* of this node's election timeouts */

    /* 0 stands for the value in brackets. Reads by lease need the same lease on
     * every node. For progress, keep heartbeat and a round trip each below a
     * third of the lease, and resend at most the lease. */
    int64_t lease;     /* [1 s] how long a leader is believed to be there */
    int64_t heartbeat; /* [200 ms] between heartbeats */
    int64_t resend; /* [200 ms] until a record without an answer goes again */
    size_t
        part; /* [1 MiB] bytes of a snapshot's state in one message, at most */
    int drift_permille; /* 0 to 1000: of two clocks, at most; for reads by lease
                         */

    bool pre_vote; /* ask before campaigning: a node that was cut off does not
                      depose a leader when it returns */
    bool ordered;  /* apply in the order of the log, and every record; the same
                      on every node. rules may be NULL */

    /* [TR_BATCH_MAX, also for more] Bytes of records and of a snapshot's state
     * in one message, at most. A larger record travels alone. */
    size_t batch;
};

/* Make a node from what it has saved, which is borrowed for the call and must
 * pass tr_saved_check(); NULL: it never ran. The first effects restore its
 * snapshot and apply what it knows to be committed. Free it by tr_node_free().
 */
struct tr_node *tr_node_new(const struct tr_config *config,
                            const struct tr_saved *saved, int64_t now);
void tr_node_free(struct tr_node *node); /* or NULL */

/* ---- Events --------------------------------------------------------------*/

/* Time has passed. Call it at tr_node_deadline() or later; earlier does no
 * harm. */
void tr_node_tick(struct tr_node *node, int64_t now);
int64_t tr_node_deadline(const struct tr_node *node);

/* A message has arrived; it is borrowed. TR_STRANGER, TR_MALFORMED, TR_TOO_FAR,
 * TR_CONFLICT: it was refused. A late or repeated one is no error. */
enum tr_error tr_node_step(struct tr_node *node, int64_t now,
                           const struct tr_message *message);

struct tr_request {
    struct tr_command command;  /* TR_TEXT or TR_NUMBER; borrowed */
    int64_t client, client_seq; /* as in a record */
};

/* Append a command. TR_OK: an answer with this token follows once it is applied
 * here, or lost. TR_NOT_LEADER (ask tr_node_status() who is), TR_NO_LEADER,
 * TR_BUSY, TR_TOO_LARGE: nothing happened. */
enum tr_error tr_node_propose(struct tr_node *node, int64_t now,
                              const struct tr_request *request, uint64_t token);

/* Append a configuration. As above; TR_NOT_READY: try again later;
 * TR_BAD_CONFIG: *reason says what is wrong; TR_TOO_LARGE: with its addresses
 * it takes more than 512 KiB. */
enum tr_error tr_node_reconfigure(struct tr_node *node, int64_t now,
                                  const struct tr_cluster *cluster,
                                  uint64_t token, char reason[TR_REASON_SIZE]);

enum tr_read {
    TR_READ_INDEX, /* confirmed by a quorum: one round trip */
    TR_READ_LEASE  /* at once while the lease lasts, else as above */
};

/* Ask to read the state machine without a record. The answer TR_DONE comes when
 * the state has all that was answered before this call. A read may also be
 * proposed as a command that changes nothing. */
enum tr_error tr_node_read(struct tr_node *node, int64_t now, enum tr_read how,
                           uint64_t token);

/* The application has this state after it applied all that it was given; there
 * are no effects to take. The node keeps the state, whose bytes it takes over,
 * and forgets the records that it replaces, but for the last `keep` slots: they
 * save slow members a snapshot. */
void tr_node_compact(struct tr_node *node, struct bytes state, int64_t keep);

/* The same, of an application that is behind with what it was given: its state
 * has all slots below end, and no other. */
void tr_node_compact_below(struct tr_node *node, int64_t end,
                           struct bytes state, int64_t keep);

/* ---- Effects -------------------------------------------------------------*/

enum tr_outcome {
    TR_DONE,   /* applied, in this batch or before; or: read now */
    TR_UNKNOWN /* leadership lost: may be applied later, or never */
};

struct tr_answer {
    uint64_t token;
    enum tr_outcome outcome;
    int64_t slot; /* of the command; -1 for a read */
};

struct tr_answers {
    struct tr_answer *at;
    size_t count, room;
};

struct tr_effects {
    struct tr_change *change; /* NULL: nothing to save */
    struct tr_messages messages;
    struct tr_snapshot *restore; /* replaces the state machine; NULL: none */
    struct tr_records apply;     /* also no-ops and configurations */
    struct tr_answers answers;
};

/* Return what to do, which the caller releases. All empty: nothing. */
struct tr_effects tr_node_take(struct tr_node *node);
void tr_effects_release(struct tr_effects *effects);

/* ---- Status --------------------------------------------------------------*/

enum tr_role { TR_FOLLOWER, TR_CANDIDATE, TR_LEADER };

/* Borrowed until the next call. */
struct tr_status {
    enum tr_role role;
    struct tr_ballot voted_for; /* the greatest ballot it has promised */
    struct tr_ballot committer; /* the ballot under which it holds its log */
    int64_t expires;            /* until then it believes in a leader */
    bool established; /* leader: a quorum has taken over its log, and all that
                         it found is applied */
    int64_t log_offset, log_end;
    const struct tail_bitmap *accepted, *committed, *applied;
    const struct tr_cluster *cluster; /* in force */
    int64_t config_slot;              /* of its record; -1: the first */
};

struct tr_status tr_node_status(const struct tr_node *node);

/* Return the record of a slot, borrowed; NULL: it has none, though another may
 * override the slot. */
struct tr_record *tr_node_record(const struct tr_node *node, int64_t slot);

#ifdef __cplusplus
}
#endif

#endif
