/* operations.c - the faults that a round plays one after another.
 * Layer: tester/cluster/rounds. See round.h. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/workload.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/faults.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/labapi_failures.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/servers.h"

unsigned round_everyone(const struct round *r)
{
    return SERVER(r->c->lab->count) - 1;
}

unsigned round_running(const struct round *r, unsigned servers)
{
    for (int i = 0; i < r->c->lab->count; i++) {
        servers &= is_running(r->c, i) ? ~0U : ~SERVER(i);
    }
    return servers;
}

bool round_is_paused(const struct round *r, int server)
{
    return sim_node_paused(lab_server(r->c->lab, server)->node);
}

/* No text lets a built-in server without Raft crash, since it saves nothing. */
bool round_is_mortal(const struct round *r, int server)
{
    enum role role = lab_server(r->c->lab, server)->group->role;
    return failures_allow_crash(r->c, server) &&
           (!r->has_all_faults || role_is_own(role) || role_has_raft(role));
}

void round_restart(struct round *r, int server)
{
    if (failures_allow_empty_disks() && chance_one_in(r->c, 2)) {
        cluster_erase_disk(r->c, server);
    }
    cluster_restart(r->c, server);

    /* The restart has connected the server to both sides. */
    if (r->keeps_partitions && r->c->lab->partitioned) {
        test_partition(r->c, (unsigned)r->c->lab->side);
    }
}

void round_wait(const struct round *r)
{
    sleep_ms(chance_one_in(r->c, 2) ? (uint64_t)chance_log(r->c, r->most_ms)
                                    : lab_random(r->c, (uint64_t)r->most_ms));
}

/* ---- Operations. Each lets some time pass. -------------------------------*/

void round_connect_clerk(struct round *r, struct client *client, unsigned set)
{
    test_reach(r->c, client, set);
    r->has_cut_clerks |= set != round_everyone(r);
}

void round_repair(struct round *r)
{
    struct client *client;
    faults_end(r->c, (struct kept_faults){.classes = FAULTS_OTHER_THAN(
                                              FAULTS_PAUSES | FAULTS_CUTS)});
    for (int i = 0;
         r->has_cut_clerks && (client = workload_client(r->plan->load, i));
         i++) {
        round_connect_clerk(r, client, round_everyone(r));
    }
    r->has_cut_clerks = false;
}

void round_op_wait(struct round *r, int)
{
    round_wait(r);
}

static void op_repair(struct round *r, int)
{
    round_repair(r);
    round_wait(r);
}

/* A random side would seldom leave a group whole, and so able to commit. */
void round_op_partition(struct round *r, int victim)
{
    const struct group *group = lab_server(r->c->lab, victim)->group;
    unsigned members = (SERVER(group->count) - 1) << group->first;
    unsigned side = SERVER(victim);
    if (r->has_all_faults && members != round_everyone(r) &&
        (members & ~r->victims) == 0 && chance_one_in(r->c, 3)) {
        side = members;
    } else {
        unsigned others = chance_one_in(r->c, 2) ? 0 : r->victims;
        side |= chance_servers(r->c, others);
    }

    test_partition(r->c, side);
    round_wait(r);
}

static void op_cut_calls(struct round *r, int victim)
{
    unsigned others = round_everyone(r) & ~SERVER(victim);
    int other = others ? chance_member(r->c, others) : victim;
    bool is_outward = !chance_one_in(r->c, 3);
    cluster_cut_calls(r->c, is_outward ? victim : other,
                      is_outward ? other : victim);
    round_wait(r);
}

/* Their calls fail while the handlers go on, so a retry overtakes them. Often
 * the victim is cut off first, so that its handlers are still waiting. */
static void op_cut_clerks(struct round *r, int victim)
{
    const struct kv_workload *load = r->plan->load;
    struct client *client;
    if (load && chance_one_in(r->c, 2)) {
        round_op_partition(r, victim);
    }
    for (int i = 0; load && (client = workload_client(load, i)); i++) {
        if (!chance_one_in(r->c, 4)) {
            round_connect_clerk(r, client, round_everyone(r) & ~SERVER(victim));
        }
    }
    round_wait(r);
}

static void op_pause(struct round *r, int victim)
{
    if (is_running(r->c, victim) && !round_is_paused(r, victim)) {
        pause_server(r->c, victim);
    }
    round_wait(r);
    if (!chance_one_in(r->c, 3) && round_is_paused(r, victim)) {
        resume_server(r->c, victim);
    }
}

static bool may_crash(const struct round *r, int victim)
{
    return r->crashes_left > 0 && !(r->crashed & SERVER(victim)) &&
           round_is_mortal(r, victim) && is_running(r->c, victim) &&
           !round_is_paused(r, victim);
}

/* A third of the servers return at once, before any timer notices them. */
static void after_crash(struct round *r, int victim)
{
    r->crashes_left--;
    r->crashed |= SERVER(victim);
    if (!chance_one_in(r->c, 3)) {
        round_wait(r);
    }
    if (!r->plan->no_restarts && !is_running(r->c, victim)) {
        round_restart(r, victim);
    }
}

void round_op_crash(struct round *r, int victim)
{
    if (may_crash(r, victim)) {
        cluster_crash(r->c, victim);
        after_crash(r, victim);
    }
    round_wait(r);
}

/* The gaps between a save, a request and a reply take no virtual time, so a
 * crash at a random moment never falls into one. */
static void op_crash_in_gap(struct round *r, int victim)
{
    static const enum sim_stop_point points[] = {
        SIM_AFTER_SEND, SIM_BEFORE_REPLY, SIM_AFTER_REPLY, SIM_AFTER_SAVE,
        SIM_BEFORE_SAVE};
    if (!may_crash(r, victim)) {
        round_wait(r);
        return;
    }
    bool saves =
        persister_saves(lab_server(r->c->lab, victim)->wired.persister) > 0;
    enum sim_stop_point point = points[lab_random(r->c, saves ? 5 : 3)];
    crash_at(r->c, victim, point, (uint64_t)chance_log(r->c, 4));
    round_wait(r);
    crash_at(r->c, victim, point, 0);
    sleep_ms(1); /* a server that has just stopped is about to crash */
    if (!is_running(r->c, victim)) {
        after_crash(r, victim);
    }
}

/* If the thread saves an older state, only a crash before the next save shows
 * that. The next one may follow within no time, so the server stops between. */
static void release_and_crash(struct round *r, int victim)
{
    struct cluster *c = r->c;
    int save_ms = (int)lab_server(c->lab, victim)->save_ms;
    pause_at(c, victim, SIM_AFTER_SAVE, 1);
    release_held(c, victim);
    round_await_stop(r, SERVER(victim), 1 + save_ms);
    pause_at(c, victim, SIM_AFTER_SAVE, 0);

    if (!round_try_crash(r, victim) && round_is_paused(r, victim)) {
        resume_server(c, victim);
    }
}

/* The other threads get work, and overtake the one that stalls. */
void round_op_stall(struct round *r, int victim)
{
    enum { GAPS_MOST = 31 };
    struct cluster *c = r->c;
    if (!is_running(c, victim) || round_is_paused(r, victim)) {
        round_wait(r);
        return;
    }

    hold_at(c, victim, (uint64_t)chance_log(c, GAPS_MOST));
    for (int ms = 0; ms < r->most_ms && !is_holding(c, victim);
         ms += 1 + ms / 4) {
        sleep_ms(1 + (uint64_t)ms / 4);
    }
    if (!is_holding(c, victim)) {
        release_held(c, victim);
        return;
    }
    round_act(r);
    round_wait(r);

    if (chance_one_in(c, 3)) {
        release_held(c, victim);
    } else if (chance_one_in(c, 3)) {
        round_try_crash(r, victim);
        release_held(c, victim);
    } else {
        release_and_crash(r, victim);
    }
    round_restart_crashed(r);
}

/* A wrong clock does harm when a whole timer runs out by it, and its server
 * hears nothing from the others meanwhile. */
static void op_drift(struct round *r, int victim)
{
    own_draw_drifts(r->c, r->plan, victim);
    op_repair(r, victim);
    if (!chance_one_in(r->c, 8)) {
        test_partition(r->c, SERVER(victim));
    }
    sleep_ms((uint64_t)r->plan->timeout_ms);
    round_wait(r);
}

static void op_jump(struct round *r, int victim)
{
    own_draw_jumps(r->c, r->plan, victim);
    (chance_one_in(r->c, 2) ? round_op_wait : round_op_partition)(r, victim);
}

/* Faults hide each other, so a round leaves out a random half of the rows
 * (docs/faults.md). */
static const struct {
    void (*play)(struct round *r, int victim);
    unsigned weight;
    bool is_always_there;
} operations[ROUND_OPERATIONS] = {
    {round_op_wait, 1, true},
    {op_repair, 2, true},
    {round_op_partition, 3, false},
    {op_cut_calls, 3, false},
    {op_cut_clerks, 2, false},
    {op_pause, 3, false},
    {round_op_crash, 2, false},
    {op_crash_in_gap, 2, false},
    {op_drift, 6, true},
    {op_jump, 2, true},
    {round_op_stall, 3, false},
};

static struct {
    struct past_operation *operations;
    size_t count, played;
} past;

void episode_recall(struct past_operation operation)
{
    past.operations =
        lab_xrealloc(past.operations, (past.count + 1) * sizeof(operation));
    past.operations[past.count++] = operation;
}

void round_play(struct round *r, void (*play)(struct round *r, int victim))
{
    int victim = chance_member(r->c, r->victims);
    sim_ns began = sim_now();
    if (play == round_op_wait) {
        round_op_wait(r, victim);
        return;
    }
    size_t number = past.played++;
    const struct past_operation *known =
        number < past.count ? &past.operations[number] : NULL;
    if (known && known->left_out) {
        sleep_ns(known->ns);
    } else {
        play(r, victim);
    }
    r->c->draws = known ? known->draws : r->c->draws;
    tell_thread("operation", ARGS(NUMBER("draws", r->c->draws),
                                  NUMBER("ns", sim_now() - began)));
}

void round_draw_operations(struct round *r, uint64_t odds)
{
    for (size_t row = 0; row < ROUND_OPERATIONS; row++) {
        /* A test that has not asked for stalls must not even draw for them. */
        bool is_there =
            (operations[row].play != round_op_stall || r->has_all_faults) &&
            (operations[row].is_always_there || chance_one_in(r->c, odds));
        is_there &= operations[row].play != op_drift || r->plan->drift_per_1000;
        is_there &= operations[row].play != op_jump || r->plan->jump_ms;
        r->weights[row] = is_there ? operations[row].weight : 0;
    }
}

void round_play_any(struct round *r)
{
    size_t row = chance_weighted(r->c, r->weights, ROUND_OPERATIONS);
    round_play(r, operations[row].play);
}
