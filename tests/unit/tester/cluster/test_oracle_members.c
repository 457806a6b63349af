/* test_oracle_members.c - whose majority counts while the members change.
 * Layer: tests. The argument: tester/cluster/oracle/README.md, "When the
 * members change". */
#include "tester/cluster/oracle/oracle.h"
#include "tests/support/suites.h"

static void note_rule(void *context, const char *rule, const char *)
{
    *(const char **)context = rule;
}

static const char *broken;

/* Six servers, of which 0, 1 and 2 vote at first. */
static struct oracle *six(void)
{
    struct oracle *made = oracle_new(0, 6, note_rule, &broken);
    broken = NULL;
    oracle_allow_changes(made, 007);
    return made;
}

static void accept_change(struct oracle *o, uint64_t voters, uint64_t index)
{
    size_t offer = oracle_change_offered(o, (struct raft_members){voters, 0});
    oracle_change_answered(o, offer, (struct raft_start){index > 0, index, 1});
}

static void commit_change(struct oracle *o, uint64_t voters)
{
    uint8_t command[COMMAND_BYTES];
    uint64_t index = oracle_highest(o) + 1;
    accept_change(o, voters, index);
    command_pack_plain(change_value((struct raft_members){voters, 0}, index),
                       command);
    oracle_saw_command(o, 0, index, bytes_of(command, sizeof(command)));
}

/* Sets of servers are octal here: 070 is servers 3, 4 and 5. */
START_TEST(the_previous_voters_count_until_the_next_change)
{
    struct oracle *o = six();
    ck_assert(oracle_is_quorum(o, 003, 0) && !oracle_is_quorum(o, 071, 0));
    commit_change(o, 070);
    ck_assert(oracle_is_quorum(o, 003, 1) && oracle_is_quorum(o, 030, 1));
    ck_assert(!oracle_is_quorum(o, 011, 1));
    commit_change(o, 070);
    ck_assert(!oracle_is_quorum(o, 007, 2) && oracle_is_quorum(o, 003, 1));
    ck_assert_ptr_null(broken);
    oracle_free(o);
}
END_TEST

START_TEST(an_accepted_change_counts_below_its_index_only)
{
    struct oracle *o = six();
    accept_change(o, 060, 0); /* refused */
    ck_assert(!oracle_is_quorum(o, 060, 0));
    accept_change(o, 060, 5);
    ck_assert(oracle_is_quorum(o, 060, 4) && !oracle_is_quorum(o, 060, 5));
    oracle_change_offered(o, (struct raft_members){010, 0}); /* no answer */
    ck_assert(oracle_is_quorum(o, 010, 1000) && oracle_may_be_alone(o, 3));
    ck_assert(!oracle_may_be_alone(o, 0));
    oracle_free(o);
}
END_TEST

START_TEST(a_server_that_never_was_a_voter_must_not_lead)
{
    struct oracle *o = six();
    accept_change(o, 017, 1);
    oracle_claim(o, 3, 1);
    ck_assert_ptr_null(broken);
    oracle_claim(o, 4, 2);
    ck_assert_str_eq(broken, "only voters are elected");
    oracle_free(o);
}
END_TEST

SUITE(tester_oracle_members)
{
    Suite *suite = suite_create("tester_oracle_members");
    TCase *tc = tcase_create("members");
    tcase_add_test(tc, the_previous_voters_count_until_the_next_change);
    tcase_add_test(tc, an_accepted_change_counts_below_its_index_only);
    tcase_add_test(tc, a_server_that_never_was_a_voter_must_not_lead);
    suite_add_tcase(suite, tc);
    return suite;
}
