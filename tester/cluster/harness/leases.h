/* leases.h - whether the clocks have run as a lease may assume.
 * Layer: tester/cluster/harness, internal. docs/raft-contract.md, X14.
 *
 * Scripts stop single clocks, which no lease survives. Stopping all of them at
 * once only delays messages, and a rate of at least a half is ordinary drift.
 */
#ifndef TESTER_CLUSTER_HARNESS_LEASES_H
#define TESTER_CLUSTER_HARNESS_LEASES_H

#include "sim/sim.h"

/* All zero: the clocks have always run together. */
struct lease_clocks {
    uint64_t halted; /* the servers whose clocks stand or crawl, as bits */
    sim_ns since;
    sim_ns doubt; /* how much longer all must run until every lease has ended */
};

/* From now on the clock of a server, one of `count`, runs at this rate. */
void leases_set_clock(struct lease_clocks *clocks, int count, int server,
                      uint32_t numerator, uint32_t denominator);

/* May a lease that a server holds now have been stretched by the test? */
bool leases_in_doubt(struct lease_clocks *clocks, int count);

#endif
