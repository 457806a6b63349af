/* test_late_days.c - each rule of docs/deadlines.md, by example.
 * Layer: tests. test_lateness.c has the laws that hold for any term. The
 * notation is that of grade_tables.h, but all times are days of January 2027,
 * and `true` is STANDING_ON_TIME. */
#include "tests/support/suites.h"

#include <math.h>

#include "tester/grade/lateness.h"
#include "tester/util/text.h"
#include "tests/support/grade_tables.h"

enum { DAY_S = 86400, DAY_0 = 1798675200, ITEMS = 3 };

/* Part S needs A, and both are due on day 10. Part B is due on day 20. */
#define DAY_10 "'deadline': '2027-01-10T00:00:00Z'"
#define DAY_20 "'deadline': '2027-01-20T00:00:00Z'"
#define PARTS                                                                  \
    "'A': [{'test': '$a', " DAY_10 "}], 'S': [{'test': '$b', 'needs': 'A'}],"  \
    "'B': [{'test': '$c', " DAY_20 "}]"

#define CAME(day) "'submitted': {'': " #day "}"

struct example {
    const char *name, *standing;
    const char *lateness;    /* the members of lateness_of() */
    const char *top, *parts; /* by default, a quarter a day, and PARTS */
};

static void convert_days(json_t *by_part, double origin)
{
    const char *part;
    json_t *days;
    json_object_foreach(by_part, part, days)
    {
        double seconds = origin + round(DAY_S * json_number_value(days));
        member_set_number(by_part, part,
                          json_is_true(days) ? STANDING_ON_TIME : seconds);
    }
}

static void count_seconds(json_t *upload)
{
    convert_days(json_object_get(upload, "submitted"), DAY_0);
    convert_days(json_object_get(upload, "until"), DAY_0);
    convert_days(json_object_get(upload, "extension"), 0);
    convert_days(json_object_get(upload, "extra_days"), 0);

    double day = member_number(upload, "deadline");
    member_set_number(upload, "deadline", day > 0 ? DAY_0 + DAY_S * day : 0);
}

static void append(json_t *lists, const char *name, double number)
{
    json_object_update_missing_new(lists, json_pack("{s:[]}", name));
    json_array_append_new(json_object_get(lists, name), json_real(number));
}

/* "left" is a number, and the other members have one for each item. */
static json_t *lateness_of(const json_t *standing, const struct rubric *rubric)
{
    struct lateness late[ITEMS];
    ck_assert_uint_le(rubric->count, ITEMS);
    json_t *all =
        json_pack("{s:i}", "left", lateness_of_items(standing, rubric, late));

    for (size_t i = 0; i < rubric->count; i++) {
        append(all, "days", late[i].days);
        append(all, "free", late[i].free_days);
    }
    return all;
}

static void check(const struct example *examples, size_t count)
{
    for (const struct example *at = examples; at < examples + count; at++) {
        struct rubric rubric =
            example_rubric(at->top ? at->top : "'late_penalty': 0.25",
                           at->parts ? at->parts : PARTS);
        json_t *standing = example_json(at->standing);
        count_seconds(standing);

        json_t *lateness = lateness_of(standing, &rubric);
        example_expect(at->name, lateness, at->lateness);
        json_decref(lateness);
        json_decref(standing);
        rubric_free(&rubric);
    }
}

START_TEST(days_count_from_the_deadline_with_its_longest_extension)
{
    static const struct example examples[] = {
        {"at the deadline", CAME(10), .lateness = "'days': [0, 0, 0]"},
        {"after it", CAME(12.01), .lateness = "'days': [3, 3, 0]"},
        {"no deadline", CAME(12) ", 'extension': {'': 1}", "'days': [0]",
         .parts = "'A': ['$a']"},
        {"the grace period", CAME(10.25), "'days': [0, 0, 0]",
         .top = "'grace_minutes': 360"},
        {"after it", CAME(11.26), "'days': [2, 2, 0]",
         .top = "'grace_minutes': 360"},
        {"a later deadline for all", CAME(22) ", 'until': {'': 21}",
         .lateness = "'days': [1, 1, 1]"},
        {"an earlier one is ignored", CAME(22) ", 'until': {'': 15}",
         .lateness = "'days': [7, 7, 2]"},
        {"an extension reaches what needs the part",
         CAME(22) ", 'extension': {'A': 2}", .lateness = "'days': [10, 10, 2]"},
        {"but not what the part needs", CAME(22) ", 'extension': {'S': 2}",
         .lateness = "'days': [12, 10, 2]"},
        {"nor what is due later", CAME(22) ", 'extension': {'A': 2}",
         "'days': [10, 2]",
         .parts = "'A': [{'test': '$a', " DAY_10
                  "}], 'B': [{'test': '$b', 'needs': 'A', " DAY_20 "}]"},
        {"nor another part of the same day", CAME(12) ", 'extension': {'Z': 2}",
         "'days': [0, 2, 2]", DAY_10,
         "'Z': ['$c'], 'A': ['$a'], 'S': [{'test': '$b', 'needs': 'A'}]"},
        {"calendar days and hours", CAME(12.5) ", 'extra_days': {'': 1.5}",
         .lateness = "'days': [1, 1, 0]"},
        {"extensions do not add up",
         CAME(15) ", 'extra_days': {'': 1, 'A': 3}, 'extension': {'': 2}",
         .lateness = "'days': [2, 2, 0]"},
        {"a part has a time of its own", "'submitted': {'': 22, 'A': 11}",
         .lateness = "'days': [1, 1, 2]"},
        {"which precedes that of the needed part",
         "'submitted': {'': 22, 'A': 11, 'S': 13}",
         .lateness = "'days': [1, 3, 2]"},
    };
    check(examples, ROWS(examples));
}
END_TEST

#define GRANTS(days) "'late_penalty': 0.25, 'late_days': " #days

START_TEST(free_days_are_spent_in_the_order_of_the_deadlines)
{
    static const struct example examples[] = {
        {"tests that came together share them", CAME(12),
         "'free': [2, 2, 0], 'left': 1", .top = GRANTS(3)},
        {"the latest of them decides", CAME(13) ", 'extension': {'S': 2}",
         "'free': [3, 1, 0], 'left': 2", .top = GRANTS(5)},
        {"the earlier deadline comes first", "'submitted': {'A': 12, 'B': 22}",
         "'free': [1, 2], 'left': 0", GRANTS(3),
         "'B': [{'test': '$c', " DAY_20 "}], 'A': [{'test': '$a', " DAY_10
         "}]"},
        {"and then the earlier part", "'submitted': {'A': 12, 'B': 13}",
         "'free': [2, 1]", GRANTS(3) "," DAY_10, "'A': ['$a'], 'B': ['$b']"},
        {"days that cost nothing take none", CAME(12), "'left': 3",
         .top = "'late_penalty': 0, 'late_days': 3"},
        {"an own upload spends them even in vain", CAME(19) ", 'deadline': 10",
         "'free': [3, 3, 0], 'left': 0", .top = GRANTS(3)},
        {"so does one with the part's own time", "'submitted': {'A': 19}",
         "'left': 0", .top = GRANTS(3)},
        {"the upload for a later deadline does not", CAME(17),
         "'free': [0, 0, 0], 'left': 3", .top = GRANTS(3)},
        {"unless it then earns something", CAME(16), "'free': [3, 3, 0]",
         .top = GRANTS(3)},
        {"the student's own replace the rubric's", CAME(12) ", 'late_days': 1",
         "'free': [1, 1, 0], 'left': 0", .top = GRANTS(3)},
    };
    check(examples, ROWS(examples));
}
END_TEST

SUITE(tester_late_days)
{
    Suite *suite = suite_create("tester_late_days");
    TCase *tc = tcase_create("late_days");
    tcase_add_test(tc, days_count_from_the_deadline_with_its_longest_extension);
    tcase_add_test(tc, free_days_are_spent_in_the_order_of_the_deadlines);
    suite_add_tcase(suite, tc);
    return suite;
}
