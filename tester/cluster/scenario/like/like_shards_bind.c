/* like_shards_bind.c - checks that steps about shards suit a scenario's test.
 * Layer: tester/cluster/scenario/like. See like_shards.h. */
#include "tester/cluster/scenario/like/like_shards.h"

#include <stdlib.h>

#include "tester/cluster/harness/roles.h"
#include "tester/cluster/scenario/like/like.h"

bool like_is_sharded(const struct lab_test *test)
{
    return test->groups &&
           (test->service == ROLE_SHARDKV || test->service == ROLE_SHARDKV1);
}

enum role like_controller_role(const struct lab_test *test)
{
    return test->service == ROLE_SHARDKV ? ROLE_CTRLER : ROLE_CONTROLLER;
}

uint32_t like_holders(const struct lab_test *test)
{
    int count = 0;
    for (const struct lab_groups *kind = test->groups; kind->count; kind++) {
        count += kind->count;
    }
    return (uint32_t)(UINT64_C(1) << count) - 2;
}

int like_owners(const struct scenario_step *step, int owners[LIKE_SHARDS_MAX])
{
    int count = 0;
    for (char *at = (char *)step->key_bytes.data; *at != '\0'; count++) {
        owners[count % LIKE_SHARDS_MAX] = (int)strtol(at, &at, 10);
    }
    return count;
}

static bool has_groups(const struct lab_test *test, uint32_t groups,
                       struct text *wrong)
{
    uint32_t unknown = groups & ~like_holders(test);
    if (unknown) {
        text_put(wrong, "group %d holds no shards in %s; groups 1 to %d do",
                 __builtin_ctz(unknown), test->name,
                 __builtin_popcount(like_holders(test)));
    }
    return !unknown;
}

static bool first_groups_suit(const struct scenario *scenario,
                              const struct lab_test *test, struct text *wrong)
{
    if (!like_is_sharded(test) || like_has_body(scenario)) {
        text_put(wrong, "\"first_groups\" needs a test of a sharded lab, and "
                        "no step \"test\"");
        return false;
    }
    if (test->service == ROLE_SHARDKV1 && scenario->first_groups != 1U << 1) {
        text_put(wrong, "in shardkv1, \"first_groups\" must be [1]");
        return false;
    }
    return has_groups(test, scenario->first_groups, wrong);
}

static bool owners_suit(const struct lab_test *test,
                        const struct scenario_step *step, struct text *wrong)
{
    int owners[LIKE_SHARDS_MAX];
    bool fit = test->service == ROLE_SHARDKV1 &&
               like_owners(step, owners) == LIKE_SHARDS_MAX;
    for (int i = 0; fit && i < LIKE_SHARDS_MAX; i++) {
        fit = owners[i] > 0 && owners[i] < LIKE_SERVERS_MAX &&
              (like_holders(test) >> owners[i] & 1);
    }

    if (!fit) {
        text_put(wrong,
                 "\"reassign\" needs shardkv1, and one of the test's groups "
                 "for each of the %d shards",
                 LIKE_SHARDS_MAX);
    }
    return fit;
}

/* A clerk has one role, and client 0 makes the first configuration. */
static bool role_suits(const struct scenario *scenario,
                       const struct lab_test *test,
                       const struct scenario_step *step, struct text *wrong)
{
    enum role role = like_role(test, step->kind);
    int clerk = step->clerk;
    bool fits = !role || clerk > 0 || role == like_controller_role(test);
    for (const struct scenario_step *at = scenario->steps; role && at < step;
         at++) {
        enum role before = like_role(test, at->kind);
        fits &= !before || at->clerk != clerk || before == role;
    }

    if (!fits) {
        text_put(wrong,
                 "clerk %d cannot be both a controller and a clerk of keys; "
                 "with \"first_groups\", clerk 0 is a controller",
                 clerk);
    }
    return fits;
}

static bool numbers_suit(const struct lab_test *test,
                         const struct scenario_step *step, struct text *wrong)
{
    enum scenario_kind kind = step->kind;
    int shards = role_info(test->service)->shards;
    if ((kind_is(kind, LOADS) || kind_is(kind, RESHARDS) ||
         kind == LIKE_DEMAND_MOVE) &&
        step->shard >= shards) {
        text_put(wrong, "the lab has shards 0 to %d", shards - 1);
        return false;
    }
    if (kind == LIKE_FILL &&
        step->fill.keys * step->fill.bytes > LIKE_FILL_BYTES_MAX) {
        text_put(wrong, "\"keys\" times \"bytes\" may be at most %d",
                 LIKE_FILL_BYTES_MAX);
        return false;
    }
    if (step->and_recover && test->service != ROLE_SHARDKV1) {
        text_put(wrong, "only a controller of shardkv1 recovers");
        return false;
    }

    uint32_t groups = kind == LIKE_REGROUP      ? step->reshard.groups
                      : kind == LIKE_MOVE_SHARD ? 1U << step->group & ~1U
                                                : 0;
    return has_groups(test, groups, wrong) &&
           (kind != LIKE_REASSIGN || owners_suit(test, step, wrong));
}

static bool outage_suits(const struct lab_test *test,
                         const struct scenario_step *step, struct text *wrong)
{
    if (test->service == ROLE_SHARDKV1 && (step->outage.groups & 1) &&
        step->outage.how == HOW_DOWN) {
        text_put(wrong, "group 0 of shardkv1 saves nothing, so it may not be "
                        "\"down\"");
        return false;
    }
    return has_groups(test, step->outage.groups & ~1U, wrong);
}

bool like_shards_suit(const struct scenario *scenario,
                      const struct lab_test *test,
                      const struct scenario_step *step, struct text *wrong)
{
    if (!step) {
        return !scenario->first_groups ||
               first_groups_suit(scenario, test, wrong);
    }

    enum scenario_kind kind = step->kind;
    if (kind == LIKE_OUTAGE) {
        return outage_suits(test, step, wrong);
    }

    bool needs = kind_is(kind, LOADS) || kind_is(kind, RESHARDS) ||
                 kind == LIKE_DEMAND_KEYS || kind == LIKE_DEMAND_MOVE;
    bool excludes = kind == LIKE_CONFIGURATION || kind == LIKE_START_ORDER ||
                    kind_is(kind, OWN_LAYOUT);
    if (scenario->first_groups ? excludes : needs) {
        text_put(wrong,
                 needs ? "\"%s\" needs \"first_groups\", such as [1]"
                       : "\"%s\" does not go with \"first_groups\"",
                 step_word(kind));
        return false;
    }
    return !scenario->first_groups ||
           (role_suits(scenario, test, step, wrong) &&
            numbers_suit(test, step, wrong));
}
