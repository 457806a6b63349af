/* config.h - the configuration of a node.
 * Layer: raftcore. raftcore/SPEC.md §2.2; etcd: Config. */
#ifndef RAFTCORE_CONFIG_H
#define RAFTCORE_CONFIG_H

#include "raftcore/logger.h"
#include "raftcore/storage.h"
#include "raftcore/trace.h"

enum rc_read_only_option {
    RC_READ_ONLY_SAFE, /* a read waits until a quorum confirms the leader */
    RC_READ_ONLY_LEASE_BASED /* the leader serves a read at once while it has a
                              * lease, and otherwise asks a quorum */
};

/* Zero is the default of every field that does not say otherwise. The node
 * keeps a copy; what it points to is borrowed until the node is freed.
 *
 * Recommended: set check_quorum, pre_vote, step_down_on_removal and
 * commit_in_votes on all nodes. They are off by default, as in etcd. Without
 * them a cluster is safe, but may commit nothing although its nodes are
 * connected, especially after a change of the members. Also set
 * report_refused_changes, because applying an impossible change ends a node. */
struct rc_config {
    uint64_t id; /* required; not 0, not one of the two thread ids */

    /* Required. A follower campaigns when it has not heard from a leader for
     * election_tick to 2 * election_tick - 1 ticks, drawn anew each time; a
     * leader sends heartbeats every heartbeat_tick. 0 < heartbeat_tick <
     * election_tick <= 2^30; ten to one is usual. */
    int election_tick, heartbeat_tick;

    struct rc_storage storage; /* required */

    /* At a restart: the last index that the state machine contains; see
     * raftcore.h, "Starting and restarting". It must not exceed the commit
     * index of the saved hard state, or the start fails. 0: all committed
     * entries of the storage are handed out again, and the application must
     * skip those that its snapshot includes, changes of the members too. */
    uint64_t applied;

    /* Writing and applying is done by messages: raftcore.h, second loop. */
    bool async_storage_writes;

    /* Limits. Sizes of entries are those of the wire form (rc_entry_size()),
     * sizes of data those of the data alone. RC_NO_LIMIT where one is none. */
    uint64_t max_size_per_msg; /* of entries; 0: one entry per message */
    uint64_t max_committed_size_per_ready; /* of entries; 0: max_size_per_msg */
    uint64_t max_uncommitted_entries_size; /* of data; 0: no limit. Beyond it
                                            * proposals are dropped */
    uint64_t max_inflight_msgs; /* required: messages with entries that are sent
                                 * to a member and not acknowledged */
    uint64_t max_inflight_bytes; /* of data, likewise; 0: no limit; else at
                                  * least max_size_per_msg */

    /* A leader that no quorum has responded to for an election timeout steps
     * down, and nodes that hear from a leader ignore requests for votes (thesis
     * §6.2, §4.2.3). */
    bool check_quorum;
    /* Ask for pre-votes before an election, so that a node that was cut off
     * does not depose a leader when it comes back (thesis §9.6). */
    bool pre_vote;
    /* RC_READ_ONLY_LEASE_BASED requires check_quorum. All nodes must use it,
     * with the same election_tick, and must tick at the same rate: a leader
     * whose ticks are late or lost can serve stale reads. A node then neither
     * votes nor campaigns for election_tick ticks after it hears from a leader
     * or restarts, except in a transfer of leadership. */
    enum rc_read_only_option read_only_option;

    bool disable_proposal_forwarding; /* followers drop proposals instead */
    /* The application guarantees that a change is possible when applied, and
     * that the leader gets none while its log has one that it has not applied.
     */
    bool disable_conf_change_validation;
    bool step_down_on_removal; /* a leader that is removed or made a learner */

    /* Deviations from etcd, on request. None changes what is logged or sent in
     * a run in which the case does not arise. */

    /* A refused change of the configuration returns RC_CHANGE_REFUSED to the
     * proposer, instead of becoming an empty entry; and one that could not be
     * applied (it leaves no voter, for instance) is refused. */
    bool report_refused_changes;
    /* A member that was removed and added again in the same term is not
     * credited with what it acknowledged before, since its log may be new. Its
     * epoch travels in the context of RC_MSG_APP, RC_MSG_SNAP and
     * RC_MSG_APP_RESP. Needed if ids are used again, then on all nodes. */
    bool member_epochs;
    /* The node prefers to be led by one of its own priority or a higher one: it
     * refuses its vote to others whose log is no better than its own, until it
     * has not heard from a leader for two of the longest election timeouts. */
    uint64_t priority;
    /* Return the commit group of a member; 0: none. NULL: no groups. An entry
     * is committed when a quorum has it, and voters of at least two groups; if
     * all voters with a group are of one, a quorum is enough. So it survives
     * the loss of a whole group, such as a site. Called often; must not wait.
     */
    uint64_t (*commit_group)(void *self, uint64_t id);
    void *commit_group_self;
    /* Vote messages say how far the log is committed, so that a node learns of
     * a change of the members while there is no leader. Without it some
     * clusters stay without one though every majority is up (election.c has an
     * example). Nodes with and without it work together. */
    bool commit_in_votes;
    /* A node that is found to have lost acknowledged entries, such as one that
     * came back with an empty disk, goes on: rc_rawnode_step() returns
     * RC_LOG_LOST once, and the leader sends the log again from where it ends.
     * Safe only if less than a quorum has lost anything, votes included: a
     * committed entry may be on no other disk, and a node that forgot its vote
     * can vote twice. To replace the member under another id is always safe. */
    bool keep_going_after_loss;

    const struct rc_logger *logger; /* NULL: rc_default_logger() */
    const struct rc_tracer *tracer; /* NULL: none */

    /* Return a number in 0 .. bound-1, for the election timeout. NULL: drawn
     * from the seed and the id, the same in each run. */
    uint64_t (*random)(void *self, uint64_t bound);
    void *random_self;
    uint64_t seed;
};

/* Set the defaults. Return NULL, or what is wrong, in etcd's words.
 * rc_rawnode_new() does it by itself. */
const char *rc_config_check(struct rc_config *config);

#endif
