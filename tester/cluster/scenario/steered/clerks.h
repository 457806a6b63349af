/* clerks.h - calls of clerks that outlast a step of a scenario.
 * Layer: tester/cluster/scenario/steered; includes tester/cluster/harness. Call
 * it on a fiber of the tester, in tests with a key/value service or an rsm.
 *
 * The calls of append, put and get are about one key. A clerk goes on trying
 * until it has an answer. An increment has no clerk, and asks only once. */
#ifndef TESTER_CLUSTER_SCENARIO_STEERED_CLERKS_H
#define TESTER_CLUSTER_SCENARIO_STEERED_CLERKS_H

#include "tester/cluster/harness/roles.h"
#include "tester/cluster/harness/test_thread.h"
#include "tester/cluster/scenario/format/scenario.h"

struct clerk_call;

/* The role of a service's servers, and the reverse; SERVICE_UNNAMED if
 * scenarios have no service with this role. */
enum role scenario_role_of(enum scenario_service service);
enum scenario_service scenario_service_of(enum role role);

/* Whether a clerk that has its answer makes the next call. Otherwise each call
 * has a new clerk. */
void clerks_take_turns(bool yes);

/* Find the call that writes this step's command, or begin the step's call. Its
 * clerk reaches no server yet. */
struct clerk_call *clerk_call(struct cluster *c,
                              const struct scenario_step *step);

/* Connect the clerk to this server, and to no other; -1: to none. */
void clerk_reach(struct cluster *c, const struct clerk_call *call, int server);

bool clerk_has_answer(const struct clerk_call *call);

/* Has the call that writes this command had its answer? */
bool clerk_has_written(const char *command);

/* Has the call returned, and was it no increment that the rsm refused? */
bool clerk_has_succeeded(const struct clerk_call *call);

/* Connect every clerk that has no answer to these servers, and to no other. */
void clerks_reach(struct cluster *c, unsigned servers);

/* The calls that have not returned, leaving out increments at other servers. */
int clerks_waiting(unsigned servers);

/* A digest of all calls so far: their order, which have returned, and what. */
uint64_t clerks_digest(void);

/* Make the clerks that a timed scenario numbers, before its load makes any. */
void clerks_prepare(struct cluster *c, const struct scenario *scenario);

/* Play a begin_put or its kin. Its clerk is one of those that the scenario
 * numbers, and has keys of its choice. The history is checked when the call
 * returns. False: the clerk is still in its last call. */
bool clerk_begin(struct cluster *c, const struct scenario_step *step);

/* If this heal asks for it, let the waiting ones of those clerks reach all
 * servers. */
void clerks_heal(struct cluster *c, const struct scenario_step *step);

#endif
