/* test_traffic.c - a server reports a value that its messages cannot explain.
 * Layer: tests. The method: docs/judge.md. */
#include "labapi/test_entries.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/own.h"
#include "tester/run/judge/traffic.h"
#include "tests/support/bare_lab.h"
#include "tests/support/junk.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

/* Its 24 pairs of adjacent bytes need at least 12 bytes. */
#define LONG "abcdefghijklmnopqrstuvwxy"

/* A message adds two bytes to its payload, and counts as one more. */
enum { FRAMING = 2, ENOUGH = 12 - FRAMING - 1 };

/* The test gives a value to server 0, and then hears one from server 1. */
static const struct exchange {
    const char *given, *reported;
    size_t payload; /* of one message; 0: there is none */
    enum { TO_IT, REPLY_TO_IT, FROM_IT, TO_IT_BEFORE, BY_TESTER } way;
    bool is_known_to_clerk, is_in_list;
    bool is_unexplained;
} exchanges[] = {
    {LONG, LONG, .is_unexplained = true},
    {LONG, LONG, .is_in_list = true, .is_unexplained = true},
    {LONG, "another value", .is_unexplained = false},
    {LONG, LONG, .is_known_to_clerk = true},

    /* A value needs 12 new pairs, and repetitions add none. */
    {"abcdefghijklm", "abcdefghijklm", .is_unexplained = true},
    {"abcdefghijkl", "abcdefghijkl", .is_unexplained = false},
    {"abcabcabcabcabcabc", "abcabcabcabcabcabc", .is_unexplained = false},

    {LONG, LONG, ENOUGH - 1, TO_IT, .is_unexplained = true},
    {LONG, LONG, ENOUGH, TO_IT, .is_unexplained = false},
    {LONG, LONG, ENOUGH, REPLY_TO_IT, .is_unexplained = false},
    {LONG, LONG, ENOUGH, BY_TESTER, .is_unexplained = false},
    {LONG, LONG, ENOUGH, FROM_IT, .is_unexplained = true},
    {LONG, LONG, ENOUGH, TO_IT_BEFORE, .is_unexplained = true},
};

static const struct exchange *exchange;

static void pass_value(int server, bool to_server, struct bytes value)
{
    struct junk_text piece = {.text = (char *)value.data};
    struct junk_pieces record = {.raw = value};
    if (exchange->is_in_list) {
        record = (struct junk_pieces){.pieces = &piece, .pieces_count = 1};
    }
    own_listener(server, to_server, &record_junk_pieces, &record);
}

static void send_payload(void)
{
    struct bytes payload = bytes_of("................", exchange->payload);
    bool from_it = exchange->way == FROM_IT || exchange->way == REPLY_TO_IT;
    if (exchange->way == BY_TESTER) {
        pass_value(1, true, payload);
    } else if (payload.size > 0) {
        bare_lab_deliver(from_it, !from_it, payload,
                         exchange->way == REPLY_TO_IT);
    }
}

static void play(struct lab *lab)
{
    (void)lab;
    struct bytes given = bytes_of_text(exchange->given);
    if (exchange->is_known_to_clerk) {
        tell_call(
            -1, &(struct event_call){.function = "clerk_put", .value = given});
    }
    if (exchange->way == TO_IT_BEFORE) {
        send_payload();
    }

    pass_value(0, true, given);
    pass_value(0, false, given); /* its request explains that */
    if (exchange->way != TO_IT_BEFORE) {
        send_payload();
    }
    pass_value(1, false, bytes_of_text(exchange->reported));
}

START_TEST(a_value_needs_enough_traffic_to_its_server)
{
    static const struct test_entry entry = {.lab = "chain"};
    struct lab_test test = {.servers = 2, .own = &entry};
    exchange = &exchanges[_i];
    traffic_begin(&test);
    ck_assert_int_eq(bare_lab_run(&test, play)->run.end, SIM_DONE);

    struct unexplained_value found = traffic_unexplained();
    if (!exchange->is_unexplained) {
        ck_assert_uint_eq(found.size, 0);
        return;
    }
    bool has_arrived = exchange->payload > 0 && exchange->way == TO_IT;
    ck_assert_uint_eq(found.size, bytes_of_text(exchange->given).size);
    ck_assert_uint_eq(found.server, 1);
    ck_assert_uint_eq(found.received,
                      has_arrived ? exchange->payload + FRAMING : 0);
}
END_TEST

SUITE(tester_traffic)
{
    Suite *suite = suite_create("tester_traffic");
    TCase *all = tcase_create("values");
    add_table_test(all, a_value_needs_enough_traffic_to_its_server, exchanges);
    suite_add_tcase(suite, all);
    return suite;
}
