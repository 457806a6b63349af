/* test_follow.c - a follower takes records, and takes over a log.
 * Layer: tests. traft/README.md, "Taking over a log". */
#include <stdlib.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

/* ---- One message to a follower in a given state --------------------------*/

/* x=0 at slot 0, y=1 at slot 1, x=2 at slot 2, which overrides the first. */
static struct tr_record *record_of(int64_t slot)
{
    static const char *const commands[] = {"x=0", "y=1", "x=2"};
    struct tr_record *r = script_record(5, 2, slot, commands[slot]);
    if (slot == 2) {
        tb_set(&r->overrides, 0);
    }
    return r;
}

static struct tr_message forward(int64_t term, const char *slots)
{
    struct tr_message m = {
        .type = TR_FORWARD,
        .cluster_id = 5,
        .from = 2,
        .to = 1,
        .ballot = {term, 2},
    };
    for (; *slots; slots++) {
        struct tr_record *r = record_of(*slots - '0');
        tr_records_add(&m.records, r);
        tr_record_drop(r);
    }
    return m;
}

/* Start node 1 with this state: its log is held under the ballot (1, 1). */
static void become(struct script *s, struct tr_ballot voted_for,
                   struct tr_record *held, bool first_is_committed)
{
    struct tr_change change = {.voted_for = voted_for, .committer = {1, 1}};
    if (held) {
        tr_records_add(&change.records, held);
        tr_record_drop(held);
    }
    if (first_is_committed) {
        tb_set(&change.committed, 0);
    }
    script_save(s, 1, &change);
    tr_change_release(&change);
}

/* Deliver a message and return the reply, which the caller releases. */
static struct tr_message answer_to(struct script *s, struct tr_message m)
{
    script_lose(s, 0, 0);
    tr_messages_add(&s->sent, m);
    script_pass(s, 2, 1);
    ck_assert_int_eq(s->at[1].refused, TR_OK);
    ck_assert_uint_eq(s->sent.count, 1);
    return tr_message_copy(&s->sent.at[0]);
}

struct row {
    int64_t promised; /* in this term, to node 2 */
    bool has_log;     /* y=5 in slot 1; slot 0 committed, without a record */
    int64_t term;
    const char *slots;
    uint64_t committed; /* that the leader knows of */
    bool ok;
    const char *accepted, *known, *log;
};

static const struct row rows[] = {
    {3, false, 1, "012", 0, false, "0", "0", ""},
    {3, false, 3, "2", 0, true, "0:5", "0", "- - x=2"},
    {3, false, 3, "12", 0, true, "0:7", "0", "- y=1 x=2"},
    {3, true, 3, "12", 0, true, "0:7", "0:1", "- y=1 x=2"},
    {3, true, 3, "12", 13, true, "0:7", "0:5", "- y=1 x=2"},
    {2, true, 3, "12", 0, true, "0:7", "0:1", "- y=1 x=2"},
};

START_TEST(follower_takes_records_of_the_greatest_ballot)
{
    const struct row *row = &rows[_i];
    struct script *s = script_new(3, _i);
    struct tr_record *held =
        row->has_log ? script_record(1, 1, 1, "y=5") : NULL;
    become(s, (struct tr_ballot){row->promised, 2}, held, row->has_log);
    struct tr_message m = forward(row->term, row->slots);
    tb_from_parts(0, &row->committed, row->committed != 0, 0, &m.committed);
    struct tr_message reply = answer_to(s, m);
    ck_assert_int_eq(reply.ok, row->ok);
    ck_assert_int_eq(reply.voted_for.term, 3);
    script_expect_set(&reply.accepted, row->accepted);
    script_expect_set(&reply.committed, row->known);
    script_expect_log(s, 1, row->log);
    tr_message_release(&reply);
    script_free(s);
}
END_TEST

/* The next election looks for the newest ballot alone, so nobody may hold a log
 * under it without all that its leader had found. */
START_TEST(follower_takes_over_a_log_only_as_a_whole)
{
    struct script *s = script_new(3, _i);
    become(s, (struct tr_ballot){1, 1}, script_record(1, 1, 1, "y=5"), false);
    struct tr_message m = forward(3, "2");
    m.sync_end = 2;
    struct tr_message reply = answer_to(s, m);
    ck_assert(!reply.ok);
    ck_assert_int_eq(reply.need, TR_NEED_SYNC);
    ck_assert_int_eq(reply.committer.term, 1);
    script_expect_log(s, 1, "- y=5"); /* may be all that is left of it */
    tr_message_release(&reply);
    m = forward(3, "12"); /* the last one covers slot 0 */
    m.sync_end = 2;
    reply = answer_to(s, m);
    ck_assert(reply.ok);
    ck_assert_int_eq(reply.committer.term, 3);
    script_expect_log(s, 1, "- y=1 x=2");
    tr_message_release(&reply);
    script_free(s);
}
END_TEST

/* Far behind, it takes what is final in parts, and drops what its old log has
 * in slots that a final record overrides: that may be of a log that lost. */
START_TEST(final_records_are_taken_before_the_log_is)
{
    struct script *s = script_new(3, _i);
    struct tr_record *ghost = script_record(1, 1, 0, "x=7");
    become(s, (struct tr_ballot){1, 1}, ghost, false);
    struct tr_message m = forward(3, "2");
    tb_set(&m.committed, 0);
    tb_set(&m.committed, 2);
    m.sync_end = 3;
    struct tr_message reply = answer_to(s, m);
    ck_assert_int_eq(reply.need, TR_NEED_SYNC);
    script_expect_set(&reply.committed, "0:5");
    script_expect_log(s, 1, "- - x=2");
    tr_message_release(&reply);
    script_restart(s, 1);
    script_expect_log(s, 1, "- - x=2");
    ck_assert_uint_eq(s->at[1].applied.count, 1);
    script_free(s);
}
END_TEST

/* ---- Whole stories -------------------------------------------------------*/

/* 1 commits v with 2 and fails. 2 leads with 3, which hears of it, but not of
 * v; then 2 fails. Only 1 has v, and only 1 may lead: the newer ballot that 3
 * has heard of is not that of its log. */
START_TEST(committed_record_survives_a_leader_that_sends_a_part)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "v=1");
    script_settle(s, "12");
    script_crash(s, 1);
    script_campaign(s, 2);
    script_pass(s, 2, 3);
    script_pass(s, 3, 2);
    script_expect_role(s, 2, TR_LEADER, 2, 2);
    script_propose(s, 2, "w=1");
    script_lose(s, 2, 3);
    s->now += 300 * TR_MS;
    tr_node_tick(s->at[2].node, s->now);
    script_take(s, 2);
    script_pass(s, 2, 3); /* a heartbeat */
    script_crash(s, 2);
    script_restart(s, 1);
    script_elect(s, 3, "13");
    script_expect_role(s, 3, TR_CANDIDATE, 3, 3);
    script_elect(s, 1, "13");
    script_expect_role(s, 1, TR_LEADER, 4, 1);
    script_expect_log(s, 3, "v=1");
    script_free(s);
}
END_TEST

/* x=1 is committed by 1, 2, 3. Only 4 has x=2, which overrides it, and hears
 * that slot 0 is committed: it must not take its own x=2 for final. */
START_TEST(commit_is_not_learnt_through_an_uncommitted_override)
{
    struct script *s = script_new(5, _i);
    script_elect(s, 1, "12345");
    script_propose(s, 1, "x=1");
    script_lose(s, 1, 4);
    script_pass(s, 1, 2);
    script_pass(s, 1, 3);
    script_propose(s, 1, "x=2");
    script_pass(s, 1, 4);
    script_lose(s, 1, 0);
    script_settle(s, "123");
    script_expect_set(tr_node_status(s->at[1].node).committed, "0:1");
    tr_node_read(s->at[1].node, s->now, TR_READ_INDEX, 0); /* heartbeats */
    script_take(s, 1);
    script_pass(s, 1, 4);
    script_expect_log(s, 4, "- x=2");
    script_expect_set(tr_node_status(s->at[4].node).accepted, "0:3");
    script_expect_set(tr_node_status(s->at[4].node).committed, "0");
    script_crash(s, 1);
    script_elect(s, 2, "235");
    script_wait(s, 1000, "2345");
    script_expect_log(s, 4, "x=1");
    ck_assert_uint_eq(s->at[4].applied.count, 1);
    script_free(s);
}
END_TEST

START_TEST(lost_record_is_sent_again)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_lose(s, 1, 0);
    script_wait(s, 300, "123");
    script_expect_log(s, 2, "x=1");
    script_expect_log(s, 3, "x=1");
    script_free(s);
}
END_TEST

/* No timer: three later slots are there, this one is not. */
START_TEST(overtaken_record_is_sent_again_at_once)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "a=1");
    script_lose(s, 1, 0);
    for (int i = 0; i < 4; i++) {
        script_propose(s, 1, "b+1");
    }
    script_settle(s, "123");
    script_expect_log(s, 2, "a=1 b+1 b+1 b+1 b+1");
    script_free(s);
}
END_TEST

START_TEST(silent_member_gets_heartbeats_only)
{
    struct script *s = script_new(3, _i);
    script_elect(s, 1, "123");
    script_propose(s, 1, "x=1");
    script_wait(s, 1100, "12");
    script_propose(s, 1, "y=1");
    script_pass(s, 1, 2);
    for (size_t i = 0; i < s->sent.count; i++) {
        ck_assert_uint_eq(s->sent.at[i].records.count, 0);
    }
    script_wait(s, 500, "123");
    script_expect_log(s, 3, "x=1 y=1");
    script_free(s);
}
END_TEST

/* The new leader has few records, each of which overrides many: one message
 * could hold them all, but a follower takes no slot beyond TR_REACH. */
START_TEST(sparse_log_is_sent_within_the_reach_of_a_follower)
{
    struct script *s = script_new(3, 1);
    script_elect(s, 1, "123");
    for (int i = 1; i <= TR_REACH + 64; i++) {
        ck_assert_int_eq(script_propose(s, 1, "x=1"), TR_OK);
        script_settle(s, i % 64 == 0 ? "12" : "1");
    }
    script_crash(s, 1);
    script_elect(s, 2, "23");
    script_wait(s, 500, "23");
    ck_assert_int_eq(tb_first_hole(tr_node_status(s->at[3].node).applied),
                     TR_REACH + 64);
    script_free(s);
}
END_TEST

SUITE(traft_follow)
{
    Suite *suite = suite_create("traft_follow");
    TCase *tcase = tcase_create("follow");
    tcase_add_loop_test(tcase, follower_takes_records_of_the_greatest_ballot, 0,
                        (int)(sizeof rows / sizeof rows[0]));
    script_add(tcase, follower_takes_over_a_log_only_as_a_whole);
    script_add(tcase, final_records_are_taken_before_the_log_is);
    script_add(tcase, committed_record_survives_a_leader_that_sends_a_part);
    script_add(tcase, commit_is_not_learnt_through_an_uncommitted_override);
    script_add(tcase, lost_record_is_sent_again);
    script_add(tcase, overtaken_record_is_sent_again_at_once);
    script_add(tcase, silent_member_gets_heartbeats_only);
    tcase_add_test(tcase, sparse_log_is_sent_within_the_reach_of_a_follower);
    suite_add_tcase(suite, tcase);
    return suite;
}
