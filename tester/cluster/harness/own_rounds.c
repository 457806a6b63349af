/* own_rounds.c - the dense and the long rounds of labapi/test_rounds.h.
 * Layer: tester/cluster/harness. The guide: docs/own-labs.md.
 *
 * A victim pauses itself at a stop point, and the thread of the episode then
 * strikes it. So each crash is a step that tapes repeat and shrinking removes.
 */
#include "tester/cluster/harness/own_round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/long_wait.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/servers.h"

enum {
    STOPS_MOST = 48,
    RUSH_MS = 50000, /* at most */
    ACT_MS = 10,
    CALL_FAILS_MS = 110, /* after a cut: labrpc/check.c */
    UNPAUSED_S_MOST = 60,
    LOSSES = LOSE_REQUEST | LOSE_REPLY,
    DELAYS = DELAY_REQUEST | DELAY_REPLY,
};

static struct {
    void (*play)(struct round *r); /* NULL: the usual rounds */
    struct round_limits limits;
} chosen;

/* What a dense round has drawn; all zero between rounds. */
static struct {
    const struct round *round;
    unsigned fragile;   /* the victims that stop */
    unsigned forgetful; /* those that restart at once after their replies */
    int nth_most;
    bool has_late_calls;
} dense;

/* ---- Faults --------------------------------------------------------------*/

static void disturb(struct round *r, unsigned faults, unsigned per_1000,
                    int most_ms)
{
    int late_ms = chosen.limits.late_ms;
    faults &= r->plan->duplicates ? ~0U : ~(unsigned)REPEAT_REQUEST;
    faults &= late_ms > 0 ? ~0U : LOSSES;
    disturb_messages(
        r->c, (struct disturbance){r->victims, faults, per_1000,
                                   most_ms < late_ms ? most_ms : late_ms});
}

/* A crash before a request or a reply leaves the same state as one after the
 * step before it, unless that step was the arrival of a message. */
static void plan_stop(struct round *r, int server, int nth_most)
{
    static const enum sim_stop_point points[] = {
        SIM_AFTER_REPLY, SIM_AFTER_SEND, SIM_BEFORE_REPLY, SIM_AFTER_SAVE,
        SIM_BEFORE_SAVE};
    if (!is_running(r->c, server) || is_pause_planned(r->c, server) ||
        round_is_paused(r, server)) {
        return;
    }
    bool saves =
        chosen.limits.crashes_again ||
        persister_saves(lab_server(r->c->lab, server)->wired.persister) > 0;
    uint64_t row = lab_random(r->c, saves ? 5 : 3);
    if ((dense.forgetful & SERVER(server)) && !chance_one_in(r->c, 4)) {
        row = 0;
        nth_most = 3;
    }
    pause_at(r->c, server, points[row], (uint64_t)chance_log(r->c, nth_most));
}

/* Return one of the servers that is paused, or -1 if none is in time. */
static int await_stop(const struct round *r, unsigned servers, int most_ms)
{
    for (int ms = 0; ms < most_ms; ms += 1 + ms / 4) {
        sleep_ms(1 + (uint64_t)ms / 4);
        for (int i = 0; i < r->c->lab->count; i++) {
            if ((servers & SERVER(i)) && round_is_paused(r, i)) {
                sleep_ms(1); /* a crash would lose its reply to the test */
                return i;
            }
        }
    }
    return -1;
}

static bool try_crash(struct round *r, int server)
{
    bool is_again = r->crashed & SERVER(server);
    if (!is_running(r->c, server) ||
        (is_again ? !chosen.limits.crashes_again : r->crashes_left == 0)) {
        return false;
    }
    r->crashes_left -= !is_again;
    r->crashed |= SERVER(server);
    cluster_crash(r->c, server);
    return true;
}

static void restart_crashed(struct round *r)
{
    for (int i = 0; !r->plan->no_restarts && i < r->c->lab->count; i++) {
        if ((r->crashed & SERVER(i)) && !is_running(r->c, i)) {
            cluster_restart(r->c, i);
        }
    }
}

/* ---- Dense rounds --------------------------------------------------------*/

static void op_stop(struct round *r, int victim)
{
    struct cluster *c = r->c;
    for (int i = 0; i < c->lab->count; i++) {
        if (dense.fragile & SERVER(i)) {
            plan_stop(r, i, dense.nth_most);
        }
    }
    victim = await_stop(r, dense.fragile, r->most_ms);
    if (victim < 0) {
        return;
    }
    bool forgets = dense.forgetful & SERVER(victim);
    if ((forgets || !chance_one_in(c, 3)) && try_crash(r, victim)) {
        if (!forgets && chance_one_in(c, 2)) {
            round_wait(r);
        }
        restart_crashed(r);
    } else if (chance_one_in(c, 2)) {
        round_wait(r);
        resume_server(c, victim);
    } else {
        cluster_disconnect(c, victim);
        resume_server(c, victim);
        round_wait(r);
        cluster_connect(c, victim);
    }
}

/* A client that is slow to repeat its call lets the recovery run first. */
void round_before_call(struct cluster *c, int server)
{
    if (dense.has_late_calls && (dense.round->crashed & SERVER(server)) &&
        !chance_one_in(c, 4)) {
        int most_ms = TIMEOUTS_PER_WAIT * dense.round->plan->timeout_ms;
        sleep_ms(lab_random(c, (uint64_t)most_ms));
    }
}

static void draw_dense(struct round *r)
{
    struct cluster *c = r->c;
    int longest_ms = TIMEOUTS_PER_WAIT * r->plan->timeout_ms;
    r->most_ms = longest_ms / (chance_one_in(c, 3) ? chance_log(c, 31) : 1) + 1;
    dense.round = r;
    if (!chance_one_in(c, 4)) { /* servers that stop hide races */
        dense.fragile = SERVER(chance_member(c, r->victims));
        dense.fragile |= chance_servers(c, r->victims);
    }
    if (chosen.limits.crashes_again && chance_one_in(c, 2)) {
        dense.forgetful = dense.fragile;
    }
    dense.nth_most = 3 * chance_log(c, 7);
    dense.has_late_calls = !chance_one_in(c, 3);
    round_draw_operations(r, dense.fragile ? 8 : 3);
    unsigned faults = (unsigned)lab_random(c, MESSAGE_FAULTS + 1);
    if (!chance_one_in(c, 3)) {
        if (!chance_one_in(c, 3)) { /* a failed call often ends an exchange */
            faults &= ~(unsigned)(LOSSES | ORPHAN_REQUEST);
        }
        disturb(r, faults | DELAYS | UNTIL_EVENT, 1000, r->most_ms);
    } else {
        disturb(r, faults | UNTIL_EVENT, 600 / (unsigned)chance_log(c, 7),
                2 * r->most_ms);
    }
}

/* Further work would save the state again, so some rounds have little. */
static void play_dense(struct round *r)
{
    struct cluster *c = r->c;
    draw_dense(r);
    uint64_t work_odds = (uint64_t)chance_log(c, 31);
    sim_ns end = sim_now() + 4 * (sim_ns)r->most_ms * SIM_MS;
    if (r->plan->load) {
        round_start_load(r, work_odds * (uint64_t)r->most_ms / 32 + SHORT_MS);
    }
    for (int i = 0; i < STOPS_MOST && sim_now() < end; i++) {
        if (chance_one_in(c, work_odds) || i == 0) {
            round_act(r);
        }
        if (dense.fragile && !chance_one_in(c, 8)) {
            round_play(r, op_stop);
        } else {
            round_play_any(r);
        }
    }
    bool has_late_calls = dense.has_late_calls && r->crashed && !r->plan->load;
    dense = (__typeof__(dense)){.round = NULL};
    if (has_late_calls) {
        sleep_ms((uint64_t)TIMEOUTS_PER_WAIT * (uint64_t)r->plan->timeout_ms);
    }
}

/* ---- Long rounds ---------------------------------------------------------*/

static void op_go_away(struct round *r, int victim)
{
    plan_stop(r, victim, 3);
    if (await_stop(r, SERVER(victim), 4 * SHORT_MS) < 0) {
        pause_at(r->c, victim, SIM_BEFORE_SAVE, 0);
    }
    if (chance_one_in(r->c, 2) || !try_crash(r, victim)) {
        cluster_disconnect(r->c, victim);
        resume_server(r->c, victim);
    }
}

/* Their requests wait at paused servers, and are executed after the calls have
 * failed. Client 0 stays. */
static void op_clerks_leave(struct round *r, int victim)
{
    (void)victim;
    unsigned paused = round_running(r, r->victims);
    struct client *client;
    for (unsigned left = paused; left != 0; left &= left - 1) {
        pause_server(r->c, __builtin_ctz(left));
    }
    sleep_ms(SHORT_MS / 2);
    for (int i = 1; (client = workload_client(r->plan->load, i)); i++) {
        round_connect_clerk(r, client, 0);
    }
    sleep_ms(CALL_FAILS_MS);
    for (unsigned left = paused; left != 0; left &= left - 1) {
        resume_server(r->c, __builtin_ctz(left));
    }
}

static void op_restart(struct round *r, int victim)
{
    if (!r->plan->no_restarts && try_crash(r, victim)) {
        cluster_restart(r->c, victim);
    }
}

/* The outage may block the work, so it is awaited only while it proceeds. */
static void rush(struct round *r, int count)
{
    enum { CLERK_COST = 3 /* operations */ };
    struct kv_workload *load = r->plan->load;
    sim_ns end = sim_now() + RUSH_MS * SIM_MS;
    for (int i = 0; r->plan->act && i < count; i++) {
        round_act(r);
        sleep_ms(ACT_MS);
    }
    if (load) {
        bool new_clerks = chance_one_in(r->c, 2);
        workload_rush(load, new_clerks ? count / CLERK_COST : count, new_clerks,
                      (uint64_t)r->most_ms);
        for (int left = 0;
             left != workload_rush_left(load) && sim_now() < end;) {
            left = workload_rush_left(load);
            sleep_ms(left > 0 ? TIMEOUTS_PER_WAIT * (uint64_t)r->most_ms : 0);
        }
        workload_rush(load, 0, false, 0);
    }
}

static void stay_away(struct round *r)
{
    struct cluster *c = r->c;
    bool counts = chance_one_in(c, 2);
    rush(r, counts ? chosen.limits.operations / chance_log(c, 7) : 0);
    int seconds = chosen.limits.outage_s / chance_log(c, 31);
    unsigned awake = r->plan->spared;
    if (r->plan->victims > 0 && !r->is_last) {
        awake = SERVER(c->lab->count) - 1;
        seconds = seconds < UNPAUSED_S_MOST ? seconds : UNPAUSED_S_MOST;
    }
    if (seconds > 0 && (!counts || chance_one_in(c, 2))) {
        pass_time(c, (uint64_t)seconds, awake);
    }
}

/* A table may expire only at the next operation or restart, so those come
 * before anything returns. */
static void play_long(struct round *r)
{
    struct cluster *c = r->c;
    unsigned faults = chance_one_in(c, 3) ? DELAYS | LOSE_REPLY : 0;
    faults |= ORPHAN_REQUEST | REPEAT_REQUEST | UNTIL_END;
    r->most_ms = r->plan->timeout_ms;
    disturb(r, faults, 500 / (unsigned)chance_log(c, 15), LATE_MS_MOST);
    if (r->plan->load) {
        round_start_load(r, SHORT_MS / 2);
        sleep_ms(lab_random(c, 4 * SHORT_MS));
        round_play(r, op_clerks_leave);
    }
    round_act(r);
    for (uint64_t left = lab_random(c, 5) / 2; left > 0; left--) {
        round_play(r, op_go_away);
        round_act(r);
    }
    sleep_ms(SHORT_MS);
    disturb(r, UNTIL_END, 0, 0);
    stay_away(r);
    if (chance_one_in(c, 3)) {
        round_play(r, op_restart);
    }
    if (chance_one_in(c, 2)) {
        round_act(r);
    }
    round_wait(r);
    restart_crashed(r);
}

/* ---- The choice ----------------------------------------------------------*/

bool round_play_chosen(struct round *r)
{
    if (chosen.limits.crashes_again && r->plan->crashes == 0) {
        own_mistake(r->c, "play_episode() needs .crashes for .crashes_again");
    }
    if (rounds_are_long() && (r->plan->drift_per_1000 || r->plan->jump_ms)) {
        own_mistake(r->c, "play_episode() changes no clock in long rounds");
    }
    if (chosen.play) {
        chosen.play(r);
    }
    return chosen.play != NULL;
}

bool rounds_are_long(void)
{
    return chosen.play == play_long;
}

void test_use_rounds(struct cluster *c, bool are_long,
                     const struct round_limits *limits)
{
    own_need_virtual_time(c);
    own_check_range(c, ".late_ms", limits->late_ms, 0, LATE_MS_MOST);
    own_check_range(c, ".outage_s", limits->outage_s, 0, LONG_WAIT_S_MOST);
    own_check_range(c, ".operations", limits->operations, 0, RUSH_MS / ACT_MS);
    if (are_long != (limits->outage_s + limits->operations > 0)) {
        own_mistake(c, "use_long_rounds() needs .outage_s or .operations, and "
                       "use_dense_rounds() takes neither");
    }
    chosen.play = are_long ? play_long : play_dense;
    chosen.limits = *limits;
}
