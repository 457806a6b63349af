/* standing.c - deadlines, extensions, late days and corrections.
 * Layer: tester/grade. See standing.h. */
#include "tester/grade/standing.h"

#include <math.h>
#include <string.h>

#include "tester/grade/points.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

enum { DAY_S = 86400 };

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

void standing_set_unearned(json_t *standing, const char *part, json_t *tests)
{
    if (tests) {
        json_object_update_missing_new(standing,
                                       json_pack("{s:{}}", "unearned"));
        json_object_set_new(json_object_get(standing, "unearned"), part, tests);
    } else {
        json_object_del(json_object_get(standing, "unearned"), part);
    }
}

/* An item of the part that this one needs, if both are due together. */
static const struct item *due_with(const struct rubric *rubric,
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

time_t standing_of_item(const json_t *standing, const char *member,
                        const struct rubric *rubric, const struct item *item)
{
    for (; item; item = due_with(rubric, item)) {
        if (standing_get(standing, member, item->part) != 0) {
            return standing_get(standing, member, item->part);
        }
    }
    return standing_get(standing, member, "");
}

static int days_begun(time_t deadline, time_t submitted, const char *zone)
{
    if (submitted <= deadline) {
        return 0;
    }
    /* A change of clocks moves the end of a day by less than a day. */
    int days = (int)((submitted - deadline) / DAY_S);
    while (timestamp_add_days(deadline, days, zone) < submitted) {
        days++;
    }
    return days;
}

static struct lateness lateness_of(const json_t *standing,
                                   const struct rubric *rubric,
                                   const struct item *item, time_t submitted)
{
    struct lateness late = {.submitted = submitted};
    if (item->deadline == 0) {
        return late;
    }
    const char *zone = member_text(standing, "zone");
    time_t until = standing_of_item(standing, "until", rubric, item);
    time_t extra = standing_of_item(standing, "extra_days", rubric, item);
    late.deadline =
        extra > 0
            ? timestamp_add_days(item->deadline, (int)(extra / DAY_S), zone) +
                  extra % DAY_S
            : item->deadline +
                  standing_of_item(standing, "extension", rubric, item);
    late.deadline = until > late.deadline ? until : late.deadline;
    late.days = days_begun(
        late.deadline, submitted - 60 * (time_t)rubric->grace_minutes, zone);
    return late;
}

/* Does its time come from an earlier upload that did not pass it? */
static bool is_unearned(const json_t *standing, const struct rubric *rubric,
                        const struct item *item)
{
    for (const struct item *at = item; at; at = due_with(rubric, at)) {
        const json_t *tests =
            json_object_get(json_object_get(standing, "unearned"), at->part);
        if (tests || standing_get(standing, "submitted", at->part) != 0) {
            return json_is_true(tests) || json_object_get(tests, item->name);
        }
    }
    return false;
}

/* When the upload that is being graded came. "On time" is about the last
 * deadline. Without a general time, it is the latest that a part has. */
static time_t time_of_upload(const json_t *standing,
                             const struct rubric *rubric)
{
    time_t general = standing_get(standing, "submitted", ""), latest = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        time_t when = general != 0
                          ? general
                          : standing_get(standing, "submitted", item->part);
        when = when == STANDING_ON_TIME ? item->deadline : when;
        latest = when > latest ? when : latest;
    }
    return latest;
}

/* The next late item that free days can help, by deadline; count if none. */
static size_t next_to_help(const struct rubric *rubric,
                           const struct lateness *all, int left)
{
    size_t next = rubric->count;
    for (size_t i = 0; left > 0 && i < rubric->count; i++) {
        double penalty = rubric->items[i].late_penalty;
        if (all[i].days > 0 && all[i].free_days == 0 && penalty > 0 &&
            (all[i].days - left) * penalty < 1 - 1e-9 &&
            (next == rubric->count || all[i].deadline < all[next].deadline)) {
            next = i;
        }
    }
    return next;
}

static int spend_free_days(const json_t *standing, const struct rubric *rubric,
                           struct lateness *of_items)
{
    int left = json_object_get(standing, "late_days")
                   ? (int)member_number(standing, "late_days")
                   : (int)rubric->late_days;
    for (size_t i = 0; i < rubric->count; i++) {
        of_items[i].free_days = 0;
    }
    /* Items that were due together and came together share their free days. */
    for (size_t next;
         (next = next_to_help(rubric, of_items, left)) < rubric->count;) {
        struct lateness first = of_items[next];
        int spent = first.days < left ? first.days : left;
        for (size_t i = 0; i < rubric->count; i++) {
            if (of_items[i].deadline == first.deadline &&
                of_items[i].submitted == first.submitted) {
                of_items[i].free_days = spent;
            }
        }
        left -= spent;
    }
    return left;
}

int standing_lateness(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items)
{
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        of_items[i] =
            lateness_of(standing, rubric, item,
                        standing_of_item(standing, "submitted", rubric, item));
    }
    return spend_free_days(standing, rubric, of_items);
}

/* A test that still fails keeps the earlier time, so it takes no free days. */
int standing_note_pass(const json_t *standing, const struct rubric *rubric,
                       const struct item *item, struct lateness *of_items)
{
    struct lateness *own = &of_items[item - rubric->items];
    if (is_unearned(standing, rubric, item)) {
        struct lateness later = lateness_of(standing, rubric, item,
                                            time_of_upload(standing, rubric));
        if (later.days > own->days) {
            *own = later;
            own->passed_later = true;
        }
    }
    return spend_free_days(standing, rubric, of_items);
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
