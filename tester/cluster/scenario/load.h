/* load.h - measures a Raft of the labs, as hosts/compare/ does with libraries.
 * Layer: tester/cluster/scenario; includes compare. */
#ifndef TESTER_CLUSTER_SCENARIO_LOAD_H
#define TESTER_CLUSTER_SCENARIO_LOAD_H

#include "hosts/compare/compare.h"
#include "tester/cluster/harness/test.h"

/* Run in this process, like lab_test_run(). Calls take the place of messages:
 * request and reply have the same delay and loss, but the caller of a lost one
 * is told within 20 ms. Unless the verdict is VERDICT_PASS there are no
 * figures. */
void load_run(const struct conditions *is, const struct lab_run *run,
              struct verdict *verdict, struct figures *figures);

#endif
