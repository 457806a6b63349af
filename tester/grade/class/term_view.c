/* term_view.c - the earlier deadlines of a term, as one deadline sees them.
 * Layer: tester/grade/class. See term_view.h. */
#include "tester/grade/class/term_view.h"

#include <string.h>

#include "base/bytes.h"
#include "tester/grade/class/deadline.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/standing.h"
#include "tester/util/text.h"

/* ---- A rubric from a schedule -------------------------------------------*/

static struct rubric rubric_of_schedule(const json_t *deadline)
{
    size_t count = json_array_size(json_object_get(deadline, "schedule"));
    json_t *parts = json_array();
    struct rubric rubric = {
        .late_days = (uint64_t)member_number(deadline, "late_days"),
        .grace_minutes = (uint64_t)member_number(deadline, "grace_minutes"),
        .items = lab_xcalloc(count + 1, sizeof(struct item)),
        .count = count,
        .documents = json_pack("[{s:o}]", "parts", parts)};

    const json_t *name;
    for (size_t i = 0; (name = member_at(deadline, "lab_parts", i)); i++) {
        json_array_append_new(parts, json_pack("{s:O}", "name", name));
    }

    for (size_t i = 0; i < count; i++) {
        const json_t *tests = member_at(deadline, "schedule", i);
        struct item *item = &rubric.items[i];
        snprintf(item->name, sizeof(item->name), "/%zu", i);
        item->part = member_text(tests, "part");
        item->needs = json_string_value(json_object_get(tests, "needs"));
        item->deadline = (time_t)member_number(tests, "deadline");
        item->late_penalty = member_number(tests, "late_penalty");
    }
    return rubric;
}

/* ---- What a deadline was about ------------------------------------------*/

static bool has_part(const json_t *deadline, const char *part)
{
    bool has = false;
    const json_t *own;
    for (size_t i = 0; (own = member_at(deadline, "parts", i)); i++) {
        has |= strcasecmp(json_string_value(own), part) == 0;
    }
    return has;
}

static bool is_named(const struct term_step *step, const struct rubric *rubric,
                     const struct item *item)
{
    while (item && !json_object_get(step->parts, item->part)) {
        item = standing_due_with(rubric, item);
    }
    return item != NULL;
}

/* The item of the part from which this one has its deadline. */
static const struct item *root_of(const struct rubric *rubric,
                                  const struct item *item)
{
    const struct item *needed = standing_due_with(rubric, item);
    return needed ? root_of(rubric, needed) : item;
}

/* This goes by parts, so a test that the staff have added since is not late. */
static void find_graded(const struct rubric *rubric, struct term_step *step)
{
    for (size_t i = 0; step->is_same_lab && i < rubric->count; i++) {
        const struct item *item = &rubric->items[i],
                          *root = root_of(rubric, item);
        if (is_named(step, rubric, item) ||
            (has_part(step->deadline, root->part) &&
             (!root->needs || has_part(step->deadline, root->needs)))) {
            json_object_set_new(step->graded, item->name, json_true());
        }
    }
}

/* An item is due once on each way through the term. Several sections may each
 * have a batch for it. */
static void find_due(struct term_view *view, const json_t *deadlines,
                     struct term_step *step)
{
    const struct rubric *rubric = view->rubric;
    bool *follows = deadline_ancestors(
        deadlines, json_object_get(step->deadline, "follows"));
    step->due_time = staff_tables_deadline(
        rubric, json_object_get(step->deadline, "names"), step->graded);

    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        bool is_due = step->is_same_lab &&
                      (is_named(step, rubric, item) ||
                       (step->is_whole && item->deadline <= step->due_time &&
                        member_flag(step->graded, item->name)));
        for (const struct term_step *at = view->steps; at < step; at++) {
            is_due &= !follows[at->number] || !member_flag(at->due, item->name);
        }
        if (is_due) {
            json_object_set_new(step->due, item->name, json_true());
        }
    }

    for (struct term_step *at = view->steps; at < step; at++) {
        at->is_latest &= !(follows[at->number] && step->is_same_lab);
    }
    free(follows);
}

/* ---- The steps ----------------------------------------------------------*/

static void follow_link(const json_t *deadlines, const json_t *viewer,
                        const struct term_step *from, const json_t *link,
                        struct term_step *all)
{
    size_t number = (size_t)member_number(link, "deadline");
    struct term_step *step = &all[number];
    if (!step->deadline) {
        *step = (struct term_step){number,
                                   json_array_get(deadlines, number),
                                   .is_days_only = true,
                                   .is_latest = true,
                                   .parts = json_object(),
                                   .graded = json_object(),
                                   .due = json_object()};
    }
    if (from->is_days_only || member_flag(link, "days_only")) {
        return;
    }

    step->is_days_only = false;
    if (json_object_get(link, "part")) {
        step->is_same_lab |= from->is_same_lab;
        json_object_set_new(step->parts, member_text(link, "part"),
                            json_true());
    } else {
        step->is_same_lab |= deadline_is_of_lab(step->deadline, viewer);
        step->is_whole = true;
    }
}

struct term_view *term_view_of(const json_t *deadlines, size_t number,
                               const struct rubric *rubric)
{
    const json_t *viewer = json_array_get(deadlines, number), *link;
    struct term_view *view = lab_xcalloc(1, sizeof(*view));
    if (!rubric) {
        view->of_schedule = rubric_of_schedule(viewer);
    }
    view->rubric = rubric ? rubric : &view->of_schedule;
    view->due_time = staff_tables_deadline(
        view->rubric, json_object_get(viewer, "names"), NULL);

    /* A deadline follows only those before it in the record. */
    struct term_step *all = view->steps = lab_xcalloc(number + 1, sizeof(*all));
    all[number] = (struct term_step){.deadline = viewer, .is_same_lab = true};
    for (size_t i = number + 1; i-- > 0;) {
        for (size_t k = 0; (link = member_at(all[i].deadline, "follows", k));
             k++) {
            follow_link(deadlines, viewer, &all[i], link, all);
        }
    }

    for (size_t i = 0; i < number; i++) {
        if (all[i].deadline) {
            struct term_step *step = &view->steps[view->count++];
            *step = all[i];
            find_graded(view->rubric, step);
            find_due(view, deadlines, step);
        }
    }
    return view;
}

void term_view_free(struct term_view *view)
{
    if (!view) {
        return;
    }

    for (size_t i = 0; i < view->count; i++) {
        json_decref(view->steps[i].parts);
        json_decref(view->steps[i].graded);
        json_decref(view->steps[i].due);
    }
    free(view->steps);
    rubric_free(&view->of_schedule);
    free(view);
}

json_t *term_view_passed(const struct term_view *view,
                         const struct term_step *step, const json_t *upload)
{
    if (!member_flag(upload, "passed_any")) {
        return json_object();
    }

    json_t *passed = json_copy(step->graded);
    const json_t *name;
    for (size_t i = 0; (name = member_at(upload, "not_passed", i)); i++) {
        json_object_del(passed, json_string_value(name));
    }

    /* Version 0.2 shows only which parts have earned anything. */
    const json_t *earned = json_object_get(upload, "earned_in");
    for (size_t i = 0; earned && i < view->rubric->count; i++) {
        const struct item *item = &view->rubric->items[i];
        const char *part = root_of(view->rubric, item)->part;
        if (!member_flag(earned,
                         json_object_get(earned, part) ? part : "score")) {
            json_object_del(passed, item->name);
        }
    }
    return passed;
}
