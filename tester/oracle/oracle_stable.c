/* oracle_stable.c - a leader that is heard stays.
 * Layer: tester/oracle. See oracle_stable.h; the argument: docs/oracles.md. */
#include "tester/oracle/oracle_stable.h"

#include <inttypes.h>

#include "tester/oracle/oracle_state.h"

void oracle_expect_stability(struct oracle *oracle,
                             bool (*undisturbed)(const void *context,
                                                 sim_ns since))
{
    oracle->undisturbed = undisturbed;
}

/* The leader of a term that all servers reported last, where all others are
 * followers. -1: none. */
static int leader_of_all(const struct oracle *oracle, uint64_t term, int but)
{
    int leader = -1;
    for (int i = oracle->first; oracle_watches(oracle, i); i++) {
        const struct watched *watched = &oracle->servers[i];
        if (!watched->reported || watched->report.term != term) {
            return -1;
        }
        if (watched->report.role == LAB_LEADER) {
            leader = i;
        } else if (watched->report.role == LAB_CANDIDATE && i != but) {
            return -1;
        }
    }
    return leader;
}

void stable_check(struct oracle *oracle, const struct lab_state_report *report)
{
    const struct watched *watched = &oracle->servers[report->server];
    const struct lab_state_report *was = &watched->report;
    /* Pre-votes (thesis §9.6) make a candidate without a new term. */
    if (watched->reported && report->term == was->term &&
        (report->role == was->role || report->role == LAB_CANDIDATE)) {
        return;
    }
    sim_ns since = oracle->settled_at;
    oracle->settled_at = sim_now();
    if (!watched->reported || report->term <= was->term ||
        !oracle->undisturbed) {
        return;
    }
    int leader = leader_of_all(oracle, was->term, report->server);
    if (leader >= 0 && oracle->undisturbed(oracle->context, since)) {
        oracle_complain(oracle, "a stable leader",
                        "server %d left term %" PRIu64 " for term %" PRIu64
                        ", although all servers heard its leader, server %d",
                        report->server, was->term, report->term, leader);
    }
}
