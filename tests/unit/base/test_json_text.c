/* test_json_text.c - what hand-written JSON may have, and what stays wrong.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/json_text.h"
#include "tests/support/suites.h"

static const struct {
    const char *written, *strict; /* NULL: it is unchanged */
} cases[] = {
    {"[1, 2,]", "[1, 2 ]"},
    {"{\"a\": [[],],\n}", "{\"a\": [[] ] \n}"},
    {"[1, // \"one\n]", "[1         \n]"},
    {"/* a\n*/[1,/**/2]//", "    \n  [1,    2]  "},
    {"[3.0, -10.00, 0.0]", "[3  , -10   , 0  ]"},
    {"[\"\\\\\", 1.0]", "[\"\\\\\", 1  ]"},
    {"[\"http://a/*b*/ 3.0 ,]\", \"\\\"//\"]", NULL},
    {"[3.01, 3.0e1, 1e1, 0.50, 1.0.0, 3.]", NULL},
    {"[1234567890123456789.0]", NULL},
    {"[,]", NULL},
    {"[1,,]", NULL},
    {"{\"a\":,}", NULL},
    {"[1] /* never closed", NULL},
    {"[1] /*/", NULL},
    {"\"never closed\\", NULL},
    {"", NULL},
};

START_TEST(only_comments_last_commas_and_empty_fractions_become_spaces)
{
    char *text = lab_xstrdup(cases[_i].written);
    json_text_make_strict(text, strlen(text));
    ck_assert_str_eq(text,
                     cases[_i].strict ? cases[_i].strict : cases[_i].written);
    free(text);
}
END_TEST

SUITE(base_json_text)
{
    Suite *suite = suite_create("base_json_text");
    TCase *all = tcase_create("text");
    tcase_add_loop_test(
        all, only_comments_last_commas_and_empty_fractions_become_spaces, 0,
        countof(cases));
    suite_add_tcase(suite, all);
    return suite;
}
