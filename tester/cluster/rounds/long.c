/* long.c - the long rounds of labapi/test_rounds.h.
 * Layer: tester/cluster/rounds. See round.h. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/long_wait.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/servers.h"

enum {
    CALL_FAILS_MS = 110, /* after a cut: labrpc/check.c */
    UNPAUSED_S_MOST = 60,
    IDLE_MS_MOST = 30000,
};

static void op_go_away(struct round *r, int victim)
{
    round_plan_stop(r, victim, 3);
    if (round_await_stop(r, SERVER(victim), 4 * SHORT_MS) < 0) {
        pause_at(r->c, victim, SIM_BEFORE_SAVE, 0);
    }
    if (chance_one_in(r->c, 2) || !round_try_crash(r, victim)) {
        cluster_disconnect(r->c, victim);
        resume_server(r->c, victim);
    }
}

/* Their requests wait at paused servers, and are executed after the calls have
 * failed. Client 0 stays. */
static void op_clerks_leave(struct round *r, int)
{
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
    if (!r->plan->no_restarts && round_try_crash(r, victim)) {
        round_restart(r, victim);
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
    rush(r, counts ? r->limits->operations / chance_log(c, 7) : 0);
    int seconds = r->limits->outage_s / chance_log(c, 31);
    unsigned awake = r->plan->spared;
    if (r->plan->victims > 0 && !r->is_last) {
        awake = SERVER(c->lab->count) - 1;
        seconds = seconds < UNPAUSED_S_MOST ? seconds : UNPAUSED_S_MOST;
    }
    if (seconds > 0 && (!counts || chance_one_in(c, 2))) {
        pass_time(c, (uint64_t)seconds, awake);
    }
}

/* A service must trim its log even while nothing changes. This comes before the
 * faults, which would mostly block it. A course's use_long_rounds() must keep
 * its runs, and so does not even draw. Return whether the load has started. */
static bool change_nothing(struct round *r)
{
    static const unsigned weights[] = {
        [IDLE_NONE] = 1, [IDLE_READS] = 2, [IDLE_REFUSALS] = 1};
    struct kv_workload *load = r->plan->load;
    if (!load || (r->c->lab->test->own && !r->has_all_faults)) {
        return false;
    }

    workload_idle(load, (enum idle_calls)chance_weighted(r->c, weights, 3));
    if (!workload_is_idle(load)) {
        return false;
    }

    round_start_load(r, SHORT_MS / 2);
    for (int ms = 0; ms < IDLE_MS_MOST && workload_is_idle(load);
         ms += SHORT_MS) {
        sleep_ms(SHORT_MS);
    }
    workload_idle(load, IDLE_NONE);
    return true;
}

/* A table may expire only at the next operation or restart, so those come
 * before anything returns. */
void round_play_long(struct round *r)
{
    struct cluster *c = r->c;
    bool is_loaded = change_nothing(r);

    unsigned faults = chance_one_in(c, 3) ? DELAYS | LOSE_REPLY : 0;
    faults |= ORPHAN_REQUEST | REPEAT_REQUEST | UNTIL_END;
    r->most_ms = r->plan->timeout_ms;
    round_disturb(r, faults, 500 / (unsigned)chance_log(c, 15), LATE_MS_MOST);
    if (r->plan->load && !is_loaded) {
        round_start_load(r, SHORT_MS / 2);
    }
    if (r->plan->load) {
        sleep_ms(lab_random(c, 4 * SHORT_MS));
        round_play(r, op_clerks_leave);
    }
    round_act(r);
    for (uint64_t left = lab_random(c, 5) / 2; left > 0; left--) {
        round_play(r, op_go_away);
        round_act(r);
    }
    sleep_ms(SHORT_MS);
    round_disturb(r, UNTIL_END, 0, 0);
    stay_away(r);
    if (chance_one_in(c, 3)) {
        round_play(r, op_restart);
    }
    if (chance_one_in(c, 2)) {
        round_act(r);
    }
    round_wait(r);
    round_restart_crashed(r);
}
