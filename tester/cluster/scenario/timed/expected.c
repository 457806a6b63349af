/* expected.c - checks what the author of a timed scenario demands during a
 * span. Layer: tester/cluster/scenario/timed. See expected.h. */
#include "tester/cluster/scenario/timed/expected.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/effects.h"
#include "tester/cluster/scenario/steered/laggards.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/util/server_names.h"

#define OWN_DEMAND                                                             \
    "\nthis was your own demand, which the paper's Raft need not meet"

static const sim_ns poll_period = 20 * SIM_MS;

/* A span ends this much early, so that its verdict precedes the steps that have
 * the same time. */
static const sim_ns head_start = 100 * SIM_US;

/* Each thread owns one. */
struct watch {
    size_t at;
    unsigned servers;
    int leader; /* when the span began */
    sim_ns begins, ends;
    sim_ns within; /* the longest time without a commit, or an answer */
};

static sim_ns last_end;
static bool is_waived;

static double seconds(sim_ns time)
{
    return (double)time / 1e9;
}

/* Sleep until the next look. False: the deadline had passed already. */
static bool wait_to_look(sim_ns deadline)
{
    if (sim_now() >= deadline) {
        return false;
    }
    sim_ns left = deadline - sim_now();
    sleep_ns(left < poll_period ? left : poll_period);
    return true;
}

/* ---- Commits -------------------------------------------------------------*/

/* Each of the watch's servers, or any one if it names none, must apply an entry
 * that nobody has applied yet. */
static void await_commit(struct cluster *c, const struct watch *watch,
                         sim_ns deadline)
{
    const struct oracle *oracle = c->lab->oracle;
    uint64_t known = oracle_highest(oracle);
    unsigned behind = watch->servers;
    sim_ns since = sim_now();

    while (wait_to_look(deadline)) {
        for (int i = 0; i < server_count(c); i++) {
            behind &= oracle_applied(oracle, i) > known ? ~SERVER(i) : ~0U;
        }
        if (is_waived || (behind == 0 && oracle_highest(oracle) > known)) {
            return;
        }
    }

    scenario_enter(c, watch->at);
    cluster_fail(concerning(c, __builtin_ffs((int)behind) - 1),
                 "your demand for commits",
                 "%s applied %s entry after index %" PRIu64
                 " from %.3f s to %.3f s" OWN_DEMAND,
                 names_of(behind).text, behind ? "no" : "an", known,
                 seconds(since), seconds(sim_now()));
}

static void watch_commits(struct cluster *c, void *argument)
{
    OWNED struct watch *watch = argument;
    sim_ns first = sim_now() + watch->within;
    if (sim_now() < watch->ends) {
        await_commit(c, watch, first < watch->ends ? first : watch->ends);
    }

    while (sim_now() + watch->within <= watch->ends) {
        await_commit(c, watch, sim_now() + watch->within);
    }
}

/* ---- Lag -----------------------------------------------------------------*/

/* Without a list of servers, the demand is about the members that run. */
static unsigned find_laggards(struct cluster *c, const struct watch *watch,
                              uint64_t index)
{
    unsigned servers = watch->servers;
    for (int i = 0; watch->servers == 0 && i < server_count(c); i++) {
        servers |= is_running(c, i) ? SERVER(i) : 0;
    }
    if (watch->servers == 0) {
        servers &= oracle_sure_members(c->lab->oracle, index);
    }
    return laggards_among(c, servers, index);
}

static void watch_lag(struct cluster *c, void *argument)
{
    OWNED struct watch *watch = argument;
    uint64_t index = oracle_results(c->lab->oracle, watch->leader).command;
    if (index == 0) {
        effects_skipped(c, watch->at, "the leader had applied no command");
    }

    /* A server that restarts after it has caught up has met the demand. */
    unsigned met = 0, behind;
    do {
        met |= all_servers(c) & ~laggards_among(c, all_servers(c), index);
        behind = find_laggards(c, watch, index) & ~met;
    } while (wait_to_look(watch->ends));

    if (behind != 0 && !is_waived) {
        scenario_enter(c, watch->at);
        cluster_fail(concerning(c, __builtin_ctz(behind)),
                     "your demand to catch up",
                     "%s had not applied index %" PRIu64 " by %.3f s, which "
                     "the leader, server %d, had applied at %.3f s" OWN_DEMAND,
                     names_of(behind).text, index, seconds(sim_now()),
                     watch->leader, seconds(watch->begins));
    }
}

/* ---- Leaders -------------------------------------------------------------*/

/* Two answers of one server prove that it was elected between them. Reports by
 * lab_state() are optional, so the verdict must not depend on them. */
static void watch_role(struct cluster *c, void *argument)
{
    OWNED struct watch *watch = argument;
    int server = __builtin_ctz(watch->servers);
    struct raft_state first = state_of(c, server);

    while (wait_to_look(watch->ends)) {
        struct raft_state state = state_of(c, server);
        if (state.is_leader && (!first.is_leader || state.term > first.term) &&
            sim_now() <= watch->ends && !is_waived) {
            scenario_enter(c, watch->at);
            cluster_fail(concerning(c, server), "your demand for no new leader",
                         "server %d was elected in term %" PRIu64
                         " between %.3f s and %.3f s" OWN_DEMAND,
                         server, state.term, seconds(watch->begins),
                         seconds(sim_now()));
        }
    }
}

/* ---- Answers -------------------------------------------------------------*/

/* A call that began before the span counts from its beginning. One that a step
 * begins together with the span is made a moment later. */
static void watch_answers(struct cluster *c, void *argument)
{
    OWNED struct watch *watch = argument;
    while (wait_to_look(watch->ends) && !is_waived) {
        for (const struct client *client = c->lab->clients->youngest; client;
             client = client->older) {
            sim_ns since = client->called_at > watch->begins ? client->called_at
                                                             : watch->begins;
            if (client->calls && sim_now() + SIM_MS >= since + watch->within) {
                scenario_enter(c, watch->at);
                c->lab->clients->named.client = client->number;
                cluster_fail(c, "your demand for answers",
                             "%s of clerk %d had no answer from %.3f s to "
                             "%.3f s" OWN_DEMAND,
                             client->calls, client->number, seconds(since),
                             seconds(sim_now()));
            }
        }
    }
}

/* ---- Steps ---------------------------------------------------------------*/

static void start(struct cluster *c, void (*check)(struct cluster *, void *),
                  struct watch watch)
{
    struct watch *own = lab_xmalloc(sizeof(*own));
    *own = watch;
    detach(spawn(c, check, own));
}

void expected_begin(struct cluster *c, const struct scenario_step *step,
                    size_t at)
{
    LAB_ASSERT(step->kind == DO_EXPECT && step->ms > 0);
    struct watch watch = {.at = at,
                          .servers = step->with,
                          .begins = (sim_ns)step->at_ns,
                          .within = (sim_ns)step->ms * SIM_MS};
    watch.ends =
        watch.begins + (sim_ns)expect_span_ms(step) * SIM_MS - head_start;
    last_end = watch.ends > last_end ? watch.ends : last_end;

    if (step->what == EXPECT_NO_LAG) {
        watch.leader = step->server;
        start(c, watch_lag, watch);
        return;
    }
    if (step->what != EXPECT_NO_NEW_LEADER) {
        start(c, step->what == EXPECT_COMMIT ? watch_commits : watch_answers,
              watch);
        return;
    }

    /* A server that is paused or slow must not hide the election of another. */
    for (int i = 0; i < server_count(c); i++) {
        watch.servers = SERVER(i);
        start(c, watch_role, watch);
    }
}

void expected_waive(void)
{
    is_waived = true;
}

sim_ns expected_last_end(void)
{
    return last_end;
}
