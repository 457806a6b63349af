/* test_lease_reads.c - a lease-based read is never stale while all nodes tick
 * at one rate.
 * Layer: tests. raftcore/SPEC.md §5.16. An election takes 10 ticks. */
#include <string.h>

#include "tests/support/rc_node.h"
#include "tests/support/suites.h"

#define LEASES                                                                 \
    .check_quorum = true, .read_only_option = RC_READ_ONLY_LEASE_BASED

static struct rct_group *g;

static void elect_one_of_three(void)
{
    g = RCT_GROUP("1 2 3", LEASES);
    rct_elect(g, 1);
}

static void free_group(void)
{
    rct_group_free(g);
}

/* Does node 1 serve a read without asking anybody? */
static bool has_lease(void)
{
    const struct rc_read_states *served = &g->at[1]->node->core->read_states;
    size_t before = served->count;
    rc_rawnode_read_index(g->at[1]->node, rc_bytes_of_text("r"));
    return served->count > before;
}

static void tick_all(int ticks)
{
    for (int i = 0; i < ticks; i++) {
        for (uint64_t id = 1; id <= 3; id++) {
            rct_tick(g->at[id], 1);
        }
        rct_settle(g);
    }
}

/* ---- The leader ----------------------------------------------------------*/

/* A first snapshot of term 1 looks like a commit of the first leader's term. */
START_TEST(votes_alone_give_no_lease)
{
    struct rct_node *n = RCT_NODE_AT(1, 1, 1, "1 2 3", LEASES);
    rc_memory_storage_set_hard_state(n->ms, (struct rc_hard_state){0, 0, 0});
    rct_restart(n);
    rct_lead(n);

    ck_assert_int_eq(rct_read(n, "r"), RC_OK);
    rct_run(n);
    ck_assert_str_eq(rct_reads(n), "");
    rct_node_free(n);
}
END_TEST

START_TEST(heartbeats_keep_the_lease_and_a_partition_ends_it)
{
    for (int i = 0; i < 31; i++) {
        tick_all(1);
        ck_assert(has_lease());
    }
    rct_isolate(g, 1);
    tick_all(8);
    ck_assert(has_lease());
    tick_all(1);
    ck_assert_int_eq(g->at[1]->node->core->state, RC_LEADER);
    ck_assert(!has_lease());
}
END_TEST

START_TEST(without_a_lease_a_quorum_confirms_the_read_and_renews_it)
{
    for (int i = 0; i < 9; i++) {
        rc_rawnode_tick_quiesced(g->at[1]->node);
    }
    ck_assert(!has_lease());
    rct_settle(g);
    ck_assert_str_eq(rct_reads(g->at[1]), "1:r ");
    ck_assert(has_lease());
}
END_TEST

START_TEST(late_response_counts_from_when_the_heartbeat_was_sent)
{
    rct_isolate(g, 1);
    rct_tick(g->at[1], 1);
    rct_run(g->at[1]);
    struct rc_payload *context =
        rc_payload_share(g->at[1]->outbox.at[0].context);
    tick_all(8);
    RCT_STEP(g->at[1], .type = RC_MSG_HEARTBEAT_RESP, .from = 2, .term = 1,
             .context = context);
    rc_payload_drop(context);
    ck_assert(has_lease());
    tick_all(1);
    ck_assert(!has_lease());
}
END_TEST

/* The message that starts the election may still be on its way. */
START_TEST(transfer_ends_the_lease_even_if_it_is_given_up)
{
    g->lost_types[RC_MSG_TIMEOUT_NOW] = true;
    rc_rawnode_transfer_leader(g->at[1]->node, 2);
    ck_assert(!has_lease());
    tick_all(15);
    ck_assert_uint_eq(g->at[1]->node->core->lead_transferee, RC_NO_NODE);
    ck_assert(!has_lease());
}
END_TEST

START_TEST(leader_that_is_being_removed_has_no_lease)
{
    rct_change(g->at[1], "r1", RC_TRANSITION_AUTO, false);
    ck_assert(!has_lease());
    tick_all(1);
    ck_assert_str_eq(rct_config(g->at[1]), "voters=(2 3)");
    ck_assert(!has_lease());
}
END_TEST

/* ---- Followers -----------------------------------------------------------*/

static bool grants_vote(struct rct_node *n)
{
    RCT_STEP(n, .type = RC_MSG_VOTE, .from = 3, .term = 5, .log_term = 1,
             .index = 1);
    return strstr(rct_sends(n), "MsgVoteResp") != NULL;
}

START_TEST(promise_survives_a_restart_and_a_higher_term)
{
    struct rct_node *n = g->at[2];
    if (_i == 0) {
        rct_restart(n);
    } else {
        RCT_STEP(n, .type = RC_MSG_APP_RESP, .from = 3, .term = 5);
    }
    rc_rawnode_set_randomized_timeout(n->node, 19);
    rct_tick(n, 9);
    ck_assert(!grants_vote(n));
    rc_rawnode_campaign(n->node);
    ck_assert_int_eq(n->node->core->state, RC_FOLLOWER);
    rct_tick(n, 1);
    ck_assert(grants_vote(n));
}
END_TEST

START_TEST(transfer_overrides_promises)
{
    rc_rawnode_transfer_leader(g->at[1]->node, 2);
    rct_settle(g);
    ck_assert_int_eq(g->at[2]->node->core->state, RC_LEADER);
}
END_TEST

START_TEST(sole_voter_campaigns_at_once_after_a_restart)
{
    struct rct_node *n = RCT_NODE(1, "1", LEASES);
    rct_lead(n);
    rct_restart(n);
    rc_rawnode_campaign(n->node);
    rct_run(n);
    ck_assert_int_eq(n->node->core->state, RC_LEADER);
    rct_node_free(n);
}
END_TEST

SUITE(raftcore_lease_reads)
{
    Suite *suite = suite_create("raftcore_lease_reads");
    TCase *tc = tcase_create("leases");
    tcase_add_checked_fixture(tc, elect_one_of_three, free_group);
    tcase_add_test(tc, heartbeats_keep_the_lease_and_a_partition_ends_it);
    tcase_add_test(tc,
                   without_a_lease_a_quorum_confirms_the_read_and_renews_it);
    tcase_add_test(tc, late_response_counts_from_when_the_heartbeat_was_sent);
    tcase_add_test(tc, transfer_ends_the_lease_even_if_it_is_given_up);
    tcase_add_test(tc, leader_that_is_being_removed_has_no_lease);
    tcase_add_loop_test(tc, promise_survives_a_restart_and_a_higher_term, 0, 2);
    tcase_add_test(tc, transfer_overrides_promises);
    tcase_add_test(tc, sole_voter_campaigns_at_once_after_a_restart);
    tcase_add_test(tc, votes_alone_give_no_lease);
    suite_add_tcase(suite, tc);
    return suite;
}
