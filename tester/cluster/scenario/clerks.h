/* clerks.h - calls of clerks that outlast a step of a scenario.
 * Layer: tester/cluster/scenario; includes tester/cluster/harness. Call it on a
 * fiber of the tester, in tests with a key/value service.
 *
 * The calls of append and get are about one key, and each has a clerk of its
 * own. A clerk goes on trying until it has an answer. */
#ifndef TESTER_CLUSTER_SCENARIO_CLERKS_H
#define TESTER_CLUSTER_SCENARIO_CLERKS_H

#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/scenario.h"

struct clerk_call;

/* Find the call that appends this command, or begin it. "": begin a call that
 * reads the value. Its clerk reaches no server yet. */
struct clerk_call *clerk_call(struct cluster *c, const char *command);

/* Connect the clerk to this server, and to no other; -1: to none. */
void clerk_reach(struct cluster *c, const struct clerk_call *call, int server);

bool clerk_has_answer(const struct clerk_call *call);

/* A digest of all calls so far: their order, which have returned, and what. */
uint64_t clerks_digest(void);

/* Play a begin_put or a begin_get. Its clerk is one of those that the scenario
 * numbers, and has keys of its choice. The history is checked when the call
 * returns. False: the clerk is still in its last call. */
bool clerk_begin(struct cluster *c, const struct scenario_step *step);

#endif
