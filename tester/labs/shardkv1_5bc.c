/* shardkv1_5bc.c - parts 5B and 5C: controllers fail, and compete.
 * Layer: tester/labs. Requirements: docs/labs.md §10.5. */
#include <stdio.h>

#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/cluster.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/partition.h"
#include "tester/labs/deployment.h"
#include "tester/labs/shard_roles.h"

/* ---- Changes that are stuck -----------------------------------------------*/

static void toggle_while_down(struct cluster *c, struct deployment *d, int gid,
                              int down)
{
    struct layout next = layout_toggle(query(c, d->controller), gid);
    struct background change = change_call(c, &next);
    crash_group(c, down);
    start_stuck(c, &change, 2000);
    heal_groups(c, d, down, down);
    finish(c, &change);
    expect_layout(c, d->controller, next, "shardkv1_change");
    client_free(c, change.client);
}

SHARDKV1_TEST(TestJoinLeave5B, "a change waits for a group that is down", 2,
              .part = "5B", .points = 3)
{
    struct deployment *d = deploy(c, SMALL);
    start_group(c, 2);
    toggle_while_down(c, d, 2, 1);
    toggle_while_down(c, d, 1, 2);
    deployment_end(c, d);
}

/* Group 2 joins and leaves, again and again. */
struct churn {
    struct background call;
    struct layout next; /* of the latest change */
    bool over;
};

static void run_churn(struct cluster *c, struct background *call)
{
    struct churn *churn = call->argument;
    while (!churn->over) {
        churn->next = layout_toggle(churn->next, 2);
        propose(c, call->client, churn->next);
    }
}

/* Crash a group under a busy controller, cut that off, and let another finish.
 * On a reliable network it has surely stored its change by then. */
static void replace_controller(struct cluster *c, struct deployment *d,
                               struct churn *churn, uint64_t pause_ms,
                               bool reliable)
{
    int down = 1 + (int)lab_random(c, 2);
    *churn = (struct churn){.call = {"shardkv1_change", run_churn, take_over(c),
                                     .argument = churn}};
    churn->next = query(c, d->controller);
    background_start(c, &churn->call);
    sleep_ms(1000 + lab_random(c, 400));
    crash_group(c, down);
    set_reliable(c, true);
    for (int i = 0, seen = 0; i < 2 && seen != churn->next.number; i++) {
        seen = churn->next.number; /* this change may need the group no more */
        sleep_ms(1000);
    }
    cut_off(c, churn->call.client);
    churn->over = true;
    set_reliable(c, reliable);
    sleep_ms(pause_ms);
    start_group(c, down);
    client_free(c, take_over(c));
    expect_layout(c, d->controller, churn->next, "shardkv1_recover");
    check_keys(c, d);
}

/* What the old controllers do when they come back is a matter of part 5C. */
SHARDKV1_TEST(TestRecoverCtrler5B,
              "a new controller finishes an interrupted change", 2,
              .part = "5B", .points = 10, SHORT_LOGS)
{
    enum { ROUNDS = 5 };
    static struct churn churns[ROUNDS]; /* their threads outlive this body */
    struct deployment *d = deploy(c, SMALL);
    start_group(c, 2);
    for (int i = 0; i < ROUNDS; i++) {
        replace_controller(c, d, &churns[i], 0, true);
    }
    deployment_end(c, d);
    shutdown_all(c); /* no orderly end while they still call */
}

/* ---- Rivals ---------------------------------------------------------------*/

enum { RIVALS = 4 };

struct rival {
    int gid;
    sim_ns end;
};

static void compete(struct cluster *c, void *argument)
{
    const struct rival *rival = argument;
    while (sim_now() < rival->end) {
        struct client *controller = take_over(c);
        for (int i = 0; i < 2; i++) {
            struct layout next =
                layout_toggle(query(c, controller), rival->gid);
            propose(c, controller, next);
        }
        client_free(c, controller);
    }
}

/* Each rival lets a group of its own join and leave. */
static void run_rivals(struct cluster *c, struct deployment *d, sim_ns seconds)
{
    struct rival rivals[RIVALS];
    struct helper *helpers[RIVALS];
    for (int i = 0; i < RIVALS; i++) {
        rivals[i] = (struct rival){2 + i, sim_now() + seconds * SIM_SECOND};
        start_group(c, rivals[i].gid);
        helpers[i] = spawn(c, compete, &rivals[i]);
    }
    join_all(helpers, RIVALS);
    REQUIRE(c, query(c, d->controller).number > 1, "a change is carried out",
            "%d controllers have tried to change configuration 1, and none has",
            RIVALS);
}

SHARDKV1_TEST(TestConcurrentReliable5C, "four controllers at once", 5,
              .part = "5C", .points = 3)
{
    struct deployment *d = deploy(c, SMALL);
    run_rivals(c, d, 2);
    deployment_end(c, d);
}

SHARDKV1_TEST(TestAcquireLockConcurrentUnreliable5C,
              "unreliable network, four controllers at once", 5, .part = "5C",
              .points = 3, UNRELIABLE)
{
    struct deployment *d = deploy(c, SMALL);
    run_rivals(c, d, 2);
    deployment_end(c, d);
}

/* A controller can check that it is not outdated, but not that it will not be
 * when its request arrives: only the groups can refuse it. */
SHARDKV1_TEST(TestLateRequests5C, "requests of controllers arrive seconds late",
              5, .part = "5C", .points = 4, SHORT_LOGS)
{
    struct deployment *d = deploy(c, SMALL);
    start_writers(c, d, 5);
    set_late(c, (struct labrpc_late){.requests = 10});
    run_rivals(c, d, 15);
    set_late(c, (struct labrpc_late){0});
    deployment_end(c, d);
}

/* ---- Numbers that do not follow -------------------------------------------*/

/* The proposal would move shards to group 3, which never joins. */
static void expect_no_effect(struct cluster *c, struct deployment *d,
                             int offset)
{
    struct layout now = query(c, d->controller);
    struct layout wrong = layout_toggle(now, 3);
    struct background change = change_call(c, &wrong);
    char after[80];
    wrong.number = now.number + offset;
    snprintf(after, sizeof(after),
             "a change to number %d, which does not follow %d,", wrong.number,
             now.number);
    background_start(c, &change);
    finish(c, &change);
    expect_layout(c, d->controller, now, after);
    client_free(c, change.client);
    client_free(c, take_over(c));
    expect_layout(c, d->controller, now, after);
    crash_group(c, 3);
    check_answers(c, d);
    start_group(c, 3);
    /* Has the proposal blocked the next change, or waited for its turn? */
    struct layout next = layout_toggle(now, 2);
    change_to(c, d->controller, next);
    client_free(c, take_over(c));
    expect_layout(c, d->controller, next, after);
}

/* While a join is stuck, another controller proposes the change after it, which
 * takes the join back. That may take effect only once the join is complete. */
static void jump_the_queue(struct cluster *c, struct deployment *d)
{
    struct layout join = layout_toggle(query(c, d->controller), 3);
    struct layout leave = layout_toggle(join, 3);
    struct background first = change_call(c, &join);
    struct background second = change_call(c, &leave);
    crash_group(c, 3);
    start_stuck(c, &first, 1000);
    cut_off(c, first.client);
    background_start(c, &second);
    sleep_ms(1000);
    start_group(c, 3);
    finish(c, &second);
    client_free(c, take_over(c));
    bool both = query(c, d->controller).number == leave.number;
    expect_layout(c, d->controller, both ? leave : join, "shardkv1_recover");
    check_answers(c, d);
    resume(c, &first);
    client_free(c, first.client);
    client_free(c, second.client);
}

SHARDKV1_TEST(TestWrongNumber5C,
              "a change whose number does not follow has no effect", 3,
              .part = "5C", .points = 2)
{
    static const int offsets[] = {2, 3, 0, -1, 1 + (1 << 16)};
    struct deployment *d = deploy(c, SMALL);
    join_groups(c, d, 2, 2);
    start_group(c, 3);
    for (size_t i = 0; i < sizeof(offsets) / sizeof(offsets[0]); i++) {
        expect_no_effect(c, d, offsets[i]);
    }
    jump_the_queue(c, d);
    deployment_end(c, d);
}

/* ---- Old controllers come back --------------------------------------------*/

/* Its change is finished, and later ones perhaps: it must undo nothing. */
static void bring_back(struct cluster *c, struct deployment *d,
                       struct background *old)
{
    struct layout before = query(c, d->controller);
    resume(c, old);
    expect_layout(c, d->controller, before, "the return of an old controller");
    client_free(c, old->client);
}

SHARDKV1_TEST(TestPartitionControllerJoin5C,
              "a controller is cut off during a join, and comes back", 2,
              .part = "5C", .points = 4)
{
    struct deployment *d = deploy(c, SMALL);
    struct layout next = layout_toggle(query(c, d->controller), 2);
    struct background old = change_call(c, &next);
    start_stuck(c, &old, 1000);
    cut_off(c, old.client);
    sleep_ms(1000);
    start_group(c, 2);
    client_free(c, take_over(c));
    expect_layout(c, d->controller, next, "shardkv1_recover");
    bring_back(c, d, &old);
    sleep_ms(1000);
    deployment_end(c, d);
}

/* With clerks, the rounds go on for their whole minute. */
static void recovery_test(struct cluster *c, bool reliable, int clerks)
{
    struct deployment *d = deploy(c, SMALL);
    sim_ns end = clerks > 0 ? sim_now() + 60 * SIM_SECOND : 0;
    start_group(c, 2);
    start_writers(c, d, clerks);
    for (int i = 0; i < (reliable ? 5 : 3) || sim_now() < end; i++) {
        struct churn churn;
        replace_controller(c, d, &churn, 1000, reliable);
        change_to(c, d->controller, layout_toggle(churn.next, 2));
        bring_back(c, d, &churn.call);
    }
    deployment_end(c, d);
}

#define RECOVERY_TEST(test, title, reliable, clerks, ...)                      \
    SHARDKV1_TEST(test, title, 2, .part = "5C", SHORT_LOGS, __VA_ARGS__)       \
    {                                                                          \
        recovery_test(c, reliable, clerks);                                    \
    }

RECOVERY_TEST(TestPartitionRecoveryReliableNoClerk5C,
              "controllers are replaced and come back", true, 0, .points = 4)

RECOVERY_TEST(TestPartitionRecoveryUnreliableNoClerk5C,
              "unreliable network, controllers are replaced and come back",
              false, 0, .points = 4, UNRELIABLE)

RECOVERY_TEST(TestPartitionRecoveryReliableClerks5C,
              "controllers are replaced and come back, clerks put", true, 5,
              .points = 4)

RECOVERY_TEST(
    TestPartitionRecoveryUnreliableClerks5C,
    "unreliable network, controllers are replaced and come back, clerks put",
    false, 5, .points = 4, UNRELIABLE)

enum meanwhile { NOTHING_ELSE, MOVE_BACK, RESTART_GROUPS };

/* A controller is cut off somewhere in the move of a key. Another finishes
 * that, or makes the same change; the key changes, and perhaps moves back. */
static bool overtake(struct cluster *c, struct deployment *d,
                     struct background *old, int round,
                     enum meanwhile meanwhile)
{
    struct layout now = query(c, d->controller), *next = old->argument;
    int from = layout_owner(&now, moving_key(c));
    *next = layout_move(now, moving_key(c), 3 - from);
    bool more = interrupt(c, old, round);
    sleep_ms(10); /* a request that has left arrives */
    for (int gid = 1; meanwhile == RESTART_GROUPS && gid <= 2; gid++) {
        crash_group(c, gid);
        start_group(c, gid);
    }
    controller_recover(HERE(c), d->controller);
    update(c, d->clerk, moving_key(c));
    change_to(c, d->controller, *next);
    if (meanwhile == MOVE_BACK) {
        change_to(c, d->controller, layout_move(*next, moving_key(c), from));
    }
    update(c, d->clerk, moving_key(c));
    resume(c, old);
    check_served(c, d, moving_key(c));
    check_linearizable(c);
    return more;
}

static void overtake_at_each_step(struct cluster *c, struct deployment *d,
                                  enum meanwhile meanwhile)
{
    struct layout next;
    struct background old = change_call(c, &next);
    int round = 0;
    while (overtake(c, d, &old, round, meanwhile)) {
        round++;
    }
    client_free(c, old.client);
}

SHARDKV1_TEST(TestInterruptedChange5C,
              "a controller is overtaken at each step of a change", 2,
              .part = "5C", .points = 3, .time_limit_s = 1800, SHORT_LOGS)
{
    struct deployment *d = deploy(c, SMALL);
    join_groups(c, d, 2, 2);
    overtake_at_each_step(c, d, NOTHING_ELSE);
    overtake_at_each_step(c, d, MOVE_BACK);
    deployment_end(c, d);
}

SHARDKV1_TEST(TestInterruptedRestart5C,
              "groups restart from snapshots at each step of a change", 2,
              .part = "5C", .points = 3, .time_limit_s = 1800,
              .max_raft_state = 1)
{
    struct deployment *d = deploy(c, SMALL);
    join_groups(c, d, 2, 2);
    overtake_at_each_step(c, d, RESTART_GROUPS);
    deployment_end(c, d);
}
