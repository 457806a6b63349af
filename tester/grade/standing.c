/* standing.c - what the staff know about one submission.
 * Layer: tester/grade. See standing.h. */
#include "tester/grade/standing.h"

#include <math.h>
#include <string.h>

#include "tester/grade/points.h"
#include "tester/util/text.h"

const char *const acceptance_words[] = {"not applicable", "budget",    "races",
                                        "faulty test",    "undecided", NULL};

bool standing_accepts(const json_t *standing, enum acceptance what)
{
    return element_with(json_object_get(standing, "corrections"), "accept",
                        acceptance_words[what]) != NULL;
}

bool standing_is_awaited(const json_t *report, enum acceptance what)
{
    const json_t *word;
    for (size_t i = 0; (word = member_at(report, "provisional", i)); i++) {
        const char *text = json_string_value(word);
        if (text && strcmp(text, acceptance_words[what]) == 0) {
            return true;
        }
    }
    return false;
}

time_t standing_get(const json_t *standing, const char *member,
                    const char *part)
{
    return (time_t)member_number(json_object_get(standing, member), part);
}

void standing_set(json_t *standing, const char *member, const char *part,
                  time_t value)
{
    if (!json_object_get(standing, member)) {
        json_object_set_new(standing, member, json_object());
    }
    member_set_number(json_object_get(standing, member), part, (double)value);
}

struct extension standing_extension(const json_t *standing)
{
    return (struct extension){standing_get(standing, "until", ""),
                              standing_get(standing, "extra_days", "")};
}

void standing_extend(json_t *standing, struct extension extension)
{
    struct extension old = standing_extension(standing);
    if (extension.until > old.until) {
        standing_set(standing, "until", "", extension.until);
    }
    if (extension.extra_days > old.extra_days) {
        standing_set(standing, "extra_days", "", extension.extra_days);
    }
}

const struct item *standing_due_with(const struct rubric *rubric,
                                     const struct item *item)
{
    for (const struct item *at = rubric->items; item->needs && at < item;
         at++) {
        if (at->deadline == item->deadline &&
            strcmp(at->part, item->needs) == 0) {
            return at;
        }
    }
    return NULL;
}

int standing_late_days(const json_t *standing, const struct rubric *rubric)
{
    if (json_object_get(standing, "late_days")) {
        return (int)member_number(standing, "late_days");
    }
    return rubric->late_days > 0 ? (int)rubric->late_days : NO_LATE_DAYS;
}

json_t *standing_tests_of_part(const struct rubric *rubric, const char *part)
{
    json_t *tests = json_object();
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (strcmp(item->part, part) == 0 ||
            (item->needs && strcmp(item->needs, part) == 0)) {
            json_object_set_new(tests, item->name, json_true());
        }
    }
    return tests;
}

bool standing_covers(const struct rubric *rubric, const json_t *correction,
                     const struct item *item)
{
    const json_t *tests = json_object_get(correction, "tests");
    if (tests) {
        return member_flag(tests, item->name);
    }

    while (item && !member_is(correction, "part", item->part)) {
        item = standing_due_with(rubric, item);
    }
    return item != NULL;
}

bool standing_settles(const json_t *standing, const struct rubric *rubric,
                      const struct item *item)
{
    bool does = false;
    const json_t *correction;
    for (size_t i = 0; (correction = member_at(standing, "corrections", i));
         i++) {
        does |= json_object_get(correction, "score") &&
                standing_covers(rubric, correction, item);
    }
    return does;
}

const json_t *standing_total_score(const json_t *standing)
{
    const json_t *correction, *total = NULL;
    for (size_t i = 0; (correction = member_at(standing, "corrections", i));
         i++) {
        if (!json_object_get(correction, "part") &&
            json_object_get(correction, "score")) {
            total = json_object_get(correction, "score");
        }
    }
    return total;
}

/* Students see this list, and the tests of a correction may be hidden ones. */
static json_t *listed_corrections(const json_t *standing)
{
    json_t *list = json_deep_copy(json_object_get(standing, "corrections"));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_object_del(json_array_get(list, i), "tests");
    }
    return list;
}

void standing_correct_with(const json_t *standing, json_t *report,
                           double of_unsettled)
{
    members_copy(report, standing,
                 (const char *[]){"difference", "members_differ", NULL});
    if (!json_object_get(standing, "corrections")) {
        return;
    }

    double added = 0, of_parts = 0;
    bool settles_part = false;
    const json_t *correction;
    for (size_t i = 0; (correction = member_at(standing, "corrections", i));
         i++) {
        added += member_number(correction, "points");
        of_parts += member_number(correction, "score");
        settles_part |= json_object_get(correction, "score") != NULL;
    }

    json_object_set_new(report, "corrections", listed_corrections(standing));
    if (!settles_part && !json_object_get(report, "score")) {
        return;
    }

    const json_t *total = standing_total_score(standing);
    double base = total          ? json_number_value(total)
                  : settles_part ? of_unsettled + of_parts
                                 : member_number(report, "score");
    json_object_set(report, "score_before_corrections",
                    json_object_get(report, "score"));
    member_set_number(report, "score", points_rounded(fmax(0, base + added)));
}

void standing_correct(const json_t *standing, json_t *report)
{
    standing_correct_with(standing, report, 0);
}
