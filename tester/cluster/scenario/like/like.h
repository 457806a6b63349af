/* like.h - scenarios that are "like" a test, for any protocol.
 * Layer: tester/cluster/scenario/like. The guide: docs/scenario-reference.md.
 *
 * The test supplies the servers, its .setup and the rules that hold whatever a
 * test does. Clocks run, and messages flow unless a step says otherwise. */
#ifndef TESTER_CLUSTER_SCENARIO_LIKE_LIKE_H
#define TESTER_CLUSTER_SCENARIO_LIKE_LIKE_H

#include "tester/cluster/harness/test.h"
#include "tester/cluster/scenario/format/scenario.h"

/* Give the scenario the test that it names, or NULL if there is none. False: it
 * does not suit that test, and error has one line that begins with `name`. */
bool like_bind(struct scenario *scenario, const struct lab_test *test,
               const char *name, char error[SCENARIO_ERROR_BYTES]);

/* Does the test's own code run in it? */
static inline bool like_has_body(const struct scenario *scenario)
{
    return scenario->steps[0].kind == LIKE_TEST ||
           scenario->steps[0].kind == LIKE_EPISODE;
}

/* The name of the step of harness/steps.def that makes this kind, or "". */
const char *like_call(enum scenario_kind kind);

/* The role of a clerk that makes this kind of step in the test. 0: it is no
 * clerk's call, or the lab has no such clerk. */
enum role like_role(const struct lab_test *test, enum scenario_kind kind);

/* The RPC of a call, if the lab's header has it; and its arguments, packed for
 * the caller to free. A bound scenario has only calls for which both work. */
const struct test_entry *like_rpc(const struct lab_test *test,
                                  const char *method);
struct bytes like_args(const struct lab_test *test,
                       const struct scenario_step *step);

/* The test that plays a bound scenario; it borrows all three. */
struct lab_test like_test(const char *name, const char *file,
                          const struct scenario *scenario);

#endif
