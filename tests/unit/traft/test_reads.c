/* test_reads.c - reads that are no records.
 * Layer: tests. traft/README.md, "Reads". */
#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

static void ask(struct script *s, int node, enum tr_read how, uint64_t token)
{
    ck_assert_int_eq(tr_node_read(s->at[node].node, s->now, how, token), TR_OK);
    script_take(s, node);
}

static void expect_last(const struct script *s, int node, size_t count,
                        enum tr_outcome outcome)
{
    const struct tr_answers *all = &s->at[node].answers;
    ck_assert_uint_eq(all->count, count);
    ck_assert(count == 0 || all->at[count - 1].outcome == outcome);
}

START_TEST(read_waits_for_a_quorum)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ask(s, 1, TR_READ_INDEX, 1);
    expect_last(s, 1, 0, TR_DONE);
    script_pass(s, 1, 2);
    script_pass(s, 2, 1);
    expect_last(s, 1, 1, TR_DONE);
    script_free(s);
}
END_TEST

/* They tell of a time before the read, and another may lead since. */
START_TEST(earlier_answers_confirm_no_read)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_pass(s, 1, 2);
    ask(s, 1, TR_READ_INDEX, 7);
    script_lose(s, 1, 0);
    script_pass(s, 2, 1);
    expect_last(s, 1, 1, TR_DONE); /* the command's */
    script_wait(s, 300, "12");
    expect_last(s, 1, 2, TR_DONE);
    script_free(s);
}
END_TEST

START_TEST(read_of_a_deposed_leader_is_not_answered)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ask(s, 1, TR_READ_INDEX, 1);
    script_lose(s, 1, 0);
    script_elect(s, 2, "23");
    script_wait(s, 10, "123");
    expect_last(s, 1, 1, TR_UNKNOWN);
    ck_assert_int_eq(tr_node_read(s->at[3].node, s->now, TR_READ_INDEX, 1),
                     TR_NOT_LEADER);
    script_free(s);
}
END_TEST

START_TEST(lease_answers_at_once_while_it_lasts)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ask(s, 1, TR_READ_LEASE, 1);
    expect_last(s, 1, 1, TR_DONE);
    s->now += 999 * TR_MS;
    ask(s, 1, TR_READ_LEASE, 2);
    expect_last(s, 1, 2, TR_DONE);
    s->now += TR_MS;
    ask(s, 1, TR_READ_LEASE, 3);
    expect_last(s, 1, 2, TR_DONE);
    script_free(s);
}
END_TEST

/* A follower's clock may run faster by drift_permille: its belief in this
 * leader ends earlier then. */
START_TEST(lease_allows_for_the_drift_of_clocks)
{
    struct script *s = script_new(3, _i);
    s->at[1].config.drift_permille = 100;
    script_restart(s, 1);
    script_elect(s, 1, "123");
    s->now += 899 * TR_MS;
    ask(s, 1, TR_READ_LEASE, 1);
    expect_last(s, 1, 1, TR_DONE);
    s->now += TR_MS;
    ask(s, 1, TR_READ_LEASE, 2);
    expect_last(s, 1, 1, TR_DONE);
    script_free(s);
}
END_TEST

/* What its predecessor answered may not be applied here yet. */
START_TEST(new_leader_reads_when_all_that_it_found_is_applied)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_settle(s, "12");
    script_campaign(s, 2);
    script_pass(s, 2, 3);
    script_pass(s, 3, 2);
    script_expect_role(s, 2, TR_LEADER, 2, 2);
    ask(s, 2, TR_READ_LEASE, 1);
    expect_last(s, 2, 0, TR_DONE);
    script_settle(s, "23");
    expect_last(s, 2, 1, TR_DONE);
    script_free(s);
}
END_TEST

/* It may have forgotten whom it followed, and its vote would break the lease.
 */
START_TEST(restarted_node_votes_for_nobody_within_a_lease)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_restart(s, 2);
    s->now += 900 * TR_MS;
    struct tr_message m = {.type = TR_ELECT,
                           .cluster_id = 5,
                           .from = 3,
                           .to = 2,
                           .ballot = {9, 3},
                           .committer = {1, 1}};
    tr_messages_add(&s->sent, m);
    script_pass(s, 3, 2);
    script_expect_role(s, 2, TR_FOLLOWER, 1, 1);
    s->now += 100 * TR_MS;
    tr_messages_add(&s->sent, m);
    script_pass(s, 3, 2);
    script_expect_role(s, 2, TR_FOLLOWER, 9, 3);
    script_free(s);
}
END_TEST

SUITE(traft_reads)
{
    Suite *suite = suite_create("traft_reads");
    TCase *tcase = tcase_create("reads");
    script_add(tcase, read_waits_for_a_quorum);
    script_add(tcase, earlier_answers_confirm_no_read);
    script_add(tcase, read_of_a_deposed_leader_is_not_answered);
    script_add(tcase, lease_answers_at_once_while_it_lasts);
    script_add(tcase, lease_allows_for_the_drift_of_clocks);
    script_add(tcase, new_leader_reads_when_all_that_it_found_is_applied);
    script_add(tcase, restarted_node_votes_for_nobody_within_a_lease);
    suite_add_tcase(suite, tcase);
    return suite;
}
