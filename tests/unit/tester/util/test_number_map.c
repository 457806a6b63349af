/* test_number_map.c - a map keeps its values while it grows.
 * Layer: tests. */
#include <check.h>

#include "base/bytes.h"
#include "tester/util/number_map.h"
#include "tests/support/suites.h"

START_TEST(finds_what_was_added_and_nothing_else)
{
    enum { KEYS = 1000 };
    struct number_map map = {.count = 0};
    void *values[KEYS];
    for (uint64_t i = 0; i < KEYS; i++) { /* 0 is a key like any other */
        ck_assert_ptr_null(number_map_find(&map, i << 32));
        values[i] = lab_xmalloc(1);
        number_map_add(&map, i << 32, values[i]);
    }
    for (uint64_t i = 0; i < KEYS; i++) {
        ck_assert_ptr_eq(number_map_find(&map, i << 32), values[i]);
    }
    ck_assert_uint_eq(map.count, KEYS);
    number_map_free(&map);
    ck_assert_ptr_null(number_map_find(&map, 0));
}
END_TEST

START_TEST(get_adds_zeros_only_once)
{
    struct number_map map = {.count = 0};
    uint64_t *value = number_map_get(&map, 7, sizeof(*value));
    ck_assert_uint_eq(*value, 0);
    ck_assert_ptr_eq(number_map_get(&map, 7, sizeof(*value)), value);
    ck_assert_uint_eq(map.count, 1);
    number_map_free(&map);
}
END_TEST

SUITE(tester_number_map)
{
    Suite *suite = suite_create("tester_number_map");
    TCase *tc = tcase_create("map");
    tcase_add_test(tc, finds_what_was_added_and_nothing_else);
    tcase_add_test(tc, get_adds_zeros_only_once);
    suite_add_tcase(suite, tc);
    return suite;
}
