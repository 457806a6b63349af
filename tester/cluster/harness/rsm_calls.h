/* rsm_calls.h - submits commands to an rsm, and checks their results.
 * Layer: tester/cluster/harness. Call it on fibers of the tester. */
#ifndef TESTER_CLUSTER_HARNESS_RSM_CALLS_H
#define TESTER_CLUSTER_HARNESS_RSM_CALLS_H

#include "tester/cluster/harness/rsm_counter.h"
#include "tester/cluster/harness/test_thread.h"

#define COUNTER_RULE "results are those of the machine"

/* Submit an operation of the counter to one server, wait for rsm_submit() to
 * return, and store its result. A wrong result fails the test. False: the
 * server does not lead or has crashed, or the command may be lost. */
bool counter_submit(struct cluster *c, int server, char what, uint64_t *value);

/* The highest result that any submission of this run has returned. */
uint64_t counter_highest_result(void);

#endif
