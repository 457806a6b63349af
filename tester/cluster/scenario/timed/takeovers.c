/* takeovers.c - lets each voter lead once, at the end of a timed scenario.
 * Layer: tester/cluster/scenario/timed. See takeovers.h. */
#include "tester/cluster/scenario/timed/takeovers.h"

#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/clients_state.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/partition.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/elections.h"
#include "tester/cluster/scenario/steered/laggards.h"
#include "tester/cluster/scenario/steered/steer.h"
#include "tester/cluster/scenario/timed/steady.h"

enum {
    TRIES = 2,    /* a rival's timer may fire as soon as its clock runs again */
    TURN_S = 300, /* for an election by script, and then an agreement */
    HEARTBEAT_MS = 400, /* R5, with a margin for a ticker that polls */
    SEARCH_S = 10,      /* for a clerk to find the one server that it reaches */
    RETURN_S = 60,      /* docs/raft-contract.md, S6 */
    LOOK_MS = 20,
};

/* A leader and its term. */
struct reign {
    int server;
    uint64_t term;
};

static bool lasts(struct cluster *c, struct reign reign)
{
    struct raft_state state = state_of(c, reign.server);
    return state.is_leader && state.term == reign.term;
}

/* ---- Elections -----------------------------------------------------------*/

static unsigned certain_voters(const struct cluster *c)
{
    const struct oracle *oracle = c->lab->oracle;
    return (unsigned)members_now(c).voters &
           oracle_sure_members(oracle, oracle_highest(oracle));
}

/* Each voter's loyalty takes time to wear off, and a leader's takes longest. So
 * a bare majority is asked, and the leader only if it is needed. */
static unsigned choose_electors(struct cluster *c, int candidate)
{
    unsigned voters = (unsigned)members_now(c).voters;
    unsigned electors = voters & ~SERVER(candidate);
    int leader = newest_leader(c, electors);

    while (__builtin_popcount(electors) > __builtin_popcount(voters) / 2) {
        bool has_leader = leader >= 0 && is_in(electors, leader);
        electors &= has_leader ? ~SERVER(leader) : electors - 1;
    }
    return electors;
}

static bool all_know_term(struct cluster *c, uint64_t term)
{
    unsigned voters = certain_voters(c);
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(voters, i) && state_of(c, i).term < term) {
            return false;
        }
    }
    return true;
}

/* The winner's clock runs alone until the others have heard from it. Whatever
 * the result, all links are open and all clocks run afterwards. */
static void hand_over(struct cluster *c, int server)
{
    unsigned electors = choose_electors(c, server);
    set_all_flows(c, FLOW_DROP);
    bool has_won = elect_if_willing(c, server, electors);

    set_all_flows(c, FLOW_PASS);
    uint64_t term = state_of(c, server).term;
    for (int ms = 0; has_won && ms < HEARTBEAT_MS && !all_know_term(c, term);
         ms += LOOK_MS) {
        pass_ms(c, LOOK_MS);
    }

    for (int i = 0; i < server_count(c); i++) {
        run_clock(c, i);
    }
}

/* ---- Reads ---------------------------------------------------------------*/

/* A thread of its own makes the calls, because any of them may hang. */
static struct {
    const struct scenario *scenario;
    struct client *clerk;
    bool is_done;
} reader;

static bool is_first_with_key(const struct scenario_step *step)
{
    const struct scenario_step *at = reader.scenario->steps;
    while (strcmp(at->key, step->key) != 0) {
        at++;
    }
    return at == step && step->key[0] != '\0';
}

static void read_keys(struct cluster *c, void *)
{
    if (steady_workload()) {
        workload_read_all(c, steady_workload(), reader.clerk);
    }
    for (size_t i = 0; i < reader.scenario->count; i++) {
        const struct scenario_step *step = &reader.scenario->steps[i];
        if (is_first_with_key(step)) {
            client_read(HERE(c), reader.clerk, step->key);
        }
    }
    reader.is_done = true;
}

/* Look until all keys are read. False: one get has been open for so long. */
static bool await_reads(int seconds)
{
    sim_ns began = sim_now();
    do {
        sleep_ms(LOOK_MS);
        began =
            reader.clerk->called_at > began ? reader.clerk->called_at : began;
    } while (!reader.is_done && sim_now() < began + seconds * SIM_SECOND);
    return reader.is_done;
}

/* The clerk reaches only this server, or a follower might answer. False: it
 * needed the others, as it may if the leader has been deposed. */
static bool read_through(struct cluster *c, int server)
{
    reader.clerk = reader.clerk ? reader.clerk : client_new(c, NULL);
    reader.is_done = false;
    client_connect(c, reader.clerk, SIDE_OF(SERVER(server)));
    detach(spawn(c, read_keys, NULL));

    bool has_sufficed = await_reads(SEARCH_S);
    if (!has_sufficed) {
        client_connect(c, reader.clerk, NULL);
    }
    if (!has_sufficed && !await_reads(RETURN_S)) {
        clients_name(c, client_number(reader.clerk));
        cluster_fail(c, "a call returns",
                     "%s of clerk %d has not returned in %d s without faults",
                     reader.clerk->calls, client_number(reader.clerk),
                     RETURN_S);
    }

    history_check_rest(c);
    return has_sufficed;
}

/* ---- Turns ---------------------------------------------------------------*/

/* A Raft that has committed nothing may be one of part 2A, which cannot. */
static bool serves(struct cluster *c, int server)
{
    const struct lab *lab = c->lab;
    if (lab->clients) {
        return read_through(c, server);
    }
    if (lab->test->service || oracle_highest(lab->oracle) == 0) {
        return true;
    }

    if (lab->test->voters) {
        cluster_agree_among(c, all_servers(c));
    } else {
        cluster_agree(c, (struct command){random_value(c), COMMAND_BYTES},
                      ALL_SERVERS, RETRY);
    }
    return true;
}

/* A candidate needs a complete log, so the followers catch up first. */
static bool takes_over(struct cluster *c, int server)
{
    laggards_await(c);
    if (newest_leader(c, all_servers(c)) != server) {
        hand_over(c, server);
    }

    struct reign reign = {server, state_of(c, server).term};
    return lasts(c, reign) && serves(c, server) && lasts(c, reign);
}

static void give_turn(struct cluster *c, int server)
{
    struct lab *lab = c->lab;
    for (int i = 0; i < TRIES; i++) {
        if (sim_now() + TURN_S * SIM_SECOND >
            lab_time_limit(lab->test, lab->run)) {
            gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_NO_TIME_TO_LEAD);
            return;
        }

        tell_thread("takeover", ARGS(NUMBER("server", server)));
        if (takes_over(c, server)) {
            return;
        }
    }
    gaps_add_unchecked(&lab->verdict->gaps, UNCHECKED_NOT_ELECTED);
}

void takeovers_check(struct cluster *c, const struct scenario *scenario)
{
    LAB_ASSERT(laggards_count(c));
    reader.scenario = scenario;
    control_flows(c);
    set_hanging(c, false);
    watch_clocks();

    /* Whoever leads now needs no election. */
    int first = newest_leader(c, all_servers(c));
    for (int i = 0; i < server_count(c); i++) {
        int server = ((first < 0 ? 0 : first) + i) % server_count(c);
        if (is_in(certain_voters(c), server)) {
            give_turn(c, server);
        }
    }
}
