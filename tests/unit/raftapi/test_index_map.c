/* test_index_map.c - the numbers of commands in a log with other entries.
 * Layer: tests. */
#include "base/random.h"
#include "raftapi/index_map.h"
#include "tests/support/suites.h"

enum { ROUNDS = 1000 };

/* Compare with a count over the whole log, which forgets nothing. */
static bool agrees(const struct index_map *map, const bool *is_command)
{
    uint64_t number = 0;
    bool same = true;
    for (uint64_t i = 1; i <= index_map_last(map); i++) {
        number += is_command[i];
        same &= i < map->base_index || index_map_number(map, i) == number;
        same &= i <= map->base_index || !is_command[i] ||
                index_map_index(map, number) == i;
    }
    return same;
}

/* docs/raft-contract.md, R7. */
START_TEST(numbers_count_commands_over_truncations_and_snapshots)
{
    bool is_command[ROUNDS + 1] = {false};
    struct index_map map = {.numbers = NULL};
    uint64_t last = 0;
    for (uint64_t round = 0; round < ROUNDS; round++) {
        uint64_t key = random_at((uint64_t)_i, round);
        uint64_t what = random_below(random_at(key, 0), 100);
        uint64_t some = last - random_below(random_at(key, 1), map.count + 1);
        if (what == 0) {
            index_map_compact(&map, some);
        } else if (what == 1) {
            index_map_reset(&map, some, index_map_number(&map, some));
            last = some;
        } else {
            last = (what == 2 ? some : last) + 1;
            is_command[last] = random_below(random_at(key, 2), 3) > 0;
            index_map_put(&map, last, is_command[last]);
        }
        ck_assert(index_map_last(&map) == last && agrees(&map, is_command));
    }
    index_map_release(&map);
}
END_TEST

SUITE(raftapi_index_map)
{
    Suite *suite = suite_create("raftapi_index_map");
    TCase *tc = tcase_create("index map");
    tcase_add_loop_test(
        tc, numbers_count_commands_over_truncations_and_snapshots, 0, 3);
    suite_add_tcase(suite, tc);
    return suite;
}
