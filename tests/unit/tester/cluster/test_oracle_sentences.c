/* test_oracle_sentences.c - what the oracle tells a student, word for word.
 * Layer: tests. The other suites of the oracle test when each rule applies. */
#include "tests/support/oracle_fixture.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

struct mistake {
    void (*make)(void);
    const char *rule, *sentence;
};

static void expect_sentence(struct mistake mistake)
{
    mistake.make();
    expect(mistake.rule);
    ck_assert_str_eq(sentence, mistake.sentence);
}

/* ---- Applied commands ----------------------------------------------------*/

static void take_snapshot(int server, uint64_t index)
{
    struct bytes snapshot = oracle_make_snapshot(oracle, server, index);
    bytes_free(&snapshot);
}

static void contradict_itself(void)
{
    apply(0, 1, 11);
    oracle_boot(oracle, 0, none);
    apply(0, 1, 12);
}

static void apply_longer(void)
{
    struct bytes longer = command_pack((struct command){11, 100});
    apply(0, 1, 11);
    oracle_saw_command(oracle, 1, 1, longer);
    bytes_free(&longer);
}

static void submit(int server, uint64_t value, bool is_accepted)
{
    struct bytes command = command_pack((struct command){value, COMMAND_BYTES});
    oracle_submits(oracle, server, command);
    if (is_accepted) {
        oracle_submitted(oracle, command);
    }
    bytes_free(&command);
}

static void disagree_on_submitted(void)
{
    submit(0, 11, true);
    submit(1, 11, true);
    submit(1, 12, false);
    submit(2, 12, false);
    apply(0, 1, 11);
    apply(1, 1, 12);
}

static void skip_after_snapshot(void)
{
    apply_up_to(0, 3);
    apply_up_to(1, 1);
    take_snapshot(1, 1);
    apply(1, 2, 103);
}

/* The server that is wrong applies the index first. */
static void repeat_ahead_of_others(void)
{
    apply(0, 1, 101);
    apply(0, 2, 101);
    apply_up_to(1, 2);
}

static void leave_gap(void)
{
    apply_up_to(0, 2);
    take_snapshot(0, 1);
    apply(0, 4, 104);
}

static void apply_again(void)
{
    apply_up_to(0, 2);
    apply(0, 2, 102);
}

static void apply_uncommitted(void)
{
    report(0, 1, LAB_FOLLOWER, 1, 5);
    apply_up_to(0, 2);
}

static void apply_unknown(void)
{
    oracle_saw_command(oracle, 2, 1, bytes_of_text("junk"));
}

static const struct mistake of_commands[] = {
    {contradict_itself, "state machine safety",
     "at index 1 server 0 applied command 11, and later command 12"},
    {apply_longer, "state machine safety",
     "at index 1 server 0 applied command 11, but server 1 applied command 11 "
     "(100 bytes)"},
    {disagree_on_submitted, "state machine safety",
     "at index 1 server 0 applied c1, but server 1 applied c2\n"
     "c1 was first accepted at 0.000 s by server 0\n"
     "c2 was submitted at 0.000 s to server 2"},
    {skip_after_snapshot, "state machine safety",
     "at index 2 server 0 applied command 102, but server 1 applied command "
     "103\nserver 1 applied the command that belongs at index 3, after a "
     "snapshot up to index 1"},
    {repeat_ahead_of_others, "state machine safety",
     "at index 2 server 0 applied command 101, but server 1 applied command "
     "102\nserver 0 applied the command that belongs at index 1"},
    {leave_gap, "apply order",
     "server 0 applied index 4 when index 3 was the next: entries were "
     "skipped\nits last snapshot ended at index 1"},
    {apply_again, "apply order",
     "server 0 applied index 2 when index 3 was the next: it was applied "
     "before"},
    {apply_uncommitted, "apply after commit",
     "server 0 applied index 2, but its last lab_state reported commit index "
     "1"},
    {apply_unknown, "commands are kept",
     "server 2 applied 4 bytes at index 1 that no client has submitted"},
};

START_TEST(a_wrong_command_is_explained)
{
    expect_sentence(of_commands[_i]);
}
END_TEST

/* ---- Snapshots -----------------------------------------------------------*/

/* Server 1 delivers the snapshot of index 2, whose last byte may be wrong. */
static void deliver_as(uint64_t index, bool is_damaged)
{
    apply_up_to(0, 3);
    struct bytes snapshot = oracle_make_snapshot(oracle, 0, 2);
    snapshot.data[snapshot.size - 1] ^= is_damaged;
    deliver(1, index, snapshot);
    bytes_free(&snapshot);
}

static void deliver_junk(void)
{
    deliver(1, 2, bytes_of_text("junk"));
}

static void mislabel_snapshot(void)
{
    deliver_as(3, false);
}

static void damage_snapshot(void)
{
    deliver_as(2, true);
}

static void roll_back(void)
{
    apply_up_to(1, 3);
    deliver_as(2, false);
}

static void deliver_uncommitted(void)
{
    report(1, 1, LAB_FOLLOWER, 1, 5);
    deliver_as(2, false);
}

/* A service has applied three commands, and made a snapshot of two. */
static void run_service(void)
{
    struct bytes command = bytes_of_text("put");
    oracle_of_service(oracle);
    oracle_know_bytes(oracle);
    oracle_submits(oracle, 0, command);
    for (uint64_t index = 1; index <= 3; index++) {
        oracle_saw_command(oracle, 0, index, command);
    }
    oracle_snapshot_made(oracle, 2, bytes_of_text("two"));
}

static void deliver_future_of_service(void)
{
    run_service();
    deliver(1, 4, bytes_of_text("two"));
}

static void mislabel_for_service(void)
{
    run_service();
    deliver(1, 2, bytes_of_text("two"));
    deliver(2, 3, bytes_of_text("two"));
}

static void boot_service_from_junk(void)
{
    run_service();
    oracle_boot(oracle, 1, bytes_of_text("two"));
    oracle_boot(oracle, 2, bytes_of_text("junk"));
}

static const struct mistake of_snapshots[] = {
    {deliver_junk, "snapshot content",
     "server 1 delivered a snapshot of 4 bytes for index 2 that the service "
     "has never made"},
    {mislabel_snapshot, "snapshot content",
     "server 1 delivered a snapshot for index 3, but its data covers the log "
     "up to index 2"},
    {damage_snapshot, "snapshot content",
     "server 1 delivered a snapshot for index 2 whose commands differ from "
     "those the servers applied"},
    {roll_back, "apply order",
     "server 1 delivered a snapshot for index 2 after it had applied index 3\n"
     "a snapshot must not roll the service back"},
    {deliver_uncommitted, "apply after commit",
     "server 1 applied a snapshot up to index 2, but its last lab_state "
     "reported commit index 1"},
    {deliver_future_of_service, "snapshot content",
     "server 1 delivered a snapshot for index 4, but no server has applied "
     "more than index 3"},
    {mislabel_for_service, "snapshot content",
     "server 2 delivered a snapshot of 3 bytes that the service has never made "
     "for index 3"},
    {boot_service_from_junk, "snapshot content",
     "server 2 has saved a snapshot of 4 bytes that the service has never "
     "made"},
};

START_TEST(a_wrong_snapshot_is_explained)
{
    expect_sentence(of_snapshots[_i]);
}
END_TEST

/* ---- Majorities ----------------------------------------------------------*/

static void message(int from, int to)
{
    struct labrpc_stamp stamp = {.sender = from};
    oracle_sends(oracle, from, &stamp);
    oracle_receives(oracle, to, &stamp);
}

static void commit_alone(void)
{
    oracle_follow_causes(oracle);
    submit(0, 11, true);
    apply(0, 1, 11);
}

static void commit_on_hasty_answer(void)
{
    oracle_follow_causes(oracle);
    submit(0, 11, true);
    oracle_saves(oracle, 0);
    message(0, 2);
    message(2, 0);
    apply(0, 1, 11);
}

static void accept_unelected(void)
{
    oracle_follow_causes(oracle);
    state(1, false, 1);
    start(1, 1, 2);
}

static const struct mistake of_majorities[] = {
    {commit_alone, "no commit without a majority",
     "server 0 applied c1 at index 1 too early\nas far as it could know, only "
     "server 0 had received it; a majority of 3 servers is 2\n"
     "c1 was first accepted at 0.000 s by server 0"},
    {commit_on_hasty_answer, "no commit without a majority",
     "server 0 applied c1 at index 1 too early\nas far as it could know, only "
     "server 0 had saved it; a majority of 3 servers is 2\n"
     "c1 was first accepted at 0.000 s by server 0\n"
     "server 2 had answered since c1 was submitted, but without saving"},
    {accept_unelected, "no leader without a majority",
     "raft_start() claimed that server 1 led in term 2 with too few votes\n"
     "as far as it could know, only server 1 can have cast a vote for it since "
     "it was in term 1; a majority of 3 servers is 2"},
};

START_TEST(a_missing_majority_is_explained)
{
    expect_sentence(of_majorities[_i]);
}
END_TEST

SUITE(tester_oracle_sentences)
{
    Suite *suite = suite_create("tester_oracle_sentences");
    TCase *all = tcase_create("sentences");
    tcase_add_checked_fixture(all, set_up, tear_down);
    add_table_test(all, a_wrong_command_is_explained, of_commands);
    add_table_test(all, a_wrong_snapshot_is_explained, of_snapshots);
    add_table_test(all, a_missing_majority_is_explained, of_majorities);
    suite_add_tcase(suite, all);
    return suite;
}
