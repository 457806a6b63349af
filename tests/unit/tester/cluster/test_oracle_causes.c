/* test_oracle_causes.c - what a server can know when it commits or leads.
 * Layer: tests. The rules: tester/cluster/oracle/README.md. */
#include "tests/support/suites.h"

#include <stdio.h>
#include <string.h>

#include "tester/cluster/oracle/oracle.h"

enum { SERVERS = 3, CLERK = SERVERS + 4 };

static struct oracle *oracle;
static char broken[640]; /* the first rule broken, and the sentence; "" none */

static void rule_broken(void *context, const char *rule, const char *what)
{
    (void)context;
    if (broken[0] == '\0') {
        snprintf(broken, sizeof(broken), "%s: %s", rule, what);
    }
}

static void set_up_servers(int count)
{
    broken[0] = '\0';
    oracle = oracle_new(0, count, rule_broken, NULL);
    oracle_follow_causes(oracle);
    for (int i = 0; i < count; i++) {
        oracle_boot(oracle, i, (struct bytes){NULL, 0});
    }
}

static void set_up(void)
{
    set_up_servers(SERVERS);
}

static void tear_down(void)
{
    oracle_free(oracle);
}

/* ---- Events --------------------------------------------------------------*/

static struct labrpc_stamp send_from(int host)
{
    struct labrpc_stamp stamp = {.sender = host};
    oracle_sends(oracle, host, &stamp);
    return stamp;
}

static void message(int from, int to)
{
    struct labrpc_stamp stamp = send_from(from);
    oracle_receives(oracle, to, &stamp);
}

static void offer(int server, uint64_t value)
{
    struct bytes command = command_pack((struct command){value, COMMAND_BYTES});
    oracle_submits(oracle, server, command);
    bytes_free(&command);
}

/* It is applied at the next index. */
static void apply(int server, uint64_t value)
{
    struct bytes command = command_pack((struct command){value, COMMAND_BYTES});
    oracle_saw_command(oracle, server, oracle_applied(oracle, server) + 1,
                       command);
    bytes_free(&command);
}

static void report(int server, uint64_t term, enum lab_role role)
{
    struct lab_state_report said = {server, term, role, 0, 0};
    oracle_saw_report(oracle, &said);
}

static void expect_lawful(void)
{
    ck_assert_str_eq(broken, "");
}

static void expect(const char *beginning)
{
    ck_assert_msg(strncmp(broken, beginning, strlen(beginning)) == 0,
                  "\"%s\" is not \"%s\"", broken, beginning);
}

/* ---- Commits -------------------------------------------------------------*/

START_TEST(a_command_saved_by_a_majority_is_committed)
{
    offer(0, 7);
    oracle_saves(oracle, 0);
    message(0, 1);
    oracle_saves(oracle, 1);
    message(1, 0);
    apply(0, 7);
    message(0, 2); /* it knows what server 0 knew */
    apply(2, 7);
    expect_lawful();
}
END_TEST

/* Thesis §10.2.1: the leader sends before it has saved, and need not be one of
 * the majority. */
START_TEST(a_leader_may_save_last)
{
    offer(0, 7);
    message(0, 1);
    message(0, 2);
    oracle_saves(oracle, 1);
    oracle_saves(oracle, 2);
    message(1, 0);
    message(2, 0);
    apply(0, 7);
    expect_lawful();
}
END_TEST

START_TEST(a_reply_before_the_save_is_no_commit)
{
    offer(0, 7);
    oracle_saves(oracle, 0);
    message(0, 1);
    struct labrpc_stamp reply = send_from(1);
    oracle_saves(oracle, 1);
    oracle_receives(oracle, 0, &reply);
    apply(0, 7);
    expect("no commit without a majority: server 0 applied c1 at index 1 too "
           "early\nas far as it could know, only server 0 "
           "had saved it; a majority of 3 servers is 2\nc1 was submitted at "
           "0.000 s to server 0\nserver 1 had answered since c1 was "
           "submitted, but without saving");
}
END_TEST

START_TEST(a_save_before_the_command_does_not_count)
{
    message(0, 1);
    oracle_saves(oracle, 1);
    offer(0, 7);
    oracle_saves(oracle, 0);
    message(1, 0);
    apply(0, 7);
    expect("no commit without a majority");
}
END_TEST

/* What a server knew outlives it, and a clerk may tell the next one. */
START_TEST(knowledge_outlives_crashes_and_travels_by_clerks)
{
    offer(0, 7);
    oracle_saves(oracle, 0);
    message(0, CLERK);
    message(CLERK, 1);
    oracle_saves(oracle, 1);
    message(1, 0);
    oracle_boot(oracle, 0, (struct bytes){NULL, 0});
    apply(0, 7);
    expect_lawful();
}
END_TEST

/* _i: the clerk that carries the answer. Clocks are added as clerks appear. */
START_TEST(a_clerk_keeps_its_knowledge_when_more_clerks_come)
{
    offer(0, 7);
    oracle_saves(oracle, 0);
    message(0, 1);
    oracle_saves(oracle, 1);
    for (int clerk = SERVERS; clerk < 8 * SERVERS; clerk++) {
        message(clerk == _i ? 1 : 2, clerk);
    }

    message(_i, 0);
    apply(0, 7);
    expect_lawful();
}
END_TEST

/* A command that is offered to all servers in turn is known to each. */
START_TEST(each_offer_counts_and_late_copies_harm_nobody)
{
    struct labrpc_stamp old = send_from(0);
    offer(1, 7);
    offer(0, 7);
    offer(0, 7);
    oracle_saves(oracle, 0);
    oracle_saves(oracle, 1);
    message(1, 0);
    oracle_receives(oracle, 0, &old);
    oracle_receives(oracle, 0, &old);
    apply(0, 7);
    expect_lawful();
}
END_TEST

START_TEST(nothing_is_said_of_unknown_commands_or_of_a_raft_that_never_saves)
{
    offer(0, 7);
    message(0, 1);
    message(1, 0);
    apply(0, 7);
    oracle_saves(oracle, 0);
    apply(0, 8);
    expect_lawful();
}
END_TEST

static const struct {
    enum saving saving;
    bool leader_saves, follower_answers;
    const char *expected;
} stages[] = {
    {SAVING_OPTIONAL, true, true, "late save"},
    {SAVING_OPTIONAL, true, false, "no commit without a majority"},
    {SAVING_OPTIONAL, false, false, "no commit without a majority"},
    {SAVING_IF_ANY, true, true, "no commit without a majority"},
    {SAVING_REQUIRED, true, true, "no commit without a majority"},
    {SAVING_REQUIRED, false, true, "state is saved"},
};

START_TEST(a_missing_save_is_told_from_a_missing_answer)
{
    oracle_warn_by(oracle, rule_broken);
    oracle_expect_saving(oracle, stages[_i].saving);
    offer(0, 7);
    if (stages[_i].leader_saves) {
        oracle_saves(oracle, 0);
    }
    message(0, 1);
    if (stages[_i].follower_answers) {
        message(1, 0);
    }
    apply(0, 7);
    expect(stages[_i].expected);
}
END_TEST

static char revealed[64];

static void reveal(void *context, const char *rule, const char *sentence)
{
    (void)context;
    (void)sentence;
    snprintf(revealed, sizeof(revealed), "%s", rule);
}

START_TEST(reports_that_are_set_aside_decide_nothing)
{
    oracle_set_reports_aside(oracle, reveal);
    report(0, 9, LAB_LEADER);
    report(1, 9, LAB_LEADER);
    ck_assert_str_ne(revealed, "");
    struct oracle_call call = oracle_call_begins(oracle, 0);
    oracle_saw_state(oracle, &call, (struct raft_state){false, 1});
    expect_lawful();
    call = oracle_call_begins(oracle, 0);
    oracle_saw_state(oracle, &call, (struct raft_state){true, 2});
    expect("no leader without a majority");
}
END_TEST

START_TEST(a_single_server_commits_what_it_has_saved)
{
    tear_down();
    set_up_servers(1);
    oracle_saves(oracle, 0);
    offer(0, 7);
    oracle_saves(oracle, 0);
    apply(0, 7);
    expect_lawful();
    offer(0, 8);
    apply(0, 8);
    expect("no commit without a majority: server 0 applied c2 at index 2 too "
           "early\nas far as it could know, no server had "
           "saved it; a majority of 1 servers is 1\nc2 was submitted at 0.000 "
           "s to server 0");
}
END_TEST

/* Long after most commands are forgotten, because all servers know them. */
START_TEST(many_commands_are_followed)
{
    for (uint64_t value = 1; value <= 2000; value++) {
        offer(0, value);
        oracle_saves(oracle, 0);
        message(0, 1);
        oracle_saves(oracle, 1);
        message(1, 0);
        apply(0, value);
        if (value % 300 == 0) {
            message(0, 2);
        }
    }
    expect_lawful();
    offer(0, 3000);
    oracle_saves(oracle, 0);
    apply(0, 3000);
    expect("no commit without a majority");
}
END_TEST

/* ---- Leaders -------------------------------------------------------------*/

static void vote(int voter, int candidate)
{
    message(candidate, voter);
    oracle_saves(oracle, voter);
    message(voter, candidate);
}

START_TEST(a_majority_of_saved_votes_makes_a_leader)
{
    report(0, 0, LAB_FOLLOWER);
    oracle_saves(oracle, 0);
    report(0, 1, LAB_CANDIDATE);
    vote(2, 0);
    report(0, 1, LAB_LEADER);
    expect_lawful();
}
END_TEST

START_TEST(a_vote_of_an_older_term_makes_no_leader)
{
    report(0, 1, LAB_CANDIDATE);
    oracle_saves(oracle, 0);
    vote(2, 0);
    struct oracle_call call = oracle_call_begins(oracle, 0);
    oracle_saw_state(oracle, &call, (struct raft_state){.term = 1});
    oracle_saves(oracle, 0);
    report(0, 2, LAB_CANDIDATE);
    report(0, 2, LAB_LEADER);
    expect("no leader without a majority: server 0 became leader in term 2 "
           "with too few votes\nas far as it could know, only server 0 can "
           "have saved a vote for it since "
           "it was in term 1; a majority of 3 servers is 2");
}
END_TEST

/* The votes for a candidate are those of its next life, too. The new one may
 * report before it has read its term. */
START_TEST(a_candidate_keeps_its_votes_over_a_crash)
{
    report(0, 0, LAB_FOLLOWER);
    oracle_saves(oracle, 0);
    vote(1, 0);
    oracle_boot(oracle, 0, (struct bytes){NULL, 0});
    report(0, 0, LAB_FOLLOWER);
    report(0, 1, LAB_CANDIDATE);
    message(1, 0); /* the same vote again: nothing new is saved */
    report(0, 1, LAB_LEADER);
    expect_lawful();
}
END_TEST

/* An answer counts from the beginning of its call, and only that of the latest
 * call. */
START_TEST(answers_that_overtake_each_other_harm_nobody)
{
    struct oracle_call slow = oracle_call_begins(oracle, 0);
    oracle_saves(oracle, 0);
    vote(1, 0);
    struct oracle_call next = oracle_call_begins(oracle, 0);
    oracle_saw_state(oracle, &slow, (struct raft_state){.term = 0});
    report(0, 1, LAB_LEADER);
    oracle_saw_state(oracle, &next,
                     (struct raft_state){.is_leader = true, .term = 1});
    expect_lawful();
}
END_TEST

SUITE(tester_oracle_causes)
{
    Suite *suite = suite_create("tester_oracle_causes");
    TCase *commits = tcase_create("commits");
    tcase_add_checked_fixture(commits, set_up, tear_down);
    tcase_add_test(commits, a_command_saved_by_a_majority_is_committed);
    tcase_add_test(commits, a_leader_may_save_last);
    tcase_add_test(commits, a_reply_before_the_save_is_no_commit);
    tcase_add_test(commits, a_save_before_the_command_does_not_count);
    tcase_add_test(commits, knowledge_outlives_crashes_and_travels_by_clerks);
    tcase_add_loop_test(commits,
                        a_clerk_keeps_its_knowledge_when_more_clerks_come,
                        SERVERS, 3 * SERVERS);
    tcase_add_test(commits, each_offer_counts_and_late_copies_harm_nobody);
    tcase_add_test(
        commits,
        nothing_is_said_of_unknown_commands_or_of_a_raft_that_never_saves);
    tcase_add_test(commits, a_single_server_commits_what_it_has_saved);
    tcase_add_test(commits, many_commands_are_followed);
    tcase_add_loop_test(commits, a_missing_save_is_told_from_a_missing_answer,
                        0, sizeof(stages) / sizeof(stages[0]));
    suite_add_tcase(suite, commits);
    TCase *leaders = tcase_create("leaders");
    tcase_add_checked_fixture(leaders, set_up, tear_down);
    tcase_add_test(leaders, a_majority_of_saved_votes_makes_a_leader);
    tcase_add_test(leaders, a_vote_of_an_older_term_makes_no_leader);
    tcase_add_test(leaders, a_candidate_keeps_its_votes_over_a_crash);
    tcase_add_test(leaders, answers_that_overtake_each_other_harm_nobody);
    tcase_add_test(leaders, reports_that_are_set_aside_decide_nothing);
    suite_add_tcase(suite, leaders);
    return suite;
}
