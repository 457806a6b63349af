/* oracle_stable.c - a leader that is heard stays.
 * Layer: tester/cluster/oracle. The argument: tester/cluster/oracle/README.md.
 */
#include <inttypes.h>
#include <stdio.h>

#include "tester/cluster/oracle/oracle_state.h"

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

void stable_sends(struct oracle *oracle, int host)
{
    oracle->sees_messages = true;
    if (oracle_watches(oracle, host)) {
        oracle->servers[host].sent_at = sim_now();
    }
}

void stable_receives(struct oracle *oracle, int host, int sender)
{
    if (oracle_watches(oracle, host) && oracle_watches(oracle, sender) &&
        oracle->servers[sender].report.role == LAB_LEADER) {
        oracle->servers[host].heard_at = sim_now();
    }
}

/* The longest silence of a leader (R5), plus the delay of a message. */
#define SILENCE_MOST (303 * SIM_MS)

/* A follower has left the term of an undisturbed leader. Name the one of the
 * two that is at fault. */
static void blame(struct oracle *oracle, int leader,
                  const struct lab_state_report *report)
{
    const struct watched *led = &oracle->servers[leader];
    sim_ns heard_at = oracle->servers[report->server].heard_at;
    sim_ns silence =
        sim_now() - (heard_at > led->elected_at ? heard_at : led->elected_at);
    uint64_t ms = (uint64_t)(silence / SIM_MS);
    char left[96];
    snprintf(left, sizeof(left),
             "server %d left term %" PRIu64 " for term %" PRIu64,
             report->server, led->report.term, report->term);
    if (leader == report->server) {
        oracle_complain(oracle, "a stable leader",
                        "%s, although it was the leader and could reach all "
                        "servers",
                        left);
    } else if (!oracle->sees_messages) {
        oracle_complain(oracle, "a stable leader",
                        "%s, although all servers could reach its leader, "
                        "server %d",
                        left, leader);
    } else if (silence <= SILENCE_MOST) {
        oracle_complain(oracle, "a stable leader",
                        "%s, although it had just heard its leader, server %d",
                        left, leader);
    } else if (led->sent_at < led->elected_at) {
        oracle_complain(
            oracle, "a leader sends heartbeats",
            "the leader, server %d, has sent nothing since its "
            "election %" PRIu64 " ms ago\n%s",
            leader, (uint64_t)((sim_now() - led->elected_at) / SIM_MS), left);
    } else {
        oracle_complain(oracle, "a leader sends heartbeats",
                        "the leader, server %d, has sent nothing to server %d "
                        "for %" PRIu64 " ms\n%s",
                        leader, report->server, ms, left);
    }
}

void stable_check(struct oracle *oracle, const struct lab_state_report *report)
{
    struct watched *watched = &oracle->servers[report->server];
    const struct lab_state_report *was = &watched->report;
    /* Pre-votes (thesis §9.6) make a candidate without a new term. */
    if (watched->reported && report->term == was->term &&
        (report->role == was->role || report->role == LAB_CANDIDATE)) {
        return;
    }
    sim_ns since = oracle->settled_at;
    oracle->settled_at = sim_now();
    if (report->role == LAB_LEADER) {
        watched->elected_at = sim_now();
    }
    if (!watched->reported || report->term <= was->term ||
        !oracle->undisturbed) {
        return;
    }
    int leader = leader_of_all(oracle, was->term, report->server);
    if (leader >= 0 && oracle->undisturbed(oracle->context, since)) {
        blame(oracle, leader, report);
    }
}
