/* test_oracle.c - each rule about terms, leaders and reports, broken once; and
 * lawful events.
 * Layer: tests. The rules are listed in tester/cluster/oracle/oracle.h. */
#include "base/random.h"
#include "tests/support/oracle_fixture.h"
#include "tests/support/suites.h"

/* ---- Terms and leaders --------------------------------------------------*/

START_TEST(leaders_of_different_terms_are_lawful)
{
    state(0, true, 1);
    state(0, true, 1);
    state(1, true, 2);
    state(0, true, 1); /* it does not know yet */
    start(0, 1, 1);
    start(1, 1, 2);
    report(2, 3, LAB_LEADER, 0, 0);
    state(2, true, 3);
    expect_lawful();
}
END_TEST

START_TEST(two_leaders_of_a_term_are_found)
{
    state(0, true, 5);
    expect_lawful();
    start(2, 1, 5);
    expect("election safety");
    ck_assert_ptr_nonnull(strstr(sentence, "servers 0 and 2"));
}
END_TEST

START_TEST(two_leaders_are_found_across_a_crash_and_by_reports)
{
    report(0, 5, LAB_LEADER, 0, 0);
    oracle_boot(oracle, 0, none);
    state(0, false, 6);
    report(1, 5, LAB_LEADER, 0, 0);
    expect("election safety");
}
END_TEST

START_TEST(a_term_that_goes_back_is_found)
{
    state(0, false, 4);
    state(0, false, 4);
    expect_lawful();
    state(0, false, 3);
    expect("terms never go back");
}
END_TEST

START_TEST(a_reported_term_that_goes_back_is_found)
{
    report(0, 4, LAB_FOLLOWER, 0, 0);
    report(0, 3, LAB_FOLLOWER, 0, 0);
    expect("terms never go back");
}
END_TEST

/* The result of a call may be older than what became known while it ran. */
START_TEST(results_of_overlapping_calls_may_be_older)
{
    struct oracle_call slow = oracle_call_begins(oracle, 0);
    state(0, false, 7);
    report(0, 8, LAB_FOLLOWER, 0, 0);
    oracle_saw_state(oracle, &slow, (struct raft_state){false, 6});
    expect_lawful();
    state(0, false, 7);
    expect("terms never go back");
}
END_TEST

/* It may have crashed before the term was saved. */
START_TEST(a_crash_may_lose_a_term_that_was_perhaps_not_saved)
{
    state(0, false, 4);
    report(0, 5, LAB_CANDIDATE, 0, 0);
    struct oracle_call late = oracle_call_begins(oracle, 0);
    oracle_boot(oracle, 0, none);
    oracle_saw_state(oracle, &late, (struct raft_state){false, 5});
    state(0, false, 3);
    report(0, 3, LAB_FOLLOWER, 0, 0);
    expect_lawful();
}
END_TEST

START_TEST(a_term_that_was_led_outlives_a_crash)
{
    state(0, true, 4);
    oracle_boot(oracle, 0, none);
    state(0, false, 3);
    expect("terms never go back");
}
END_TEST

START_TEST(indexes_of_a_leader_rise)
{
    start(0, 1, 1);
    start(0, 2, 1);
    start(0, 2, 3); /* the log was cut between the terms */
    struct oracle_call slow = oracle_call_begins(oracle, 0);
    start(0, 4, 3);
    oracle_saw_start(oracle, &slow, (struct raft_start){true, 3, 3});
    expect_lawful();
    start(0, 4, 3);
    expect("leader append-only");
}
END_TEST

START_TEST(an_index_of_zero_is_found)
{
    start(0, 0, 1);
    expect("indexes start at 1");
}
END_TEST

START_TEST(a_follower_may_return_any_index_and_term)
{
    state(0, false, 9);
    struct oracle_call call = oracle_call_begins(oracle, 0);
    oracle_saw_start(oracle, &call, (struct raft_start){false, 0, 0});
    expect_lawful();
}
END_TEST

/* ---- lab_state ----------------------------------------------------------*/

START_TEST(a_life_as_reported_is_lawful)
{
    report(0, 1, LAB_CANDIDATE, 0, 0);
    report(0, 1, LAB_LEADER, 0, 0);
    report(0, 1, LAB_LEADER, 0, 3);
    report(0, 1, LAB_LEADER, 2, 3);
    apply_up_to(0, 2);
    report(1, 1, LAB_FOLLOWER, 0, 2);
    report(1, 2, LAB_CANDIDATE, 0, 2);
    report(1, 2, LAB_FOLLOWER, 0, 2);
    report(1, 3, LAB_CANDIDATE, 0, 2);
    report(1, 3, LAB_LEADER, 0, 2);
    report(0, 1, LAB_LEADER, 2, 4); /* deposed, does not know yet */
    report(0, 3, LAB_FOLLOWER, 2, 4);
    report(0, 3, LAB_FOLLOWER, 2, 2); /* the tail is cut */
    oracle_boot(oracle, 0, none);
    report(0, 0, LAB_FOLLOWER, 0, 0); /* nothing read yet */
    report(0, 3, LAB_FOLLOWER, 0, 2);
    expect_lawful();
}
END_TEST

START_TEST(pre_vote_and_stepping_down_are_lawful)
{
    report(0, 1, LAB_FOLLOWER, 0, 0);
    report(0, 1, LAB_CANDIDATE, 0, 0); /* a pre-vote keeps the term */
    report(0, 2, LAB_CANDIDATE, 0, 0);
    report(0, 2, LAB_LEADER, 0, 0);
    report(0, 2, LAB_FOLLOWER, 0, 0); /* no quorum within reach */
    report(0, 2, LAB_CANDIDATE, 0, 0);
    expect_lawful();
}
END_TEST

static bool calm;

static bool is_calm(const void *context, sim_ns since)
{
    (void)context;
    (void)since;
    return calm;
}

static void elect_server_1(void)
{
    oracle_expect_stability(oracle, is_calm);
    report(0, 1, LAB_FOLLOWER, 0, 0);
    report(1, 1, LAB_CANDIDATE, 0, 0);
    report(1, 1, LAB_LEADER, 0, 0);
}

START_TEST(a_leader_that_is_heard_and_replaced_is_found)
{
    calm = true;
    elect_server_1();
    report(2, 1, LAB_FOLLOWER, 0, 0);
    report(2, 1, LAB_CANDIDATE, 0, 0); /* a pre-vote */
    expect_lawful();
    report(2, 2, LAB_CANDIDATE, 0, 0);
    expect("a stable leader");
}
END_TEST

/* Server 2 has not reported the term, or something is held up. */
START_TEST(a_leader_that_not_all_hear_may_be_replaced)
{
    calm = true;
    elect_server_1();
    report(0, 2, LAB_CANDIDATE, 0, 0);
    report(2, 2, LAB_FOLLOWER, 0, 0);
    report(1, 2, LAB_FOLLOWER, 0, 0);
    report(0, 2, LAB_LEADER, 0, 0);
    calm = false;
    report(2, 3, LAB_CANDIDATE, 0, 0);
    expect_lawful();
}
END_TEST

START_TEST(a_snapshot_above_the_reported_commit_index_is_found)
{
    apply_up_to(0, 19);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 19);
    report(1, 1, LAB_FOLLOWER, 19, 19);
    deliver(1, 19, snapshot);
    expect_lawful();
    report(2, 1, LAB_FOLLOWER, 18, 19);
    deliver(2, 19, snapshot);
    expect("apply after commit");
    bytes_free(&snapshot);
}
END_TEST

START_TEST(a_snapshot_of_a_service_that_nobody_can_have_made_is_found)
{
    oracle_of_service(oracle);
    apply_up_to(0, 5);
    deliver(1, 5, bytes_of("any bytes", 9));
    expect_lawful();
    deliver(2, 6, bytes_of("any bytes", 9));
    expect("snapshot content");
}
END_TEST

START_TEST(a_commit_index_that_goes_back_is_found)
{
    report(0, 1, LAB_FOLLOWER, 3, 5);
    report(0, 1, LAB_FOLLOWER, 2, 5);
    expect("commit never goes back");
}
END_TEST

START_TEST(a_commit_index_beyond_the_log_is_found)
{
    report(0, 1, LAB_FOLLOWER, 3, 2);
    expect("commit within the log");
}
END_TEST

START_TEST(applying_beyond_the_commit_index_is_found)
{
    report(0, 1, LAB_FOLLOWER, 1, 2);
    apply_up_to(0, 1);
    expect_lawful();
    apply_up_to(0, 2);
    expect("apply after commit");
}
END_TEST

START_TEST(a_leader_that_becomes_candidate_in_its_term_is_found)
{
    report(0, 1, LAB_LEADER, 0, 0);
    report(0, 1, LAB_CANDIDATE, 0, 0);
    expect("role change");
}
END_TEST

START_TEST(a_leader_without_a_committed_entry_is_found)
{
    report(0, 1, LAB_LEADER, 4, 4);
    report(1, 2, LAB_LEADER, 0, 4);
    expect_lawful();
    report(2, 3, LAB_LEADER, 0, 3);
    expect("leader completeness");
}
END_TEST

START_TEST(a_server_that_forgot_a_committed_entry_is_named)
{
    report(0, 1, LAB_LEADER, 4, 4);
    report(1, 1, LAB_FOLLOWER, 0, 4);
    oracle_boot(oracle, 1, none);
    report(1, 2, LAB_LEADER, 0, 3);
    ck_assert_ptr_nonnull(
        strstr(sentence, "server 1 reported that entry before a crash"));
}
END_TEST

/* By old replies a deposed leader learns that it has committed: the leader
 * elected since then must have had the entry. */
START_TEST(a_commit_that_is_reported_late_is_compared_too)
{
    report(0, 1, LAB_LEADER, 0, 4);
    report(1, 2, LAB_LEADER, 0, 3);
    report(0, 1, LAB_LEADER, 3, 4);
    expect_lawful();
    report(0, 1, LAB_LEADER, 4, 4);
    expect("leader completeness");
}
END_TEST

/* What a leader of term 5 commits binds no leader of term 5 or below. */
START_TEST(commits_of_later_terms_bind_no_earlier_leader)
{
    report(0, 5, LAB_LEADER, 0, 9);
    report(0, 5, LAB_LEADER, 9, 9);
    report(1, 4, LAB_LEADER, 0, 2); /* elected before, reported late */
    report(2, 3, LAB_FOLLOWER, 2, 2);
    report(1, 4, LAB_LEADER, 2, 3);
    expect_lawful();
    report(2, 6, LAB_LEADER, 2, 8);
    expect("leader completeness");
}
END_TEST

/* Leaders commit in turn. A follower takes over a commit index at any time, and
 * adopts any term up to the latest; a restart takes it back to any term. */
START_TEST(a_follower_whose_term_lags_its_commit_index_accuses_nobody)
{
    uint64_t key = random_mix((uint64_t)_i), draws = 0;
    uint64_t committed = 0, known = 0, own_term = 0;

    for (uint64_t term = 1; term <= 20; term++) {
        int leader = (_i + 1 + (int)(term % 2)) % 3, follower = _i % 3;
        report(leader, term, LAB_LEADER, committed, committed);
        committed += random_below(random_at(key, draws++), 3);
        report(leader, term, LAB_LEADER, committed, committed);

        if (random_below(random_at(key, draws++), 2) == 0) {
            oracle_boot(oracle, follower, none);
            own_term = 0;
        }
        own_term += random_below(random_at(key, draws++), term - own_term + 1);
        known += random_below(random_at(key, draws++), committed - known + 1);
        report(follower, own_term, LAB_FOLLOWER, known, known);
    }
    expect_lawful();
}
END_TEST

/* Compare the staircase of commits with an exhaustive search, for any order of
 * events. Terms and indexes are drawn so that most sequences break the rule
 * late. */
START_TEST(completeness_is_judged_as_by_exhaustive_search)
{
    enum { EVENTS = 60 };
    struct lab_state_report events[EVENTS];
    bool broken = false;
    uint64_t x = (uint64_t)_i;
    struct oracle *many = oracle_new(0, EVENTS, rule_broken, NULL);
    for (int n = 0; n < EVENTS && !broken; n++) {
        x = x * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
        uint64_t term = 1 + (x >> 33) % 20;
        uint64_t level = term + (x >> 40) % 4;
        bool is_new = (x >> 50) % 2 == 0;
        events[n] = (struct lab_state_report){
            .server = n,
            .term = 100 * term + (uint64_t)n,
            .role = LAB_LEADER,
            .commit_index = is_new ? 0 : level,
            .last_index = is_new ? level + (x >> 55) % 3 : 1000,
        };
        for (int k = 0; k < n; k++) {
            const struct lab_state_report *a = &events[is_new ? k : n];
            const struct lab_state_report *b = &events[is_new ? n : k];
            broken = broken ||
                     (b->term > a->term && b->last_index < a->commit_index);
        }
        oracle_boot(many, n, none);
        oracle_saw_report(many, &events[n]);
        ck_assert_int_eq(first_rule[0] != '\0', broken);
    }
    if (broken) {
        expect("leader completeness");
    }
    oracle_free(many);
}
END_TEST

static void add_cases(Suite *suite)
{
    TCase *terms = tcase_create("terms and leaders");
    tcase_add_checked_fixture(terms, set_up, tear_down);
    tcase_add_test(terms, leaders_of_different_terms_are_lawful);
    tcase_add_test(terms, two_leaders_of_a_term_are_found);
    tcase_add_test(terms, two_leaders_are_found_across_a_crash_and_by_reports);
    tcase_add_test(terms, a_term_that_goes_back_is_found);
    tcase_add_test(terms, a_reported_term_that_goes_back_is_found);
    tcase_add_test(terms, results_of_overlapping_calls_may_be_older);
    tcase_add_test(terms, a_crash_may_lose_a_term_that_was_perhaps_not_saved);
    tcase_add_test(terms, a_term_that_was_led_outlives_a_crash);
    tcase_add_test(terms, indexes_of_a_leader_rise);
    tcase_add_test(terms, an_index_of_zero_is_found);
    tcase_add_test(terms, a_follower_may_return_any_index_and_term);
    suite_add_tcase(suite, terms);
}

SUITE(tester_oracle)
{
    Suite *suite = suite_create("tester_oracle");
    add_cases(suite);

    TCase *reports = tcase_create("lab_state");
    tcase_add_checked_fixture(reports, set_up, tear_down);
    tcase_add_test(reports, a_life_as_reported_is_lawful);
    tcase_add_test(reports, pre_vote_and_stepping_down_are_lawful);
    tcase_add_test(reports, a_leader_that_is_heard_and_replaced_is_found);
    tcase_add_test(reports, a_leader_that_not_all_hear_may_be_replaced);
    tcase_add_test(reports,
                   a_snapshot_above_the_reported_commit_index_is_found);
    tcase_add_test(reports,
                   a_snapshot_of_a_service_that_nobody_can_have_made_is_found);
    tcase_add_test(reports, a_commit_index_that_goes_back_is_found);
    tcase_add_test(reports, a_commit_index_beyond_the_log_is_found);
    tcase_add_test(reports, applying_beyond_the_commit_index_is_found);
    tcase_add_test(reports,
                   a_leader_that_becomes_candidate_in_its_term_is_found);
    tcase_add_test(reports, a_leader_without_a_committed_entry_is_found);
    tcase_add_test(reports, a_server_that_forgot_a_committed_entry_is_named);
    tcase_add_test(reports, a_commit_that_is_reported_late_is_compared_too);
    tcase_add_test(reports, commits_of_later_terms_bind_no_earlier_leader);
    tcase_add_loop_test(
        reports, a_follower_whose_term_lags_its_commit_index_accuses_nobody, 0,
        30);
    tcase_add_loop_test(reports, completeness_is_judged_as_by_exhaustive_search,
                        0, 100);
    suite_add_tcase(suite, reports);
    return suite;
}
