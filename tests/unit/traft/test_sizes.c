/* test_sizes.c - whatever a node sends can be read, at the real limits.
 * Layer: tests. The random clusters test the same with small limits. */
#include <string.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"
#include "traft/wire.h"

/* Together these commands exceed TR_WIRE_MAX. */
enum { COMMANDS = 3, COMMAND_BYTES = 22 << 20 };

static enum tr_error propose_bytes(struct script *s, size_t size)
{
    char key[] = "large";
    struct tr_request request = {
        .command = {
            .kind = TR_TEXT, .key = key, .text = {lab_xcalloc(size, 1), size}}};
    enum tr_error error = tr_node_propose(s->at[1].node, s->now, &request, 0);
    bytes_free(&request.command.text);
    return error;
}

static void propose_burst(struct script *s)
{
    for (int i = 0; i < COMMANDS; i++) {
        ck_assert_int_eq(propose_bytes(s, COMMAND_BYTES), TR_OK);
    }
    script_take(s, 1);
}

static struct script *led_by_1(void)
{
    struct script *s = script_new(3, 1);
    s->checks_sizes = true;
    script_elect(s, 1, "123");
    return s;
}

static void expect_to_apply(struct script *s, int node, int64_t slots,
                            const char *among)
{
    script_wait(s, 1000, among);
    ck_assert_int_eq(tb_first_hole(tr_node_status(s->at[node].node).applied),
                     slots);
    script_free(s);
}

START_TEST(a_burst_is_sent_in_parts)
{
    struct script *s = led_by_1();
    propose_burst(s);
    expect_to_apply(s, 2, COMMANDS, "12");
}
END_TEST

START_TEST(lost_records_are_resent_in_parts)
{
    struct script *s = led_by_1();
    propose_burst(s);
    script_lose(s, 1, 0);
    expect_to_apply(s, 2, COMMANDS, "12");
}
END_TEST

START_TEST(an_uncommitted_log_is_taken_over_in_parts)
{
    struct script *s = led_by_1();
    propose_burst(s);
    script_elect(s, 1, "12");
    expect_to_apply(s, 2, COMMANDS, "12");
}
END_TEST

START_TEST(a_vote_brings_its_records_in_parts)
{
    struct script *s = led_by_1();
    propose_burst(s);
    script_lose(s, 1, 0);
    script_propose(s, 1, "x=1");
    script_pass(s, 1, 2);

    script_elect(s, 2, "12");
    script_expect_role(s, 2, TR_LEADER, 2, 2);
    for (int slot = 0; slot < COMMANDS; slot++) {
        ck_assert_int_eq(tr_node_record(s->at[2].node, slot)->command.kind,
                         TR_TEXT);
    }
    expect_to_apply(s, 2, COMMANDS + 1, "12");
}
END_TEST

/* Node 3 has voted at once, and must not give up on the candidate meanwhile. */
START_TEST(a_vote_may_take_longer_than_a_lease)
{
    enum { RECORDS = 10 };
    struct script *s = script_new(5, 1);
    s->at[1].config.batch = 1;
    script_restart(s, 1);
    script_elect(s, 1, "12345");
    for (int i = 0; i <= RECORDS; i++) {
        script_lose(s, 1, 0);
        script_propose(s, 1, "x+1");
    }
    script_pass(s, 1, 2);

    script_campaign(s, 2);
    for (int i = 0; i < RECORDS; i++) {
        s->now += 300 * TR_MS;
        for (int voter = 3; voter >= 1; voter -= 2) {
            script_pass(s, 2, voter);
            tr_node_tick(s->at[voter].node, s->now);
            script_take(s, voter);
            script_pass(s, voter, 2);
        }
    }
    script_expect_role(s, 3, TR_FOLLOWER, 2, 2);
    expect_to_apply(s, 3, RECORDS + 1, "123");
}
END_TEST

/* Slot 1 stays open, so the snapshot has the records after it. */
START_TEST(the_records_of_a_snapshot_are_sent_in_parts)
{
    struct script *s = led_by_1();
    script_propose(s, 1, "x=1");
    script_settle(s, "12");
    script_propose(s, 1, "y=1");
    script_lose(s, 1, 0);
    for (int i = 0; i < COMMANDS; i++) {
        ck_assert_int_eq(propose_bytes(s, COMMAND_BYTES), TR_OK);
        script_take(s, 1);
    }
    script_pass(s, 1, 2);
    script_pass(s, 2, 1);
    script_lose(s, 1, 0);

    tr_node_compact(s->at[1].node, bytes_copy(bytes_of_text("state")), 0);
    script_take(s, 1);
    ck_assert_uint_eq(s->at[1].saved.snapshot->records.count, COMMANDS);
    expect_to_apply(s, 3, COMMANDS + 2, "13");
}
END_TEST

START_TEST(a_part_is_no_larger_than_a_message)
{
    struct script *s = led_by_1();
    s->at[1].config.part = SIZE_MAX;
    script_restart(s, 1);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_settle(s, "12");

    struct bytes state = {lab_xcalloc(TR_WIRE_MAX, 1), TR_WIRE_MAX};
    tr_node_compact(s->at[1].node, state, 0);
    expect_to_apply(s, 3, 1, "13");
}
END_TEST

START_TEST(a_command_that_fits_no_message_is_refused)
{
    struct script *s = led_by_1();
    size_t largest = TR_BATCH_MAX - strlen("large");
    ck_assert_int_eq(propose_bytes(s, largest + 1), TR_TOO_LARGE);
    ck_assert_int_eq(propose_bytes(s, largest), TR_OK);
    expect_to_apply(s, 2, 1, "12");
}
END_TEST

SUITE(traft_sizes)
{
    Suite *suite = suite_create("traft_sizes");
    TCase *tcase = tcase_create("sizes");
    tcase_add_test(tcase, a_burst_is_sent_in_parts);
    tcase_add_test(tcase, lost_records_are_resent_in_parts);
    tcase_add_test(tcase, an_uncommitted_log_is_taken_over_in_parts);
    tcase_add_test(tcase, a_vote_brings_its_records_in_parts);
    tcase_add_test(tcase, the_records_of_a_snapshot_are_sent_in_parts);
    tcase_add_test(tcase, a_part_is_no_larger_than_a_message);
    tcase_add_test(tcase, a_command_that_fits_no_message_is_refused);
    tcase_add_test(tcase, a_vote_may_take_longer_than_a_lease);
    suite_add_tcase(suite, tcase);
    return suite;
}
