/* like_changes.c - one change of configuration, in either sharded lab.
 * Layer: tester/cluster/scenario/like. See like_shards.h. */
#include "tester/cluster/scenario/like/like_shards.h"

#include "tester/cluster/harness/clients/ctrler_calls.h"
#include "tester/cluster/harness/clients/layout.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/groups.h"
#include "tester/cluster/harness/lab.h"

static_assert((int)LIKE_SHARDS_MAX == (int)SHARDKV1_SHARDS, "the larger lab");

enum { POLL_MS = 10 };

/* Of shardkv. One run per process. */
static struct {
    struct shard_map latest;
    uint32_t members;
    bool is_changing;
} map;

/* Without a group in the step, the shard goes to the one after its owner. */
static int target_of(const struct cluster *c, const struct scenario_step *step,
                     int owner)
{
    return step->group > 0 ? step->group : 1 + owner % (group_count(c) - 1);
}

/* ---- shardkv -------------------------------------------------------------*/

static void call_ctrler(struct cluster *c, struct client *clerk,
                        struct map_call call)
{
    announce_change(c);
    ctrler_call(c, clerk, call);
    map.latest = ctrler_call(c, clerk, MAP_CALL(QUERY, -1));
    announce_config(c, map.latest.number, map.latest.owners);
}

static void toggle_groups(struct cluster *c, struct client *clerk,
                          enum map_op op, uint32_t groups)
{
    struct map_call call = {.op = op};
    for (uint32_t left = groups; left != 0; left &= left - 1) {
        LAB_ASSERT(call.count < CHANGE_NUMBERS_MAX);
        call.numbers[call.count++] = group_gid(c, __builtin_ctz(left));
    }

    if (groups != 0) {
        call_ctrler(c, clerk, call);
        map.members ^= groups;
    }
}

/* Changes take turns, or one could move a shard to a group that has left. */
static uint32_t change_map(struct cluster *c, struct client *clerk,
                           const struct scenario_step *step, uint32_t groups)
{
    while (map.is_changing) {
        sleep_ms(POLL_MS);
    }
    map.is_changing = true;
    uint32_t before = map.members;

    if (step->kind == LIKE_REGROUP) {
        toggle_groups(c, clerk, MAP_JOIN, groups & ~before);
        toggle_groups(c, clerk, MAP_LEAVE, before & ~groups);
    } else {
        int shard = step->shard;
        int to = target_of(c, step, group_of_gid(c, map.latest.owners[shard]));
        toggle_groups(c, clerk, MAP_JOIN, 1U << to & ~before);
        call_ctrler(c, clerk, MAP_CALL(MOVE, shard, group_gid(c, to)));
    }

    map.is_changing = false;
    return before;
}

/* ---- shardkv1 ------------------------------------------------------------*/

static struct layout successor(const struct cluster *c, struct layout layout,
                               const struct scenario_step *step,
                               uint32_t groups)
{
    int number = layout.number + 1;
    if (step->kind == LIKE_MOVE_SHARD) {
        int *owner = &layout.owners[step->shard];
        *owner = target_of(c, step, *owner);
        layout.members |= 1U << *owner;
    } else if (step->kind == LIKE_REASSIGN) {
        like_owners(step, layout.owners);
        layout.members = 0;
        for (int i = 0; i < SHARDKV1_SHARDS; i++) {
            layout.members |= 1U << layout.owners[i];
        }
    }

    /* Groups join before others leave, so that one is always there. */
    while (step->kind == LIKE_REGROUP && layout.members != groups) {
        uint32_t missing = groups & ~layout.members;
        layout = layout_toggle(
            layout,
            __builtin_ctz(missing ? missing : layout.members & ~groups));
    }

    layout.number = number;
    return layout;
}

/* ---- Both ----------------------------------------------------------------*/

void like_first_config(struct cluster *c, struct client *controller,
                       uint32_t groups)
{
    if (c->lab->test->service == ROLE_SHARDKV) {
        toggle_groups(c, controller, MAP_JOIN, groups);
    } else {
        layout_propose(c, controller,
                       layout_toggle((struct layout){.number = 0}, 1));
    }
}

uint32_t like_change(struct cluster *c, struct client *controller,
                     const struct scenario_step *step, uint32_t groups,
                     bool has_rivals)
{
    if (c->lab->test->service == ROLE_SHARDKV) {
        return change_map(c, controller, step, groups);
    }

    struct layout current = layout_query(c, controller);
    struct layout next = successor(c, current, step, groups);
    layout_propose(c, controller, next);
    if (!has_rivals) {
        layout_expect(c, controller, next, "shardkv1_change");
    }
    return current.members;
}
