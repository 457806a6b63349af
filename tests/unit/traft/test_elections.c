/* test_elections.c - promises, votes, and what a new leader collects.
 * Layer: tests. traft/README.md, "Elections". */
#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

START_TEST(single_node_elects_itself)
{
    struct script *s = script_new(1, _i);
    script_elect(s, 1, "");
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    ck_assert_int_eq(script_propose(s, 1, "x=1"), TR_OK);
    ck_assert_uint_eq(s->at[1].applied.count, 1);
    script_free(s);
}
END_TEST

START_TEST(candidate_with_a_quorum_leads)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "12");
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    script_expect_role(s, 2, TR_FOLLOWER, 1, 1);
    script_expect_role(s, 3, TR_FOLLOWER, 0, 3);
    script_free(s);
}
END_TEST

/* Whoever voted for the smaller ballot of a term may vote for the greater: two
 * candidates never share the votes. */
START_TEST(greater_ballot_wins_within_a_term)
{
    struct script *s = script_new(3, _i);
    s->now = 5000 * TR_MS;
    for (int i = 1; i <= 2; i++) {
        tr_node_tick(s->at[i].node, s->now);
        script_take(s, i);
    }
    script_pass(s, 1, 3); /* 3 votes for 1, */
    script_pass(s, 2, 3); /* and for 2 */
    script_pass(s, 3, 2);
    script_expect_role(s, 2, TR_LEADER, 1, 2);
    script_pass(s, 2, 1);
    script_expect_role(s, 1, TR_FOLLOWER, 1, 2);
    script_free(s);
}
END_TEST

/* Its vote for itself makes nobody a leader. */
START_TEST(candidate_takes_no_commands)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "");
    script_expect_role(s, 1, TR_CANDIDATE, 1, 1);
    ck_assert_int_eq(script_propose(s, 1, "x=1"), TR_NO_LEADER);
    script_free(s);
}
END_TEST

/* However long ago that was: the ballot may have won meanwhile. */
START_TEST(promise_outlives_the_lease)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    struct tr_messages late = s->sent;
    s->sent = (struct tr_messages){0};
    script_elect(s, 2, "23");
    script_crash(s, 2);
    s->now += 10000 * TR_MS;
    tr_messages_release(&s->sent);
    s->sent = late;
    script_pass(s, 1, 3);
    script_expect_role(s, 3, TR_FOLLOWER, 2, 2);
    script_expect_log(s, 3, "");
    script_free(s);
}
END_TEST

START_TEST(promise_survives_a_crash)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 2, "123");
    script_restart(s, 3);
    script_expect_role(s, 3, TR_FOLLOWER, 1, 2);
    script_restart(s, 2);
    script_expect_role(s, 2, TR_FOLLOWER, 1, 2);
    script_elect(s, 2, "123");
    script_expect_role(s, 2, TR_LEADER, 2, 2);
    script_free(s);
}
END_TEST

/* Having granted its vote, a voter may refuse the same request when it comes
 * again, because its log is newer by now. */
START_TEST(refusal_is_no_vote_whatever_was_promised)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "");
    struct tr_message m = {.type = TR_ELECT_REPLY,
                           .cluster_id = 5,
                           .from = 2,
                           .to = 1,
                           .ballot = {1, 1},
                           .voted_for = {1, 1}};
    tr_messages_add(&s->sent, m);
    script_pass(s, 2, 1);
    script_expect_role(s, 1, TR_CANDIDATE, 1, 1);
    script_free(s);
}
END_TEST

/* The leader may be answering reads on the strength of it. */
START_TEST(follower_of_a_living_leader_votes_for_nobody_else)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    /* 3 heard nothing for long, 2 did. */
    script_wait(s, 3000, "12");
    tr_node_tick(s->at[3].node, s->now);
    script_take(s, 3);
    script_pass(s, 3, 2);
    script_pass(s, 2, 3);
    script_expect_role(s, 2, TR_FOLLOWER, 1, 1);
    script_expect_role(s, 3, TR_CANDIDATE, 2, 3);
    script_free(s);
}
END_TEST

START_TEST(newer_log_gives_no_vote_and_changes_nothing)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_settle(s, "12");
    script_elect(s, 3, "23");
    script_expect_role(s, 3, TR_CANDIDATE, 2, 3);
    script_expect_role(s, 2, TR_FOLLOWER, 1, 1);
    script_free(s);
}
END_TEST

/* Slot 10 of 70 is committed by 1 and 2. 3 has the newest end, so it may lead,
 * and must hear of slot 10 though all that 2 has is one full prefix. */
START_TEST(voter_sends_slots_of_its_full_prefix)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    for (int i = 0; i < 70; i++) {
        script_propose(s, 1, "x+1");
        if (i == 10) {
            script_lose(s, 1, 3);
        }
        script_pass(s, 1, 3);
        script_pass(s, 1, 2);
    }
    script_expect_set(tr_node_status(s->at[3].node).accepted,
                      "0:fffffffffffffbff:3f");
    script_crash(s, 1);
    script_elect(s, 3, "23");
    script_expect_role(s, 3, TR_LEADER, 2, 3);
    ck_assert_int_eq(tr_node_record(s->at[3].node, 10)->command.kind,
                     TR_NUMBER);
    ck_assert_uint_eq(s->at[3].applied.count, 70);
    script_free(s);
}
END_TEST

START_TEST(leader_puts_noops_where_no_voter_has_anything)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x+1");
    script_lose(s, 1, 0);
    script_propose(s, 1, "y+1");
    script_settle(s, "12");
    script_expect_log(s, 2, "- y+1");
    script_crash(s, 1);
    script_elect(s, 2, "23");
    script_expect_log(s, 2, "noop y+1");
    script_expect_log(s, 3, "noop y+1");
    script_wait(s, 500, "23");
    ck_assert_uint_eq(s->at[3].applied.count, 2);
    script_free(s);
}
END_TEST

/* A node that was cut off asks first, so that its return deposes nobody. */
START_TEST(pre_vote_changes_no_promise)
{
    struct script *s = script_new(3, _i);
    s->at[3].config.pre_vote = true;
    script_restart(s, 3);
    script_elect(s, 1, "12");
    script_wait(s, 5000, "12");
    tr_node_tick(s->at[3].node, s->now);
    script_take(s, 3);
    script_expect_role(s, 3, TR_CANDIDATE, 0, 3);
    script_wait(s, 3000, "123");
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    script_expect_role(s, 3, TR_FOLLOWER, 1, 1);
    script_free(s);
}
END_TEST

/* Nobody answers a leader that is cut off: it must not believe in itself. */
START_TEST(leader_without_a_quorum_gives_up)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_wait(s, 4000, "123");
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    script_wait(s, 1100, "1");
    ck_assert_int_eq(tr_node_status(s->at[1].node).role, TR_CANDIDATE);
    script_free(s);
}
END_TEST

SUITE(traft_elections)
{
    Suite *suite = suite_create("traft_elections");
    TCase *tcase = tcase_create("elections");
    script_add(tcase, single_node_elects_itself);
    script_add(tcase, candidate_with_a_quorum_leads);
    script_add(tcase, greater_ballot_wins_within_a_term);
    script_add(tcase, candidate_takes_no_commands);
    script_add(tcase, promise_outlives_the_lease);
    script_add(tcase, promise_survives_a_crash);
    script_add(tcase, refusal_is_no_vote_whatever_was_promised);
    script_add(tcase, follower_of_a_living_leader_votes_for_nobody_else);
    script_add(tcase, newer_log_gives_no_vote_and_changes_nothing);
    script_add(tcase, voter_sends_slots_of_its_full_prefix);
    script_add(tcase, leader_puts_noops_where_no_voter_has_anything);
    script_add(tcase, pre_vote_changes_no_promise);
    script_add(tcase, leader_without_a_quorum_gives_up);
    suite_add_tcase(suite, tcase);
    return suite;
}
