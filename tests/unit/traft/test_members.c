/* test_members.c - changes of the configuration.
 * Layer: tests. traft/README.md, "Configurations". */
#include <string.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

/* Propose majorities of these nodes ("123"), all other nodes learners. */
static enum tr_error change(struct script *s, int node, const char *voters,
                            char reason[TR_REASON_SIZE])
{
    struct tr_cluster next = tr_cluster_copy(&s->cluster);
    uint64_t mask = 0;
    for (; *voters; voters++) {
        mask |= tr_cluster_bit(&next, *voters - '0');
    }
    tr_cluster_set_majorities(&next, mask);
    enum tr_error error =
        tr_node_reconfigure(s->at[node].node, s->now, &next, 0, reason);
    tr_cluster_release(&next);
    script_take(s, node);
    return error;
}

static int64_t config_of(const struct script *s, int node)
{
    return tr_node_status(s->at[node].node).config_slot;
}

START_TEST(quorums_must_meet_those_before)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(5, _i);
    script_elect(s, 1, "12345");
    ck_assert_int_eq(change(s, 1, "1", reason), TR_BAD_CONFIG);
    ck_assert_uint_gt(strlen(reason), 0);
    ck_assert_int_eq(config_of(s, 1), -1);
    ck_assert_int_eq(change(s, 1, "1234", reason), TR_OK);
    script_settle(s, "12345");
    script_wait(s, 300, "12345");
    ck_assert_int_eq(config_of(s, 5), 0);
    script_free(s);
}
END_TEST

/* Two changes at a time: their quorums may miss each other. */
START_TEST(change_waits_for_the_one_before)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(5, _i);
    script_elect(s, 1, "12345");
    ck_assert_int_eq(change(s, 1, "1234", reason), TR_OK);
    ck_assert_int_eq(change(s, 1, "123", reason), TR_NOT_READY);
    script_settle(s, "12345");
    ck_assert_int_eq(change(s, 1, "123", reason), TR_OK);
    script_free(s);
}
END_TEST

/* A leader that has just been elected may not know of a rival's change. */
START_TEST(change_waits_until_the_leader_is_established)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_campaign(s, 1);
    script_pass(s, 1, 2);
    script_pass(s, 2, 1);
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    ck_assert_int_eq(change(s, 1, "12", reason), TR_NOT_READY);
    script_settle(s, "12");
    ck_assert_int_eq(change(s, 1, "12", reason), TR_OK);
    script_free(s);
}
END_TEST

/* Who holds a configuration holds all before it; so a quorum of the new one has
 * what a quorum of the old one had. */
START_TEST(configuration_is_taken_with_all_before_it)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x+1");
    struct tr_messages first = s->sent;
    s->sent = (struct tr_messages){0};
    ck_assert_int_eq(change(s, 1, "12", reason), TR_OK);
    script_propose(s, 1, "y+1");
    script_settle(s, "123");
    script_expect_log(s, 2, "");
    tr_messages_release(&s->sent);
    s->sent = first;
    script_settle(s, "123");
    script_expect_log(s, 2, "x+1 config y+1");
    script_expect_log(s, 3, "x+1 config y+1");
    script_free(s);
}
END_TEST

START_TEST(follower_refuses_a_configuration_too_early)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 2, "123");
    struct tr_command command = {.kind = TR_CONFIG, .cluster = s->cluster};
    struct tr_record *config =
        tr_record_new((struct tr_ballot){1, 2}, 1, 0, &command);
    struct tr_record *later = script_record(1, 2, 2, "y+1");
    struct tr_message m = {.type = TR_FORWARD,
                           .cluster_id = 5,
                           .from = 2,
                           .to = 1,
                           .ballot = {1, 2},
                           .config_end = 2};
    tr_records_add(&m.records, config);
    tr_records_add(&m.records, later);
    tr_record_drop(config);
    tr_record_drop(later);
    script_lose(s, 0, 0);
    tr_messages_add(&s->sent, m);
    script_pass(s, 2, 1);
    script_expect_log(s, 1, "");
    ck_assert_int_eq(s->sent.at[0].need, TR_NEED_PREFIX);
    script_free(s);
}
END_TEST

START_TEST(leader_that_is_left_out_leads_until_that_is_committed)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ck_assert_int_eq(change(s, 1, "23", reason), TR_OK);
    script_pass(s, 1, 2);
    script_pass(s, 2, 1);
    script_expect_role(s, 1, TR_LEADER, 1, 1); /* its own does not count */
    script_pass(s, 1, 3);
    script_pass(s, 3, 1);
    script_expect_role(s, 1, TR_FOLLOWER, 1, 1);
    script_wait(s, 5000, "123");
    ck_assert_int_ne(tr_node_status(s->at[1].node).role, TR_LEADER);
    ck_assert(tr_node_status(s->at[2].node).role == TR_LEADER ||
              tr_node_status(s->at[3].node).role == TR_LEADER);
    script_free(s);
}
END_TEST

/* Its last message says that it has gone. */
START_TEST(nobody_waits_for_a_leader_that_was_left_out)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ck_assert_int_eq(change(s, 1, "23", reason), TR_OK);
    int64_t begun = s->now;
    script_wait(s, 250, "123"); /* a lease is a second */
    ck_assert_int_lt(s->now, begun + 500 * TR_MS);
    ck_assert(tr_node_status(s->at[2].node).role == TR_LEADER ||
              tr_node_status(s->at[3].node).role == TR_LEADER);
    script_free(s);
}
END_TEST

/* It alone has the newest log, so it votes for nobody; it must be able to win
 * and to hand the configuration on. */
START_TEST(node_left_out_by_an_uncommitted_change_may_campaign)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    ck_assert_int_eq(change(s, 1, "23", reason), TR_OK);
    script_lose(s, 1, 0);
    script_restart(s, 1);
    script_elect(s, 1, "123");
    script_wait(s, 5000, "123");
    ck_assert_int_eq(config_of(s, 2), 0);
    ck_assert_int_eq(config_of(s, 3), 0);
    script_free(s);
}
END_TEST

/* No record passes a configuration, so no voter should bring one that the
 * candidate lacks; a quorum of the old one would not be enough then. */
START_TEST(votes_must_be_a_quorum_of_the_configuration_they_bring)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "");
    struct tr_command all = {.kind = TR_CONFIG,
                             .cluster = tr_cluster_copy(&s->cluster)};
    all.cluster.quorums[0] = 7;
    all.cluster.quorum_count = 1;
    struct tr_record *config =
        tr_record_new((struct tr_ballot){0, 2}, 0, 0, &all);
    for (int from = 2; from <= 3; from++) {
        script_expect_role(s, 1, TR_CANDIDATE, 1, 1);
        struct tr_message vote = {.type = TR_ELECT_REPLY,
                                  .cluster_id = 5,
                                  .from = from,
                                  .to = 1,
                                  .ballot = {1, 1},
                                  .voted_for = {1, 1},
                                  .ok = true};
        tr_records_add(&vote.records, config);
        tr_messages_add(&s->sent, vote);
        script_pass(s, from, 1);
        ck_assert_int_eq(config_of(s, 1), 0);
    }
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    tr_record_drop(config);
    tr_command_release(&all);
    script_free(s);
}
END_TEST

/* Who hears that the change is committed elects another at once, so the lease
 * must end with the commit, whatever else the deciding answer asks for. */
START_TEST(leader_that_is_left_out_goes_though_a_snapshot_is_wanted)
{
    char reason[TR_REASON_SIZE];
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_lose(s, 1, 3);
    script_pass(s, 1, 2);
    script_propose(s, 1, "x=2"); /* 3 covers x=1 by this one only */
    script_lose(s, 1, 2);
    script_pass(s, 1, 3);
    script_pass(s, 2, 1);
    ck_assert_int_eq(change(s, 1, "23", reason), TR_OK);
    script_pass(s, 3, 1);
    script_pass(s, 1, 3);
    script_lose(s, 3, 1); /* that it has the configuration */
    tr_node_compact(s->at[1].node, bytes_of(NULL, 0), 0);
    tr_node_read(s->at[1].node, s->now, TR_READ_INDEX, 0); /* a heartbeat */
    script_take(s, 1);
    script_pass(s, 1, 3);
    struct tr_message late = tr_message_copy(&s->sent.at[s->sent.count - 1]);
    ck_assert(late.ok && late.need == TR_NEED_SNAPSHOT);
    script_wait(s, 600, "12");
    script_expect_role(s, 1, TR_LEADER, 1, 1);
    tr_messages_add(&s->sent, late);
    script_pass(s, 3, 1);
    ck_assert(tb_has(tr_node_status(s->at[1].node).committed, 2));
    script_expect_role(s, 1, TR_FOLLOWER, 1, 1);
    script_free(s);
}
END_TEST

SUITE(traft_members)
{
    Suite *suite = suite_create("traft_members");
    TCase *tcase = tcase_create("members");
    script_add(tcase, quorums_must_meet_those_before);
    script_add(tcase, change_waits_for_the_one_before);
    script_add(tcase, change_waits_until_the_leader_is_established);
    script_add(tcase, configuration_is_taken_with_all_before_it);
    script_add(tcase, follower_refuses_a_configuration_too_early);
    script_add(tcase, leader_that_is_left_out_leads_until_that_is_committed);
    script_add(tcase, nobody_waits_for_a_leader_that_was_left_out);
    script_add(tcase, node_left_out_by_an_uncommitted_change_may_campaign);
    script_add(tcase, votes_must_be_a_quorum_of_the_configuration_they_bring);
    script_add(tcase, leader_that_is_left_out_goes_though_a_snapshot_is_wanted);
    suite_add_tcase(suite, tcase);
    return suite;
}
