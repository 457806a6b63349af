/* test_duties.c - events may reach a node while its application is still at
 * the duties of a Ready.
 * Layer: tests. */
#include "tests/support/rc_node.h"
#include "tests/support/suites.h"

/* A follower has saved this committed entry at index 6, and must now apply it.
 */
static struct rct_node *about_to_apply(enum rc_entry_type type,
                                       struct rc_payload *data)
{
    struct rct_node *n = RCT_NODE_AT(1, 5, 1, "1 2 3", .pre_vote = false);
    RCT_STEP(n, .type = RC_MSG_APP, .from = 2, .term = 1, .index = 5,
             .log_term = 1, .commit = 5,
             .entries = RCT_ENTRIES({1, 6, data, type}));
    rct_run(n);
    RCT_STEP(n, .type = RC_MSG_HEARTBEAT, .from = 2, .term = 1, .commit = 6);

    ck_assert_int_eq(rc_rawnode_ready(n->node, &n->ready), RC_OK);
    ck_assert_uint_eq(n->ready.committed_entries.count, 1);
    rc_memory_storage_set_hard_state(n->ms, n->ready.hard_state);
    rc_payload_drop(data);
    return n;
}

START_TEST(an_applied_entry_may_be_compacted_before_advance)
{
    struct rct_node *n = about_to_apply(RC_ENTRY_NORMAL, NULL);
    n->applied_index = 6;
    rct_compact(n);

    ck_assert_int_eq(rc_rawnode_campaign(n->node), RC_OK);
    ck_assert_int_eq(n->node->core->state, RC_CANDIDATE);
    rct_node_free(n);
}
END_TEST

/* The application saves the result with its state as of index 6. */
START_TEST(a_change_that_snapshots_overtake_returns_its_own_members)
{
    struct rc_change add = {RC_ADD_NODE, 4};
    struct rc_conf_change cc = {.changes = &add, .count = 1};
    struct rct_node *n = about_to_apply(
        RC_ENTRY_CONF_CHANGE, rc_conf_change_encode(&cc, RC_ENTRY_CONF_CHANGE));
    for (uint64_t index = 20; index <= 21; index++) {
        struct rc_snapshot *snapshot = rct_snapshot(index, 1, "1 2 5");
        RCT_STEP(n, .type = RC_MSG_SNAP, .from = 2, .term = 1,
                 .extra = RC_EXTRA(.snapshot = snapshot));
        rc_snapshot_drop(snapshot);
    }

    struct rc_conf_state is = rc_rawnode_apply_conf_change(n->node, &cc);
    struct rc_conf_state right = rct_conf_state("1 2 3 4");
    ck_assert(rc_conf_state_equivalent(&is, &right));
    ck_assert_str_eq(rct_config(n), "voters=(1 2 5)");
    rc_conf_state_release(&is);
    rc_conf_state_release(&right);
    rct_node_free(n);
}
END_TEST

SUITE(raftcore_duties)
{
    Suite *suite = suite_create("raftcore_duties");
    TCase *tcase = tcase_create("duties");
    tcase_add_test(tcase, an_applied_entry_may_be_compacted_before_advance);
    tcase_add_test(tcase,
                   a_change_that_snapshots_overtake_returns_its_own_members);
    suite_add_tcase(suite, tcase);
    return suite;
}
