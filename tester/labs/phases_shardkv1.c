/* phases_shardkv1.c - a controller stops at each phase of a change or recovery.
 * Layer: tester/labs. Scenario and reasons: docs/labs.md. */
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/lab.h"
#include "tester/labs/deployment.h"
#include "tester/labs/depose.h"
#include "tester/labs/strict.h"
#include "tester/labs/traveller.h"

/* Each entry is followed by a snapshot, so a group restarts from one. */
#define CONTROLLER_TEST(test, title)                                           \
    SHARDKV1_TEST(test, title, 2, .part = "phases", .exact = true,             \
                  .max_raft_state = 1, .time_limit_s = 36000,                  \
                  .about = {"lost shards are deleted"})

/* The controllers that are stopped. That of the deployment takes over. */
enum { CHANGER, RECOVERER, STOPPED_MAX };
enum { STORE = 0 };                       /* the kvsrv1 server */
enum { SECOND = SHARDKV1_FIRST_GID + 1 }; /* the group that joins */

struct trip {
    struct deployment *d;
    struct traveller t;
    struct layout home, away;
    struct background calls[STOPPED_MAX];
    struct boundary wires[STOPPED_MAX];
    int started; /* of the calls, in this round */
};

static void run_recover(struct cluster *c, struct background *call)
{
    controller_recover(HERE(c), call->client);
}

static void begin(struct cluster *c, struct trip *trip)
{
    if (sim_is_real()) {
        not_applicable(c, "begin", "messages of real threads cannot be kept");
    }
    control_clients(c, CONTROLLED_CLIENTS_MAX);
    renew_time_limit(ROUND_LIMIT_S);
    *trip = (struct trip){.d = deploy(c, 1)};
    join_groups(c, trip->d, SECOND, SECOND);
    trip->home =
        layout_move(query(c, trip->d->controller), moving_key(c), HOME(c));
    change_to(c, trip->d->controller, trip->home);
    trip->calls[CHANGER] = change_call(c, &trip->away);
    trip->calls[RECOVERER] = (struct background){
        "shardkv1_recover", run_recover, .client = take_over(c)};
    for (int i = 0; i < STOPPED_MAX; i++) {
        trip->wires[i] = boundary_of_client(c, trip->calls[i].client);
    }
    traveller_begin(HERE(c), &trip->t, moving_key(c), trip->home.owners);
}

static void end(struct cluster *c, struct trip *trip)
{
    traveller_end(HERE(c), &trip->t);
    for (int i = 0; i < STOPPED_MAX; i++) {
        client_free(c, trip->calls[i].client);
    }
    deployment_end(c, trip->d);
    note_unseen_mark(HERE(c), &trip->t);
}

static void note_silence(struct cluster *c, bool stopped,
                         const struct background *call)
{
    if (!stopped && !call->returned) {
        note_untested(c,
                      "a controller neither returned nor called a leader, so "
                      "no fault was aimed at its later phases");
    }
}

/* Start the next call, and stop it at a phase. Replies of the kvsrv1 server
 * count if `store` is set. False: the call has no such phase. */
static bool stop_call(struct cluster *c, struct trip *trip, int phase,
                      bool store)
{
    struct background *call = &trip->calls[trip->started];
    struct boundary *wires = &trip->wires[trip->started++];
    unsigned speakers = SERVER(await_leader(c, HOME(c)));
    speakers |= SERVER(await_leader(c, AWAY(c))) | (store ? SERVER(STORE) : 0);
    trip->away = layout_move(trip->home, moving_key(c), AWAY(c));
    background_start(c, call);
    bool stopped = boundary_stop(c, wires, speakers, phase, &call->returned);
    if (stopped) {
        history_note_fault(c->lab, "%s is stopped in phase %d", call->what,
                           phase);
    }
    note_silence(c, stopped, call);
    return stopped;
}

static void expect_arrival(struct cluster *c, struct trip *trip, int from,
                           bool old_calls_resume)
{
    int resumed = old_calls_resume ? trip->started : 0;
    check_gone(HERE(c), &trip->t, from);
    use_shard(HERE(c), &trip->t, trip->wires, STOPPED_MAX, resumed);
    for (int i = 0; i < resumed; i++) {
        finish(c, &trip->calls[i]);
    }
    trip->started -= resumed;
    expect_layout(c, trip->d->controller,
                  from == HOME(c) ? trip->away : trip->home,
                  "the late requests of an old controller");
    check_gone(HERE(c), &trip->t, from);
}

/* Another controller finishes the change, or makes it if it has not begun, and
 * then takes it back. The stopped ones resume after one or the other. */
static void round_trip(struct cluster *c, struct trip *trip, bool restart)
{
    struct client *heir = trip->d->controller;
    struct background recovery = {"shardkv1_recover", run_recover,
                                  .client = heir};
    renew_time_limit(ROUND_LIMIT_S);
    if (restart) {
        restart_groups(HERE(c));
    }
    repeat_requests(c, trip->wires, STOPPED_MAX);
    start_clerks(HERE(c), &trip->t);
    background_start(c, &recovery);
    finish(c, &recovery);
    finish(c, &trip->t.near);
    change_to(c, heir, trip->away);
    expect_arrival(c, trip, HOME(c), lab_random(c, 2) == 0);

    trip->home = layout_move(trip->away, moving_key(c), HOME(c));
    change_to(c, heir, trip->home);
    expect_arrival(c, trip, AWAY(c), true);
    recall_clerk(HERE(c), &trip->t);
}

static void require_phases(struct cluster *c, int first_missing)
{
    if (first_missing == 1) {
        not_applicable(c, "stop",
                       "the controller got no reply from the kvsrv1 "
                       "server or a leader");
    }
}

CONTROLLER_TEST(TestPhasesChange, "D14: each fault at each phase of a change")
{
    struct trip trip;
    int phase = 1;
    begin(c, &trip);
    for (bool restart = false; stop_call(c, &trip, phase, true);) {
        round_trip(c, &trip, restart);
        phase = restart ? next_phase(c, phase) : phase;
        restart = !restart;
    }
    round_trip(c, &trip, true);
    end(c, &trip);
    require_phases(c, phase);
}

/* The change stops when the groups have carried out its first step, and then
 * its second; for most designs these are the freeze and the install. */
CONTROLLER_TEST(TestPhasesRecover,
                "D14: each fault at each phase of a recovery")
{
    struct trip trip;
    begin(c, &trip);
    for (int step = 1; step <= 2; step++) {
        int phase = 0;
        for (bool more = true; more;) {
            phase = next_phase(c, phase);
            stop_call(c, &trip, 2 * step, false);
            more = stop_call(c, &trip, phase, true);
            round_trip(c, &trip, (phase + step) % 2 == 0);
        }
        require_phases(c, phase);
    }
    end(c, &trip);
}

/* The stopped controller cannot finish by itself: one of its groups is gone. */
SHARDKV1_TEST(TestPhasesSuperseded,
              "D11: a controller returns once another has finished its change",
              2, .part = "phases", .exact = true, SHORT_LOGS,
              .time_limit_s = 36000)
{
    enum { STRIDE = 6 };
    if (sim_is_real()) {
        not_applicable(c, "begin", "messages of real threads cannot be kept");
    }
    control_clients(c, CONTROLLED_CLIENTS_MAX);
    renew_time_limit(ROUND_LIMIT_S);
    struct deployment *d = deploy(c, 1);
    struct layout next;
    struct background old = change_call(c, &next);
    struct boundary wires = boundary_of_client(c, old.client);
    int phase = 1;
    for (int round = 0;; round++) {
        renew_time_limit(ROUND_LIMIT_S);
        join_groups(c, d, SECOND, SECOND);
        next = layout_toggle(query(c, d->controller), SECOND);
        unsigned speakers =
            SERVER(STORE) | SERVER(await_leader(c, SHARDKV1_FIRST_GID));
        speakers |= SERVER(await_leader(c, SECOND));
        background_start(c, &old);
        bool stopped = boundary_stop(c, &wires, speakers, phase, &old.returned);
        note_silence(c, stopped, &old);
        controller_recover(HERE(c), d->controller);
        change_to(c, d->controller, next);
        history_note_fault(c->lab, "group %d has left, and is shut down",
                           SECOND);
        crash_group(c, SECOND);
        boundary_release(c, &wires);
        finish(c, &old);
        expect_layout(c, d->controller, next,
                      "the return of an old controller");
        if (!stopped) {
            break;
        }
        phase += 1 + (int)lab_random(c, STRIDE + (uint64_t)round);
    }
    client_free(c, old.client);
    deployment_end(c, d);
    require_phases(c, phase);
}
