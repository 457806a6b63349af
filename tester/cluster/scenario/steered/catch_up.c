/* catch_up.c - demands progress of a bare quorum, while other faults stay.
 * Layer: tester/cluster/scenario/steered. See catch_up.h. */
#include "tester/cluster/scenario/steered/catch_up.h"

#include <inttypes.h>

#include "tester/cluster/harness/agree.h"
#include "tester/cluster/harness/blame.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/play.h"
#include "tester/cluster/scenario/steered/slow.h"
#include "tester/cluster/scenario/steered/steer.h"

/* The reasons are in tester/cluster/oracle/README.md. */
enum {
    LIMIT_MS = 150000,
    MS_PER_ENTRY = 300,
    MS_PER_KIB = 1000,
    CALL_MOST_MS = 7000,
    CALM_MS = 500,
    TRANSFER_MS = 2000,
};

enum { LOOK_MS = 10, LOOK_MOST_MS = 200 };

struct recovery {
    struct cluster *c;
    unsigned quorum;
    sim_ns began;
    uint64_t limit_ms;
    uint64_t look_ms;
    bool holds; /* calls to and from the other servers may still be held */
};

static uint64_t larger(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* ---- Repairs ------------------------------------------------------------*/

static bool crosses(const struct recovery *r, int from, int to)
{
    return is_in(r->quorum, from) != is_in(r->quorum, to);
}

static void open_within(struct recovery *r, int from, int to)
{
    struct cluster *c = r->c;
    struct flow_message request = {.from = from, .to = to};
    if (is_in(r->quorum, from) && is_in(r->quorum, to)) {
        set_link(c, from, to, FLOW_BOTH, FLOW_PASS);
        set_flow(c, from, to, FLOW_BOTH, FLOW_PASS);
        release_flow(c, from, to, FLOW_BOTH);
    } else if (crosses(r, from, to) && link_of(c, &request) == FLOW_HOLD) {
        set_flow(c, from, to, FLOW_BOTH, FLOW_HOLD);
    }
}

/* All other flows are cut, as between any two steps. */
static void repair(struct recovery *r)
{
    struct cluster *c = r->c;
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(r->quorum, i)) {
            crash_at(c, i, SIM_BEFORE_SAVE, 0);
            set_writes(c, i, DISK_OPEN);
            end_slowness(c, i);
        }
    }
    sleep_ms(1); /* a crash at a stop point may have begun */
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(r->quorum, i) && !is_running(c, i)) {
            cluster_restart(c, i);
        }
    }
}

static void let_run(struct recovery *r)
{
    struct cluster *c = r->c;
    for (int i = 0; i < server_count(c); i++) {
        /* A stopped clock would excuse a stale lease. */
        if (is_in(r->quorum, i) || c->lab->uses_leases) {
            run_clock(c, i);
        }
        for (int to = 0; to < server_count(c); to++) {
            if (to != i) {
                open_within(r, i, to);
            }
        }
    }
}

/* Let calls to the other servers fail, because a Raft may limit its open ones.
 */
static void end_holding(struct recovery *r)
{
    struct cluster *c = r->c;
    for (int i = 0; r->holds && i < server_count(c); i++) {
        for (int to = 0; to < server_count(c); to++) {
            if (crosses(r, i, to)) {
                set_flow(c, i, to, FLOW_BOTH, FLOW_DROP);
                discard_flow(c, i, to, FLOW_BOTH);
            }
        }
    }
    r->holds = false;
}

/* ---- Time ---------------------------------------------------------------*/

uint64_t catch_up_limit_ms(const struct cluster *c)
{
    uint64_t entries = oracle_highest(c->lab->oracle), bytes = 0;
    for (int i = 0; i < server_count(c); i++) {
        struct persister *persister = c->lab->servers[i].wired.persister;
        entries = larger(entries, oracle_results(c->lab->oracle, i).took);
        bytes = larger(bytes, persister_state_bytes(persister) +
                                  persister_snapshot_bytes(persister));
    }
    /* A server that has restarted no longer says what it has taken. */
    entries = larger(entries, bytes / COMMAND_BYTES < SCENARIO_BURST_MAX
                                  ? bytes / COMMAND_BYTES
                                  : SCENARIO_BURST_MAX);
    uint64_t ms = LIMIT_MS + entries * MS_PER_ENTRY + bytes / 1024 * MS_PER_KIB;
    return ms < CATCH_UP_MOST_MS ? ms : CATCH_UP_MOST_MS;
}

static void begin_wait(struct recovery *r)
{
    r->began = sim_now();
    r->look_ms = 0;
}

/* Sleep until the next look. False: the time is up. */
static bool wait_on(struct recovery *r)
{
    r->look_ms += r->look_ms < LOOK_MOST_MS ? LOOK_MS : 0;
    sleep_ms(r->look_ms);
    if (sim_now() > r->began + CALL_MOST_MS * SIM_MS) {
        end_holding(r);
    }
    return sim_now() < r->began + r->limit_ms * SIM_MS;
}

/* ---- A Raft alone -------------------------------------------------------*/

enum goal { WHAT_IT_HAS, A_COMMAND, A_CHANGE };

/* How far the newest leader has come. */
struct attempt {
    int leader; /* -1: there has been none */
    uint64_t term;
    uint64_t index; /* that all must apply; 0: it has taken nothing yet */
    bool primed;    /* it has taken a command after refusing a change */
};

/* The leaders that one wait has seen. It may miss those of short terms. */
struct succession {
    int terms;     /* that had a leader */
    sim_ns newest; /* when it first saw the last of them */
};

static int laggard(const struct recovery *r, uint64_t index)
{
    struct raft_members now = members_now(r->c);
    for (int i = 0; i < server_count(r->c); i++) {
        if (is_in(r->quorum & (unsigned)(now.voters | now.learners), i) &&
            oracle_applied(r->c->lab->oracle, i) < index) {
            return i;
        }
    }
    return -1;
}

[[noreturn]] static void fail(const struct recovery *r, enum goal goal,
                              const struct attempt *last,
                              struct succession leaders)
{
    struct cluster *c = r->c;
    const char *rule =
        c->lab->test->voters ? "the members make progress" : "agreement";
    uint64_t seconds = r->limit_ms / 1000;

    /* Whether there is a leader just now is then a matter of chance. */
    enum { MANY_TERMS = 3, RECENT_S = 5 };
    if (leaders.terms >= MANY_TERMS &&
        sim_now() - leaders.newest < RECENT_S * SIM_SECOND) {
        cluster_fail(c, rule,
                     "no leader stayed: a connected majority elected at least "
                     "%d in %" PRIu64 " s, and did not catch up",
                     leaders.terms, seconds);
    }
    if (last->leader < 0) {
        cluster_fail(c, rule,
                     "a connected majority had no leader after %" PRIu64 " s",
                     seconds);
    }
    if (last->index == 0) {
        cluster_fail(
            c, rule,
            "the leader, server %d, still refused %s after %" PRIu64 " s",
            last->leader, goal == A_CHANGE ? "a change" : "a command", seconds);
    }
    int behind = laggard(r, last->index);
    cluster_fail(
        c, rule,
        "server %d had not applied index %" PRIu64 " after %" PRIu64
        " s in a connected majority\nits leader, server %d, had %s that index",
        behind < 0 ? last->leader : behind, last->index, seconds, last->leader,
        oracle_applied(c->lab->oracle, last->leader) < last->index
            ? "given a command"
            : "applied");
}

/* Has the quorum applied all that this leader must bring it? */
static bool has_reached(struct recovery *r, enum goal goal, uint64_t value,
                        struct attempt *attempt)
{
    struct cluster *c = r->c;
    const struct oracle *oracle = c->lab->oracle;
    struct oracle_results results = oracle_results(oracle, attempt->leader);
    if (results.state.term != attempt->term) {
        *attempt = (struct attempt){attempt->leader, results.state.term, 0, 0};
    }
    if (goal == WHAT_IT_HAS) {
        attempt->index = larger(results.command, results.took);
        return laggard(r, attempt->index) < 0;
    }
    if (attempt->index == 0) {
        attempt->index = cluster_submit(c, attempt->leader, value).index;
    }
    /* A leader may refuse a change until it has committed in its term. */
    if (attempt->index == 0 && goal == A_CHANGE && !attempt->primed) {
        attempt->primed =
            cluster_submit(c, attempt->leader, random_value(c)).is_leader;
    }
    return attempt->index > 0 && attempt->index <= oracle_highest(oracle) &&
           oracle_command(oracle, attempt->index).value == value &&
           laggard(r, attempt->index) < 0;
}

static struct attempt await_goal(struct recovery *r, enum goal goal,
                                 uint64_t value)
{
    struct attempt attempt = {.leader = -1};
    struct succession leaders = {.terms = 0};
    begin_wait(r);
    do {
        uint64_t term = attempt.term;
        attempt.leader = newest_leader(r->c, r->quorum);
        if (attempt.leader >= 0 && has_reached(r, goal, value, &attempt)) {
            return attempt;
        }
        if (attempt.term > term) {
            leaders = (struct succession){leaders.terms + 1, sim_now()};
        }
    } while (wait_on(r));
    fail(r, goal, &attempt, leaders);
}

/* Is the leader still there, and are all these servers in its term? */
static bool all_follow(struct cluster *c, unsigned servers,
                       const struct attempt *reign)
{
    bool all = true;
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(servers, i)) {
            struct raft_state state = state_of(c, i);
            all &= state.term == reign->term &&
                   state.is_leader == (i == reign->leader);
        }
    }
    return all;
}

/* With pre-vote, a server that hears no leader must not disturb those that do
 * (X2, X3, X9). One with a higher term may, and so may a sole voter. */
static unsigned rivals_of(struct cluster *c, unsigned followers,
                          const struct attempt *reign)
{
    unsigned rivals = 0;
    for (int i = 0; i < server_count(c); i++) {
        if (!is_in(followers, i) && is_running(c, i) &&
            state_of(c, i).term <= reign->term &&
            !oracle_may_be_alone(c->lab->oracle, i)) {
            rivals |= SERVER(i);
        }
    }
    return rivals;
}

/* The rivals first reach only the followers, and then the leader too. A voter
 * that the leader can spare is the strongest one, as its log is complete. */
static unsigned face_rivals(struct cluster *c, unsigned voters,
                            const struct attempt *reign, uint64_t ms)
{
    unsigned leader = SERVER(reign->leader), others = voters & ~leader;
    if (2 * __builtin_popcount(others) >
        __builtin_popcountll(members_now(c).voters)) {
        voters &= ~SERVER(__builtin_ctz(others));
        set_links(c, __builtin_ctz(others), leader, FLOW_DROP);
    }
    unsigned rivals = rivals_of(c, voters, reign);
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < server_count(c); i++) {
            if (is_in(rivals, i)) {
                set_links(c, i, round == 0 ? voters & ~leader : leader,
                          FLOW_PASS);
                run_clock(c, i);
            }
        }
        sleep_ms(round == 0 ? ms - ms / 4 : ms / 4);
    }
    return voters;
}

static void demand_stay(struct recovery *r, const struct attempt *reign,
                        uint64_t ms)
{
    struct cluster *c = r->c;
    bool has_members = c->lab->test->voters != 0;
    unsigned voters = r->quorum & (unsigned)members_now(c).voters;
    end_holding(r);
    for (int i = 0; i < server_count(c); i++) {
        if (is_in(r->quorum & ~voters, i)) {
            set_links(c, i, all_servers(c), FLOW_DROP);
        }
    }
    sleep_ms(CALM_MS + slowness_most_ms() + (has_members ? TRANSFER_MS : 0));
    if (!is_in(voters, reign->leader) || !all_follow(c, voters, reign)) {
        return; /* an election was already under way */
    }
    if (has_members) {
        voters = face_rivals(c, voters, reign, ms);
    } else {
        sleep_ms(ms);
    }
    if (!all_follow(c, voters, reign)) {
        cluster_blame(c, ROLE_RAFT,
                      has_members ? "a leader with a quorum stays"
                                  : "a stable leader",
                      "server %d stopped leading term %" PRIu64
                      ", although a majority could hear it all the time",
                      reign->leader, reign->term);
    }
}

static void demand_of_raft(struct recovery *r, const struct scenario_step *step)
{
    struct cluster *c = r->c;
    bool changes = oracle_members_may_change(c->lab->oracle);
    struct attempt reign = {.leader = -1};
    /* While a change is open, the test cannot tell whom a leader serves. */
    if (!changes) {
        reign = await_goal(r, WHAT_IT_HAS, 0);
    }
    if (changes || step->command[0] != '\0' || step->ms > 0) {
        reign = await_goal(r, A_COMMAND,
                           step->command[0] ? play_value(c, step->command)
                                            : random_value(c));
    }
    /* A leader that is stuck in a joint configuration refuses this. */
    if (changes) {
        reign = await_goal(r, A_CHANGE,
                           change_value(members_now(c), random_value(c)));
    }
    if (step->ms > 0) {
        demand_stay(r, &reign, (uint64_t)step->ms);
    }
}

/* ---- With a service -----------------------------------------------------*/

static void await_calls(struct recovery *r)
{
    clerks_reach(r->c, r->quorum);
    while (clerks_waiting(r->quorum) > 0) {
        if (!wait_on(r)) {
            cluster_fail(r->c, "a call returns",
                         "a call had not returned after %" PRIu64
                         " s in a connected majority",
                         r->limit_ms / 1000);
        }
    }
}

/* A last call shows what has become of the earlier ones. */
static void demand_of_service(struct recovery *r)
{
    struct cluster *c = r->c;
    bool counts = c->lab->test->service == ROLE_RSM;
    struct scenario_step last = {.kind = counts ? DO_INCREMENT : DO_GET};
    begin_wait(r);
    await_calls(r);
    begin_wait(r);
    do {
        last.server = counts ? newest_leader(c, r->quorum) : 0;
        struct clerk_call *call = last.server < 0 ? NULL : clerk_call(c, &last);
        await_calls(r);
        if (call && clerk_has_succeeded(call)) {
            if (!counts) {
                check_linearizable(c);
            }
            return;
        }
    } while (wait_on(r));
    cluster_fail(c, "a command is executed",
                 "a connected majority had executed no command after %" PRIu64
                 " s",
                 r->limit_ms / 1000);
}

bool catch_up(struct cluster *c, const struct scenario_step *step)
{
    struct recovery r = {.c = c, .quorum = step->with, .holds = true};
    uint64_t term = 0;
    repair(&r);
    for (int i = 0; c->lab->test->voters && i < server_count(c); i++) {
        term = is_in(r.quorum, i) ? larger(term, state_of(c, i).term) : term;
    }
    if (!oracle_suffices(c->lab->oracle, r.quorum, term)) {
        return false;
    }
    r.limit_ms = catch_up_limit_ms(c);
    let_run(&r);
    if (c->lab->test->service) {
        demand_of_service(&r);
    } else {
        demand_of_raft(&r, step);
    }
    return true;
}
