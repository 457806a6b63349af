/* standing.c - deadlines, extensions, late days and corrections.
 * Layer: tester/grade. See standing.h. */
#include "tester/grade/standing.h"

#include <math.h>
#include <string.h>

#include "tester/util/text.h"

enum { DAY_S = 86400 };

const char *const acceptance_words[] = {"not applicable", "budget", NULL};

bool standing_accepts(const json_t *standing, enum acceptance what)
{
    return element_with(json_object_get(standing, "corrections"), "accept",
                        acceptance_words[what]) != NULL;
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

static struct lateness lateness_of(const json_t *standing,
                                   const struct rubric *rubric,
                                   const struct item *item)
{
    struct lateness late = {
        .submitted = standing_of_item(standing, "submitted", rubric, item)};
    if (item->deadline != 0) {
        time_t until = standing_of_item(standing, "until", rubric, item);
        late.deadline = item->deadline +
                        standing_of_item(standing, "extension", rubric, item);
        late.deadline = until > late.deadline ? until : late.deadline;
        time_t over =
            late.submitted - late.deadline - 60 * (time_t)rubric->grace_minutes;
        late.days = over > 0 ? (int)((over + DAY_S - 1) / DAY_S) : 0;
    }
    return late;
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

int standing_lateness(const json_t *standing, const struct rubric *rubric,
                      struct lateness *of_items)
{
    int left = json_object_get(standing, "late_days")
                   ? (int)member_number(standing, "late_days")
                   : (int)rubric->late_days;
    for (size_t i = 0; i < rubric->count; i++) {
        of_items[i] = lateness_of(standing, rubric, &rubric->items[i]);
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
        member_set_number(report, "score", round(100 * score) / 100);
    }
}
