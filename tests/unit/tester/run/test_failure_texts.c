/* test_failure_texts.c - sentences about a failure: what the test did last,
 * names of commands, and where a value goes wrong.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <string.h>

#include "tester/cluster/harness/clients/pieces.h"
#include "tester/cluster/harness/steps.h"
#include "tester/cluster/oracle/oracle.h"

/* ---- What the test did ---------------------------------------------------*/

enum { SERVERS = 3 };

static struct steps steps;
static struct gids gids;
static char text[512];

static void step(const char *name, int server)
{
    steps_note(&steps, SERVERS, step_type_of(name), server, 2);
}

static void expect_steps(const char *wanted)
{
    steps_text(&steps, SERVERS, &gids, text, sizeof(text));
    ck_assert_str_eq(text, wanted);
}

/* Outside of a run it is always 0 s: all of this is one go. */
START_TEST(a_crash_a_start_and_a_connection_are_a_restart)
{
    expect_steps("");
    step("disconnect", 1);
    expect_steps("disconnected server 1 at 0.000 s");
    step("crash", 1);
    expect_steps("crashed server 1 at 0.000 s");
    step("start", 1);
    step("connect", 1);
    expect_steps("restarted server 1 at 0.000 s");
}
END_TEST

START_TEST(servers_with_the_same_fate_are_named_together)
{
    step("disconnect", 2);
    step("disconnect", 0);
    step("disconnect", 0); /* no news */
    expect_steps("disconnected servers 0, 2 at 0.000 s");
    for (int i = 0; i < SERVERS; i++) {
        step("disconnect", i);
        step("crash", i);
    }
    expect_steps("crashed all servers at 0.000 s");
    steps_note(&steps, SERVERS, step_type_of("partition"), -1, 5);
    expect_steps("crashed server 1 at 0.000 s, then separated servers 0, 2 "
                 "from the others at 0.000 s");
    steps_note(&steps, SERVERS, step_type_of("connect_all"), -1, 0);
    expect_steps("connected all servers at 0.000 s");
}
END_TEST

START_TEST(a_network_that_is_whole_is_not_connected_again)
{
    steps_note(&steps, SERVERS, step_type_of("connect_all"), -1, 0);
    steps_note(&steps, SERVERS, step_type_of("partition"), -1, 7);
    expect_steps("");
    steps_note(&steps, SERVERS, step_type_of("partition"), -1, 1);
    steps_note(&steps, SERVERS, step_type_of("partition"), -1, 0);
    expect_steps("connected all servers at 0.000 s");
}
END_TEST

START_TEST(a_partition_replaces_one_of_the_same_go)
{
    const struct step_type *partition = step_type_of("partition");
    char alone[sizeof(text)];

    for (int last = 1; last < (1 << SERVERS) - 1; last++) {
        steps = (struct steps){.count = 0};
        steps_note(&steps, SERVERS, partition, -1, last);
        steps_text(&steps, SERVERS, &gids, alone, sizeof(alone));

        for (int first = 1; first < (1 << SERVERS) - 1; first++) {
            steps_note(&steps, SERVERS, partition, -1, first);
            steps_note(&steps, SERVERS, partition, -1, last);
            expect_steps(alone);
        }
    }
}
END_TEST

/* A verdict may have been overwritten by the code under test. */
START_TEST(any_bytes_make_a_text)
{
    memset(&steps, 0xff, sizeof(steps));
    for (size_t bytes = 1; bytes <= sizeof(text); bytes++) {
        memset(text, 'x', sizeof(text));
        steps_text(&steps, SERVERS, &gids, text, bytes);
        ck_assert_uint_lt(strlen(text), bytes);
    }
}
END_TEST

/* ---- Commands and values -------------------------------------------------*/

static void never(void *context, const char *rule, const char *sentence)
{
    (void)context;
    ck_abort_msg("%s: %s", rule, sentence);
}

START_TEST(commands_are_numbered_as_they_are_submitted)
{
    struct oracle *oracle = oracle_new(0, SERVERS, never, NULL);
    uint8_t packed[COMMAND_BYTES];
    command_pack_plain(4611686018427387904, packed);
    struct bytes first = bytes_of(packed, sizeof(packed));
    oracle_submits(oracle, 0, first); /* does not lead */
    oracle_submits(oracle, 2, first);
    oracle_submitted(oracle, first);
    struct bytes second = command_pack((struct command){77, 5000});
    oracle_submits(oracle, 1, second);
    oracle_submits(oracle, 1, first); /* again */
    struct bytes of_service = bytes_of_text("put k x");
    ck_assert_uint_eq(oracle_number(oracle, of_service), 0);
    oracle_submits(oracle, 1, of_service);
    ck_assert_uint_eq(oracle_number(oracle, of_service), 3);
    ck_assert_uint_eq(oracle_number(oracle, second), 2);
    bytes_free(&second);
    ck_assert_str_eq(oracle_name(oracle, 4611686018427387904).origin,
                     "\nc1 was first accepted at 0.000 s by server 2");
    ck_assert_str_eq(oracle_name(oracle, 77).text, "c2");
    ck_assert_str_eq(oracle_name(oracle, 5).text, "command 5");
    oracle_free(oracle);
}
END_TEST

static void expect_difference(const char *got, const char *expected,
                              const char *wanted)
{
    struct pieces_text difference =
        pieces_difference(bytes_of_text(got), bytes_of_text(expected));
    ck_assert_str_eq(difference.text, wanted);
}

START_TEST(both_values_are_shown_from_where_they_differ)
{
    expect_difference("x 0 0 yx 0 1 yx 0 1 y", "x 0 0 yx 0 1 y",
                      "from byte 14 on it is \"x 0 1 y\", not \"\"");
    expect_difference("x 0 0 y", "x 0 0 yx 0 1 y",
                      "from byte 7 on it is \"\", not \"x 0 1 y\"");
    expect_difference("x 0 0 yx 0 2 y", "x 0 0 yx 0 1 y",
                      "from byte 7 on it is \"x 0 2 y\", not \"x 0 1 y\"");
    expect_difference("", "x 0 0 y",
                      "from byte 0 on it is \"\", not \"x 0 0 y\"");
}
END_TEST

SUITE(tester_failure_texts)
{
    Suite *suite = suite_create("tester_failure_texts");
    TCase *done = tcase_create("steps");
    tcase_add_test(done, a_crash_a_start_and_a_connection_are_a_restart);
    tcase_add_test(done, servers_with_the_same_fate_are_named_together);
    tcase_add_test(done, a_network_that_is_whole_is_not_connected_again);
    tcase_add_test(done, a_partition_replaces_one_of_the_same_go);
    tcase_add_test(done, any_bytes_make_a_text);
    suite_add_tcase(suite, done);
    TCase *values = tcase_create("values");
    tcase_add_test(values, commands_are_numbered_as_they_are_submitted);
    tcase_add_test(values, both_values_are_shown_from_where_they_differ);
    suite_add_tcase(suite, values);
    return suite;
}
