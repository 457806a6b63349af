/* test_oracle_apply.c - each rule about what a service takes, broken once; and
 * lawful events.
 * Layer: tests. The rules are listed in tester/cluster/oracle/oracle.h. */
#include "tests/support/oracle_fixture.h"
#include "tests/support/suites.h"

/* ---- Applied entries ----------------------------------------------------*/

START_TEST(equal_logs_are_lawful_and_survive_crashes)
{
    apply_up_to(0, 5);
    apply_up_to(1, 3);
    ck_assert_int_eq(oracle_committed(oracle, 3), 2);
    ck_assert_int_eq(oracle_committed(oracle, 5), 1);
    ck_assert_int_eq(oracle_committed(oracle, 6), 0);
    oracle_boot(oracle, 0, none);
    ck_assert_uint_eq(oracle_applied(oracle, 0), 0);
    ck_assert_int_eq(oracle_committed(oracle, 5), 1);
    apply_up_to(0, 6);
    ck_assert_uint_eq(oracle_highest(oracle), 6);
    ck_assert_uint_eq(oracle_command(oracle, 4).value, 104);
    expect_lawful();
}
END_TEST

START_TEST(unequal_commands_are_found)
{
    apply(0, 1, 11);
    apply(1, 1, 12);
    expect("state machine safety");
    ck_assert_str_eq(sentence,
                     "at index 1 server 0 applied command 11, but server 1 "
                     "applied command 12");
}
END_TEST

/* A server applies another command after a crash; no other server is needed to
 * find that. */
START_TEST(unequal_commands_of_one_server_are_found)
{
    apply(0, 1, 11);
    oracle_boot(oracle, 0, none);
    apply(0, 1, 12);
    expect("state machine safety");
}
END_TEST

START_TEST(an_entry_got_twice_behind_a_snapshot_is_named)
{
    apply_up_to(0, 10);
    apply_up_to(1, 9);
    struct bytes snapshot = oracle_make_snapshot(oracle, 1, 9);
    bytes_free(&snapshot);
    apply(1, 10, 109);
    ck_assert_ptr_nonnull(
        strstr(sentence, "applied the command that belongs at index 9"));
}
END_TEST

START_TEST(a_longer_command_of_the_same_value_is_unequal)
{
    struct bytes longer = command_pack((struct command){11, 100});
    apply(0, 1, 11);
    oracle_saw_command(oracle, 1, 1, longer);
    bytes_free(&longer);
    expect("state machine safety");
}
END_TEST

START_TEST(gaps_are_found)
{
    apply_up_to(0, 2);
    apply(0, 4, 104);
    expect("apply order");
}
END_TEST

START_TEST(a_log_that_does_not_begin_at_1_is_found)
{
    apply(0, 0, 100);
    expect("apply order");
}
END_TEST

START_TEST(repeats_are_found)
{
    apply_up_to(0, 2);
    apply(0, 2, 102);
    expect("apply order");
}
END_TEST

START_TEST(bytes_that_were_never_submitted_are_found)
{
    struct bytes command = command_pack((struct command){7, 5000});
    oracle_saw_command(oracle, 0, 1, command);
    expect_lawful();
    command.data[4999] ^= 1;
    oracle_saw_command(oracle, 1, 1, command);
    expect("commands are kept");
    bytes_free(&command);
}
END_TEST

/* ---- Snapshots ----------------------------------------------------------*/

START_TEST(snapshots_replace_the_committed_copy)
{
    apply_up_to(0, 25);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 19);
    deliver(1, 19, snapshot);
    ck_assert_int_eq(oracle_committed(oracle, 19), 2);
    apply_up_to(1, 22);
    oracle_boot(oracle, 1, snapshot);
    ck_assert_uint_eq(oracle_applied(oracle, 1), 19);
    ck_assert_int_eq(oracle_committed(oracle, 20), 1);
    deliver(1, 19, snapshot); /* some deliver it again after a restart */
    apply_up_to(1, 25);
    bytes_free(&snapshot);
    expect_lawful();
}
END_TEST

START_TEST(a_gap_after_a_snapshot_is_found)
{
    apply_up_to(0, 25);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 19);
    deliver(1, 19, snapshot);
    bytes_free(&snapshot);
    apply(1, 21, 121);
    expect("apply order");
}
END_TEST

START_TEST(a_snapshot_that_takes_the_service_back_is_found)
{
    apply_up_to(0, 25);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 19);
    deliver(0, 19, snapshot);
    bytes_free(&snapshot);
    expect("apply order");
}
END_TEST

START_TEST(a_snapshot_of_another_index_is_found)
{
    apply_up_to(0, 25);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 9);
    deliver(1, 19, snapshot);
    bytes_free(&snapshot);
    expect("snapshot content");
}
END_TEST

/* Cut anywhere, or with any bit changed. */
START_TEST(damaged_snapshots_are_found)
{
    apply_up_to(0, 9);
    struct bytes whole = oracle_make_snapshot(oracle, 0, 9);
    for (size_t size = 0; size < whole.size; size++) {
        first_rule[0] = '\0';
        deliver(1, 9, bytes_of(whole.data, size));
        expect("snapshot content");
        whole.data[size] ^= 4;
        first_rule[0] = '\0';
        deliver(2, 9, whole);
        expect("snapshot content");
        whole.data[size] ^= 4;
    }
    first_rule[0] = '\0';
    oracle_boot(oracle, 1, bytes_of(whole.data, 5));
    expect("snapshot content");
    bytes_free(&whole);
}
END_TEST

START_TEST(a_snapshot_covers_the_indexes_up_to_its_own)
{
    struct bytes snapshot = bytes_of_text("state");
    ck_assert(!oracle_may_cover(oracle, snapshot, 1));

    oracle_snapshot_made(oracle, 9, snapshot);
    ck_assert(oracle_may_cover(oracle, snapshot, 8));
    ck_assert(oracle_may_cover(oracle, snapshot, 9));
    ck_assert(!oracle_may_cover(oracle, snapshot, 10));
    ck_assert(!oracle_may_cover(oracle, bytes_of_text("other"), 9));
}
END_TEST

/* ---- Terms --------------------------------------------------------------*/

static void apply_in_term(int server, uint64_t index, uint64_t term)
{
    apply_up_to(server, index);
    oracle_saw_delivered_term(
        oracle, server, &(struct apply_msg){.index = index, .term = term});
}

/* Each term from 0 to 5, before and after the next entry is known. */
START_TEST(a_snapshots_term_lies_between_those_of_its_neighbours)
{
    struct apply_msg snapshot = {true, 1, (uint64_t)_i / 2, none};
    apply_in_term(0, 1, 2);
    if (_i % 2 == 0) {
        oracle_saw_delivered_term(oracle, 1, &snapshot);
        apply_in_term(0, 2, 4);
    } else {
        apply_in_term(0, 2, 4);
        oracle_saw_delivered_term(oracle, 1, &snapshot);
    }

    if (snapshot.term >= 2 && snapshot.term <= 4) {
        expect_lawful();
    } else {
        expect("an entry keeps its term");
    }
}
END_TEST

START_TEST(an_entry_with_two_terms_is_found)
{
    apply_in_term(0, 1, 2);
    apply_in_term(1, 1, 2);
    expect_lawful();
    apply_in_term(2, 1, 3);
    expect("an entry keeps its term");
}
END_TEST

SUITE(tester_oracle_apply)
{
    Suite *suite = suite_create("tester_oracle_apply");
    TCase *applied = tcase_create("applied entries");
    tcase_add_checked_fixture(applied, set_up, tear_down);
    tcase_add_test(applied, equal_logs_are_lawful_and_survive_crashes);
    tcase_add_test(applied, unequal_commands_are_found);
    tcase_add_test(applied, unequal_commands_of_one_server_are_found);
    tcase_add_test(applied, an_entry_got_twice_behind_a_snapshot_is_named);
    tcase_add_test(applied, a_longer_command_of_the_same_value_is_unequal);
    tcase_add_test(applied, gaps_are_found);
    tcase_add_test(applied, a_log_that_does_not_begin_at_1_is_found);
    tcase_add_test(applied, repeats_are_found);
    tcase_add_test(applied, bytes_that_were_never_submitted_are_found);
    tcase_add_test(applied, an_entry_with_two_terms_is_found);
    suite_add_tcase(suite, applied);

    TCase *snapshots = tcase_create("snapshots");
    tcase_add_checked_fixture(snapshots, set_up, tear_down);
    tcase_add_test(snapshots, snapshots_replace_the_committed_copy);
    tcase_add_test(snapshots, a_gap_after_a_snapshot_is_found);
    tcase_add_test(snapshots, a_snapshot_that_takes_the_service_back_is_found);
    tcase_add_test(snapshots, a_snapshot_of_another_index_is_found);
    tcase_add_test(snapshots, damaged_snapshots_are_found);
    tcase_add_test(snapshots, a_snapshot_covers_the_indexes_up_to_its_own);
    tcase_add_loop_test(snapshots,
                        a_snapshots_term_lies_between_those_of_its_neighbours,
                        0, 12);
    suite_add_tcase(suite, snapshots);

    return suite;
}
