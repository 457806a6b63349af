/* test_rules.c - each rule of the protocol has a script that fails without it,
 * at every seed.
 * Layer: tests.
 *
 * The scripts are tests of this folder, run once more by this program with
 * TR_WITHOUT=RULE in its environment. That works by hand, too:
 *     TR_WITHOUT=SYNC make test S=traft_follow */
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"
#include "traft/removable.h"

/* The rule, the suite, the script. */
static const struct {
    const char *rule, *suite, *script;
} rows[] = {
    {"SYNC", "traft_follow", "follower_takes_over_a_log_only_as_a_whole"},
    {"SYNC", "traft_follow",
     "committed_record_survives_a_leader_that_sends_a_part"},
    {"PROMISE", "traft_elections", "promise_outlives_the_lease"},
    {"VOTES", "traft_elections", "candidate_takes_no_commands"},
    {"ALL_SLOTS", "traft_elections", "voter_sends_slots_of_its_full_prefix"},
    {"FILL", "traft_elections",
     "leader_puts_noops_where_no_voter_has_anything"},
    {"NEWEST", "traft_follow",
     "commit_is_not_learnt_through_an_uncommitted_override"},
    {"HELD", "traft_follow",
     "commit_is_not_learnt_through_an_uncommitted_override"},
    {"DEPENDS", "traft_order",
     "record_waits_for_those_it_interferes_with_only"},
    {"FULL_DEPENDS", "traft_order",
     "record_depends_on_all_that_it_interferes_with"},
    {"STOP", "traft_order", "nothing_is_overridden_behind_a_read"},
    {"GHOSTS", "traft_follow", "final_records_are_taken_before_the_log_is"},
    {"MEET", "traft_members", "quorums_must_meet_those_before"},
    {"ESTABLISHED", "traft_members", "change_waits_for_the_one_before"},
    {"ESTABLISHED", "traft_members",
     "change_waits_until_the_leader_is_established"},
    {"BARRIER", "traft_members", "configuration_is_taken_with_all_before_it"},
    {"RECOUNT", "traft_members",
     "votes_must_be_a_quorum_of_the_configuration_they_bring"},
    {"FORMER", "traft_members",
     "node_left_out_by_an_uncommitted_change_may_campaign"},
    {"LOYAL", "traft_elections",
     "follower_of_a_living_leader_votes_for_nobody_else"},
    {"ABSTAIN", "traft_reads",
     "restarted_node_votes_for_nobody_within_a_lease"},
    {"REMEMBER", "traft_elections", "promise_survives_a_crash"},
    {"PURGED", "traft_snapshots", "member_far_behind_gets_a_snapshot"},
    {"GRANTED", "traft_elections", "refusal_is_no_vote_whatever_was_promised"},
    {"SESSIONS", "traft_order", "command_of_a_session_overrides_nothing"},
    {"TELL", "traft_prototype", "heartbeat_tells_what_is_committed"},
    {"RESEND", "traft_follow", "lost_record_is_sent_again"},
    {"RENEW", "traft_prototype", "leader_keeps_its_ballot_for_minutes"},
    {"RETRY", "traft_prototype", "candidate_with_an_old_log_tries_again"},
    {"HIGHEST", "traft_prototype",
     "candidate_passes_the_greatest_term_it_heard_of"},
    {"ALONE", "traft_elections", "single_node_elects_itself"},
    {"EMPTY_SLOTS", "traft_prototype",
     "voter_may_have_a_slot_by_a_later_record_only"},
    {"LATE", "traft_snapshots", "late_record_of_a_purged_slot_is_ignored"},
    {"CONFLICT", "traft_input", "another_record_for_a_slot_is_refused"},
};

enum { ROWS = sizeof rows / sizeof rows[0] };

/* Run a script without the rule; return with how many seeds it fails. */
static int count_failures(const char *rule, const char *suite,
                          const char *script)
{
    char command[256], line[512], name[128];
    int count = 0;
    /* One that waits for ever fails by its time. */
    snprintf(command, sizeof command,
             "TR_WITHOUT=%s TR_SCRIPT=%s TEST_CPU_S=1 /proc/%d/exe %s 2>&1",
             rule, script, (int)getpid(), suite);
    snprintf(name, sizeof name, ":%s:", script);
    FILE *output = popen(command, "r");
    ck_assert_ptr_nonnull(output);
    while (fgets(line, sizeof line, output)) {
        count += strncmp(line, "tests/", 6) == 0 && strstr(line, name);
    }
    pclose(output);
    return count;
}

START_TEST(a_script_fails_without_the_rule)
{
    int failed = count_failures(rows[_i].rule, rows[_i].suite, rows[_i].script);
    ck_assert_msg(failed == SCRIPT_SEEDS,
                  "%s fails with %d of %d seeds without %s", rows[_i].script,
                  failed, SCRIPT_SEEDS, rows[_i].rule);
}
END_TEST

START_TEST(every_rule_has_a_script)
{
    static const char *const names[] = {
#define NAME(name, text) #name,
        TR_REMOVABLE_RULES(NAME)
#undef NAME
    };
    for (int i = 0; i < TR_RULE_COUNT; i++) {
        int row = 0;
        while (row < ROWS && strcmp(rows[row].rule, names[i]) != 0) {
            row++;
        }
        ck_assert_msg(row < ROWS, "no script for %s", names[i]);
    }
}
END_TEST

START_TEST(rules_need_not_let_anything_override)
{
    struct tr_rules rules = {.interferes = tr_map_rules.interferes};
    struct script *s = script_new(3, 1);
    tr_node_free(s->at[1].node);
    s->at[1].config.rules = &rules;
    s->at[1].node = tr_node_new(&s->at[1].config, NULL, 0);

    script_elect(s, 1, "123");
    ck_assert_int_eq(script_propose(s, 1, "x=1"), TR_OK);
    ck_assert_int_eq(script_propose(s, 1, "x=2"), TR_OK);
    script_expect_set(&tr_node_record(s->at[1].node, 1)->depends, "0:1");
    script_free(s);
}
END_TEST

SUITE(traft_rules)
{
    Suite *suite = suite_create("traft_rules");
    TCase *tcase = tcase_create("rules");
    tcase_set_tags(tcase, ALONE);
    tcase_add_loop_test(tcase, a_script_fails_without_the_rule, 0, ROWS);
    tcase_add_test(tcase, every_rule_has_a_script);
    tcase_add_test(tcase, rules_need_not_let_anything_override);
    suite_add_tcase(suite, tcase);
    return suite;
}
