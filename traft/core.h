/* core.h - the state of a node, and the rules that change it.
 * Layer: traft; inner. docs/traft.md.
 *
 *     node.c      a node's life, status; the clock
 *     effects.c   what is handed out after events
 *     step.c      messages: those refused, and who handles the others
 *     check.c     what no correct node can have sent or saved
 *     campaign.c  a candidate: asks, collects, wins
 *     vote.c      a voter
 *     forward.c   a leader sends records
 *     batch.c     how many of them fit into a message
 *     follow.c    a follower takes them
 *     ack.c       a leader counts: commits, lease
 *     append.c    a leader makes records
 *     read.c      reads without a record
 *     member.c    configurations
 *     snapshot.c  snapshots
 *     transfer.c  their way to another node
 *     log.c       slots
 *
 * True between two events:
 *
 *     committer <= voted_for; neither ever falls, not even in a crash
 *     a leader's ballot is its committer and its voted_for
 *     a node whose committer is b covers all that leader b found when elected
 */
#ifndef TRAFT_CORE_H
#define TRAFT_CORE_H

#include "traft/log.h"
#include "traft/removable.h"
#include "traft/traft.h"

/* A leader sends no slot this far behind the first that a member lacks. That
 * may be one that only a later record covers: within the leader's own window,
 * and what rounding adds. */
enum { PEER_WINDOW = 2 * TR_WINDOW };

/* What this node knows of another member under the ballot of its own campaign
 * or leadership. */
struct peer {
    int64_t id;
    uint64_t bit; /* its position; 0: not in the configuration in force */

    /* Candidate: its vote, and what it has under the candidate's committer. */
    bool granted;
    struct tr_records found;

    /* It has taken over the leader's log: what it accepted counts. */
    bool synced;
    struct tail_bitmap accepted, committed;
    int64_t next;              /* first slot that was never sent */
    int64_t sent[PEER_WINDOW]; /* when slot i was sent last; at i % that */
    int64_t sync_sent;         /* when all that it lacks was sent last */
    int64_t acked;             /* newest sent_at that it has accepted */
};

struct read {
    uint64_t token;
    int64_t after; /* a quorum must accept a message sent then or later */
};

/* A snapshot that another node lacks; NULL: none. */
struct outgoing {
    int64_t to;
    struct tr_snapshot *snapshot;
    int64_t at;      /* the position up to which it was received: transfer.c */
    int64_t sent_at; /* of the last message */
};

/* The first parts of a snapshot, from this node. */
struct incoming {
    int64_t from;
    struct tail_bitmap applied;
    struct bytes state;
    size_t room;
    struct tr_records records;
    int64_t grew_at; /* when the last part came */
};

struct tr_node {
    struct tr_config config; /* with durations filled in */
    struct tr_cluster first_cluster;
    int64_t now;
    int64_t stamp;  /* sent_at of the last message */
    uint64_t draws; /* from the seed, so far */

    /* Durable. */
    struct tr_ballot voted_for, committer;
    struct log log;
    struct tr_snapshot *snapshot; /* or NULL */
    struct outgoing outgoing;
    struct incoming incoming;
    bool dirty; /* there is something to save */
    bool new_snapshot;

    enum tr_role role;
    int64_t expires;     /* when the leader, or candidate, is given up */
    int64_t campaign_at; /* when to campaign, unless leader */
    int64_t abstain; /* before that no vote: a lease may have been forgotten */
    int64_t greatest_term; /* that was heard of */

    /* The configuration in force. */
    const struct tr_cluster *cluster; /* borrowed from its record */
    int64_t config_slot;              /* -1: the first configuration */
    uint64_t own_bit;
    uint64_t voters;
    bool has_majorities; /* tr_cluster_has_majorities() */
    struct peer **peers; /* all other members, by ascending id */
    size_t peer_count;

    /* Follower: what the leader it has promised has sent of a log that it
     * cannot take over yet, by ascending slot. */
    struct tr_records offered;

    /* Candidate. */
    bool pre;                /* asks only */
    struct tr_ballot ballot; /* of the campaign */

    /* Leader. */
    int64_t sync_end;
    bool established;
    int64_t lease_from; /* a quorum accepted messages sent then or later */
    int64_t beat_at, resend_at;
    bool beat;          /* send to everybody, even without records */
    struct read *reads; /* by ascending after */
    size_t read_count, read_room;

    struct tr_messages messages;
    struct tr_snapshot *restore;
    struct tr_answers answers;
};

/* ---- node.c --------------------------------------------------------------*/

/* Take the time of an event; it never goes back. */
void core_set_time(struct tr_node *node, int64_t now);

/* Return a time for the next message: now, or later than that of any before. */
int64_t core_stamp(struct tr_node *node);

/* Return a random duration below bound. */
int64_t core_draw(struct tr_node *node, int64_t bound);

/* Lead no more, ask for no more votes. */
void core_step_down(struct tr_node *node);

/* Campaign soon: somebody has promised a greater ballot than this node's. */
void core_retry(struct tr_node *node);

/* Promise a ballot, which is not smaller than the last one, to follow or elect
 * its owner: believe in it for a lease. */
void core_promise(struct tr_node *node, struct tr_ballot ballot);

/* ---- effects.c -----------------------------------------------------------*/

void core_answer(struct tr_node *node, uint64_t token, enum tr_outcome outcome,
                 int64_t slot);

/* ---- step.c --------------------------------------------------------------*/

/* Return a message with its envelope only. */
struct tr_message core_message(const struct tr_node *node,
                               enum tr_message_type type, int64_t to,
                               struct tr_ballot ballot);

/* Return a reply to a request, with the state of this node's log. */
struct tr_message core_reply(const struct tr_node *node,
                             enum tr_message_type type,
                             const struct tr_message *request);

/* ---- campaign.c ----------------------------------------------------------*/

void core_campaign(struct tr_node *node);
void core_take_vote(struct tr_node *node, const struct tr_message *reply);

/* ---- vote.c --------------------------------------------------------------*/

void core_vote(struct tr_node *node, const struct tr_message *request);

/* ---- forward.c -----------------------------------------------------------*/

/* Start to replicate: a new leader knows nothing of the others' logs. */
void core_start_forwarding(struct tr_node *node);

/* Send new records, heartbeats that are due, and records that seem lost. */
void core_forward(struct tr_node *node);

/* Send what the peer needs to take over this log; all of it, or the first part
 * of what is final. */
void core_sync(struct tr_node *node, struct peer *peer);

/* Send again what the peer lacks although it has later records; or, if it has
 * refused records for want of earlier ones, all that was sent before it did. */
void core_resend_lost(struct tr_node *node, struct peer *peer,
                      const struct tr_message *reply);

/* ---- batch.c -------------------------------------------------------------*/

size_t command_bytes(const struct tr_command *command);

/* Add a record to those of a message, which has *bytes so far. False: it does
 * not fit. An empty message takes any record. */
bool batch_add(const struct tr_node *node, struct tr_records *batch,
               size_t *bytes, struct tr_record *r);

/* ---- follow.c ------------------------------------------------------------*/

enum tr_error core_follow(struct tr_node *node, const struct tr_message *m);

/* ---- ack.c ---------------------------------------------------------------*/

void core_acknowledge(struct tr_node *node, const struct tr_message *reply);

/* Find out since when a quorum follows, and believe in oneself for a lease from
 * then on. */
void core_renew_lease(struct tr_node *node);

/* Commit the slot if a quorum covers it; all slots. */
void core_count(struct tr_node *node, int64_t slot);
void core_count_all(struct tr_node *node);

/* Find out whether the leadership is established. */
void core_check_established(struct tr_node *node);

/* ---- append.c ------------------------------------------------------------*/

/* Append a record to the leader's log. Return its slot, for core_count(). */
int64_t core_append(struct tr_node *node, const struct tr_command *command,
                    int64_t client, int64_t client_seq);

/* May a client's command be appended now? */
enum tr_error core_may_append(const struct tr_node *node);

/* A client waits for the record just appended: count it. */
void core_ask(struct tr_node *node, int64_t slot, uint64_t token);

/* ---- read.c --------------------------------------------------------------*/

/* Answer the reads that are confirmed. */
void core_answer_reads(struct tr_node *node);

/* Leadership is lost: nobody knows. */
void core_drop_reads(struct tr_node *node);

/* ---- member.c ------------------------------------------------------------*/

/* Find out which configuration is in force, and keep what is known of members
 * that stay. To be called when the log may have another one. */
void core_use_config(struct tr_node *node);

/* Free all that is known of others. */
void core_forget_peers(struct tr_node *node);

/* NULL: no other member has this id. */
struct peer *core_peer(const struct tr_node *node, int64_t id);

/* Does this set of positions decide in the configuration in force? */
static inline bool core_is_quorum(const struct tr_node *node, uint64_t set)
{
    uint64_t all = node->voters;
    return node->has_majorities
               ? 2 * __builtin_popcountll(set & all) > __builtin_popcountll(all)
               : tr_cluster_is_quorum(node->cluster, set);
}

/* May this node campaign? */
bool core_is_voter(const struct tr_node *node);

/* Is the configuration in force known to be committed? */
bool core_config_is_committed(const struct tr_node *node);

/* A leader that the configuration in force does not want leads until that is
 * committed. Then it says so, and the others need not wait for a lease. */
void core_retire(struct tr_node *node);

/* Has this leader done that, whose newest configuration ends there? */
bool core_has_retired(const struct tr_node *node, int64_t leader,
                      int64_t config_end);

/* ---- snapshot.c ----------------------------------------------------------*/

void core_take_snapshot(struct tr_node *node, const struct tr_message *m);
void core_snapshot_taken(struct tr_node *node, const struct tr_message *reply);

/* ---- transfer.c ----------------------------------------------------------*/

/* Send the last snapshot to a node that lacks purged slots, or its next part;
 * nothing while an answer is due. */
void core_send_snapshot(struct tr_node *node, int64_t to);

/* Send what is to follow, if anything. false: the receiver needs no more. */
bool core_send_rest(struct tr_node *node, const struct tr_message *reply);

/* Return the whole snapshot, with a reference for the caller; NULL: parts are
 * missing, from position *has on. */
struct tr_snapshot *core_collect(struct tr_node *node,
                                 const struct tr_message *m, int64_t *has);

void core_forget_transfers(struct tr_node *node);

#endif
