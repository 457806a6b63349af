/* dense.c - the dense rounds of labapi/test_rounds.h.
 * Layer: tester/cluster/rounds. See round.h. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/servers.h"

enum { STOPS_MOST = 48 };

/* What a dense round has drawn; all zero between rounds. */
static struct {
    const struct round *round;
    unsigned fragile; /* the victims that stop */
    int nth_most;
    bool has_late_calls;
    bool has_stalls; /* in place of half of the stops */
} dense;

static void op_stop(struct round *r, int victim)
{
    struct cluster *c = r->c;
    for (int i = 0; i < c->lab->count; i++) {
        if (dense.fragile & SERVER(i)) {
            round_plan_stop(r, i, dense.nth_most);
        }
    }
    victim = round_await_stop(r, dense.fragile, r->most_ms);
    if (victim < 0) {
        return;
    }
    bool forgets = r->forgetful & SERVER(victim);
    if ((forgets || !chance_one_in(c, 3)) && round_try_crash(r, victim)) {
        if (!forgets && chance_one_in(c, 2)) {
            round_wait(r);
        }
        round_restart_crashed(r);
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
static void delay_call(struct cluster *c, int server)
{
    if (dense.has_late_calls && (dense.round->crashed & SERVER(server)) &&
        !chance_one_in(c, 4)) {
        int most_ms = TIMEOUTS_PER_WAIT * dense.round->plan->timeout_ms;
        sleep_ms(lab_random(c, (uint64_t)most_ms));
    }
}

/* A slow save reaches SIM_BEFORE_SAVE only after half of its time, in which
 * other threads may have promised what the crash then loses. */
static enum sim_stop_point draw_last_step(const struct round *r)
{
    if (!r->has_all_faults) {
        return SIM_AFTER_REPLY;
    }

    bool has_slow_disk = false;
    for (int i = 0; i < r->c->lab->count; i++) {
        has_slow_disk |= lab_server(r->c->lab, i)->save_ms > 0;
    }
    if (has_slow_disk && !chance_one_in(r->c, 3)) {
        return SIM_BEFORE_SAVE;
    }
    return chance_one_in(r->c, 2) ? SIM_AFTER_SAVE : SIM_AFTER_REPLY;
}

static void draw_dense(struct round *r)
{
    struct cluster *c = r->c;
    int longest_ms = TIMEOUTS_PER_WAIT * r->plan->timeout_ms;
    r->most_ms = longest_ms / (chance_one_in(c, 3) ? chance_log(c, 31) : 1) + 1;
    dense.round = r;
    own_before_call = delay_call;
    if (!chance_one_in(c, 4)) { /* servers that stop hide races */
        dense.fragile = SERVER(chance_member(c, r->victims));
        dense.fragile |= chance_servers(c, r->victims);
    }
    if (r->limits->crashes_again && chance_one_in(c, 2)) {
        r->forgetful = dense.fragile;
        r->forgets_at = draw_last_step(r);
    }
    dense.has_stalls = r->has_all_faults && chance_one_in(c, 4);
    dense.nth_most = 3 * chance_log(c, 7);
    dense.has_late_calls = !chance_one_in(c, 3);
    round_draw_operations(r, dense.fragile ? 8 : 3);
    unsigned faults = (unsigned)lab_random(c, MESSAGE_FAULTS + 1);
    if (!chance_one_in(c, 3)) {
        if (!chance_one_in(c, 3)) { /* a failed call often ends an exchange */
            faults &= ~(unsigned)(LOSSES | ORPHAN_REQUEST);
        }
        round_disturb(r, faults | DELAYS | OVERTAKEN, 1000, r->most_ms);
    } else {
        round_disturb(r, faults | OVERTAKEN, 600 / (unsigned)chance_log(c, 7),
                      2 * r->most_ms);
    }
}

/* Further work would save the state again, so some rounds have little. */
void round_play_dense(struct round *r)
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
        if (dense.has_stalls && chance_one_in(c, 2)) {
            round_play(r, round_op_stall);
        } else if (dense.fragile && !chance_one_in(c, 8)) {
            round_play(r, op_stop);
        } else {
            round_play_any(r);
        }
    }
    bool has_late_calls = dense.has_late_calls && r->crashed && !r->plan->load;
    dense = (typeof(dense)){.round = NULL};
    r->forgetful = 0;
    if (has_late_calls) {
        sleep_ms((uint64_t)TIMEOUTS_PER_WAIT * (uint64_t)r->plan->timeout_ms);
    }
}
