/* premise.h - demands progress where every right solution makes it.
 * Layer: tester/cluster/scenario/steered.
 * Call it on the first thread of a test, once its other threads begin no
 * further call.
 *
 * A shrinker that only kept "no agreement" would cut all servers off. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_PREMISE_H
#define TESTER_CLUSTER_SCENARIO_STEERED_PREMISE_H

#include "tester/cluster/calls/calls.h"
#include "tester/cluster/scenario/format/scenario.h"

struct lab_test;

enum {
    PREMISE_S = 30, /* until all faults have ended, at most */
    DEMAND_S = 70,  /* an agreement may take 60 s */
};

/* Can the test's lab meet such a demand at all? */
bool premise_suits(const struct lab_test *test, enum demand demand);

/* The first part of premise_make(). It leaves crashes and cuts as they are, and
 * drops the messages that are held. */
void premise_calm(struct cluster *c);

/* End all faults: no message is lost, late or held, nothing stalls, and a
 * majority is up and connected. A minority stays down, and a controller that
 * another has replaced stays cut off. */
void premise_make(struct cluster *c, struct call_state *made);

/* Fail, or wait for ever, unless the demand is met. False: it would not be fair
 * after these calls, or DEMAND_S did not suffice to tell. Calls may still be
 * open afterwards, so do not wait for their threads. */
bool premise_demand(struct cluster *c, struct call_state *made,
                    enum demand demand, int shard);

#endif
