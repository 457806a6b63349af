/* cluster.h - configurations: who is a member, which sets of members decide.
 * Layer: traft. Any thread; pure functions. docs/traft.md.
 *
 * A configuration lists its quorums. A set of members decides if it contains
 * one of them, so a majority is one choice among many, and joint consensus
 * (paper, section 6) another. Sets of members are masks of their positions. A
 * member in no quorum is a learner: it has the log and decides nothing.
 *
 * Two configurations may follow each other if each quorum of one meets each
 * quorum of the other: then no decision of one can miss one of the other. */
#ifndef TRAFT_CLUSTER_H
#define TRAFT_CLUSTER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

enum {
    TR_MEMBERS_MAX = 64,
    TR_QUORUMS_MAX = 8192,  /* to compare them all takes milliseconds */
    TR_MAJORITY_OF_MAX = 15 /* members: their majorities are that many */
};

struct tr_member {
    int64_t id;
    int64_t position; /* 0 .. 63: its bit in quorums */
    char *address;    /* owned; may be NULL */
};

/* {0} is the empty configuration, which is not well formed. */
struct tr_cluster {
    struct tr_member *members; /* by ascending id */
    size_t member_count;
    uint64_t *quorums;
    size_t quorum_count;
};

/* Return a copy that the caller releases. */
struct tr_cluster tr_cluster_copy(const struct tr_cluster *from);
void tr_cluster_release(struct tr_cluster *cluster);
bool tr_cluster_equal(const struct tr_cluster *a, const struct tr_cluster *b);

/* Return the configuration of these ids, which differ, with the positions 0, 1,
 * ... by ascending id and all majorities as quorums; at most
 * TR_MAJORITY_OF_MAX ids. The caller releases it. */
struct tr_cluster tr_cluster_of(const int64_t *ids, size_t count);

/* NULL: there is no such member. */
const struct tr_member *tr_cluster_find(const struct tr_cluster *cluster,
                                        int64_t id);

/* Return the bit of a member; 0: there is no such member. */
uint64_t tr_cluster_bit(const struct tr_cluster *cluster, int64_t id);

/* Return all positions that are in some quorum; the others are learners'. */
uint64_t tr_cluster_voters(const struct tr_cluster *cluster);

/* Does this set of positions contain a quorum? */
bool tr_cluster_is_quorum(const struct tr_cluster *cluster, uint64_t set);

/* Are the quorums the majorities of the voters, as tr_cluster_set_majorities()
 * lists them? Then votes may be counted instead of compared with each quorum,
 * of which there may be thousands. */
bool tr_cluster_has_majorities(const struct tr_cluster *cluster);

/* ---- What is allowed -----------------------------------------------------*/

/* Room for a reason in words, with its zero. */
enum { TR_REASON_SIZE = 200 };

/* Is it well formed: 1 to 64 members, ids and positions that differ, quorums of
 * members that all meet, none of them empty or within another? If not, *reason
 * says what is wrong. */
bool tr_cluster_check(const struct tr_cluster *cluster,
                      char reason[TR_REASON_SIZE]);

/* May next, well formed, follow the configuration now? Their quorums must meet,
 * members must keep their positions, and positions their members: masks of both
 * are compared. If not, *reason names who is in the way. */
bool tr_cluster_may_follow(const struct tr_cluster *now,
                           const struct tr_cluster *next,
                           char reason[TR_REASON_SIZE]);

/* ---- Making quorums ------------------------------------------------------*/

/* Set the quorums to all majorities of these positions, in ascending order.
 * false: there are no positions, or more than TR_MAJORITY_OF_MAX; nothing
 * changed. */
bool tr_cluster_set_majorities(struct tr_cluster *cluster, uint64_t voters);

/* Set the quorums to the smallest sets that contain a quorum of a and one of b:
 * joint consensus. cluster may be a or b. false: there are too many; nothing
 * changed. */
bool tr_cluster_set_joint(struct tr_cluster *cluster,
                          const struct tr_cluster *a,
                          const struct tr_cluster *b);

#ifdef __cplusplus
}
#endif

#endif
