/* live.c - the steps of a scenario that set links, let time pass, and move
 * single messages. Layer: tester/cluster/scenario/steered. See live.h. */
#include "tester/cluster/scenario/steered/live.h"

#include <limits.h>

#include "base/assert.h"
#include "tester/cluster/harness/agree.h"
#include "tester/cluster/harness/all_checks.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/recovery.h"
#include "tester/cluster/scenario/steered/slow.h"
#include "tester/cluster/scenario/steered/span.h"
#include "tester/cluster/scenario/steered/steer.h"

enum {
    FREEZE_MS = 30, /* until calls over cut links have failed (flow.h) */
    LOOK_MS = 20,
    OFFER_MS = 200,
};

uint64_t step_value(const struct cluster *c, const struct scenario_step *step)
{
    uint64_t value = play_value(c, step->command);
    return step->voters == 0
               ? value
               : change_value(
                     (struct raft_members){step->voters, step->learners},
                     value);
}

struct command step_command(const struct cluster *c,
                            const struct scenario_step *step)
{
    size_t bytes = (size_t)step->bytes;
    return (struct command){step_value(c, step),
                            bytes > COMMAND_BYTES ? bytes : COMMAND_BYTES};
}

bool offer_command(struct cluster *c, int server, struct command command)
{
    struct raft_start start;
    struct bytes packed = command_pack(command);
    bool taken = c->lab->servers[server].raft &&
                 cluster_offer(c, server, packed, &start);
    bytes_free(&packed);
    return taken;
}

void offer_rest(struct cluster *c, const struct scenario_step *step, int server)
{
    struct command command = step_command(c, step);
    for (int i = 1; i < step->count; i++) {
        command.value++;
        if (!offer_command(c, server, command)) {
            return;
        }
    }
}

/* ---- Random losses ------------------------------------------------------*/

/* Of this run: a process has one. */
static struct disturbance disturbance;

struct disturbance step_disturbance(const struct scenario_step *step)
{
    LAB_ASSERT(step->kind == DO_DISTURB || step->kind == DO_CALM);
    return (struct disturbance){.servers = step->disturb.servers,
                                .faults = step->disturb.faults,
                                .per_1000 = (unsigned)step->disturb.per_1000};
}

/* Messages are lost only while all clocks run. A step such as "elect" relies on
 * the links that it names, and would blame a correct Raft for a loss. */
static void disturb_during(struct cluster *c, const struct scenario_step *step,
                           bool yes)
{
    bool runs_clocks = step->kind == DO_WAIT || step->kind == DO_RUN ||
                       step->kind == DO_EXPECT;
    if (runs_clocks && disturbance.per_1000 > 0) {
        disturb_messages(c, yes ? disturbance : (struct disturbance){0});
    }
}

/* ---- Time ---------------------------------------------------------------*/

static void hold_still(struct cluster *c)
{
    set_all_flows(c, FLOW_HOLD);
    for (int i = 0; i < server_count(c); i++) {
        stop_clock(c, i);
    }
}

/* The states are asked for, as in settle(). */
static void freeze(struct cluster *c)
{
    hold_still(c);
    pass_ms(c, FREEZE_MS - REACTION_MS);
    react(c);
    newest_leader(c, all_servers(c));
}

static void run_clocks(struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        run_clock(c, i);
    }
}

/* A Raft need not report its state, so look for leaders now and then. Behind a
 * slow disk, each look may wait longer than the one before. */
static void let_run(struct cluster *c, int ms)
{
    enum { OVERTIME_MS = 10000 };
    sim_ns latest = has_all_checks(c)
                        ? sim_now() + (sim_ns)(ms + OVERTIME_MS) * SIM_MS
                        : SIM_FOREVER;

    for (; ms > 0 && sim_now() < latest; ms -= OFFER_MS) {
        sleep_ms((uint64_t)(ms < OFFER_MS ? ms : OFFER_MS));
        newest_leader(c, all_servers(c));
    }
}

static const char *time_out(struct cluster *c, int server)
{
    uint64_t sent = labrpc_total_count(c->lab->net);
    bool led = state_of(c, server).is_leader;
    run_clock(c, server);
    for (int ms = 0; ms < STAND_MS; ms++) {
        sleep_ms(1);
        if (labrpc_total_count(c->lab->net) > sent ||
            (ms % LOOK_MS == 0 && state_of(c, server).is_leader != led)) {
            return NULL;
        }
    }
    return "the server did nothing within 2 s";
}

/* This number rises when a server begins an election. A follower sends no other
 * request, and may ask for pre-votes in its old term. A candidate, however, may
 * repeat its requests, so only a new term tells. */
static uint64_t elections_begun(struct cluster *c, int server, bool follows)
{
    return follows
               ? counts_between(c, SERVER(server), all_servers(c)).requests_sent
               : state_of(c, server).term;
}

void live_look_ahead(struct cluster *c, int ms[SCENARIO_SERVERS_MAX])
{
    uint64_t begun[SCENARIO_SERVERS_MAX];
    unsigned waiting = 0, followers = 0;
    LAB_ASSERT(server_count(c) <= SCENARIO_SERVERS_MAX);

    for (int i = 0; i < server_count(c); i++) {
        struct oracle_view view = oracle_look(c->lab->oracle, i);
        ms[i] = -1;
        if (is_running(c, i) && !state_of(c, i).is_leader) {
            waiting |= SERVER(i);
            followers |=
                view.reported && view.role == LAB_FOLLOWER ? SERVER(i) : 0;
            begun[i] = elections_begun(c, i, is_in(followers, i));
        }
    }

    set_all_flows(c, FLOW_HOLD);
    run_clocks(c);
    const sim_ns began = sim_now();
    while (waiting != 0 && sim_now() - began < LOOK_AHEAD_MS * SIM_MS) {
        sleep_ms(1);
        for (int i = 0; i < server_count(c); i++) {
            if (is_in(waiting, i) &&
                elections_begun(c, i, is_in(followers, i)) > begun[i]) {
                ms[i] = (int)((sim_now() - began) / SIM_MS);
                waiting &= ~SERVER(i);
            }
        }
    }
}

/* ---- A slow network -----------------------------------------------------*/

/* A message of a "run" takes long enough to be watched. When the step ends, one
 * that is under way keeps the rest of its flight for the next "run", so that a
 * click in the playground does not disturb the servers that it leaves alone. */
enum { FLIGHT_LEAST_MS = 20, FLIGHT_MOST_MS = 28, FLIGHTS_MAX = 256 };

/* Of this run: a process has one. */
static struct {
    struct {
        uint64_t message;
        int left_ms;
    } at[FLIGHTS_MAX];
    size_t count;
} flights;

/* A message that another step has left is halfway. */
static int flight_left_ms(uint64_t message)
{
    for (size_t i = 0; i < flights.count; i++) {
        if (flights.at[i].message == message) {
            return flights.at[i].left_ms;
        }
    }
    return FLIGHT_MOST_MS / 2;
}

/* The delays of the sender and of the receiver add up. */
static void slow_down(struct cluster *c, bool yes)
{
    struct flow_delay half = {FLOW_UNIFORM, FLIGHT_LEAST_MS * SIM_MS / 2,
                              FLIGHT_MOST_MS * SIM_MS / 2};
    for (int i = 0; i < server_count(c); i++) {
        set_slow(c, i, yes ? half : (struct flow_delay){.kind = FLOW_NO_DELAY});
    }
}

/* End the flights of the held messages that needed this long. */
static void land(struct cluster *c, int ms)
{
    struct flow_message message;
    for (size_t at = 0; flow_kept(c->lab->net, at, &message);) {
        enum flow_fate fate = link_of(c, &message);
        if (fate == FLOW_HOLD || flight_left_ms(message.number) > ms) {
            at++;
        } else if (fate == FLOW_PASS) {
            release_message(c, message.number);
        } else {
            discard_message(c, message.number);
        }
    }
}

/* Wait until all messages are held, and note when each arrives. Those that are
 * held already have flown for `ms` since they were last noted. */
static void note_flights(struct cluster *c, int ms)
{
    struct flow_message message;
    typeof(flights) noted = {.count = 0};
    for (int now = 0; now <= FLIGHT_MOST_MS + 1; now++) {
        while (noted.count < FLIGHTS_MAX &&
               flow_kept(c->lab->net, noted.count, &message)) {
            int left = now > 0 ? now : flight_left_ms(message.number) - ms;
            noted.at[noted.count].message = message.number;
            noted.at[noted.count++].left_ms = left > 0 ? left : 1;
        }
        sleep_ms(1);
    }
    flights = noted;
}

/* Only raft_get_state() shows the role of a Raft that reports nothing. */
static int poll_period_ms(const struct cluster *c)
{
    for (int i = 0; i < server_count(c); i++) {
        if (is_running(c, i) && !oracle_look(c->lab->oracle, i).reported) {
            return LOOK_MS;
        }
    }
    return OFFER_MS;
}

/* Until a shorter run ends, a longer one does exactly the same. The playground
 * relies on that when it cuts a run short at a click. */
static void run_slowly(struct cluster *c, int total_ms)
{
    const sim_ns began = sim_now();
    slow_down(c, true);
    set_all_flows(c, FLOW_PASS);
    run_clocks(c);
    for (int ms = 0; ms < total_ms;) {
        bool lands = ms <= FLIGHT_MOST_MS;
        int next = ms + (lands ? 1 : poll_period_ms(c));
        ms = next < total_ms ? next : total_ms;
        sim_ns until = began + (sim_ns)ms * SIM_MS;
        sleep_ns(until > sim_now() ? until - sim_now() : 0);
        if (lands) {
            land(c, ms);
        } else if (ms < total_ms) {
            newest_leader(c, all_servers(c));
        }
    }
    hold_still(c);
    slow_down(c, false);
    note_flights(c, total_ms);
}

/* ---- Expectations -------------------------------------------------------*/

/* A deposed leader may take the command, too, so each leader gets it once in
 * each term. */
static void offer_to_leaders(struct cluster *c, uint64_t value, uint64_t *terms)
{
    for (int i = 0; i < server_count(c); i++) {
        struct raft_state state = state_of(c, i);
        if (state.is_leader && state.term != terms[i] &&
            cluster_submit(c, i, value).is_leader) {
            terms[i] = state.term;
        }
    }
}

static void expect_commit(struct cluster *c, int limit_ms)
{
    const struct oracle *oracle = c->lab->oracle;
    uint64_t seen = oracle_highest(oracle), value = random_value(c);
    uint64_t terms[SCENARIO_SERVERS_MAX] = {0};
    for (int ms = 0; ms < limit_ms; ms += LOOK_MS) {
        if (ms % OFFER_MS == 0) {
            offer_to_leaders(c, value, terms);
        }
        sleep_ms(LOOK_MS);
        while (seen < oracle_highest(oracle)) {
            if (oracle_command(oracle, ++seen).value == value) {
                return;
            }
        }
    }
    int leader = newest_leader(c, all_servers(c));
    if (leader < 0) {
        cluster_fail(c, "the members make progress",
                     "there was no leader after %d ms", limit_ms);
    }
    cluster_fail(
        c, "the members make progress",
        cluster_submit(c, leader, value).is_leader
            ? "server %d leads, but committed no command within %d ms"
            : "server %d leads, but still refused commands after %d ms",
        leader, limit_ms);
}

static void expect_no_new_leader(struct cluster *c, int limit_ms)
{
    uint64_t leaders = oracle_leaders(c->lab->oracle);
    for (int ms = 0; ms < limit_ms; ms += LOOK_MS) {
        sleep_ms(LOOK_MS);
        int leader = newest_leader(c, all_servers(c));
        if (oracle_leaders(c->lab->oracle) > leaders) {
            cluster_fail(c, "a leader with a quorum stays",
                         "server %d was elected after %d ms, although no new "
                         "leader was expected",
                         leader, ms + LOOK_MS);
        }
    }
}

static void settle_all(struct cluster *c)
{
    /* The step has already opened the links and started the clocks. */
    faults_end(c, (struct kept_faults){.classes = FAULTS_CUTS | FAULTS_CLOCKS});
    faults_drain(c);
    cluster_settle(c, all_servers(c));
}

/* ---- Links and messages -------------------------------------------------*/

static void play_link(struct cluster *c, const struct scenario_step *step)
{
    static const enum flow_fate fates[LINK_STATES] = {[LINK_OPEN] = FLOW_PASS,
                                                      [LINK_CUT] = FLOW_DROP,
                                                      [LINK_HELD] = FLOW_HOLD};
    enum flow_kind kinds = step->only ? (enum flow_kind)step->only : FLOW_BOTH;
    set_link(c, step->from, step->to, kinds, fates[step->state]);
    if (step->both) {
        set_link(c, step->to, step->from, kinds, fates[step->state]);
    }
}

static void play_links(struct cluster *c, const struct scenario_step *step)
{
    struct scenario_step one = *step;
    for (one.from = 0; one.from < server_count(c); one.from++) {
        for (one.to = 0; one.to < server_count(c); one.to++) {
            if (is_in(step->senders, one.from) &&
                is_in(step->receivers, one.to) && one.from != one.to) {
                play_link(c, &one);
            }
        }
    }
}

static void partition_off(struct cluster *c, unsigned side)
{
    for (int i = 0; i < server_count(c); i++) {
        for (int k = 0; k < server_count(c); k++) {
            set_link(c, i, k, FLOW_BOTH,
                     is_in(side, i) == is_in(side, k) ? FLOW_PASS : FLOW_DROP);
        }
    }
}

static const char *move_message(struct cluster *c,
                                const struct scenario_step *step)
{
    struct flow_message message;
    int nth = step->nth > 0 ? step->nth : 1;
    for (size_t at = 0; nth > 0; at++) {
        if (!flow_kept(c->lab->net, at, &message)) {
            return "no such message is delayed";
        }
        nth -= message.from == step->from && message.to == step->to;
    }
    if (step->kind == DO_COPY && message.is_reply) {
        return "that message is a reply, and a call takes only one";
    }
    (step->kind == DO_DELIVER ? release_message
     : step->kind == DO_LOSE  ? discard_message
                              : deliver_message)(c, message.number);
    return NULL;
}

/* ---- Calls --------------------------------------------------------------*/

static void read_at(struct cluster *c, void *server)
{
    cluster_read(c, ((const struct server *)server)->index);
}

/* The call returns nothing, so the server's last report must tell whether the
 * step can have an effect. */
static const char *transfer(struct cluster *c, int server, int to)
{
    struct oracle_view view = oracle_look(c->lab->oracle, server);
    cluster_transfer(c, server, to);
    if (view.reported && view.role != LAB_LEADER) {
        return "the server does not lead";
    }
    return server == to ? "the server leads already" : NULL;
}

/* A leader refuses too, for example before part 2B. */
static const char *why_refused(const struct cluster *c, int server)
{
    return oracle_look(c->lab->oracle, server).role == LAB_LEADER
               ? "the server leads, but its raft_start() refused the command"
               : "the server refused the command, as only a leader takes one";
}

const char *live_call(struct cluster *c, const struct scenario_step *step)
{
    int server = step->server == THE_LEADER ? newest_leader(c, all_servers(c))
                                            : step->server;
    if (server < 0 || !is_running(c, server)) {
        return server < 0 ? "no server leads" : "the server is down";
    }
    switch (step->kind) {
    case DO_TIME_OUT:
        return time_out(c, server);
    case DO_TRANSFER:
        return transfer(c, server, step->to);
    case DO_READ_INDEX:
        require_call(c, CALL_READ);
        detach(spawn(c, read_at, lab_server(c->lab, server)));
        return NULL;
    default:
        if (!offer_command(c, server, step_command(c, step))) {
            return why_refused(c, server);
        }
        offer_rest(c, step, server);
        return NULL;
    }
}

/* ---- Steps --------------------------------------------------------------*/

static void pass_time(struct cluster *c, const struct scenario_step *step)
{
    set_all_flows(c, FLOW_PASS);
    run_clocks(c);
    land(c, INT_MAX);
    if (step->until) {
        pass_span(c, step, -1);
    } else if (step->kind == DO_WAIT) {
        let_run(c, step->ms);
    } else if (step->kind == DO_SETTLE) {
        settle_all(c);
    } else if (step->kind == DO_DEMAND) {
        demand_recovery(c, NULL);
    } else if (step->what == EXPECT_COMMIT) {
        expect_commit(c, step->ms);
    } else {
        expect_no_new_leader(c, step->ms);
    }
}

const char *live_step(struct cluster *c, const struct scenario_step *step)
{
    const char *refusal = NULL;
    set_all_flows(c, FLOW_HOLD);
    disturb_during(c, step, true);
    switch (step->kind) {
    case DO_DISTURB:
    case DO_CALM:
        disturbance = step_disturbance(step);
        break;
    case DO_LINK:
        play_link(c, step);
        break;
    case DO_LINKS:
        play_links(c, step);
        break;
    case DO_SLOW:
        slow_down_part(c, step);
        break;
    case DO_PARTITION:
    case DO_HEAL:
        partition_off(c, step->with);
        clerks_heal(c, step);
        break;
    case DO_SETTLE:
    case DO_DEMAND:
        disturbance.per_1000 = 0;
        partition_off(c, 0);
        pass_time(c, step);
        break;
    case DO_WAIT:
    case DO_EXPECT:
        pass_time(c, step);
        break;
    case DO_RUN:
        run_slowly(c, step->ms);
        break;
    case DO_BEGIN_PUT:
    case DO_BEGIN_GET:
    case DO_BEGIN_APPEND:
        refusal =
            clerk_begin(c, step) ? NULL : "the clerk still waits for an answer";
        break;
    case DO_DELIVER:
    case DO_LOSE:
    case DO_COPY:
        refusal = move_message(c, step);
        break;
    default:
        refusal = live_call(c, step);
    }
    disturb_during(c, step, false);
    freeze(c);
    set_all_flows(c, FLOW_DROP); /* as the other steps expect to find them */
    return refusal;
}
