/* rounds.c - what the texts of the built-in labs allow in a round of faults.
 * Layer: tester/labs. See rounds.h. */
#include "tester/labs/rounds.h"

#include "tester/cluster/harness/chance.h"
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

/* The warm-up has lost messages and absent servers, and nothing else. */
static struct round_limits limits_of(const struct lab_test *test,
                                     enum round_kinds kinds)
{
    struct round_limits limits = {.late_ms = 0};
    if (test->fixed_leader) {
        return limits;
    }

    limits.late_ms = LATE_MS;
    limits.crashes_again = role_has_raft(test->service);
    if (kinds != DENSE_ROUNDS) {
        limits.outage_s = OUTAGE_S;
        limits.operations = operations_in(kinds, test->service);
    }
    return limits;
}

/* S9 bounds the ratio of two clocks, and a round makes one fast and one slow.
 * Few runs have wrong clocks, because those play no long round. */
static uint16_t draw_drift(struct cluster *c, enum round_kinds kinds)
{
    enum role service = c->lab->test->service;
    if (kinds != ALL_ROUNDS || !service || !role_has_raft(service) ||
        !chance_one_in(c, 6)) {
        return 0;
    }

    uint32_t allowed = allowed_drift(c);
    return (uint16_t)(1000 * allowed / (2000 + allowed));
}

void play_rounds(struct cluster *c, enum round_kinds kinds,
                 struct episode_plan plan)
{
    struct round_limits limits = limits_of(c->lab->test, kinds);
    if (kinds == ALL_ROUNDS) {
        test_use_all_rounds(c, &limits);
    } else {
        test_use_rounds(c, kinds == LONG_ROUNDS, &limits);
    }

    plan.timeout_ms = TIMEOUT_MS;
    plan.crashes = limits.crashes_again ? server_count(c) : 0;
    plan.duplicates = true;
    plan.drift_per_1000 = draw_drift(c, kinds);
    test_play_episode(c, &plan);
}
