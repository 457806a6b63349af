/* test_order.c - what a record overrides, what it waits for, what is executed.
 * Layer: tests. traft/README.md, "Order". */
#include <string.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

/* Node 1 leads three, and nobody has heard of its records. */
static struct script *with_records(const char *const *commands, int seed)
{
    struct script *s = script_new(3, seed);
    script_elect(s, 1, "123");
    for (; *commands; commands++) {
        ck_assert_int_eq(script_propose(s, 1, *commands), TR_OK);
    }
    return s;
}

static void expect_relation(const struct script *s, int64_t slot,
                            const char *overrides, const char *depends)
{
    const struct tr_record *r = tr_node_record(s->at[1].node, slot);
    script_expect_set(&r->overrides, overrides);
    script_expect_set(&r->depends, depends);
}

static void expect_applied(const struct script *s, int node, const char *slots)
{
    char all[64] = "";
    const struct tr_records *applied = &s->at[node].applied;
    ck_assert_uint_lt(applied->count, sizeof all);
    for (size_t i = 0; i < applied->count; i++) {
        all[i] = (char)('0' + applied->at[i]->slot);
    }
    ck_assert_str_eq(all, slots);
}

/* ---- What records say ----------------------------------------------------*/

START_TEST(set_overrides_those_of_its_key)
{
    struct script *s =
        with_records((const char *[]){"x=1", "y=1", "x=2", NULL}, _i);
    expect_relation(s, 0, "0:1", "0");
    expect_relation(s, 1, "0:2", "0");
    expect_relation(s, 2, "0:5", "0");
    for (int i = 0; i < 67; i++) {
        char command[] = {"wxyz"[i % 4], '=', '1', '\0'};
        script_propose(s, 1, command);
    }
    expect_relation(s, 69, "0:2222222222222222:22", "0");
    script_free(s);
}
END_TEST

/* What is applied needs no mention. */
START_TEST(applied_slots_are_told_by_one_number)
{
    struct script *s = with_records((const char *[]){NULL}, _i);
    for (int i = 0; i < 137; i++) {
        char command[] = {"wxyz"[(i + 2) % 4], '=', '1', '\0'};
        script_propose(s, 1, command);
        if (i < 70) {
            script_settle(s, "123");
        }
    }
    ck_assert_int_eq(tr_node_record(s->at[1].node, 136)->base, 70);
    expect_relation(s, 136, "64:1111111111111100:111", "64");
    script_free(s);
}
END_TEST

START_TEST(noop_interferes_with_nothing)
{
    struct script *s = with_records((const char *[]){"x=1", "y=1", NULL}, _i);
    script_pass(s, 1, 2);
    script_propose(s, 1, "x+1");
    script_lose(s, 0, 0);
    script_propose(s, 1, "z=1");
    script_pass(s, 1, 2);
    script_crash(s, 1);
    script_campaign(s, 2);
    script_pass(s, 2, 3);
    script_pass(s, 3, 2);
    script_expect_log(s, 2, "x=1 y=1 noop z=1");
    script_propose(s, 2, "x=2");
    const struct tr_record *r = tr_node_record(s->at[2].node, 4);
    script_expect_set(&r->overrides, "0:11");
    script_expect_set(&r->depends, "0");
    script_free(s);
}
END_TEST

/* Who has the last one and not the first would never answer the read. */
START_TEST(nothing_is_overridden_behind_a_read)
{
    struct script *s =
        with_records((const char *[]){"x=1", "x?", "x=2", "x=3", NULL}, _i);
    expect_relation(s, 1, "0:2", "0:1");
    expect_relation(s, 2, "0:4", "0:3");
    expect_relation(s, 3, "0:c", "0:3");
    script_free(s);
}
END_TEST

/* The one between may be lost with its leader. */
START_TEST(record_depends_on_all_that_it_interferes_with)
{
    struct script *s =
        with_records((const char *[]){"x+1", "x+2", "y+1", "x+3", NULL}, _i);
    expect_relation(s, 3, "0:8", "0:3");
    script_free(s);
}
END_TEST

/* ---- What is executed ----------------------------------------------------*/

START_TEST(leader_takes_commands_and_others_tell_who_leads)
{
    struct script *s = script_new(3, _i);
    ck_assert_int_eq(script_propose(s, 1, "y=1"), TR_NO_LEADER);
    script_elect(s, 2, "123");
    ck_assert_int_eq(script_propose(s, 1, "y=1"), TR_NOT_LEADER);
    script_expect_role(s, 1, TR_FOLLOWER, 1, 2);
    static const char *const commands[] = {"y=1", "y=2", "x=3"};
    static const char *const sets[] = {"0:1", "0:3", "0:7"};
    for (int i = 0; i < 3; i++) {
        ck_assert_int_eq(script_propose(s, 2, commands[i]), TR_OK);
        script_settle(s, "123");
        script_expect_set(tr_node_status(s->at[2].node).accepted, sets[i]);
        script_expect_set(tr_node_status(s->at[2].node).committed, sets[i]);
        ck_assert_uint_eq(s->at[2].answers.count, (size_t)i + 1);
    }
    script_free(s);
}
END_TEST

START_TEST(record_waits_for_those_it_interferes_with_only)
{
    struct script *s = with_records((const char *[]){"x+1", NULL}, _i);
    script_lose(s, 1, 0);
    script_propose(s, 1, "y+1");
    script_propose(s, 1, "x+2");
    script_settle(s, "123");
    script_expect_set(tr_node_status(s->at[1].node).committed, "0:6");
    expect_applied(s, 1, "1");
    script_wait(s, 500, "123");
    expect_applied(s, 1, "102");
    expect_applied(s, 2, "102");
    ck_assert_uint_eq(s->at[1].answers.count, 3);
    script_free(s);
}
END_TEST

START_TEST(overridden_record_need_not_arrive)
{
    struct script *s = with_records((const char *[]){"x=1", NULL}, _i);
    script_lose(s, 1, 0);
    script_propose(s, 1, "x=2");
    script_settle(s, "123");
    expect_applied(s, 1, "01");
    ck_assert_uint_eq(s->at[1].answers.count, 2);
    script_wait(s, 1000, "123");
    script_expect_log(s, 3, "- x=2");
    expect_applied(s, 3, "1");
    script_expect_set(tr_node_status(s->at[3].node).applied, "0:3");
    script_free(s);
}
END_TEST

/* Did it, a lost record before it could become a no-op, and it would no longer
 * be the second command. */
START_TEST(ordered_log_takes_no_record_past_a_hole)
{
    struct script *s = script_new(3, _i);
    for (int i = 1; i <= 3; i++) {
        s->at[i].config.ordered = true;
        s->at[i].config.rules = NULL;
        script_restart(s, i);
    }
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_lose(s, 1, 0);
    script_propose(s, 1, "y=1");
    script_propose(s, 1, "x=2");
    script_pass(s, 1, 2);
    script_expect_set(tr_node_status(s->at[2].node).accepted, "0");
    script_settle(s, "123"); /* the leader is told, and need not wait */
    expect_applied(s, 1, "012");
    script_wait(s, 500, "123");
    expect_applied(s, 3, "012");
    script_free(s);
}
END_TEST

/* Sessions are state: skipping a command on some nodes only would let its
 * repetition be executed there. */
START_TEST(command_of_a_session_overrides_nothing)
{
    struct script *s = with_records((const char *[]){"x=1", NULL}, _i);
    struct tr_request request = {
        .command = script_command("x=2"), .client = 9, .client_seq = 1};
    tr_node_propose(s->at[1].node, s->now, &request, 0);
    tr_command_release(&request.command);
    request.command = script_command("y=2");
    request.client_seq = 2;
    tr_node_propose(s->at[1].node, s->now, &request, 0);
    tr_command_release(&request.command);
    expect_relation(s, 1, "0:2", "0:1");
    expect_relation(s, 2, "0:4", "0:2");
    script_free(s);
}
END_TEST

START_TEST(full_window_takes_no_more_commands)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    for (int i = 0; i < TR_WINDOW; i++) {
        ck_assert_int_eq(script_propose(s, 1, i % 2 ? "x+1" : "y=1"), TR_OK);
        script_lose(s, 1, 0);
    }
    ck_assert_int_eq(script_propose(s, 1, "x+1"), TR_BUSY);
    script_wait(s, 900, "123");
    ck_assert_int_eq(script_propose(s, 1, "x+1"), TR_OK);
    script_wait(s, 300, "123");
    ck_assert_int_eq(tb_first_hole(tr_node_status(s->at[3].node).applied),
                     TR_WINDOW + 1);
    script_free(s);
}
END_TEST

SUITE(traft_order)
{
    Suite *suite = suite_create("traft_order");
    TCase *tcase = tcase_create("order");
    script_add(tcase, set_overrides_those_of_its_key);
    script_add(tcase, applied_slots_are_told_by_one_number);
    script_add(tcase, noop_interferes_with_nothing);
    script_add(tcase, leader_takes_commands_and_others_tell_who_leads);
    script_add(tcase, nothing_is_overridden_behind_a_read);
    script_add(tcase, record_depends_on_all_that_it_interferes_with);
    script_add(tcase, record_waits_for_those_it_interferes_with_only);
    script_add(tcase, overridden_record_need_not_arrive);
    script_add(tcase, ordered_log_takes_no_record_past_a_hole);
    script_add(tcase, command_of_a_session_overrides_nothing);
    script_add(tcase, full_window_takes_no_more_commands);
    suite_add_tcase(suite, tcase);
    return suite;
}
