/* test_intake.c - names, outlines, and the table of labs.
 * Layer: tests. tests/e2e/intake.sh tests the choice among whole uploads. */
#include "tests/support/suites.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <string.h>

#include "tester/run/intake/labs.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/outline.h"
#include "tester/run/rubric/description.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static const char *const names[][3] = {
    /* given, tidy, canonical */
    {"./a//b/../Raft.C", "a/Raft.C", "raft.c"},
    {"/../../etc/raft (12).c", "etc/raft (12).c", "raft.c"},
    {"a\\util-1.h", "a/util-1.h", "util.h"},
    {"raft copy.c.txt", "raft copy.c.txt", "raft.c"},
    {"raft.c-1.txt", "raft.c-1.txt", "raft.c"},
    {"kvsrv1.c", "kvsrv1.c", "kvsrv1.c"},
    {"\033[m..", "?[m..", "?[m.."},
    {"a\"\n.c", "a??.c", "a??.c"},
    {"M\x81ller/\x80\xfe.c", "Müller/Ç■.c", "Ç■.c"},
    {"log (1)-0a1b2c3d-1111-4222-8333-444455556666.h",
     "log (1)-0a1b2c3d-1111-4222-8333-444455556666.h", "log.h"},
};

START_TEST(a_name_stays_inside_and_loses_what_browsers_add)
{
    char *tidy = name_tidy(names[_i][0]), *canonical = name_canonical(tidy);
    ck_assert_str_eq(tidy, names[_i][1]);
    ck_assert_str_eq(canonical, names[_i][2]);
    free(canonical);
    free(tidy);
}
END_TEST

static const char *const outlines[][2] = {
    {"int f(int (*g)(void)) { h(); } int h(void);", "{'f':true}"},
    {"static int f(void) {} inline int g(void) {} int h(void) {}",
     "{'h':true}"},
    {"struct s { int (*f)(void); } v[2] = {{0}}; extern int w;", "{'v':true}"},
    {"/* int a(){} */ // int b(){}\nchar *c = \"int d(){\\\"\";", "{'c':true}"},
    {"#if 0\nint a(){}\n#if X\n#endif\nint b(){}\n#else\nint c(){}\n#endif\n"
     "int d(){}",
     "{'c':false,'d':true}"},
    {"#define M(x) \\\r\n int a(){}\r\nTEST(t) {}\rint b(){}", "{'b':true}"},
    {"RPCS(&a); __attribute__((unused)) int f(void) {}",
     "{'raft_rpcs':true,'f':true}"},
    {"SERVER_RPCS(abd, NULL); KV_RPCS(&rpc_Get);",
     "{'abd_rpcs':true,'kv_rpcs':true}"},
    {"static void f(void) { g(; } int h(void) {}", "{'h':true}"},
};

START_TEST(an_outline_has_what_other_files_can_use)
{
    struct outline outline = outline_of(bytes_of_text(outlines[_i][0]));
    char *text = json_dumps(outline.defines, JSON_COMPACT);
    for (char *at = text; (at = strchr(at, '"')) != NULL;) {
        *at = '\'';
    }
    ck_assert_str_eq(text, outlines[_i][1]);
    free(text);
    outline_free(&outline);
}
END_TEST

static const char *const needed_by_macros[][2] = {
    {"KV_RPC(Get, a, b);", "on_Get"},
    {"SERVER_RPC(abd, Merge, a, b);", "on_Merge"},
    {"SERVER_RPCS(abd, &rpc_Read, &rpc_Write);", "on_Write"},
    {"void f(void) { SERVER_EMBED(config, paxos, px); }", "paxos_rpcs"},
    {"void f(void) { SERVER_EMBED(config, paxos, px); }", "paxos_make"},
};

START_TEST(an_outline_has_the_names_that_macros_need)
{
    const char *name = needed_by_macros[_i][1];
    struct outline outline = outline_of(bytes_of_text(needed_by_macros[_i][0]));
    ck_assert(json_object_get(outline.declares, name));
    ck_assert(json_object_get(outline.mentions, name));
    ck_assert(!json_object_get(outline.declares, "on_abd"));
    outline_free(&outline);
}
END_TEST

/* Two files, and whether the linker would refuse to take both. */
static const struct {
    const char *one, *other;
    bool clash;
} cxx_pairs[] = {
    {"void A::f() const {}", "void A::f() const { g(); }", true},
    {"Ab::Ab(int x) : a(x), b{1'000} {}", "Ab::Ab(int x) : a(x), b{1'000} {}",
     true},
    {"namespace n { int f() {} }", "namespace n { int f() {} }", true},
    {"RAFT(A, &x);", "RAFT(B, &y);", true},
    {"auto s = R\"x(\n{ )\")x\"; int f() {}", "int f() {}", true},
    {"void A::f() {}", "void B::f() {}", false},
    {"void f(int) {}", "void f(long) {}", false},
    {"namespace m { int f() {} }", "namespace n { int f() {} }", false},
    {"namespace { int f() {} }", "namespace { int f() {} }", false},
    {"const int n = 1; using T = int;", "const int n = 1; using T = int;",
     false},
    {"template <class T> T f() {}", "template <class T> T f() {}", false},
    {"struct A { int f() {} };", "struct A { int f() {} };", false},
};

START_TEST(files_of_cxx_clash_only_as_they_would_in_the_linker)
{
    struct outline one = outline_of_cxx(bytes_of_text(cxx_pairs[_i].one));
    struct outline other = outline_of_cxx(bytes_of_text(cxx_pairs[_i].other));
    bool clash = false;
    for (void *at = json_object_iter(one.defines); at;
         at = json_object_iter_next(one.defines, at)) {
        clash |= json_is_true(json_object_iter_value(at)) &&
                 member_flag(other.defines, json_object_iter_key(at));
    }
    ck_assert_int_eq(clash, cxx_pairs[_i].clash);
    outline_free(&one);
    outline_free(&other);
}
END_TEST

static void check_is_ours(const char *path, const char *function)
{
    struct bytes source;
    ck_assert_msg(file_read(path, 1 << 20, &source), "cannot read %s", path);
    struct outline outline =
        name_is_cxx(path) ? outline_of_cxx(source) : outline_of(source);
    ck_assert(!function || json_object_get(outline.defines, function));
    ck_assert_msg(lab_code_is_ours(outline.hash),
                  "add %016" PRIx64 " for %s to the hashes in its lab.json",
                  outline.hash, path);
    outline_free(&outline);
    bytes_free(&source);
}

START_TEST(the_table_of_labs_agrees_with_the_handout)
{
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        char *path = text_of("course/labs/%s/%s", lab->name, lab->file);
        check_is_ours(path, lab_function(lab));
        for (const struct lab *other = all_labs(); other <= lab; other++) {
            ck_assert_uint_eq(lab->needs & other->role, 0);
        }
        free(path);
    }
    check_is_ours("examples/raft/raft.c", "raft_make");
    check_is_ours("course/labs/raft/raft.cpp", "raft_make");
    check_is_ours("course/labs/kvraft/kvraft.cpp", "kv_make");
}
END_TEST

START_TEST(each_shipped_skeleton_is_recognized)
{
    static const char *const lists[] = {"skeleton", "skeleton_cxx"};
    for (size_t i = 0; i == 0 || shipped_lab_at(i); i++) {
        const json_t *lab = shipped_lab_at(i);
        for (size_t k = 0; member_at(lab, lists[_i], k); k++) {
            char *path = text_of("course/labs/%s/%s", member_text(lab, "name"),
                                 description_word(lab, lists[_i], k));
            check_is_ours(path, NULL);
            free(path);
        }
    }
}
END_TEST

START_TEST(each_shipped_description_is_valid)
{
    char error[DESCRIPTION_ERROR_BYTES];
    for (size_t i = 0; i == 0 || shipped_lab_at(i); i++) {
        const char *name = member_text(shipped_lab_at(i), "name");
        json_t *lab = description_parse(
            name, shipped_file(name, DESCRIPTION_FILE), error);
        ck_assert_msg(lab, "%s", error);
        ck_assert_msg(member_at(lab, "parts", 0) &&
                          member_at(lab, "skeleton", 0),
                      "%s needs parts and a skeleton", name);
        json_decref(lab);
    }
}
END_TEST

SUITE(tester_intake)
{
    Suite *suite = suite_create("tester_intake");
    TCase *all = tcase_create("intake");
    tcase_add_loop_test(all, a_name_stays_inside_and_loses_what_browsers_add, 0,
                        countof(names));
    tcase_add_loop_test(all, an_outline_has_what_other_files_can_use, 0,
                        countof(outlines));
    tcase_add_loop_test(all, an_outline_has_the_names_that_macros_need, 0,
                        countof(needed_by_macros));
    tcase_add_loop_test(all,
                        files_of_cxx_clash_only_as_they_would_in_the_linker, 0,
                        countof(cxx_pairs));
    tcase_add_test(all, the_table_of_labs_agrees_with_the_handout);
    tcase_add_loop_test(all, each_shipped_skeleton_is_recognized, 0, 2);
    tcase_add_test(all, each_shipped_description_is_valid);
    suite_add_tcase(suite, all);
    return suite;
}
