/* leases.c - whether the clocks have run as a lease may assume.
 * Layer: tester/cluster/harness. See leases.h. */
#include "tester/cluster/harness/leases.h"

/* Twice the longest election timeout, for a clock at half speed. */
static const sim_ns lease_most = 4 * SIM_SECOND;

bool leases_in_doubt(struct lease_clocks *clocks, int count)
{
    sim_ns passed = sim_now() - clocks->since;
    clocks->since += passed;
    if (clocks->halted == 0) {
        clocks->doubt -= passed < clocks->doubt ? passed : clocks->doubt;
    } else if (passed > 0 && __builtin_popcountll(clocks->halted) < count) {
        clocks->doubt = lease_most;
    }
    return clocks->doubt > 0;
}

void leases_set_clock(struct lease_clocks *clocks, int count, int server,
                      uint32_t numerator, uint32_t denominator)
{
    leases_in_doubt(clocks, count);
    clocks->halted &= ~(UINT64_C(1) << server);
    clocks->halted |= (uint64_t)(2 * numerator < denominator) << server;
}
