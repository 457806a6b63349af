/* premise.h - demands progress where every right Raft makes it.
 * Layer: tester/cluster/scenario.
 * Call it on the first thread of a test, once its other threads begin no
 * further call.
 *
 * A shrinker that only kept "no agreement" would cut all servers off. */
#ifndef TESTER_DEBUG_SHRINK_PREMISE_H
#define TESTER_DEBUG_SHRINK_PREMISE_H

#include "tester/cluster/calls/calls.h"

enum demand {
    /* A majority must agree on a command, or answer all clerks. */
    DEMAND_PROGRESS,
    DEMAND_LEADER, /* It must elect a leader. */
    /* All servers of a sharded service run. The shard must answer a get, unless
     * the last change is unfinished or leaves a shard without an owner. */
    DEMAND_SHARD,
};

enum {
    PREMISE_S = 30, /* until all faults have ended, at most */
    DEMAND_S = 70,  /* an agreement may take 60 s */
};

/* End all faults: no message is lost, late or held, nothing stalls, and a
 * majority is up and connected. A minority stays down. */
void premise_make(struct cluster *c, struct call_state *made);

/* Fail, or wait for ever, unless the demand is met. False: it would not be fair
 * after these calls, so nothing was demanded. */
bool premise_demand(struct cluster *c, struct call_state *made,
                    enum demand demand, int shard);

#endif
