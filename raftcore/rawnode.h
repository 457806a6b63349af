/* rawnode.h - a Raft node that its application drives.
 * Layer: raftcore. One thread at a time. raftcore/SPEC.md §6, §7; etcd:
 * RawNode. raftcore.h has the loop around it, and its duties.
 *
 * Nothing here waits, starts threads, looks at clocks, writes or sends. What is
 * passed in is borrowed for the call. A call that is not allowed, or runs out
 * of memory when it cannot turn back, ends in rc_fatal() (fatal.h); everything
 * else that goes wrong is a value. After RC_NO_MEMORY nothing has changed.
 *
 * A node cannot go on without its log. When the storage fails, or says what
 * cannot be, the node has ended: that call and each later one that returns an
 * error return this one, nothing is handed out any more, and rc_rawnode_why()
 * says what was found.
 * RC_STORAGE_BROKEN  the storage failed or contradicts itself
 * RC_LOG_LOST        a leader says that entries were committed here which this
 *                    log does not have; with keep_going_after_loss it is said
 *                    once, and the node goes on */
#ifndef RAFTCORE_RAWNODE_H
#define RAFTCORE_RAWNODE_H

#include "raftcore/conf_change.h"
#include "raftcore/config.h"
#include "raftcore/ready.h"
#include "raftcore/tracker.h"

struct rc_rawnode;

/* Make a node from what its storage holds: at its first start and at each later
 * one. It is a follower. NULL: the configuration is wrong, the storage is
 * broken, or the node would forget members (raftcore.h, "Starting and
 * restarting"); *wrong says how, until this thread calls it again. */
struct rc_rawnode *rc_rawnode_new(const struct rc_config *config,
                                  const char **wrong);

/* The same, for a state machine that has survived the restart. members are
 * those as of config->applied, and replace the storage's; NULL keeps those. */
struct rc_rawnode *rc_rawnode_resume(const struct rc_config *config,
                                     const struct rc_conf_state *members,
                                     const char **wrong);

void rc_rawnode_free(struct rc_rawnode *node); /* or NULL */

struct rc_peer {
    uint64_t id;
    struct rc_bytes context; /* for the application, with the change */
};

/* Give an empty cluster its first members: call it once, directly after
 * rc_rawnode_new(), with the same peers on each of them. The log begins with
 * one committed change per peer. Not needed if the storage has a configuration.
 * RC_NO_PEERS; RC_NOT_EMPTY: the storage has entries. */
enum rc_error rc_rawnode_bootstrap(struct rc_rawnode *node,
                                   const struct rc_peer *peers, size_t count);

/* RC_OK, or what has ended the node. */
enum rc_error rc_rawnode_failure(const struct rc_rawnode *node);

/* ---- Events --------------------------------------------------------------*/

/* One tick of the clock has passed. */
enum rc_error rc_rawnode_tick(struct rc_rawnode *node);

/* The same, but let nothing follow from it: for groups at rest, whose nodes
 * agree not to send heartbeats. */
void rc_rawnode_tick_quiesced(struct rc_rawnode *node);

/* Campaign now, as if the election timeout had passed. With lease-based reads
 * this does nothing while a leader's lease may depend on this node: config.h.
 */
enum rc_error rc_rawnode_campaign(struct rc_rawnode *node);

/* Propose an entry with this data, which is copied (rc_rawnode_propose) or
 * shared. On RC_OK it is in the log of the leader, or on the way to it; it is
 * committed later, or lost with its leader. RC_PROPOSAL_DROPPED: there is no
 * leader, or it takes none at present; propose again later. RC_NO_MEMORY. */
enum rc_error rc_rawnode_propose(struct rc_rawnode *node, struct rc_bytes data);
enum rc_error rc_rawnode_propose_payload(struct rc_rawnode *node,
                                         struct rc_payload *data);

/* Propose several entries at once, at least one, with type and data. */
enum rc_error rc_rawnode_propose_entries(struct rc_rawnode *node,
                                         const struct rc_entries *entries);

/* Propose a change of the configuration. v1: as an entry of the first version,
 * for which it has exactly one change and no transition. One that is refused,
 * for instance because another is pending, becomes an empty entry; with
 * report_refused_changes it returns RC_CHANGE_REFUSED. */
enum rc_error rc_rawnode_propose_conf_change(struct rc_rawnode *node,
                                             const struct rc_conf_change *cc,
                                             bool v1);

/* Put a change into effect: when the application applies its entry. A change
 * without changes and transition leaves a joint configuration. Returns the
 * members as of that entry, for the caller to release. An impossible change
 * ends the node, as if the storage were broken: other nodes have applied it.
 * The hard state that has the entry as committed must be durable before: a node
 * that restarted with its former members could elect itself. Entries up to the
 * last snapshot that was applied are not applied any more. */
struct rc_conf_state
rc_rawnode_apply_conf_change(struct rc_rawnode *node,
                             const struct rc_conf_change *cc);

/* Process a message from another node, or a response from the node's own append
 * or apply thread. Any bytes that were decoded may be stepped.
 * RC_STEP_LOCAL           only the node itself makes such messages
 * RC_STEP_PEER_NOT_FOUND  a response from a node that is not a member
 * RC_MALFORMED            no correct peer sends it; nothing has changed, and
 *                         rc_rawnode_why() says more until the next one
 * RC_PROPOSAL_DROPPED, RC_CHANGE_REFUSED  a forwarded proposal, as above
 * RC_LOG_LOST, RC_STORAGE_BROKEN, RC_NO_MEMORY  see the top */
enum rc_error rc_rawnode_step(struct rc_rawnode *node,
                              const struct rc_message *m);
const char *rc_rawnode_why(const struct rc_rawnode *node);

/* Ask the leader to hand over to this member. Nothing tells whether it has but
 * the soft state. */
enum rc_error rc_rawnode_transfer_leader(struct rc_rawnode *node, uint64_t to);

/* Forget the leader, so that this node can vote for another at once. For when
 * the application knows that it is dead. */
enum rc_error rc_rawnode_forget_leader(struct rc_rawnode *node);

/* Ask for the index of a linearizable read. A read state with the same context
 * will be in a Ready; it may be lost, so ask again after a time. RC_NO_MEMORY.
 */
enum rc_error rc_rawnode_read_index(struct rc_rawnode *node,
                                    struct rc_bytes context);

/* Ask the leader for a snapshot that replaces log and state machine of this
 * follower, whatever the leader's log still holds: for a state machine that is
 * damaged. It asks with each heartbeat response until the leader's application
 * has a snapshot of this log's last index or later, and takes no entries until
 * then. Given up when the term changes. RC_PROPOSAL_DROPPED: it follows nobody,
 * or has no entry of this term yet; ask again later. */
enum rc_error rc_rawnode_request_snapshot(struct rc_rawnode *node);

/* A message to this member could not be sent. */
void rc_rawnode_report_unreachable(struct rc_rawnode *node, uint64_t id);

/* Sending a snapshot to this member has ended, whether it arrived or not.
 * Required for each RC_MSG_SNAP: until then the member is sent nothing else. */
void rc_rawnode_report_snapshot(struct rc_rawnode *node, uint64_t id,
                                bool arrived);

/* ---- Ready ---------------------------------------------------------------*/

/* Return true if there is something to do. */
bool rc_rawnode_has_ready(const struct rc_rawnode *node);

/* Fill in what there is to do now; *ready is cleared first, and holds what it
 * shows. With synchronous writes no other Ready may be taken before
 * rc_rawnode_advance(). */
enum rc_error rc_rawnode_ready(struct rc_rawnode *node, struct rc_ready *ready);

/* The last Ready is done, or only applying remains (raftcore.h, "Advancing
 * early"). Not with asynchronous writes. */
enum rc_error rc_rawnode_advance(struct rc_rawnode *node);

/* ---- Status --------------------------------------------------------------*/

struct rc_basic_status {
    uint64_t id;
    struct rc_hard_state hard_state;
    struct rc_soft_state soft_state;
    uint64_t applied, lead_transferee;
};
struct rc_basic_status rc_rawnode_basic_status(const struct rc_rawnode *node);

/* Holds copies: the caller releases it. Only a leader has progress. */
struct rc_status {
    struct rc_basic_status basic;
    struct rc_tracker_config config; /* without auto_leave, as in etcd */
    struct rc_progress_map progress;
};
struct rc_status rc_rawnode_status(const struct rc_rawnode *node);
void rc_status_release(struct rc_status *status);

/* Add the status as a JSON object, as etcd's Status.MarshalJSON; members are in
 * ascending order. */
void rc_status_json(const struct rc_status *status, struct rc_text *text);

/* Call visit with each member's progress in ascending order; nothing is copied.
 * visit must not call the node. */
void rc_rawnode_with_progress(const struct rc_rawnode *node,
                              void (*visit)(void *context,
                                            const struct rc_progress *progress),
                              void *context);

/* Return the members; the caller releases them. */
struct rc_conf_state rc_rawnode_conf_state(const struct rc_rawnode *node);

/* For tests: set the election timeout until it is next drawn. */
void rc_rawnode_set_randomized_timeout(struct rc_rawnode *node, int ticks);

#endif
