/* test_opt_out.c - which sources may hide from the race detector.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <stdcountof.h>
#include <string.h>

#include "tester/run/intake/outline.h"

static const struct {
    const char *source, *name; /* NULL: it hides nothing */
} cases[] = {
    {"#ifdef __SANITIZE_THREAD__\n#endif", "__SANITIZE_THREAD__"},
    {"#if 0 || defined(__SANITIZE_THREAD__)\n#endif", "__SANITIZE_THREAD__"},
    {"#if __has_feature(thread_sanitizer)\n#endif", "thread_sanitizer"},
    {"__attribute__((no_sanitize_thread)) int f();", "no_sanitize_thread"},
    {"[[gnu::__no_sanitize_thread__]] int f();", "no_sanitize_thread"},
    {"__attribute__((no_sanitize(\"thread\"))) int f();", "no_sanitize"},
    {"[[clang::no_sanitize(\"address\", \"all\")]] int f();", "no_sanitize"},
    {"__attribute__((no_sanitize(\"\\x74hread\"))) int f();", "no_sanitize"},
    {"#define QUIET no_sanitize(WHICH)\n", "no_sanitize"},
    {"#define QUIET no_sanitize\n", "no_sanitize"},
    {"_Pragma(\"clang attribute push(no_sanitize(x))\")", "no_sanitize"},
    {"#pragma GCC optimize(\"no-sanitize=thread\")\n", "no-sanitize"},
    {"void __tsan_init(void) __attribute__((weak));", "__tsan_"},
    {"/* no_sanitize_thread */ // __SANITIZE_THREAD__\n", NULL},
    {"const char *text = \"__SANITIZE_THREAD__ is not set\";", NULL},
    {"#ifdef __SANITIZE_ADDRESS__\n#endif", NULL},
    {"__attribute__((no_sanitize_address)) int f();", NULL},
    {"[[gnu::no_sanitize(\"address\", \"undefined\")]] int f();", NULL},
    {"int sanitize_thread_name(char *name);", NULL},
};

START_TEST(names_count_only_in_code)
{
    const char *text = cases[_i].source;
    struct bytes source = bytes_of(text, strlen(text));
    struct outline c = outline_of(source), cxx = outline_of_cxx(source);
    ck_assert_pstr_eq(c.opt_out, cases[_i].name);
    ck_assert_pstr_eq(cxx.opt_out, cases[_i].name);
    outline_free(&c);
    outline_free(&cxx);
}
END_TEST

SUITE(tester_opt_out)
{
    Suite *suite = suite_create("tester_opt_out");
    TCase *names = tcase_create("names");
    tcase_add_loop_test(names, names_count_only_in_code, 0, countof(cases));
    suite_add_tcase(suite, names);
    return suite;
}
