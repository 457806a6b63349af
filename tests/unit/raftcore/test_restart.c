/* test_restart.c - a node that restarts knows its members, term and vote, or
 * its start is refused.
 * Layer: tests. raftcore.h, "Starting and restarting". */
#include <string.h>

#include "tests/support/rc_node.h"
#include "tests/support/suites.h"

static void change(struct rct_node *n, const char *words)
{
    ck_assert_int_eq(rct_change(n, words, RC_TRANSITION_AUTO, true), RC_OK);
    rct_run(n);
}

/* The snapshot has the only voter 1, and the log has this change. */
static struct rct_node *changed_after_snapshot(const char *words, bool rejects)
{
    struct rct_node *n = RCT_NODE_AT(1, 5, 1, "1", .pre_vote = false);
    n->keeps_changes = rejects;
    rct_lead(n);
    change(n, words);
    return n;
}

static void expect_refusal(struct rct_node *n)
{
    const char *wrong;
    n->config.applied = n->applied_index;
    ck_assert_ptr_null(rc_rawnode_new(&n->config, &wrong));
    ck_assert_ptr_nonnull(strstr(wrong, "rc_rawnode_resume()"));
}

static void expect_start(struct rct_node *n,
                         const struct rc_conf_state *members,
                         const char *config)
{
    const char *wrong;
    rc_rawnode_free(n->node);
    n->config.applied = n->applied_index;
    n->node = rc_rawnode_resume(&n->config, members, &wrong);
    ck_assert_msg(n->node, "%s", wrong);
    ck_assert_str_eq(rct_config(n), config);
}

START_TEST(a_change_after_the_snapshot_is_not_forgotten)
{
    struct rct_node *n = changed_after_snapshot("v2", false);
    expect_refusal(n);
    expect_start(n, &n->members, "voters=(1 2)");
    rct_node_free(n);
}
END_TEST

START_TEST(the_first_members_are_not_forgotten)
{
    struct rc_peer peers[] = {{.id = 1}, {.id = 2}, {.id = 3}};
    struct rct_node *n = RCT_NODE(1, "", .pre_vote = false);
    ck_assert_int_eq(rc_rawnode_bootstrap(n->node, peers, 3), RC_OK);
    rct_run(n);
    expect_refusal(n);
    expect_start(n, &n->members, "voters=(1 2 3)");
    rct_node_free(n);
}
END_TEST

START_TEST(a_rejected_change_stays_rejected)
{
    struct rct_node *n = changed_after_snapshot("v2", true);
    expect_start(n, &n->members, "voters=(1)");

    /* A snapshot records the rejection, although the log keeps the entry. */
    ck_assert_int_eq(rc_memory_storage_create_snapshot(n->ms, n->applied_index,
                                                       NULL, NULL, NULL),
                     RC_OK);
    expect_start(n, NULL, "voters=(1)");
    rct_node_free(n);
}
END_TEST

START_TEST(changes_that_leave_the_same_members_prevent_no_start)
{
    struct rct_node *n = changed_after_snapshot("l2", false);
    change(n, "u1");
    change(n, "r2");
    n->config.storage.snapshot = NULL;
    expect_start(n, NULL, "voters=(1)");
    rct_node_free(n);
}
END_TEST

static enum rc_error state_with_learner(void *ms, struct rc_hard_state *hs,
                                        struct rc_conf_state *cs)
{
    enum rc_error error =
        rc_memory_storage_interface(ms).initial_state(ms, hs, cs);
    rc_ids_append(&cs->learners, 2);
    return error;
}

START_TEST(a_storage_may_keep_the_members_up_to_date)
{
    struct rct_node *n = changed_after_snapshot("l2", false);
    n->keeps_changes = true;
    change(n, "v3");
    n->config.storage.initial_state = state_with_learner;
    expect_start(n, NULL, "voters=(1) learners=(2)");
    rct_node_free(n);
}
END_TEST

SUITE(raftcore_restart)
{
    Suite *suite = suite_create("raftcore_restart");
    TCase *tcase = tcase_create("restart");
    tcase_add_test(tcase, a_change_after_the_snapshot_is_not_forgotten);
    tcase_add_test(tcase, the_first_members_are_not_forgotten);
    tcase_add_test(tcase, a_rejected_change_stays_rejected);
    tcase_add_test(tcase, changes_that_leave_the_same_members_prevent_no_start);
    tcase_add_test(tcase, a_storage_may_keep_the_members_up_to_date);
    suite_add_tcase(suite, tcase);
    return suite;
}
