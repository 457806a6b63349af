/* test_layout.c - the configurations that the tests of shardkv1 compute.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <stdio.h>

#include "tester/labs/deployment.h"

static void check_balanced(const struct layout *layout)
{
    int members = __builtin_popcount(layout->members), loads[10] = {0};
    for (int i = 0; i < SHARDKV1_SHARDS; i++) {
        ck_assert(layout_has(layout, layout->owners[i]));
        loads[layout->owners[i]]++;
    }
    for (int gid = 1; gid < 10; gid++) {
        int more = loads[gid] - SHARDKV1_SHARDS / members;
        ck_assert(!layout_has(layout, gid) || more == 0 || more == 1);
    }
}

/* Nine groups join, and the first eight leave. */
START_TEST(a_change_balances_and_moves_only_shards_of_its_group)
{
    struct layout now = {0};
    for (int step = 0; step < 17; step++) {
        int gid = 1 + step % 9;
        struct layout next = layout_toggle(now, gid);
        ck_assert_int_eq(next.number, step + 1);
        ck_assert_int_eq(layout_has(&next, gid), step < 9);
        check_balanced(&next);
        for (int i = 0; i < SHARDKV1_SHARDS; i++) {
            ck_assert(now.owners[i] == next.owners[i] || now.owners[i] == gid ||
                      next.owners[i] == gid);
        }
        now = next;
    }
}
END_TEST

/* Those that are checked, and those of the writers. */
START_TEST(the_keys_of_the_tests_cover_all_shards)
{
    ck_assert_int_eq(shardkv1_shard_of(bytes_of_text("a")), 0xe40c292c % 12);
    for (const char *letter = "kw"; *letter; letter++) {
        unsigned shards = 0;
        for (int i = 0; i < KEYS; i++) {
            char key[KEY_BYTES];
            snprintf(key, sizeof(key), "%c%d", *letter, i);
            shards |= 1U << shardkv1_shard_of(bytes_of_text(key));
        }
        ck_assert_uint_eq(shards, (1U << SHARDKV1_SHARDS) - 1);
    }
}
END_TEST

SUITE(tester_layout)
{
    Suite *suite = suite_create("tester_layout");
    TCase *layouts = tcase_create("layouts");
    tcase_add_test(layouts,
                   a_change_balances_and_moves_only_shards_of_its_group);
    tcase_add_test(layouts, the_keys_of_the_tests_cover_all_shards);
    suite_add_tcase(suite, layouts);
    return suite;
}
