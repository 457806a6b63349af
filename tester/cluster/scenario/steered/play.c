/* play.c - plays the steps of a scenario.
 * Layer: tester/cluster/scenario/steered. See play.h. */
#include "tester/cluster/scenario/steered/play.h"

#include <stdio.h>

#include "base/assert.h"
#include "base/random.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/members.h"
#include "tester/cluster/harness/silences.h"
#include "tester/cluster/oracle/oracle.h"
#include "tester/cluster/scenario/steered/catch_up.h"
#include "tester/cluster/scenario/steered/clerks.h"
#include "tester/cluster/scenario/steered/compaction.h"
#include "tester/cluster/scenario/steered/elections.h"
#include "tester/cluster/scenario/steered/live.h"
#include "tester/cluster/scenario/steered/slow.h"
#include "tester/cluster/scenario/steered/span.h"
#include "tester/util/text.h"

/* How long a leader runs within a step at least: two heartbeats of the slowest
 * leader that the contract allows (docs/raft-contract.md, R5), and then some.
 */
static const sim_ns lead_least = 700 * SIM_MS;

/* It goes on while it has something to say in each heartbeat, because it may
 * send one entry at a time. Messages that carry a clock or a counter never
 * repeat, so a save or a commit must also follow within the time of B6. */
static const sim_ns news_within = 400 * SIM_MS;
static const sim_ns progress_within = 2 * SIM_SECOND;
static const sim_ns lead_most = 60 * SIM_SECOND;

/* How often to look whether it still leads: less than any election timeout. */
static const uint64_t look_ms = 20;

/* Until what is under way has arrived, and calls to servers that are cut off
 * have failed (labrpc/flow.h). */
static const uint64_t settle_ms = 30;

/* How long a clerk asks a server that does not lead: it may try all others
 * before, and a call to each takes up to 20 ms to fail. */
static const uint64_t ask_ms = 30 * SCENARIO_SERVERS_MAX;

/* Each player returns NULL, or why its step cannot be played. This formats such
 * a reason, which is valid until the next call. */
static __attribute__((format(printf, 1, 2))) const char *
refuse(const char *format, ...)
{
    static char reason[PLAY_WHY_BYTES];
    FORMAT_INTO(reason, format);
    return reason;
}

uint64_t play_value(const struct cluster *c, const char *command)
{
    uint64_t value =
        random_key_text(random_key_text(c->lab->seed, "command"), command);
    return c->lab->test->voters ? value / 4
                                : value; /* never that of a change */
}

/* The states are asked
 * for because a Raft need not report them (docs/raft-contract.md): the oracle
 * sees two leaders only then. */
void settle(struct cluster *c)
{
    for (int i = 0; i < c->lab->count; i++) {
        stop_clock(c, i);
        set_links(c, i, all_servers(c), FLOW_DROP);
    }
    pass_ms(c, settle_ms);
    await_loans(c);
    for (int i = 0; i < c->lab->count; i++) {
        state_of(c, i);
    }
}

/* A number that changes when a server saves or applies. */
static uint64_t progress(const struct cluster *c)
{
    uint64_t sum = 0;
    for (int i = 0; i < c->lab->count; i++) {
        sum += persister_saves(c->lab->servers[i].wired.persister) +
               oracle_applied(c->lab->oracle, i);
    }
    return sum;
}

/* Let a leader run until it is idle, or for the step's span, but not as a
 * candidate. */
static void lead(struct cluster *c, const struct scenario_step *step)
{
    const sim_ns began = sim_now();
    sim_ns news_at = 0, progress_at = began;
    uint64_t news = counts_between(c, all_servers(c), all_servers(c)).news;
    uint64_t done = progress(c);
    bool busy = step->ms == 0;
    run_clock(c, step->server);
    if (step->ms > 0) {
        pass_span(c, step, step->server);
    }
    while (busy && state_of(c, step->server).is_leader) {
        pass_ms(c, look_ms);
        sim_ns now = sim_now();
        uint64_t news_now =
            counts_between(c, all_servers(c), all_servers(c)).news;
        uint64_t done_now = progress(c);
        news_at = news_now != news ? now : news_at;
        progress_at = done_now != done ? now : progress_at;
        news = news_now;
        done = done_now;
        busy = now < began + lead_least ||
               (now < news_at + news_within &&
                now < progress_at + progress_within && now < began + lead_most);
    }
    settle(c);
}

static void open_links(struct cluster *c, const struct scenario_step *step)
{
    set_links(c, step->server, step->reach | step->late, FLOW_PASS);
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(step->late, i)) {
            set_answers(c, i, step->server, FLOW_HOLD);
        }
        if (is_in(step->hold, i)) {
            set_flow(c, step->server, i, FLOW_REQUESTS, FLOW_HOLD);
        }
    }
}

/* ---- Leaders ------------------------------------------------------------*/

static const char *play_elect(struct cluster *c,
                              const struct scenario_step *step)
{
    if (!is_running(c, step->server)) {
        return refuse("server %d is down", step->server);
    }
    /* One that leads already may be about to step down for lack of a quorum. */
    int tries = state_of(c, step->server).is_leader ? 2 : 1;
    bool won = true;
    do {
        won = elect_server(c, step->server, step->with,
                           step->silent ? LOST : DELIVERED);
        if (won && !step->silent) {
            note_followers(c, step->server, step->with);
            lead(c, step);
        } else {
            settle(c);
        }
    } while (won && --tries > 0 && !state_of(c, step->server).is_leader);
    return won ? NULL : refuse("server %d was not elected", step->server);
}

static const char *play_stand(struct cluster *c,
                              const struct scenario_step *step)
{
    if (!is_running(c, step->server) || state_of(c, step->server).is_leader) {
        return refuse("server %d %s", step->server,
                      is_running(c, step->server) ? "leads" : "is down");
    }
    bool stood = stand_for_election(c, step->server, step->with, step->hold);
    settle(c);
    return stood ? NULL
                 : refuse("server %d did not become a candidate in the highest "
                          "term, or got no answer",
                          step->server);
}

static const char *play_lead(struct cluster *c,
                             const struct scenario_step *step)
{
    if (!state_of(c, step->server).is_leader) {
        return refuse("server %d does not lead", step->server);
    }
    open_links(c, step);
    lead(c, step);
    return NULL;
}

/* It must not hear of a later term while it is waited for. */
static void spare_old_leader(struct cluster *c, int leader)
{
    uint64_t term = state_of(c, leader).term;
    for (int i = 0; i < c->lab->count; i++) {
        if (state_of(c, i).term > term) {
            set_links(c, leader, SERVER(i), FLOW_DROP);
        }
    }
}

static const char *play_submit(struct cluster *c,
                               const struct scenario_step *step)
{
    struct command command = step_command(c, step);
    open_links(c, step);
    bool taken = offer_command(c, step->server, command);
    /* A change that may be refused is one that would be too early. */
    if (!taken && !(step->voters && step->may_refuse)) {
        spare_old_leader(c, step->server);
        taken = insist(c, step->server, command).is_leader;
        open_links(c, step);
    }
    forget_followers(step->server);
    if (!taken) {
        settle(c);
        return refuse("server %d %s", step->server,
                      step->voters ? "did not take the change"
                      : state_of(c, step->server).is_leader
                          ? "leads, but did not take the command"
                          : "does not lead");
    }
    offer_rest(c, step, step->server);
    lead(c, step);
    return NULL;
}

/* ---- Clerks -------------------------------------------------------------*/

/* A server that does not lead is asked, too, but its clock stands still. */
static const char *play_call(struct cluster *c,
                             const struct scenario_step *step)
{
    if (!is_running(c, step->server)) {
        return refuse("server %d is down", step->server);
    }
    struct clerk_call *call = clerk_call(c, step);
    if (clerk_has_answer(call)) {
        return "the clerk has had its answer";
    }
    open_links(c, step);
    clerk_reach(c, call, step->server);
    if (state_of(c, step->server).is_leader) {
        lead(c, step);
    } else {
        pass_ms(c, ask_ms);
    }
    clerk_reach(c, call, -1);
    settle(c);
    if (step->kind != DO_INCREMENT) {
        check_linearizable(c);
    }
    return NULL;
}

/* ---- Messages -----------------------------------------------------------*/

static const char *play_release(struct cluster *c,
                                const struct scenario_step *step)
{
    uint64_t value = play_value(c, step->command);
    struct flow_message message;
    set_links(c, step->from, SERVER(step->to), FLOW_PASS); /* for the answer */
    size_t released = 0;
    size_t at = 0;
    while (flow_kept(c->lab->net, at, &message)) {
        if (message.from == step->from && message.to == step->to &&
            (step->command[0] == '\0' || carries_command(&message, value))) {
            release_message(c, message.number);
            released++;
        } else {
            at++;
        }
    }
    pass_ms(c, settle_ms - REACTION_MS);
    react(c);
    settle(c);
    return released > 0
               ? NULL
               : refuse(
                     "no such message from server %d to server %d is delayed",
                     step->from, step->to);
}

/* ---- Servers ------------------------------------------------------------*/

static const char *play_crash(struct cluster *c,
                              const struct scenario_step *step)
{
    if (!is_running(c, step->server)) {
        return refuse("server %d is down already", step->server);
    }
    cluster_crash(c, step->server);
    return NULL;
}

static const char *play_crash_at(struct cluster *c,
                                 const struct scenario_step *step)
{
    crash_at(c, step->server, (enum sim_stop_point)step->point,
             (uint64_t)step->nth);
    return NULL;
}

static const char *play_restart(struct cluster *c,
                                const struct scenario_step *step)
{
    cluster_restart(c, step->server);
    settle(c);
    return NULL;
}

static const char *play_restart_all(struct cluster *c,
                                    const struct scenario_step *step)
{
    (void)step;
    for (int i = 0; i < c->lab->count; i++) {
        cluster_crash(c, i);
    }
    for (int i = 0; i < c->lab->count; i++) {
        cluster_restart(c, i);
    }
    settle(c);
    return NULL;
}

static const char *play_snapshot(struct cluster *c,
                                 const struct scenario_step *step)
{
    uint64_t applied = oracle_applied(c->lab->oracle, step->server);
    uint64_t behind = (uint64_t)step->behind;
    if (behind > 0 &&
        applied <=
            oracle_results(c->lab->oracle, step->server).snapshot + behind) {
        return refuse("server %d has applied too little since its last "
                      "snapshot",
                      step->server);
    }
    if (!cluster_snapshot_to(c, step->server, applied - behind)) {
        return refuse("server %d %s", step->server,
                      is_running(c, step->server) ? "has applied nothing"
                                                  : "is down");
    }
    settle(c);
    /* A scenario that holds up the disk wants the snapshot to stay unsaved. */
    const struct persister *disk =
        c->lab->servers[step->server].wired.persister;
    if (persister_disk(disk) == DISK_OPEN && persister_open_digest(disk) == 0 &&
        !persister_has_failed(disk)) {
        must_compact(c, step->server, run_until_compacted);
    }
    return NULL;
}

static const char *play_disk(struct cluster *c,
                             const struct scenario_step *step)
{
    enum disk_state state = (enum disk_state)step->disk;
    if (!allows_writes(c, state)) {
        return c->lab->queues_writes
                   ? "the Raft does not declare RAFT_WRITES_MAY_FAIL"
                   : "the Raft does not call persister_begin()";
    }
    silences_excuse(step->server);
    set_writes(c, step->server, state);
    settle(c);
    return NULL;
}

/* ---- Agreement ----------------------------------------------------------*/

/* What earlier steps have left must not keep a right Raft from agreeing: a
 * server that is still to crash, a faulty disk, or calls that never return
 * because they are held. */
static void clear_the_way(struct cluster *c)
{
    discard_kept(c);
    for (int i = 0; i < c->lab->count; i++) {
        crash_at(c, i, SIM_BEFORE_SAVE, 0);
        set_writes(c, i, DISK_OPEN);
    }
}

/* A majority that is connected must agree: docs/raft-contract.md, B5 and B6.
 * The others are disconnected, as one of them may still believe to lead. */
static const char *play_agree(struct cluster *c,
                              const struct scenario_step *step)
{
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(step->with, i) && !is_running(c, i)) {
            return refuse("server %d is down", i);
        }
    }
    clear_the_way(c);
    for (int i = 0; i < c->lab->count; i++) {
        if (is_in(step->with, i)) {
            set_links(c, i, step->with, FLOW_PASS);
            run_clock(c, i);
        } else {
            cluster_disconnect(c, i);
        }
    }
    if (c->lab->test->voters) { /* some of them may be no members */
        cluster_agree_among(c, step->with);
    } else {
        cluster_agree(
            c, (struct command){play_value(c, step->command), COMMAND_BYTES},
            __builtin_popcount(step->with), RETRY);
    }
    settle(c);
    for (int i = 0; i < c->lab->count; i++) {
        if (!is_in(step->with, i) && is_running(c, i)) {
            cluster_connect(c, i);
        }
    }
    return NULL;
}

static const char *play_catch_up(struct cluster *c,
                                 const struct scenario_step *step)
{
    bool is_quorum = catch_up(c, step);
    settle(c);
    return is_quorum ? NULL
                     : "a correct Raft may need more servers than "
                       "these, because its members have changed";
}

/* ---- Steps --------------------------------------------------------------*/

/* The target of a transfer needs votes, so all who take part are connected. */
static const char *play_call_and_lead(struct cluster *c,
                                      const struct scenario_step *step)
{
    open_links(c, step);
    if (step->kind == DO_TRANSFER && is_in(step->reach, step->to)) {
        set_links(c, step->to, step->reach, FLOW_PASS);
    }
    const char *refusal = live_call(c, step);
    pass_ms(c, look_ms);
    lead(c, step);
    return refusal;
}

static const char *play_live(struct cluster *c,
                             const struct scenario_step *step)
{
    return step->reach != 0 ? play_call_and_lead(c, step) : live_step(c, step);
}

static const char *play_none(struct cluster *c,
                             const struct scenario_step *step)
{
    (void)c;
    (void)step;
    return "this step needs a time, or groups";
}

static const char *(*const players[SCENARIO_KINDS])(
    struct cluster *, const struct scenario_step *) = {
#define STEP(kind, word, traits, player, ...) play_##player,
#include "tester/cluster/scenario/format/steps.def"
#undef STEP
};

static play_observer step_observer;

void play_observe(play_observer observer)
{
    step_observer = observer;
}

void play_begin(struct cluster *c)
{
    LAB_ASSERT(!sim_is_real());
    take_control(c);
    settle(c);
}

void play_end(struct cluster *c)
{
    silences_check(c);
    /* A handler that waits for a slow disk would outlive raft_kill(). */
    for (int i = 0; i < c->lab->count; i++) {
        if (end_slowness(c, i)) {
            cluster_crash(c, i);
        }
    }
}

enum play_result play_step(struct cluster *c, const struct scenario_step *step,
                           char *why, size_t size)
{
    if (step_observer) {
        step_observer(step, NULL, "");
    }
    if (step->count > 0 || step->until || step->kind == DO_SLOW ||
        (step->ms > 0 && players[step->kind] != play_live)) {
        allow_backlog();
    }
    const char *refusal =
        step->voters
            ? change_obstacle(
                  c->lab, (struct raft_members){step->voters, step->learners})
            : NULL;
    if (!refusal) {
        refusal = players[step->kind](c, step);
    }
    if (c->lab->awaits_disk) {
        refusal =
            refuse("server %d cannot be called while it waits for its disk",
                   c->lab->awaits_disk->index);
        c->lab->awaits_disk = NULL;
    }
    enum play_result result = refusal ? NOT_APPLICABLE : PLAYED;
    if (refusal) {
        snprintf(why, size, "%s", refusal);
    }
    if (step_observer) {
        step_observer(step, &result, result == PLAYED ? "" : why);
    }
    return result;
}
