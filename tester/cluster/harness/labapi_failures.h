/* labapi_failures.h - the limit of labapi/test_failures.h, for those who crash
 * servers. Layer: tester/cluster/harness. Call it on fibers of the tester. */
#ifndef TESTER_CLUSTER_HARNESS_LABAPI_FAILURES_H
#define TESTER_CLUSTER_HARNESS_LABAPI_FAILURES_H

struct cluster;

/* Would a crash of this server keep the limit? True if the test has none. */
bool failures_allow_crash(const struct cluster *c, int server);

bool failures_allow_empty_disks(void);

/* The server is about to crash. If that exceeds the limit, the run ends as not
 * applicable, so that shrinking never takes it for a failure. */
void failures_check_crash(struct cluster *c, int server);

/* The step "erase_disk". It does nothing to a built-in server, because Raft's
 * rules rest on what was saved. */
void cluster_erase_disk(struct cluster *c, int server);

#endif
