/* test_votes.c - who gets a vote, what comes with it, and what a candidate
 * makes of it, from given states of the nodes.
 * Layer: tests. traft/README.md, "Elections". */
#include <string.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"

#define LENGTH(array) (sizeof(array) / sizeof((array)[0]))

/* The state of a node: what it promised, and its log, held under a ballot.
 * "x=1@3" is a record in slot 3; one with a '>' before it overrides the slot
 * before its own as well. */
struct state {
    struct tr_ballot voted_for, committer;
    const char *log;
};

static void become(struct script *s, int node, const struct state *state)
{
    struct tr_change change = {.voted_for = state->voted_for,
                               .committer = state->committer};
    char text[64] = "", *rest = NULL;
    strcpy(text, state->log ? state->log : "");
    for (char *at = strtok_r(text, " ", &rest); at;
         at = strtok_r(NULL, " ", &rest)) {
        bool overrides = at[0] == '>';
        at += overrides;
        struct tr_record *r = script_record(
            state->committer.term, state->committer.id, at[4] - '0', at);
        if (overrides) {
            tb_set(&r->overrides, r->slot - 1);
        }
        tr_records_add(&change.records, r);
        tr_record_drop(r);
    }
    script_save(s, node, &change);
    tr_change_release(&change);
}

/* ---- A voter -------------------------------------------------------------*/

/* Ask node 1 in this state for its vote. Return the reply, which the caller
 * releases. */
static struct tr_message ask(struct script *s, const struct state *voter,
                             struct tr_ballot candidate,
                             struct tr_ballot committer, uint64_t slots)
{
    struct tr_message m = {.type = TR_ELECT,
                           .cluster_id = 5,
                           .from = candidate.id,
                           .to = 1,
                           .ballot = candidate,
                           .committer = committer};
    become(s, 1, voter);
    s->now += 1000 * TR_MS; /* a restarted node waits for a lease */
    ck_assert(tb_from_parts(0, &slots, 1, 0, &m.accepted));
    ck_assert_int_eq(tr_node_step(s->at[1].node, s->now, &m), TR_OK);
    tr_message_release(&m);
    script_lose(s, 0, 0);
    script_take(s, 1);
    ck_assert_uint_eq(s->sent.count, 1);
    return tr_message_copy(&s->sent.at[0]);
}

static const struct {
    struct tr_ballot candidate, committer;
    uint64_t slots; /* that the candidate has */
    struct state voter;
    bool ok;
    const char *accepted, *records; /* "-": only its slot */
} vote_rows[] = {
    {{2, 2}, {1, 1}, 32, {{0, 1}, {0, 1}, "a=1@5 b=1@6"}, true, "0:60", "b"},
    {{2, 2}, {1, 1}, 32, {{0, 1}, {0, 1}, "a=1@5 >b=1@7"}, true, "0:e0", "-b"},
    {{2, 2}, {0, 1}, 96, {{1, 1}, {1, 1}, "a=1@5 b=1@6"}, false, "0:60", ""},
    {{2, 2}, {1, 1}, 32, {{1, 1}, {1, 1}, "a=1@5 b=1@6"}, false, "0:60", ""},
    {{2, 2}, {1, 1}, 96, {{3, 1}, {1, 1}, "a=1@5 b=1@6"}, false, "0:60", ""},
    {{3, 0}, {1, 1}, 96, {{3, 1}, {1, 1}, "a=1@5 b=1@6"}, false, "0:60", ""},
};

START_TEST(vote_brings_what_the_candidate_lacks)
{
    struct script *s = script_new(3, 1);
    const struct state *voter = &vote_rows[_i].voter;
    struct tr_ballot candidate = vote_rows[_i].candidate;
    struct tr_message reply =
        ask(s, voter, candidate, vote_rows[_i].committer, vote_rows[_i].slots);
    bool ok = vote_rows[_i].ok;
    char records[8] = "";
    for (size_t i = 0; i < reply.records.count; i++) {
        const struct tr_record *r = reply.records.at[i];
        ck_assert_int_eq(r->slot, 6 + (int64_t)i);
        records[i] = r->command.key ? r->command.key[0] : '-';
    }
    ck_assert_int_eq(reply.ok, ok);
    ck_assert(
        tr_ballot_equal(reply.voted_for, ok ? candidate : voter->voted_for));
    ck_assert(tr_ballot_equal(reply.committer, voter->committer));
    script_expect_set(&reply.accepted, vote_rows[_i].accepted);
    ck_assert_str_eq(records, vote_rows[_i].records);
    ck_assert_int_eq(tr_node_status(s->at[1].node).expires,
                     ok ? s->now + 1000 * TR_MS : 0);
    tr_message_release(&reply);
    script_free(s);
}
END_TEST

/* The ballot under which a log is held, then its end. */
START_TEST(log_is_newer_by_ballot_then_by_end)
{
    static const struct {
        struct state a, b;
        int order;
    } rows[] = {
        {{{0, 0}, {1, 1}, "x=1@1"}, {{0, 0}, {1, 1}, "x=1@1"}, 0},
        {{{0, 0}, {1, 1}, "x=1@2"}, {{0, 0}, {1, 1}, "x=1@1"}, 1},
        {{{0, 0}, {1, 1}, "x=1@2"}, {{0, 0}, {1, 1}, "x=1@0 x=1@1"}, 1},
        {{{0, 0}, {1, 2}, "x=1@0"}, {{0, 0}, {1, 1}, "x=1@1"}, 1},
        {{{0, 0}, {2, 0}, "x=1@0"}, {{0, 0}, {1, 1}, "x=1@1"}, 1},
    };
    for (size_t i = 0; i < 2 * LENGTH(rows); i++) {
        bool turned = i % 2 != 0;
        const struct state *a = turned ? &rows[i / 2].b : &rows[i / 2].a;
        struct state voter = turned ? rows[i / 2].a : rows[i / 2].b;
        int order = turned ? -rows[i / 2].order : rows[i / 2].order;
        struct script *s = script_new(3, 1);
        voter.voted_for = voter.committer;
        struct tr_message reply =
            ask(s, &voter, (struct tr_ballot){5, 2}, a->committer,
                UINT64_C(1) << (a->log[strlen(a->log) - 1] - '0'));
        ck_assert_int_eq(reply.ok, order >= 0);
        tr_message_release(&reply);
        script_free(s);
    }
}
END_TEST

/* ---- A candidate ---------------------------------------------------------*/

/* Node 1 campaigns in term 1 among others that know more. */
START_TEST(candidate_needs_one_of_two_others)
{
    static const struct {
        struct state second, third;
        int64_t next_term; /* 0: it wins */
    } rows[] = {
        {{{0, 2}, {0, 0}, ""}, {{0, 3}, {0, 0}, ""}, 0},
        {{{2, 2}, {2, 1}, ""}, {{0, 3}, {0, 0}, ""}, 0},
        {{{0, 2}, {0, 0}, ""}, {{5, 3}, {0, 0}, ""}, 0},
        {{{2, 2}, {2, 1}, ""}, {{2, 3}, {0, 0}, ""}, 3},
        {{{2, 2}, {2, 1}, ""}, {{5, 3}, {0, 0}, "x=0@0"}, 6},
        {{{3, 2}, {0, 0}, ""}, {{5, 3}, {0, 0}, ""}, 6},
    };
    for (size_t i = 0; i < LENGTH(rows); i++) {
        struct script *s = script_new(3, _i);
        become(s, 2, &rows[i].second);
        become(s, 3, &rows[i].third);
        script_campaign(s, 1);
        script_pass(s, 1, 0);
        script_pass(s, 0, 1);
        if (rows[i].next_term == 0) {
            script_expect_role(s, 1, TR_LEADER, 1, 1);
        } else {
            script_expect_role(s, 1, TR_CANDIDATE, 1, 1);
            script_elect(s, 1, "");
            script_expect_role(s, 1, TR_CANDIDATE, rows[i].next_term, 1);
        }
        script_free(s);
    }
}
END_TEST

START_TEST(newest_log_wins)
{
    struct script *s = script_new(3, _i);
    become(s, 1, &(struct state){{4, 1}, {2, 1}, "x=1@0"});
    become(s, 2, &(struct state){{4, 2}, {3, 2}, "x=2@0"});
    become(s, 3, &(struct state){{4, 3}, {1, 3}, "x=3@0"});
    script_elect(s, 1, "12");
    script_elect(s, 3, "23");
    ck_assert_int_eq(tr_node_status(s->at[1].node).role, TR_CANDIDATE);
    ck_assert_int_eq(tr_node_status(s->at[3].node).role, TR_CANDIDATE);
    script_elect(s, 2, "123");
    script_expect_role(s, 2, TR_LEADER, 6, 2);
    script_expect_log(s, 1, "x=2");
    script_expect_log(s, 3, "x=2");
    script_free(s);
}
END_TEST

/* Records of voters under an older ballot stay out, those under the same one
 * come in; where nobody has anything are no-ops. */
START_TEST(leader_has_all_slots_up_to_its_end)
{
    struct script *s = script_new(5, _i);
    become(s, 1, &(struct state){{4, 1}, {2, 1}, "a=0@0 b=0@2"});
    become(s, 2, &(struct state){{4, 2}, {3, 2}, "a=0@0 c=0@4"});
    become(s, 3, &(struct state){{4, 3}, {1, 3}, "a=0@0 d=0@3"});
    script_elect(s, 2, "123");
    script_expect_role(s, 2, TR_LEADER, 5, 2);
    script_expect_log(s, 2, "a=0 noop noop noop c=0");
    script_expect_log(s, 3, "a=0 noop noop noop c=0");
    script_free(s);
}
END_TEST

START_TEST(overridden_slot_needs_no_noop)
{
    struct script *s = script_new(3, _i);
    become(s, 1, &(struct state){{3, 1}, {3, 1}, ">x=1@3"});
    become(s, 2, &(struct state){{3, 1}, {3, 1}, "y=1@4"});
    script_elect(s, 2, "12");
    script_expect_log(s, 2, "noop noop - x=1 y=1");
    script_expect_set(tr_node_status(s->at[2].node).accepted, "0:1f");
    script_free(s);
}
END_TEST

START_TEST(new_node_has_promised_nothing)
{
    struct script *s = script_new(3, _i);
    struct tr_status status = tr_node_status(s->at[2].node);
    script_expect_role(s, 2, TR_FOLLOWER, 0, 2);
    ck_assert(tr_ballot_equal(status.committer, (struct tr_ballot){0, 0}));
    ck_assert_int_eq(status.log_offset, 0);
    ck_assert_int_eq(status.log_end, 0);
    ck_assert_int_eq(status.expires, 0);
    script_expect_set(status.accepted, "0");
    script_expect_set(status.committed, "0");
    script_expect_set(status.applied, "0");
    script_free(s);
}
END_TEST

SUITE(traft_votes)
{
    Suite *suite = suite_create("traft_votes");
    TCase *tcase = tcase_create("votes");
    tcase_add_loop_test(tcase, vote_brings_what_the_candidate_lacks, 0,
                        (int)LENGTH(vote_rows));
    tcase_add_test(tcase, log_is_newer_by_ballot_then_by_end);
    tcase_add_test(tcase, new_node_has_promised_nothing);
    script_add(tcase, candidate_needs_one_of_two_others);
    script_add(tcase, newest_log_wins);
    script_add(tcase, leader_has_all_slots_up_to_its_end);
    script_add(tcase, overridden_slot_needs_no_noop);
    suite_add_tcase(suite, tcase);
    return suite;
}
