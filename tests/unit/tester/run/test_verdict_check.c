/* test_verdict_check.c - what a child has written is clean text and possible
 * numbers for those who read it. Layer: tests. */
#include "tests/support/suites.h"

#include <string.h>

#include "tester/run/process/verdict_check.h"
#include "tester/util/clean_text.h"

static const char *clean(const char *text, bool colours)
{
    static char buffer[128];
    size_t size = strlen(text);
    memcpy(buffer, text, size);
    buffer[clean_bytes(buffer, size, colours)] = '\0';
    return buffer;
}

START_TEST(question_marks_replace_what_no_terminal_may_see)
{
    ck_assert_str_eq(clean("a\tb\nc", false), "a\tb\nc");
    ck_assert_str_eq(clean("\r\a\x7f\033[2J", false), "????[2J");
    ck_assert_str_eq(clean("\xc2\x9b", false), "?"); /* U+009B is ESC [ */
    ck_assert_str_eq(clean("\xc3\xbc\xe2\x82\xac\xf0\x9f\x98\x80", false),
                     "\xc3\xbc\xe2\x82\xac\xf0\x9f\x98\x80");
    ck_assert_str_eq(clean("\xc3", false), "?");
    ck_assert_str_eq(clean("\xc0\x80 \xed\xa0\x80 \xff", false), "?? ??? ?");
}
END_TEST

START_TEST(colours_are_kept_or_left_out)
{
    ck_assert_str_eq(clean("\033[1;31mred\033[m", true), "\033[1;31mred\033[m");
    ck_assert_str_eq(clean("\033[1;31mred\033[m", false), "red");
    ck_assert_str_eq(clean("\033[31", true), "?[31");
    ck_assert_str_eq(clean("\033[0000000000000000000m", true),
                     "?[0000000000000000000m");
}
END_TEST

START_TEST(a_piece_may_end_within_a_character_or_colour)
{
    ck_assert_uint_eq(clean_rest("abc", 3), 0);
    ck_assert_uint_eq(clean_rest("", 0), 0);
    ck_assert_uint_eq(clean_rest("ab\xe2\x82", 4), 2);
    ck_assert_uint_eq(clean_rest("ab\xe2\x82\xac", 5), 0);
    ck_assert_uint_eq(clean_rest("ab\033", 3), 1);
    ck_assert_uint_eq(clean_rest("ab\033[1;3", 7), 5);
    ck_assert_uint_eq(clean_rest("ab\033[1m", 6), 0);
    ck_assert_uint_eq(clean_rest("\033[000000000000000000", 20), 0);
}
END_TEST

START_TEST(a_verdict_of_any_bytes_becomes_well_formed)
{
    static struct verdict shared, own;
    for (int byte = 0; byte < 256; byte++) {
        memset(&shared, byte, sizeof(shared));
        verdict_take(&own, &shared);
        ck_assert_int_eq(own.kind, VERDICT_NOT_RUN);
        ck_assert_int_eq(own.run.end, SIM_RUNNING);
        ck_assert(own.run.server >= -1 && own.run.server < 64);
        ck_assert_uint_le(own.run.stack_count, SIM_STACKS);
        ck_assert_uint_le(own.run.advice_count, SIM_ADVICE);
        ck_assert_uint_lt(strlen(own.servers), sizeof(own.servers));
        ck_assert_str_eq(own.run.thread, clean(own.run.thread, false));
    }
}
END_TEST

SUITE(tester_verdict_check)
{
    Suite *suite = suite_create("tester_verdict_check");
    TCase *texts = tcase_create("texts");
    tcase_add_test(texts, question_marks_replace_what_no_terminal_may_see);
    tcase_add_test(texts, colours_are_kept_or_left_out);
    tcase_add_test(texts, a_piece_may_end_within_a_character_or_colour);
    tcase_add_test(texts, a_verdict_of_any_bytes_becomes_well_formed);
    suite_add_tcase(suite, texts);
    return suite;
}
