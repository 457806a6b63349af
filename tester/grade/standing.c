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

const json_t *standing_late_days(const json_t *standing)
{
    const json_t *days = json_object_get(standing, "late_days");
    size_t count = json_array_size(json_object_get(standing, "uploads"));
    while (!days && count-- > 0) {
        days =
            json_object_get(member_at(standing, "uploads", count), "late_days");
    }
    return days;
}

void standing_correct(const json_t *standing, json_t *report)
{
    json_t *corrections = json_object_get(standing, "corrections");
    const json_t *base = report;
    double added = 0;
    if (!corrections) {
        return;
    }
    for (size_t i = 0; i < json_array_size(corrections); i++) {
        const json_t *correction = json_array_get(corrections, i);
        base = json_object_get(correction, "score") ? correction : base;
        added += member_number(correction, "points");
    }
    json_object_set(report, "corrections", corrections);
    if (json_object_get(base, "score")) {
        double score = fmax(0, member_number(base, "score") + added);
        json_object_set(report, "score_before_corrections",
                        json_object_get(report, "score"));
        member_set_number(report, "score", points_rounded(score));
    }
}
