/* rc_cluster.h - randomized clusters of nodes, decided by a seed.
 * Layer: tests.
 *
 * Messages are lost, duplicated and reordered; links are cut; nodes crash
 * between any two of their duties and restart from what they had written;
 * members are added, removed, promoted and demoted; logs are compacted; leaders
 * hand over. Each start of a node draws its options, its way of restarting and
 * the order of its duties. After each step these properties are checked (paper,
 * Figure 3), in time that does not grow with the log:
 *
 *   Election Safety       a term has at most one leader
 *   Leader Completeness   a leader has every entry that is committed
 *   State Machine Safety  no two nodes commit, apply or restore different
 *                         entries at an index
 *   all applications are told the same members at an index
 *   a start is refused if it would forget members, and only then
 *   no node ends, and none refuses what a node has saved or sent
 *   the limits on messages, on what is in flight, handed out and uncommitted
 *   and: a read sees all that was committed when it was requested, also with
 *   leases. There the clocks run at one rate, and every node that believes it
 *   leads is asked for a read whenever an entry is committed.
 *
 * At the end some members go down for good. If the others are a quorum of every
 * configuration that one of them is in or has in its log, one of them has to
 * lead within 50 election timeouts. Then all are up; if they know the
 * configuration, they must make progress. With the recommended options they
 * must do so in any case, and while removed nodes keep running. A cluster with
 * arbitrary options is restarted with the recommended ones before the end. */
#ifndef TESTS_SUPPORT_RC_CLUSTER_H
#define TESTS_SUPPORT_RC_CLUSTER_H

#include <stdbool.h>
#include <stdint.h>

#include "raftcore/config.h"

struct cluster_result {
    const char *broken; /* NULL, or a text that lasts until the next run */
    uint64_t step;      /* at which it was seen */
    bool came_to_rest;  /* its members agreed on the configuration and made
                           progress */
    bool elected;       /* with some members down, there had to be a leader */
    uint64_t committed; /* entries, by anybody */
    uint64_t changes;   /* of the configuration, applied */
    uint64_t restored;  /* snapshots installed from others */
    uint64_t reads;     /* served */
    uint64_t leased;    /* reads that a leader served by its lease */
    uint64_t leaders;   /* that there were */
    uint64_t hash;      /* of all that happened */
    uint64_t resumed;   /* starts from a durable state machine */
    uint64_t refused;   /* starts that would have forgotten members */
    uint64_t early;     /* calls of Advance before all was applied */
    struct rc_config config; /* of one node; do not follow its pointers */
};

struct cluster_result cluster_run(uint64_t seed, uint64_t steps);

#endif
