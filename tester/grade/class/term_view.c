/* term_view.c - the earlier deadlines of a term, as the last one sees them.
 * Layer: tester/grade/class. See term_view.h. */
#include "tester/grade/class/term_view.h"

#include <string.h>

#include "base/bytes.h"
#include "tester/grade/class/staff_tables.h"
#include "tester/grade/standing.h"
#include "tester/util/text.h"

static bool has_part(const json_t *deadline, const char *part)
{
    bool has = false;
    const json_t *own;
    for (size_t i = 0; (own = member_at(deadline, "parts", i)); i++) {
        has |= strcasecmp(json_string_value(own), part) == 0;
    }
    return has;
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
        if (has_part(step->deadline, root->part) &&
            (!root->needs || has_part(step->deadline, root->needs))) {
            json_object_set_new(step->graded, item->name, json_true());
        }
    }
}

/* A deadline may also grade items that are due only later. */
static void find_due(const struct term_view *view, struct term_step *step)
{
    const struct rubric *rubric = view->rubric;
    step->due_time = staff_tables_deadline(
        rubric, json_object_get(step->deadline, "names"), step->graded);

    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        bool is_due = item->deadline <= step->due_time &&
                      member_flag(step->graded, item->name);
        for (const struct term_step *at = view->steps; at < step; at++) {
            is_due &= !member_flag(at->due, item->name);
        }
        if (is_due) {
            json_object_set_new(step->due, item->name, json_true());
        }
    }
}

struct term_view term_view_of(const json_t *deadlines,
                              const struct rubric *rubric)
{
    size_t now = json_array_size(deadlines) - 1;
    const json_t *viewer = json_array_get(deadlines, now);
    struct term_view view = {rubric,
                             lab_xcalloc(now + 1, sizeof(struct term_step)), 0};

    for (size_t i = 0; i < now; i++) {
        const json_t *deadline = json_array_get(deadlines, i);
        bool is_same_lab =
            member_is(deadline, "lab", member_text(viewer, "lab"));
        if (is_same_lab || member_flag(viewer, "carries_days")) {
            struct term_step *step = &view.steps[view.count++];
            *step = (struct term_step){i, deadline, is_same_lab,
                                       .graded = json_object(),
                                       .due = json_object()};
            find_graded(rubric, step);
            find_due(&view, step);
        }
    }
    return view;
}

void term_view_free(struct term_view *view)
{
    for (size_t i = 0; i < view->count; i++) {
        json_decref(view->steps[i].graded);
        json_decref(view->steps[i].due);
    }
    free(view->steps);
}

json_t *term_view_passed(const struct term_step *step, const json_t *upload)
{
    if (!member_flag(upload, "passed_any")) {
        return json_object();
    }

    json_t *passed = json_copy(step->graded);
    const json_t *name;
    for (size_t i = 0; (name = member_at(upload, "not_passed", i)); i++) {
        json_object_del(passed, json_string_value(name));
    }
    return passed;
}
