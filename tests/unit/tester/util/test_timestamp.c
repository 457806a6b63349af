/* test_timestamp.c - times as people write them, and what is never guessed.
 * Layer: tests. The rules are those of docs/deadlines.md. */
#include "tests/support/suites.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "tester/util/timestamp.h"

static const char york[] = "America/New_York";

static const struct {
    const char *text;
    struct time_hints hints;
    const char *result; /* in UTC, or words of the refusal */
} cases[] = {
    {"2027-02-01T21:04:05.9-05:00", {0}, "2027-02-02T02:04:05Z"},
    {"2027-02-01 21:04 +0530", {york, NULL}, "2027-02-01T15:34:00Z"},
    {"2027/2/1 21:04 GMT+01:00", {0}, "2027-02-01T20:04:00Z"},
    {"Monday, 1 February 2027, 12:04\xe2\x80\xaf"
     "AM",
     {"UTC", NULL},
     "2027-02-01T00:04:00Z"},
    {"July 1, 2027 at 12:04 pm", {york, NULL}, "2027-07-01T16:04:00Z"},
    {"2/1/2027 21:04Z", {NULL, "mdy"}, "2027-02-01T21:04:00Z"},
    {"2.1.27 21:04Z", {NULL, "dmy"}, "2027-01-02T21:04:00Z"},
    {"13/2/2027 21:04Z", {0}, "2027-02-13T21:04:00Z"},
    {"2027-11-07 01:30", {york, NULL}, "2027-11-07T05:30:00Z"},
    {"2027-11-07 01:30 EST", {york, NULL}, "2027-11-07T06:30:00Z"},
    {"2027-03-14 02:30", {york, NULL}, "skipped"},
    {"2027-02-01 21:04 PST", {york, NULL}, "does not fit"},
    {"2027-02-01 21:04 CST", {0}, "with its zone as an offset"},
    {"2027-02-01 21:04", {0}, "with its zone"},
    {"2/1/2027 21:04Z", {0}, "day or the month"},
    {"27-02-01 21:04Z", {0}, "day or the month"},
    {"13/2/2027 21:04Z", {NULL, "mdy"}, "must be a time"},
    {"2027-02-30 21:04Z", {0}, "must be a time"},
    {"2027-02-01 13:04 pm Z", {0}, "must be a time"},
    {"2027-02-01 21:04Z!", {"UTC", NULL}, "with its zone"},
    {"46419.88", {"UTC", "dmy"}, "serial number"},
};

START_TEST(a_time_is_read_exactly_or_refused)
{
    time_t when;
    setenv("TZ", "Asia/Tokyo", 1); /* the machine's zone must not matter */
    const char *flaw = timestamp_parse(cases[_i].text, cases[_i].hints, &when);
    const char *result = flaw ? flaw : timestamp_text(when);
    ck_assert_msg(strstr(result, cases[_i].result), "%s: %s", cases[_i].text,
                  result);
    ck_assert_pstr_eq(getenv("TZ"), "Asia/Tokyo");
}
END_TEST

SUITE(tester_timestamp)
{
    Suite *suite = suite_create("tester_timestamp");
    TCase *all = tcase_create("timestamp");
    tcase_add_loop_test(all, a_time_is_read_exactly_or_refused, 0,
                        countof(cases));
    suite_add_tcase(suite, all);
    return suite;
}
