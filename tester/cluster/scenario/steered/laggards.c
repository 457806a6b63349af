/* laggards.c - demands that followers catch up without any new command.
 * Layer: tester/cluster/scenario/steered. See laggards.h. */
#include "tester/cluster/scenario/steered/laggards.h"

#include <inttypes.h>

#include "base/assert.h"
#include "tester/cluster/harness/all_checks.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/catch_up.h"
#include "tester/cluster/scenario/steered/premise.h"
#include "tester/cluster/scenario/steered/steer.h"

enum { LOOK_MS = 100 };

/* What the leader of a term must bring to the members. */
struct debt {
    int leader; /* -1: none has been seen */
    uint64_t term, index;
};

unsigned laggards_among(const struct cluster *c, unsigned servers,
                        uint64_t index)
{
    const struct oracle *oracle = c->lab->oracle;
    bool fits_snapshot = index <= c->lab->groups[0].snapshot_most;
    unsigned behind = 0;

    for (int i = 0; i < server_count(c); i++) {
        bool may_have = oracle_applied(oracle, i) >= index ||
                        (fits_snapshot && oracle_is_restored(oracle, i));
        behind |= may_have ? 0 : SERVER(i);
    }
    return behind & servers;
}

static unsigned present_servers(const struct cluster *c)
{
    unsigned present = 0;
    for (int i = 0; i < server_count(c); i++) {
        present |= server_answers(lab_server(c->lab, i)) ? SERVER(i) : 0;
    }
    return present;
}

/* A leader need not know that a snapshot or an entry of an earlier term is
 * committed. While the members may change, it need not commit what it took. */
static uint64_t owed_by(const struct cluster *c, int leader)
{
    const struct oracle *oracle = c->lab->oracle;
    struct oracle_results results = oracle_results(oracle, leader);
    bool owes_taken = !oracle_members_may_change(oracle);

    return owes_taken && results.took > results.command ? results.took
                                                        : results.command;
}

static unsigned laggards_at(const struct cluster *c, uint64_t index)
{
    unsigned members = oracle_sure_members(c->lab->oracle, index);
    return laggards_among(c, present_servers(c) & members, index);
}

/* Asking who leads would change the run, so first see whether it matters. */
static bool may_lag(const struct cluster *c)
{
    unsigned behind = 0;
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(present_servers(c), i)) {
            behind |= laggards_at(c, owed_by(c, i));
        }
    }
    return behind != 0;
}

[[noreturn]] static void fail(struct cluster *c, struct debt debt, int server,
                              uint64_t seconds)
{
    const struct oracle *oracle = c->lab->oracle;
    bool has_applied = oracle_applied(oracle, debt.leader) >= debt.index;

    cluster_fail(
        concerning(c, server),
        c->lab->test->voters ? MEMBERS_PROGRESS_RULE : "agreement",
        "server %d had not applied index %" PRIu64 " after %" PRIu64
        " s without faults or new commands\nserver %d had %s that index as "
        "the leader of term %" PRIu64,
        server, debt.index, seconds, debt.leader,
        has_applied ? "applied" : "given a command", debt.term);
}

bool laggards_have_time(const struct cluster *c)
{
    sim_ns needed = 2 * (sim_ns)DEMAND_S * SIM_SECOND;
    return sim_now() + needed < lab_time_limit(c->lab->test, c->lab->run);
}

bool laggards_count(const struct cluster *c)
{
    return has_all_checks(c) && has_one_raft(c);
}

void laggards_await(struct cluster *c)
{
    if (!laggards_count(c) || !may_lag(c)) {
        return;
    }

    uint64_t limit_ms = catch_up_limit_ms(c);
    sim_ns deadline = sim_now() + limit_ms * SIM_MS;
    struct debt debt = {.leader = -1};

    for (; laggards_have_time(c); sleep_ms(LOOK_MS)) {
        int leader = newest_leader(c, present_servers(c));
        uint64_t term =
            leader < 0 ? 0 : oracle_results(c->lab->oracle, leader).state.term;
        if (term > debt.term) {
            debt = (struct debt){leader, term, owed_by(c, leader)};
        }

        /* Without any leader, the next demand has the better words. */
        unsigned behind = laggards_at(c, debt.index);
        bool is_late = sim_now() >= deadline;
        if (behind == 0 && (debt.leader >= 0 || is_late)) {
            return;
        }
        if (is_late) {
            LAB_ASSERT(debt.leader >= 0);
            int server = is_in(behind, debt.leader) ? debt.leader
                                                    : __builtin_ctz(behind);
            fail(c, debt, server, limit_ms / 1000);
        }
    }
    gaps_add_unchecked(&c->lab->verdict->gaps, UNCHECKED_NO_TIME);
}
