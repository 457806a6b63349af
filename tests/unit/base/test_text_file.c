/* test_text_file.c - encodings, line ends and limits of the text reader.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/text_file.h"
#include "tests/support/suites.h"

#define CASE(raw, text) {raw, text, sizeof(raw) - 1, sizeof(text) - 1}

static const struct {
    const char *raw, *text;
    size_t raw_size, text_size;
} cases[] = {
    CASE("", ""),
    CASE("a \t\nb ", "a \t\nb "),
    CASE("a\r\nb\rc\n\r\r\nd\r", "a\nb\nc\n\n\nd\n"),
    CASE("\xef\xbb\xbf", ""),
    CASE("\xef\xbb\xbf{}\r\n", "{}\n"),
    CASE("caf\xe9", "caf\xe9"), /* Latin-1 */
    CASE("one\0two\0", "one\0two\0"),
    CASE("\0\0\0\0", "\0\0\0\0"),
    CASE("\xff\xfe", ""),
    CASE("\xff\xfex\0\xe9\0\r\0\n\0\xac\x20", "x\xc3\xa9\n\xe2\x82\xac"),
    CASE("\xfe\xff\0x\0\xe9\0\r\0\n\x20\xac", "x\xc3\xa9\n\xe2\x82\xac"),
    CASE("x\0\xe9\0\r\0\n\0", "x\xc3\xa9\n"),
    CASE("\0x\0\xe9\0\r\0\n", "x\xc3\xa9\n"),
    CASE("\xff\xfe\x3d\xd8\x00\xde", "\xf0\x9f\x98\x80"),
    CASE("\xff\xfe\x3d\xd8x\0", "\xef\xbf\xbdx"), /* half a surrogate pair */
    CASE("\xff\xfex\0y", "x\xef\xbf\xbd"),        /* half a unit */
    CASE("\xff\xfe\0\0x\0\0\0\0\xf6\x01\0", "x\xf0\x9f\x98\x80"),
    CASE("\0\0\xfe\xff\0\0\0x\0\x11\0\0", "x\xef\xbf\xbd"),
};

static char path[32], error[200];

static int file_with(const char *content, size_t size)
{
    int fd = memfd_create("text", 0);
    ck_assert_int_eq(write(fd, content, size), (ssize_t)size);
    snprintf(path, sizeof(path), "/proc/self/fd/%d", fd);
    return fd;
}

START_TEST(bytes_and_files_are_decoded_alike)
{
    int fd = file_with(cases[_i].raw, cases[_i].raw_size);
    size_t sizes[2];
    char *texts[] = {
        text_decode(bytes_of(cases[_i].raw, cases[_i].raw_size), &sizes[0]),
        text_file_read(path, "a list", 99, &sizes[1], error, sizeof(error))};
    for (size_t i = 0; i < 2; i++) {
        ck_assert_uint_eq(sizes[i], cases[_i].text_size);
        ck_assert_mem_eq(texts[i], cases[_i].text, sizes[i] + 1);
        free(texts[i]);
    }
    close(fd);
}
END_TEST

START_TEST(the_limit_is_exact_for_files_and_pipes)
{
    int ends[2] = {-1, -1};
    size_t limit = 5 - _i % 2;
    if (_i < 2) {
        ends[0] = file_with("12345", 5);
    } else {
        ck_assert_int_eq(pipe(ends), 0);
        ck_assert_int_eq(write(ends[1], "12345", 5), 5);
        close(ends[1]);
        snprintf(path, sizeof(path), "/proc/self/fd/%d", ends[0]);
    }
    char *text =
        text_file_read(path, "a list", limit, NULL, error, sizeof(error));
    ck_assert_pstr_eq(text, limit == 5 ? "12345" : NULL);
    ck_assert(text || strstr(error, "than 4 bytes, the limit for a list"));
    free(text);
    close(ends[0]);
}
END_TEST

START_TEST(a_refusal_names_the_file_and_the_cause)
{
    static const char *const refusals[][2] = {
        {"/dev/zero",
         "/dev/zero: the file is larger than 1 MiB, the limit for a list"},
        {"/", "/: Is a directory"},
        {"/no/such", "/no/such: No such file or directory"}};
    ck_assert_ptr_null(text_file_read(refusals[_i][0], "a list", 1 << 20, NULL,
                                      error, sizeof(error)));
    ck_assert_str_eq(error, refusals[_i][1]);
}
END_TEST

START_TEST(trimming_keeps_indentation_and_empty_lines)
{
    char text[] = " \n  a b \t\n\n\tc ";
    ck_assert_uint_eq(text_trim_lines(text, strlen(text)), 10);
    ck_assert_str_eq(text, "\n  a b\n\n\tc");
}
END_TEST

SUITE(base_text_file)
{
    Suite *suite = suite_create("base_text_file");
    TCase *all = tcase_create("text");
    tcase_add_loop_test(all, bytes_and_files_are_decoded_alike, 0,
                        countof(cases));
    tcase_add_loop_test(all, the_limit_is_exact_for_files_and_pipes, 0, 4);
    tcase_add_loop_test(all, a_refusal_names_the_file_and_the_cause, 0, 3);
    tcase_add_test(all, trimming_keeps_indentation_and_empty_lines);
    suite_add_tcase(suite, all);
    return suite;
}
