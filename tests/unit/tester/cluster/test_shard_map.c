/* test_shard_map.c - the rules by which one configuration follows from another.
 * Layer: tests. */
#include "base/random.h"
#include "tester/cluster/harness/clients/shard_map.h"
#include "tests/support/suites.h"

/* Try every way to give the shards from this one on to groups 1 .. count. */
static int fewest(const struct shard_map *before, struct shard_map *after,
                  int shard)
{
    int best = SHARD_COUNT;
    if (shard == SHARD_COUNT) {
        return map_is_balanced(after) ? map_moves(before, after) : best;
    }
    for (int gid = 1; gid <= after->count; gid++) {
        after->owners[shard] = gid;
        int moves = fewest(before, after, shard + 1);
        best = moves < best ? moves : best;
    }
    return best;
}

/* A lower number would fail a right controller, a higher one pass a wrong one.
 */
START_TEST(the_fewest_moves_are_those_of_an_exhaustive_search)
{
    for (uint64_t round = 0; round < 36; round++) {
        struct shard_map before = {0};
        struct shard_map after = {.count = 1 + (int)(round % 3),
                                  .gids = {1, 2, 3}};
        for (uint64_t i = 0; i < SHARD_COUNT; i++) {
            before.owners[i] =
                1 + (int)random_below(random_at(round, i), 1 + round % 4);
        }
        ck_assert_int_eq(map_fewest_moves(&before, &after),
                         fewest(&before, &after, 0));
    }
}
END_TEST

START_TEST(a_change_explains_its_own_groups_and_no_others)
{
    struct shard_map one = {.count = 1, .gids = {1}};
    struct shard_map three = {.count = 3, .gids = {1, 2, 3}};
    struct shard_map others = {.count = 3, .gids = {2, 3, 4}};
    ck_assert(map_follows(&one, &MAP_CALL(JOIN, 3, 2), &three));
    ck_assert(map_follows(&three, &MAP_CALL(LEAVE, 2, 3), &one));
    ck_assert(!map_follows(&one, &MAP_CALL(JOIN, 2), &three));
    ck_assert(!map_follows(&one, &MAP_CALL(JOIN, 2, 3, 4), &three));
    ck_assert(!map_follows(&one, &MAP_CALL(JOIN, 2, 3), &others));
    ck_assert(!map_follows(&three, &MAP_CALL(LEAVE, 1, 2), &one));
}
END_TEST

SUITE(tester_shard_map)
{
    Suite *suite = suite_create("tester_shard_map");
    TCase *rules = tcase_create("rules");
    tcase_add_test(rules, the_fewest_moves_are_those_of_an_exhaustive_search);
    tcase_add_test(rules, a_change_explains_its_own_groups_and_no_others);
    suite_add_tcase(suite, rules);
    return suite;
}
