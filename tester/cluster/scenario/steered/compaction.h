/* compaction.h - waits until a snapshot of the service has taken effect.
 * Layer: tester/cluster/scenario/steered. Call it on fibers of the tester, in a
 * test with snapshots and without a service.
 *
 * A Raft may compact its log up to 10 s after raft_snapshot()
 * (docs/raft-contract.md, R22). A script that went on at once would play its
 * remaining steps on the whole log, and test nothing. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_COMPACTION_H
#define TESTER_CLUSTER_SCENARIO_STEERED_COMPACTION_H

#include "tester/cluster/harness/test.h"

/* The index at which the server's saved snapshot ends; 0: it has none. */
uint64_t saved_snapshot_index(const struct cluster *c, int server);

/* Is the last snapshot of a running server's service still to be saved? */
bool is_snapshot_pending(const struct cluster *c, int server);

/* Sleep while it is, for as long as R22 allows, and return whether that was
 * enough. Clocks and links stay as they are. */
bool sleep_until_compacted(struct cluster *c, int server);

/* The same where the script steers the clocks. If there is anything to wait
 * for, the server's clock runs. So that no election begins, its leader reaches
 * it and followers that lack nothing. Such a wait ends with settle(). */
bool run_until_compacted(struct cluster *c, int server);

/* Wait by one of these two. If that was not enough, the test goes on, since it
 * may still show the harm, but ends as not applicable where it would pass. An
 * episode relies on no single step, and may pass. */
void must_compact(struct cluster *c, int server,
                  bool (*wait)(struct cluster *c, int server));

#endif
