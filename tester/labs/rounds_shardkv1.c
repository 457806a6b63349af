/* rounds_shardkv1.c - controllers that work among the faults of a round, and
 * are interrupted, replaced or opposed. Layer: tester/labs. docs/labs.md. */
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/clients/controllers.h"
#include "tester/cluster/harness/clients/layout.h"
#include "tester/cluster/harness/groups.h"
#include "tester/labs/background.h"
#include "tester/labs/moves.h"

enum {
    RIVALS = 2,
    RECOVERIES = 16, /* after each fault */
    CHANGE_MS = 127, /* a few calls in a row */
};

/* The steward works only while nobody else does, or to replace another. */
static struct client *steward;
static struct controller {
    struct background job;
    bool is_cut_off;
    int proposed; /* the number of its latest change */
} controllers[RIVALS];

/* One in part 5A, whose solutions need not recover. */
static int controller_count;
static bool has_rivals; /* or else only the first one proposes changes */

/* ---- What a controller does ----------------------------------------------*/

/* One configuration may let several groups join and leave. */
static struct layout draw_successor(struct cluster *c, struct layout layout)
{
    int number = layout.number + 1, shard = draw_busy_shard(c);
    unsigned others = layout.members & ~(1U << layout.owners[shard]);

    if (others != 0 && !chance_one_in(c, 3)) {
        layout.owners[shard] = chance_member(c, others);
    } else {
        unsigned all = (1U << group_count(c)) - 2;
        do {
            bool is_alone = __builtin_popcount(layout.members) == 1;
            unsigned open = is_alone ? all & ~layout.members : all;
            layout = layout_toggle(layout, chance_member(c, open));
        } while (chance_one_in(c, 3));
    }

    layout.number = number;
    return layout;
}

static void change_alone(struct cluster *c, struct background *call)
{
    struct layout next = draw_successor(c, query(c, call->client));
    propose(c, call->client, next);
    expect_layout(c, call->client, next, "shardkv1_change");
}

static void keep_changing(struct cluster *c, struct background *call)
{
    while (await_next_change(c)) {
        change_alone(c, call);
    }
}

/* A rival may have claimed the number, so a change need not take effect. */
static void keep_competing(struct cluster *c, struct background *call)
{
    struct controller *self = call->argument;
    while (await_next_change(c)) {
        struct layout next = draw_successor(c, query(c, call->client));
        if (!are_changes_wanted()) {
            return;
        }

        self->proposed = next.number;
        propose(c, call->client, next);
        if (chance_one_in(c, 2)) {
            controller_recover(HERE(c), call->client);
        }
    }
}

/* This proposes nothing, so each change of the other one must take effect. */
static void keep_recovering(struct cluster *c, struct background *call)
{
    enum { PAUSE_MS = 31 };
    for (int left = RECOVERIES; left > 0 && are_changes_wanted(); left--) {
        controller_recover(HERE(c), call->client);
        sleep_ms((uint64_t)chance_log(c, PAUSE_MS));
    }
}

static void recover(struct cluster *c, struct background *call)
{
    controller_recover(HERE(c), call->client);
}

/* ---- What happens to the controllers -------------------------------------*/

static void set_cut_off(struct cluster *c, struct controller *one, bool yes)
{
    if (yes && !one->is_cut_off) {
        cut_off(c, one->job.client);
    } else if (!yes && one->is_cut_off) {
        client_connect(c, one->job.client, NULL);
    }
    one->is_cut_off = yes;
}

static void direct_controllers(struct cluster *c)
{
    for (int i = 0; i < controller_count; i++) {
        struct controller *one = &controllers[i];
        if (one->is_cut_off && chance_one_in(c, 2)) {
            continue;
        }
        set_cut_off(c, one, false);
        background_repeat(c, &one->job);
    }

    if (chance_one_in(c, 3)) {
        uint64_t victim = lab_random(c, (uint64_t)controller_count);
        sleep_ms((uint64_t)chance_log(c, CHANGE_MS));
        set_cut_off(c, &controllers[victim], true);
    }
}

static void run_steward(struct cluster *c, const char *what,
                        void (*job)(struct cluster *c, struct background *call))
{
    struct background call = {what, job, .client = steward};
    background_start(c, &call);
    finish(c, &call);
}

static void query_into(struct cluster *c, struct background *call)
{
    *(struct layout *)call->argument = query(c, call->client);
}

/* Crash the groups that have left, and return them as a set. There are none if
 * a controller that is cut off might still begin a change that needs them. */
static unsigned shut_down_leavers(struct cluster *c)
{
    struct layout now;
    struct background call = {"shardkv1_query", query_into, steward,
                              .argument = &now};
    background_start(c, &call);
    finish(c, &call);

    unsigned leavers = ((1U << group_count(c)) - 2) & ~now.members;
    for (int i = 0; i < controller_count; i++) {
        leavers &= controllers[i].proposed <= now.number ? ~0U : 0;
    }
    for (unsigned left = leavers; left != 0; left &= left - 1) {
        crash_group(c, __builtin_ctz(left));
    }
    return leavers;
}

static void finish_connected(struct cluster *c)
{
    for (int i = 0; i < controller_count; i++) {
        if (!controllers[i].is_cut_off) {
            finish(c, &controllers[i].job);
        }
    }
}

/* A controller that is cut off may stay so, and go on in the next round, after
 * its shards have moved again. Or it finds that groups have left for good. */
static void settle_changes(struct cluster *c, bool is_last)
{
    unsigned leavers = 0;
    if (has_rivals) {
        run_steward(c, "shardkv1_recover", recover);
        finish_connected(c);
        if (!is_last && chance_one_in(c, 2)) {
            return;
        }
        if (controllers[0].is_cut_off || controllers[1].is_cut_off) {
            leavers = shut_down_leavers(c);
        }
    }

    for (int i = 0; i < controller_count; i++) {
        set_cut_off(c, &controllers[i], false);
    }
    finish_connected(c);

    for (; leavers != 0; leavers &= leavers - 1) {
        start_group(c, __builtin_ctz(leavers));
    }
}

static void change_once(struct cluster *c)
{
    run_steward(c, "shardkv1_change", change_alone);
}

static int owner_of(struct cluster *c, int shard)
{
    return query(c, steward).owners[shard];
}

static void give(struct cluster *c, int shard, int group)
{
    struct layout next = query(c, steward);
    if (next.owners[shard] == group) {
        return;
    }

    next.number++;
    next.members |= 1U << group;
    next.owners[shard] = group;
    propose(c, steward, next);
    expect_layout(c, steward, next, "shardkv1_change");
}

/* ---- The tests -----------------------------------------------------------*/

static void configure(struct cluster *c)
{
    steward = client_new_as(c, ROLE_CONTROLLER, NULL);
    propose(c, steward, layout_toggle((struct layout){.number = 0}, 1));
}

static void moves_test(struct cluster *c, int count)
{
    configure(c);
    controller_count = count;
    has_rivals = count > 1 && !chance_one_in(c, 4);
    for (int i = 0; i < count; i++) {
        controllers[i].job = (struct background){
            count > 1 ? "shardkv1_change or shardkv1_recover"
                      : "shardkv1_change",
            has_rivals ? keep_competing
            : i == 0   ? keep_changing
                       : keep_recovering,
            client_new_as(c, ROLE_CONTROLLER, NULL),
            .argument = &controllers[i]};
    }

    play_moves(c, &(struct mover){direct_controllers, settle_changes,
                                  change_once, .returns_early = false,
                                  .owner_of = owner_of, .give = give});

    for (int i = 0; i < count; i++) {
        client_free(c, controllers[i].job.client);
    }
    client_free(c, steward);
}

#define GROUPS(count, size)                                                    \
    (const struct lab_groups[])                                                \
    {                                                                          \
        {ROLE_KVSRV1, 1, 1, .first_gid = 0},                                   \
            {ROLE_SHARDKV1, count, size, .first_gid = SHARDKV1_FIRST_GID}, {0} \
    }

#define MOVES_TEST(test, title, rivals, count, size, ...)                      \
    ROUNDS_TEST(test, title, .service = ROLE_SHARDKV1,                         \
                .servers = 1 + (count) * (size),                               \
                .groups = GROUPS(count, size), .max_raft_state = 4000,         \
                .any_limit = true, __VA_ARGS__)                                \
    {                                                                          \
        moves_test(c, rivals);                                                 \
    }

MOVES_TEST(TestRoundsShardKV1,
           "one controller moves shards through rounds of every kind", 1, 2, 3)
MOVES_TEST(TestRoundsRivalsSingles,
           "the same with rival controllers, between single servers", RIVALS, 3,
           1, .about = {"lost shards are deleted"})
MOVES_TEST(TestRoundsRivalsTriples, "the same between groups of three", RIVALS,
           2, 3)

ROUNDS_TEST(TestAbsencesShardKV1,
            "clerks return after many operations, or up to an hour",
            .service = ROLE_SHARDKV1, .servers = 4, .groups = GROUPS(1, 3),
            .max_raft_state = 4000, .about = {"log size"})
{
    configure(c);
    client_free(c, steward);
    play_absences(c);
}
