/* control.c - steps of a directed test on servers.
 * Layer: tester/cluster/harness. See control.h. */
#include "tester/cluster/harness/control.h"

#include "base/assert.h"
#include "raftapi/service.h"
#include "raftapi/traits.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/labapi_failures.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/servers.h"
#include "tester/cluster/oracle/oracle.h"

static struct sim_node *node_of(const struct cluster *c, int index)
{
    return lab_server(c->lab, index)->node;
}

void set_clock(struct cluster *c, int server, uint32_t numerator,
               uint32_t denominator)
{
    LAB_ASSERT(denominator > 0);
    tell_step("set_clock", server,
              ARGS(NUMBER("numerator", numerator),
                   NUMBER("denominator", denominator)));
    lab_server(c->lab, server)->clock_set = true;
    leases_set_clock(&c->lab->lease_clocks, c->lab->count, server, numerator,
                     denominator);
    sim_node_set_clock(node_of(c, server), numerator, denominator);
}

uint32_t allowed_drift(const struct cluster *c)
{
    const struct server *first = &c->lab->servers[0];
    const int *said = c->lab->test->voters ? first->impl.drift_permille
                                           : first->service.kv_drift_permille;
    uint64_t permille = door_number(said ? (uint64_t)*said : 1000);
    return permille < 1000 ? (uint32_t)permille : 1000;
}

void step_clock(struct cluster *c, int server, int64_t ms)
{
    tell_step("step_clock", server, ARGS(NUMBER("ms", ms)));
    lab_server(c->lab, server)->clock_stepped = true;
    sim_node_step_clock(node_of(c, server), ms * (int64_t)SIM_MS);
}

void pause_server(struct cluster *c, int server)
{
    tell_step("pause", server, NO_ARGS);
    sim_node_pause(node_of(c, server));
}

void resume_server(struct cluster *c, int server)
{
    tell_step("resume", server, NO_ARGS);
    sim_node_resume(node_of(c, server));
}

void set_long_stalls(struct cluster *c, bool yes)
{
    tell_step("set_long_stalls", -1, ARGS(NUMBER("yes", yes)));
    c->lab->stalling = yes;
    sim_long_stalls(yes);
}

void set_disk(struct cluster *c, int server, uint64_t ms)
{
    tell_step("set_disk", server, ARGS(NUMBER("ms", ms)));
    lab_server(c->lab, server)->save_ms = ms;
    persister_slow(lab_server(c->lab, server)->wired.persister, ms * SIM_MS);
}

bool allows_writes(const struct cluster *c, enum disk_state state)
{
    bool fails = state == DISK_FAILING || state == DISK_FLAKY;
    return c->lab->queues_writes &&
           (!fails || (c->lab->traits & RAFT_WRITES_MAY_FAIL));
}

void set_writes(struct cluster *c, int server, enum disk_state state)
{
    static const char *const steps[DISK_STATES] = {"open_disk",  "hold_disk",
                                                   "fail_disk",  "stall_disk",
                                                   "flaky_disk", "labour_disk"};
    struct persister *persister = lab_server(c->lab, server)->wired.persister;
    if (allows_writes(c, state) && state != persister_disk(persister)) {
        tell_step(steps[state], server, NO_ARGS);
        persister_set_disk(persister, state);
    }
}

bool is_any_disk_faulty(const struct cluster *c)
{
    bool any = false;
    for (int i = 0; i < c->lab->count; i++) {
        any |= persister_disk(c->lab->servers[i].wired.persister) != DISK_OPEN;
    }
    return any;
}

void set_service(struct cluster *c, int server, uint64_t ms)
{
    tell_step("set_service", server, ARGS(NUMBER("ms", ms)));
    lab_server(c->lab, server)->service_ns = ms * SIM_MS;
}

void delay_applier(struct cluster *c, int server, uint64_t ms)
{
    struct server *slow = lab_server(c->lab, server);
    tell_step("delay_applier", server, ARGS(NUMBER("ms", ms)));
    slow->apply_delay = ms * SIM_MS;
    if (slow->wired.apply) {
        apply_channel_delay(slow->wired.apply, slow->apply_delay);
    }
}

void set_snapshots(struct cluster *c, int server, uint64_t every, uint64_t lag)
{
    LAB_ASSERT(every > 0);
    tell_step("set_snapshots", server,
              ARGS(NUMBER("every", every), NUMBER("lag", lag)));
    lab_server(c->lab, server)->snapshot_every = every;
    lab_server(c->lab, server)->snapshot_lag = lag;
}

void pad_snapshots(struct cluster *c, uint64_t bytes)
{
    LAB_ASSERT(bytes <= 1 << SNAPSHOT_PADDED_BITS);
    tell_step("pad_snapshots", -1, ARGS(NUMBER("bytes", bytes)));
    oracle_pad_snapshots(c->lab->oracle, bytes);
}

void share_random(struct cluster *c, int server, int other)
{
    tell_step("share_random", server, ARGS(NUMBER("other", other)));
    sim_node_copy_random(node_of(c, server), node_of(c, other));
}

/* Runs on a fiber of its own when the server has been paused at its stop point.
 * Nothing to do if the test has crashed it meanwhile, which ended the pause. */
static void crash_stopped(void *argument)
{
    struct server *server = argument;
    struct cluster stopper = {.lab = server->lab};
    if (!sim_node_paused(server->node)) {
        return;
    }

    if (failures_allow_crash(&stopper, server->index)) {
        cluster_crash(&stopper, server->index);
    } else {
        sim_node_resume(server->node);
    }
}

void crash_at(struct cluster *c, int server, enum sim_stop_point point,
              uint64_t nth)
{
    tell_step(
        "crash_at", server,
        ARGS(WORD("point", point, stop_point_text(point)), NUMBER("nth", nth)));
    lab_server(c->lab, server)->pauses_in = 0;
    sim_node_stop_at(node_of(c, server), point, nth, crash_stopped,
                     lab_server(c->lab, server));
}

/* A later life may stop while the test waits for it to start. */
static void keep_stopped(void *argument)
{
    struct server *server = argument;
    if (server->pauses_in == server->life) {
        tell_step("pause", server->index, NO_ARGS);
    } else {
        sim_node_resume(server->node);
    }
    server->pauses_in = 0;
}

void pause_at(struct cluster *c, int server, enum sim_stop_point point,
              uint64_t nth)
{
    struct server *victim = lab_server(c->lab, server);
    tell_step(
        "pause_at", server,
        ARGS(WORD("point", point, stop_point_text(point)), NUMBER("nth", nth)));
    victim->pauses_in = nth > 0 ? victim->life : 0;
    sim_node_stop_at(victim->node, point, nth, keep_stopped, victim);
}

bool is_pause_planned(const struct cluster *c, int server)
{
    const struct server *victim = lab_server(c->lab, server);
    return victim->life > 0 && victim->pauses_in == victim->life;
}

uint64_t points_passed(const struct cluster *c, int server,
                       enum sim_stop_point point)
{
    return sim_node_passed(node_of(c, server), point);
}

void hold_at(struct cluster *c, int server, uint64_t nth)
{
    tell_step("hold_at", server, ARGS(NUMBER("nth", nth)));
    lab_server(c->lab, server)->may_hold |= nth > 0;
    sim_node_hold_at(node_of(c, server), nth);
}

bool is_holding(const struct cluster *c, int server)
{
    return sim_node_holding(node_of(c, server));
}

void release_held(struct cluster *c, int server)
{
    tell_step("release_held", server, NO_ARGS);
    lab_server(c->lab, server)->may_hold = false;
    sim_node_release(node_of(c, server));
}

uint64_t gaps_passed(const struct cluster *c, int server)
{
    return sim_node_gaps(node_of(c, server));
}
