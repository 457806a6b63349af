/* rounds.c - what the texts of the built-in labs allow in a round of faults.
 * Layer: tester/labs. See rounds.h. */
#include "tester/labs/rounds.h"

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/servers.h"

enum {
    TIMEOUT_MS = 500, /* a usual election timeout */
    LATE_MS = 4000,   /* R21, S8 and D7 */
    OUTAGE_S = 3600,  /* no text sets a bound */
};

/* Where long rounds are only one kind, the work in them must not dominate the
 * cost. A command that a test offers to Raft goes to every server. */
static int operations_in(enum round_kinds kinds, enum role service)
{
    return kinds == LONG_ROUNDS && service ? 1200 : 400;
}

void play_rounds(struct cluster *c, enum round_kinds kinds,
                 struct episode_plan plan)
{
    enum role service = c->lab->test->service;
    bool saves = role_has_raft(service);

    struct round_limits limits = {LATE_MS, .crashes_again = saves};
    if (kinds != DENSE_ROUNDS) {
        limits.outage_s = OUTAGE_S;
        limits.operations = operations_in(kinds, service);
    }
    if (kinds == ALL_ROUNDS) {
        test_use_all_rounds(c, &limits);
    } else {
        test_use_rounds(c, kinds == LONG_ROUNDS, &limits);
    }

    plan.timeout_ms = TIMEOUT_MS;
    plan.crashes = saves ? server_count(c) : 0;
    plan.duplicates = true;
    test_play_episode(c, &plan);
}
