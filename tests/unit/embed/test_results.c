/* test_results.c - what a result says, and which step it suggests.
 * Layer: tests. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "tests/support/embed_helper.h"
#include "tests/support/plugin_path.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static void sleep_briefly(struct raftlab_cluster *cluster, void *)
{
    raftlab_sleep(cluster, 250 * SIM_MS);
}

START_TEST(a_pass_names_its_seed_its_time_and_its_code)
{
    struct raftlab_options options = usual_options();
    struct raftlab_result result =
        raftlab_run_raft(&options, sleep_briefly, NULL);

    ck_assert_int_eq(result.outcome, RAFTLAB_PASSED);
    ck_assert_str_eq(result.text,
                     "seed 7 passed after 0.250 s with the program's own Raft");
    ck_assert_str_eq(result.rule, "");
    ck_assert_uint_eq(result.ended_at / SIM_MS, 250);
    ck_assert_int_eq(result.warnings, 0);
}
END_TEST

START_TEST(a_failure_also_names_its_rule_and_its_threads)
{
    struct raftlab_options options = usual_options();
    struct raftlab_result result = raftlab_run_raft(&options, give_up, NULL);

    ck_assert_int_eq(result.outcome, RAFTLAB_FAILED);
    ck_assert_str_eq(
        result.text,
        "seed 7, at 0.250 s: fail: that is enough\n"
        "it ran the program's own Raft\n"
        "to keep a tape for raftlab why, set RAFTLAB_TAPE=failed.tape");
    ck_assert_str_eq(result.rule, "fail");
    ck_assert_ptr_nonnull(strstr(result.threads, "server2"));
}
END_TEST

/* ---- Failures that the library finds -------------------------------------*/

static void put_once(struct raftlab_cluster *cluster)
{
    raftlab_put(raftlab_clerk_new(cluster), bytes_of_text("k"),
                bytes_of_text("v"));
}

static void lose_quorum(struct raftlab_cluster *cluster, void *)
{
    raftlab_crash(cluster, 0);
    raftlab_crash(cluster, 1);
    put_once(cluster);
}

static void lose_clerks(struct raftlab_cluster *cluster, void *)
{
    raftlab_clerk_new(cluster); /* so that the next one is not the first */
    raftlab_set_link(cluster, RAFTLAB_CLERKS, LABRPC_ANY_HOST,
                     (struct labrpc_faults){.drop = 1});
    RAFTLAB_REQUIRE(raftlab_await_leader(cluster, PATIENCE) >= 0);
    put_once(cluster);
}

static void damage_state(struct raftlab_cluster *cluster, void *)
{
    raftlab_crash(cluster, 0);
    persister_save_state(raftlab_persister(cluster, 0), bytes_of_text("junk"));
    raftlab_restart(cluster, 0);
}

static void damage_snapshot(struct raftlab_cluster *cluster, void *)
{
    raftlab_crash(cluster, 0);
    persister_save(raftlab_persister(cluster, 0), bytes_of_text(""),
                   bytes_of_text("junk"));
    raftlab_restart(cluster, 0);
}

static void fail_in_thread(struct raftlab_cluster *cluster, void *unused)
{
    raftlab_spawn(cluster, give_up, unused);
}

static const struct {
    raftlab_body body;
    const char *words;
} failures[] = {
    {lose_quorum, "timeout: clerk_put"},
    {lose_clerks, "timeout: clerk_put of clerk 1"},
    {damage_state, "the saved state is unreadable"},
    {damage_snapshot, "the saved snapshot is unreadable"},
    {fail_in_thread, "that is enough"},
};

START_TEST(a_run_that_cannot_go_on_fails_with_its_reason)
{
    struct raftlab_options options = usual_options();
    options.time_limit = 10 * SIM_SECOND;

    struct raftlab_result result =
        raftlab_run_kv(&options, failures[_i].body, NULL);
    expect(result, RAFTLAB_FAILED, failures[_i].words);
    ck_assert(!mentions(result, "assertion failed"));
}
END_TEST

/* ---- Static variables ----------------------------------------------------*/

enum code { NO_RUN, LINKED, LOADED };

static const struct {
    enum code earlier[2], now;
    raftlab_body body;
    bool has_hint;
} sequences[] = {
    {{NO_RUN}, LINKED, give_up, false},
    {{LINKED}, LINKED, give_up, true},
    {{LINKED, LOADED}, LINKED, give_up, true},
    {{LINKED}, LINKED, do_nothing, false},
    {{LINKED}, LOADED, give_up, false},
    {{LOADED}, LINKED, give_up, false},
};

static struct raftlab_result run_code(enum code code, raftlab_body body)
{
    struct raftlab_options options = usual_options();
    options.impl = code == LOADED ? plugin_path("raft.so") : NULL;
    return raftlab_run_raft(&options, body, NULL);
}

START_TEST(only_linked_code_that_has_run_before_is_suspected_of_statics)
{
    for (int i = 0; i < 2 && sequences[_i].earlier[i] != NO_RUN; i++) {
        expect(run_code(sequences[_i].earlier[i], do_nothing), RAFTLAB_PASSED,
               "passed");
    }

    struct raftlab_result result =
        run_code(sequences[_i].now, sequences[_i].body);
    ck_assert_int_eq(mentions(result, "look for static variables"),
                     sequences[_i].has_hint);
}
END_TEST

/* ---- Tapes ---------------------------------------------------------------*/

static char folder[] = "/tmp/raftlab-embed-XXXXXX";

static void enter_folder(void)
{
    ck_assert_ptr_nonnull(mkdtemp(folder));
    ck_assert_int_eq(chdir(folder), 0);
}

/* This fails if a run has left a file that its test has not removed. */
static void remove_folder(void)
{
    ck_assert_int_eq(rmdir(folder), 0);
}

static const struct {
    const char *option, *variable;
    const char *file; /* NULL: none */
    const char *words;
} tapes[] = {
    {NULL, NULL, NULL, "set RAFTLAB_TAPE="},
    {NULL, "", NULL, "set RAFTLAB_TAPE="},
    {"", "b.tape", NULL, "set RAFTLAB_TAPE="},
    {NULL, "b.tape", "b.tape", "\nnext: raftlab why b.tape --impl "},
    {"a.tape", "b.tape", "a.tape", "\nnext: raftlab why a.tape --impl "},
    {"my tape", NULL, "my tape", "\nnext: raftlab why 'my tape' --impl "},
    {"no/such", NULL, NULL, "cannot be written to no/such: No such file"},
};

START_TEST(a_failure_keeps_the_tape_that_the_option_or_the_variable_names)
{
    struct raftlab_options options = usual_options();
    options.tape = tapes[_i].option;
    options.impl = plugin_path("raft.so");
    unsetenv("RAFTLAB_TAPE");
    if (tapes[_i].variable) {
        setenv("RAFTLAB_TAPE", tapes[_i].variable, 1);
    }

    expect(raftlab_run_raft(&options, give_up, NULL), RAFTLAB_FAILED,
           tapes[_i].words);
    ck_assert(!tapes[_i].file || unlink(tapes[_i].file) == 0);

    expect(raftlab_run_raft(&options, do_nothing, NULL), RAFTLAB_PASSED,
           "passed");
}
END_TEST

static const struct {
    const char *content;
    bool is_replaced;
} earlier_files[] = {
    {"", true},
    {"raftlab tape 2\n", true},
    {"raftlab", false},
    {"int main(void) { return 0; }\n", false},
};

START_TEST(a_tape_replaces_no_file_of_another_kind)
{
    const char *content = earlier_files[_i].content;
    bool is_replaced = earlier_files[_i].is_replaced;
    FILE *file = fopen("mine", "w");
    ck_assert(file && fputs(content, file) >= 0 && fclose(file) == 0);

    struct raftlab_options options = usual_options();
    options.tape = "mine";
    expect(raftlab_run_raft(&options, give_up, NULL), RAFTLAB_FAILED,
           is_replaced ? "raftlab why" : "mine is another kind");

    char now[64] = "";
    file = fopen("mine", "r");
    ck_assert(file && fread(now, 1, sizeof(now) - 1, file) > 0);
    fclose(file);
    ck_assert_int_eq(strcmp(now, content) != 0, is_replaced);
    ck_assert_int_eq(unlink("mine"), 0);
}
END_TEST

/* _i: the folder's name ends in a slash. */
START_TEST(a_folder_gets_a_tape_for_each_failure)
{
    struct raftlab_options options = usual_options();
    options.tape = _i ? "./" : ".";
    options.impl = plugin_path("raft.so");
    struct raftlab_result result = raftlab_run_raft(&options, give_up, NULL);

    char file[64];
    snprintf(file, sizeof(file), " ./seed-7-%06" PRIx64 ".tape",
             result.hash >> 40);
    expect(result, RAFTLAB_FAILED, file);
    ck_assert_int_eq(unlink(file + 1), 0);
}
END_TEST

START_TEST(the_tape_of_linked_code_is_named_by_its_whole_path)
{
    struct raftlab_options options = usual_options();
    options.tape = "a.tape";
    struct raftlab_result result = raftlab_run_raft(&options, give_up, NULL);

    expect(result, RAFTLAB_FAILED,
           "\nnext, in the folder of that code: raftlab why /");
    expect(result, RAFTLAB_FAILED, "/a.tape --impl .");
    ck_assert_int_eq(unlink("a.tape"), 0);
}
END_TEST

START_TEST(a_tape_without_a_temporary_file_leaves_the_run_undecided)
{
    struct raftlab_options options = usual_options();
    options.tape = "a.tape";
    struct rlimit files;
    ck_assert_int_eq(getrlimit(RLIMIT_NOFILE, &files), 0);

    setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, files.rlim_max});
    struct raftlab_result result = raftlab_run_raft(&options, give_up, NULL);
    setrlimit(RLIMIT_NOFILE, &files);

    expect(result, RAFTLAB_UNDECIDED, "a tape needs a temporary file");
    ck_assert_str_eq(result.rule, sim_end_text(SIM_BUG));
}
END_TEST

SUITE(embed_results)
{
    Suite *suite = suite_create("embed_results");
    TCase *texts = tcase_create("texts");
    tcase_add_test(texts, a_pass_names_its_seed_its_time_and_its_code);
    tcase_add_test(texts, a_failure_also_names_its_rule_and_its_threads);
    add_table_test(texts, a_run_that_cannot_go_on_fails_with_its_reason,
                   failures);
    add_table_test(texts,
                   only_linked_code_that_has_run_before_is_suspected_of_statics,
                   sequences);
    suite_add_tcase(suite, texts);

    TCase *files = tcase_create("tapes");
    tcase_add_checked_fixture(files, enter_folder, remove_folder);
    add_table_test(
        files, a_failure_keeps_the_tape_that_the_option_or_the_variable_names,
        tapes);
    add_table_test(files, a_tape_replaces_no_file_of_another_kind,
                   earlier_files);
    tcase_add_loop_test(files, a_folder_gets_a_tape_for_each_failure, 0, 2);
    tcase_add_test(files, the_tape_of_linked_code_is_named_by_its_whole_path);
    tcase_add_test(files,
                   a_tape_without_a_temporary_file_leaves_the_run_undecided);
    suite_add_tcase(suite, files);
    return suite;
}
