/* test_snapshots.c - logs without their beginning.
 * Layer: tests. traft/README.md, "Snapshots". */
#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

static void compact(struct script *s, int node, int64_t keep)
{
    struct bytes state = bytes_copy(bytes_of_text("state"));
    tr_node_compact(s->at[node].node, state, keep);
    script_take(s, node);
}

static void propose_many(struct script *s, int node, int count,
                         const char *among)
{
    for (int i = 0; i < count; i++) {
        ck_assert_int_eq(script_propose(s, node, "x+1"), TR_OK);
        script_settle(s, among);
    }
}

static void expect_applied(const struct script *s, int node, const char *text)
{
    script_expect_set(tr_node_status(s->at[node].node).applied, text);
}

START_TEST(member_far_behind_gets_a_snapshot)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    propose_many(s, 1, 200, "12");
    compact(s, 1, 0);
    ck_assert_int_eq(tr_node_status(s->at[1].node).log_offset, 200);
    propose_many(s, 1, 10, "12");
    script_wait(s, 1000, "123");
    expect_applied(s, 3, "192:3ffff");
    ck_assert_uint_eq(s->at[3].applied.count, 10); /* behind the snapshot */
    script_restart(s, 3);
    script_wait(s, 1000, "123");
    expect_applied(s, 3, "192:3ffff");
    script_free(s);
}
END_TEST

START_TEST(last_slots_are_kept_for_slow_members)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    propose_many(s, 1, 200, "12");
    compact(s, 1, 100);
    ck_assert_int_eq(tr_node_status(s->at[1].node).log_offset, 100);
    script_free(s);
}
END_TEST

/* Node 3 has executed slot 70, which the snapshot lacks: with the old state its
 * effect is gone, and it must be executed again. */
START_TEST(what_a_snapshot_lacks_is_executed_again)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    propose_many(s, 1, 70, "12");
    compact(s, 1, 0);
    script_lose(s, 0, 0);
    script_propose(s, 1, "y+1");
    script_pass(s, 1, 2);
    script_pass(s, 2, 1);
    script_pass(s, 1, 3);
    script_wait(s, 1000, "123");
    expect_applied(s, 3, "64:7f");
    const struct tr_records *applied = &s->at[3].applied;
    ck_assert_uint_ge(applied->count, 1);
    ck_assert_int_eq(applied->at[applied->count - 1]->slot, 70);
    script_free(s);
}
END_TEST

/* Slot 66 is executed before slot 65, and so is in the snapshot. Who starts
 * with that must be able to give its record to others. */
START_TEST(snapshot_brings_records_that_others_may_lack)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    propose_many(s, 1, 65, "12");
    script_propose(s, 1, "x+1");
    script_lose(s, 1, 0);
    script_propose(s, 1, "y+1");
    script_settle(s, "12");
    expect_applied(s, 1, "64:5");
    compact(s, 1, 0);
    script_wait(s, 1000, "123");
    expect_applied(s, 3, "64:7");
    ck_assert_ptr_null(tr_node_record(s->at[3].node, 64));
    ck_assert_ptr_nonnull(tr_node_record(s->at[3].node, 66));
    script_free(s);
}
END_TEST

START_TEST(late_record_of_a_purged_slot_is_ignored)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x+1");
    struct tr_messages late = s->sent;
    s->sent = (struct tr_messages){0};
    propose_many(s, 1, 70, "123");
    script_wait(s, 500, "123");
    compact(s, 3, 0);
    ck_assert_int_eq(tr_node_status(s->at[3].node).log_offset, 71);
    tr_messages_release(&s->sent);
    s->sent = late;
    script_pass(s, 1, 3);
    ck_assert_int_eq(s->at[3].refused, TR_OK);
    expect_applied(s, 3, "64:7f");
    script_free(s);
}
END_TEST

/* 2 has the longer log, 1 has purged what 2 lacks: none would vote for the
 * other, were it not for the snapshot. */
START_TEST(voter_helps_a_candidate_to_purged_slots)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x+1");
    script_lose(s, 1, 2);
    script_settle(s, "13");
    for (int i = 0; i < 70; i++) {
        script_propose(s, 1, "y+1");
        script_lose(s, 1, i == 69 ? 3 : 0);
        script_settle(s, "123");
    }
    script_wait(s, 400, "13");
    script_crash(s, 3);
    compact(s, 1, 0);
    script_restart(s, 1);
    script_wait(s, 8000, "12");
    ck_assert(tr_node_status(s->at[1].node).role == TR_LEADER ||
              tr_node_status(s->at[2].node).role == TR_LEADER);
    script_propose(s, 1, "z+1");
    script_propose(s, 2, "z+1");
    script_wait(s, 500, "12");
    expect_applied(s, 1, "64:ff");
    expect_applied(s, 2, "64:ff");
    script_free(s);
}
END_TEST

/* Node 3 lacks what 1 has purged; parts have two bytes. */
static struct script *behind_a_snapshot(int seed)
{
    struct script *s = script_new(3, seed);
    for (int i = 1; i <= 3; i++) {
        s->at[i].config.part = 2;
        script_restart(s, i);
    }
    script_elect(s, 1, "123");
    propose_many(s, 1, 10, "12");
    compact(s, 1, 0);
    return s;
}

static void expect_state(const struct script *s, int node, int64_t slots)
{
    const struct tr_snapshot *has = s->at[node].saved.snapshot;
    ck_assert_ptr_nonnull(has);
    ck_assert(bytes_equal(has->state, bytes_of_text("state")));
    ck_assert_int_eq(tb_first_hole(&has->applied), slots);
}

START_TEST(large_snapshot_goes_in_parts)
{
    struct script *s = behind_a_snapshot(_i);
    script_wait(s, 300, "123");
    expect_state(s, 3, 10);
    expect_applied(s, 3, "0:3ff");
    script_free(s);
}
END_TEST

/* Deliver messages of 1 and 3 until the first part has been answered. */
static void pass_first_part(struct script *s)
{
    s->now += 250 * TR_MS;
    tr_node_tick(s->at[1].node, s->now);
    script_take(s, 1);
    for (int i = 0; i < 2; i++) { /* heartbeat and need; the part */
        script_pass(s, 1, 3);
        script_pass(s, 3, 1);
    }
}

/* Snapshots may be made faster than they arrive. */
START_TEST(newer_snapshot_does_not_stop_one_on_its_way)
{
    struct script *s = behind_a_snapshot(_i);
    pass_first_part(s);
    propose_many(s, 1, 5, "12");
    compact(s, 1, 0);
    pass_first_part(s);
    script_pass(s, 1, 3);
    expect_state(s, 3, 10);
    script_wait(s, 1000, "123");
    expect_state(s, 3, 15);
    script_free(s);
}
END_TEST

START_TEST(snapshot_arrives_though_parts_are_lost_and_forgotten)
{
    struct script *s = behind_a_snapshot(_i);
    pass_first_part(s);
    script_lose(s, 1, 3);
    script_wait(s, 250, "12");
    pass_first_part(s);
    script_restart(s, 3); /* keeps parts in memory only */
    script_wait(s, 1000, "123");
    expect_state(s, 3, 10);
    script_free(s);
}
END_TEST

/* Node 2 has the longest log, but lacks a slot that 3 and 4 have purged. */
START_TEST(two_voters_do_not_undo_each_others_parts)
{
    struct script *s = script_new(5, _i);
    for (int i = 3; i <= 4; i++) {
        s->at[i].config.part = 1;
        script_restart(s, i);
    }
    script_elect(s, 1, "12345");
    script_propose(s, 1, "x+1");
    script_settle(s, "134");
    script_propose(s, 1, "y+1");
    script_settle(s, "134");
    script_propose(s, 1, "z+1");
    script_pass(s, 1, 2);
    compact(s, 3, 0);
    compact(s, 4, 0);

    /* While 3 is slow, 4 is refused and does not insist. */
    script_campaign(s, 2);
    script_pass(s, 2, 3);
    script_pass(s, 3, 2);
    script_settle(s, "24");
    ck_assert_ptr_null(s->at[2].saved.snapshot);

    script_wait(s, 5000, "234");
    expect_state(s, 2, 1);
    expect_applied(s, 3, "0:7");
    script_free(s);
}
END_TEST

SUITE(traft_snapshots)
{
    Suite *suite = suite_create("traft_snapshots");
    TCase *tcase = tcase_create("snapshots");
    script_add(tcase, member_far_behind_gets_a_snapshot);
    script_add(tcase, last_slots_are_kept_for_slow_members);
    script_add(tcase, what_a_snapshot_lacks_is_executed_again);
    script_add(tcase, snapshot_brings_records_that_others_may_lack);
    script_add(tcase, late_record_of_a_purged_slot_is_ignored);
    script_add(tcase, voter_helps_a_candidate_to_purged_slots);
    script_add(tcase, large_snapshot_goes_in_parts);
    script_add(tcase, newer_snapshot_does_not_stop_one_on_its_way);
    script_add(tcase, snapshot_arrives_though_parts_are_lost_and_forgotten);
    script_add(tcase, two_voters_do_not_undo_each_others_parts);
    suite_add_tcase(suite, tcase);
    return suite;
}
