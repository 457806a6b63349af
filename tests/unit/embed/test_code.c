/* test_code.c - which Raft and which service a run tests.
 * Layer: tests. tests/e2e/embed_links.sh tries the other ways to link. */
#include <unistd.h>

#include "sim/plugin.h"
#include "tests/support/embed_helper.h"
#include "tests/support/plugin_path.h"
#include "tests/support/rows.h"
#include "tests/support/suites.h"

static void enter_build_folder(void)
{
    ck_assert_int_eq(chdir(plugin_path("")), 0);
}

static void append_and_get(struct raftlab_cluster *cluster, void *)
{
    struct raftlab_clerk *clerk = raftlab_clerk_new(cluster);
    struct bytes key = bytes_of_text("k");
    raftlab_put(clerk, key, bytes_of_text("a"));
    raftlab_append(clerk, key, bytes_of_text("b"));
    RAFTLAB_REQUIRE(strcmp((char *)raftlab_get(clerk, key).data, "ab") == 0);
}

static struct raftlab_result run(bool has_service, const char *impl)
{
    struct raftlab_options options = usual_options();
    options.impl = impl;
    return has_service ? raftlab_run_kv(&options, append_and_get, NULL)
                       : raftlab_run_raft(&options, commit_once, NULL);
}

struct choice {
    bool has_service;
    const char *impl, *words;
};

static const struct choice choices[] = {
    {false, NULL, "the program's own Raft"},
    {false, "./raft.so", "the Raft of ./raft.so"},
    {true, NULL, "the program's own service and Raft"},
    {true, "./raft.so", "the program's own service on the Raft of ./raft.so"},
    {true, "./kvraft.so",
     "the service of ./kvraft.so on the program's own Raft"},
};

/* Linked or loaded, the code is that of the references. */
START_TEST(a_plugin_replaces_its_layer_for_one_run)
{
    struct choice choice = choices[_i];
    struct raftlab_result result = run(choice.has_service, choice.impl);

    expect(result, RAFTLAB_PASSED, choice.words);
    ck_assert_str_eq(result.code, choice.words);
    ck_assert(result.has_own_raft);
    ck_assert_int_eq(result.has_own_service, choice.has_service);
    ck_assert_int_eq(result.warnings, 0);

    struct raftlab_result linked = run(choice.has_service, NULL);
    ck_assert(!mentions(linked, ".so"));
    ck_assert_uint_eq(linked.hash, result.hash);
    ck_assert_str_eq(run(false, NULL).code, "the program's own Raft");
}
END_TEST

static const struct choice refusals[] = {
    {false, "missing.so", "'missing.so', which cannot be opened: No such"},
    {false, "exports.list", "compiled as 'raftlab help flags' shows"},
    {false, "./kvraft.so", "to test a service, call raftlab_run_kv()"},
};

START_TEST(a_plugin_that_would_not_run_is_refused)
{
    struct raftlab_result result =
        run(refusals[_i].has_service, refusals[_i].impl);
    expect(result, RAFTLAB_MISUSED, refusals[_i].words);
    ck_assert_str_eq(result.code, "");
    ck_assert(!result.has_own_raft);
}
END_TEST

/* A process can load only a few plug-ins, and none is ever unloaded. */
START_TEST(a_file_is_loaded_once_and_not_taken_for_another)
{
    struct raftlab_options options = {.peers = 1, .impl = "./raft.so"};
    for (int i = 0; i <= SIM_PLUGINS_MAX; i++) {
        expect(raftlab_run_raft(&options, do_nothing, NULL), RAFTLAB_PASSED,
               "the Raft of ./raft.so");
    }
    expect(run(true, "./kvraft.so"), RAFTLAB_PASSED, "the service of");
}
END_TEST

SUITE(embed_code)
{
    Suite *suite = suite_create("embed_code");
    TCase *all = tcase_create("code");
    tcase_add_checked_fixture(all, enter_build_folder, NULL);
    add_table_test(all, a_plugin_replaces_its_layer_for_one_run, choices);
    add_table_test(all, a_plugin_that_would_not_run_is_refused, refusals);
    tcase_add_test(all, a_file_is_loaded_once_and_not_taken_for_another);
    suite_add_tcase(suite, all);
    return suite;
}
