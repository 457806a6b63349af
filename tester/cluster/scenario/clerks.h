/* clerks.h - calls of clerks that outlast a step of a scenario.
 * Layer: tester/cluster/scenario; includes tester/cluster/harness. Call it on a
 * fiber of the tester, in tests with a key/value service.
 *
 * All calls are about one key. Each has a clerk of its own, which goes on
 * trying until it has an answer. */
#ifndef TESTER_CLUSTER_SCENARIO_CLERKS_H
#define TESTER_CLUSTER_SCENARIO_CLERKS_H

#include "tester/cluster/harness/test_thread.h"

struct clerk_call;

/* Find the call that appends this command, or begin it. "": begin a call that
 * reads the value. Its clerk reaches no server yet. */
struct clerk_call *clerk_call(struct cluster *c, const char *command);

/* Connect the clerk to this server, and to no other; -1: to none. */
void clerk_reach(struct cluster *c, const struct clerk_call *call, int server);

bool clerk_has_answer(const struct clerk_call *call);

/* A digest of all calls so far: their order, which have returned, and what. */
uint64_t clerks_digest(void);

#endif
