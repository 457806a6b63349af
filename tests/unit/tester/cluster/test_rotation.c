/* test_rotation.c - which server plays which role
 * (tester/cluster/harness/rotation.h, scenario/format/rotated.h). Layer: tests.
 */
#include "tests/support/suites.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/random.h"
#include "tester/cluster/harness/rotation.h"
#include "tester/cluster/scenario/format/rotated.h"
#include "tester/labs/registry.h"

START_TEST(consecutive_seeds_give_each_role_to_each_server)
{
    for (uint64_t draw = 0; draw < 200; draw++) {
        struct lab_test test = {.servers = 1 + (int)(draw % 9),
                                .rotates = true};
        uint64_t first = draw < 9 ? 0 : random_key(1, draw) / 2;
        int role = (int)(random_key(2, draw) % (uint64_t)test.servers);
        struct lab_test fixed = rotation_fixed(&test, first);

        unsigned played = 0;
        for (uint64_t i = 0; i < (uint64_t)test.servers; i++) {
            played |= rotated_servers(&test, first + i, 1U << role);
            ck_assert_int_eq(rotated_server(&fixed, first + i, role),
                             rotated_server(&test, first, role));
        }
        ck_assert_uint_eq(played, (1U << test.servers) - 1);
        ck_assert_int_eq(rotated_server(&test, 1, role), role);
    }
}
END_TEST

static json_t *file_at(const struct lab_test *test, uint64_t seed)
{
    char *text = scenario_text(scenario_at(test, seed));
    json_t *file = json_loads(text, 0, NULL);
    ck_assert_ptr_nonnull(file);
    free(text);
    return file;
}

/* The set that a number or a list names, with each server moved up. */
static unsigned set_of(const json_t *value, int by, int servers)
{
    if (json_is_integer(value)) {
        return 1U << (json_integer_value(value) + by) % servers;
    }

    unsigned set = 0;
    for (size_t i = 0; i < json_array_size(value); i++) {
        set |=
            1U << (json_integer_value(json_array_get(value, i)) + by) % servers;
    }
    return set;
}

static void compare_steps(json_t *written, json_t *played, int by, int servers)
{
    const char *key;
    json_t *value;
    ck_assert_uint_eq(json_object_size(played), json_object_size(written));
    json_object_foreach(written, key, value)
    {
        const json_t *now = json_object_get(played, key);
        if (json_is_array(value) || strcmp(key, "server") == 0 ||
            strcmp(key, "from") == 0 || strcmp(key, "to") == 0) {
            ck_assert_uint_eq(set_of(now, 0, servers),
                              set_of(value, by, servers));
        } else if (strcmp(key, "note") != 0) {
            ck_assert_msg(json_equal(now, value), "%s has changed", key);
        }
    }
}

static void compare_files(const struct lab_test *test, int by)
{
    json_t *written = file_at(test, 1),
           *played = file_at(test, 1 + (uint64_t)by);
    ck_assert_uint_eq(
        set_of(json_object_get(played, "voters"), 0, test->servers),
        set_of(json_object_get(written, "voters"), by, test->servers));

    for (size_t i = 0; i < test->scenario->count; i++) {
        compare_steps(json_array_get(json_object_get(written, "steps"), i),
                      json_array_get(json_object_get(played, "steps"), i), by,
                      test->servers);
    }
    json_decref(written);
    json_decref(played);
}

START_TEST(a_seed_changes_all_servers_of_a_scenario_and_nothing_else)
{
    size_t count, compared = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    for (size_t i = 0; i < count; i++) {
        for (int by = 1; tests[i]->scenario && by < tests[i]->servers; by++) {
            compare_files(tests[i], by);
            compared++;
        }
    }
    ck_assert_uint_gt(compared, 0);
}
END_TEST

START_TEST(notes_and_titles_name_the_real_servers)
{
    const struct lab_test *late = lab_test_find("TestStrictLateAppend");
    ck_assert_str_eq(scenario_at(late, 3)->steps[2].note,
                     "servers 2 and 1 have it: committed");

    const struct lab_test *hub = lab_test_find("TestPartialScriptQuorumLoss");
    ck_assert_str_eq(hub->title, "only the links of one server are left");
    ck_assert_str_eq(scenario_at(hub, 3)->title,
                     "only the links of server 3 are left");
}
END_TEST

SUITE(tester_rotation)
{
    Suite *suite = suite_create("tester_rotation");
    TCase *tc = tcase_create("rotation");
    tcase_add_test(tc, consecutive_seeds_give_each_role_to_each_server);
    tcase_add_test(tc,
                   a_seed_changes_all_servers_of_a_scenario_and_nothing_else);
    tcase_add_test(tc, notes_and_titles_name_the_real_servers);
    suite_add_tcase(suite, tc);
    return suite;
}
