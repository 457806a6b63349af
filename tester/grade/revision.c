/* revision.c - carries the staff's edits of a course into a kept rubric.
 * Layer: tester/grade. See revision.h. */
#include "tester/grade/revision.h"

#include <string.h>

#include "base/owned.h"
#include "tester/run/rubric/rubric_settings.h"
#include "tester/util/text.h"

json_t *revision_definition(const struct course *course, const char *lab)
{
    json_t *changes = json_object_get(course->labs, lab);
    json_t *definition = json_pack("{s:o}", "changes", json_deep_copy(changes));
    members_copy(definition, course->top, (const char *[]){"zone", NULL});

    if (json_is_string(changes) || course_has_folder(course, lab)) {
        json_object_set_new(definition, "file",
                            course_file_of_lab(course, lab));
    }
    return definition;
}

/* What this program makes of an old definition. NULL: it cannot be read any
 * more, or the lab is the course's own, whose rubric no upgrade changes. */
static json_t *expansion_of(const json_t *definition, struct course *course,
                            const char *lab)
{
    struct rubric rubric = {.lab = lab};
    json_t *changes = json_object_get(definition, "changes");
    bool is_read = false;

    if (json_is_string(changes)) {
        const char *name = json_string_value(changes);
        OWNED char *path = name[0] == '/'
                               ? text_of("%s", name)
                               : text_of("%s/%s", course->folder, name);
        json_auto_t *file = json_deep_copy(json_object_get(definition, "file"));
        rubric.is_strict = course->is_strict;
        snprintf(rubric.zone, sizeof(rubric.zone), "%s",
                 member_text(definition, "zone"));
        is_read = file && rubric_add_json(&rubric, path, NULL, file);
    } else if (json_is_object(changes) && !course_has_folder(course, lab)) {
        json_object_set(course->labs, lab, changes);
        json_object_del(course->top, "zone");
        members_copy(course->top, definition, (const char *[]){"zone", NULL});
        is_read = course_rubric(course, lab, &rubric);
    }

    json_t *expanded = is_read ? rubric_expanded(&rubric) : NULL;
    rubric_free(&rubric);
    return expanded;
}

static const json_t *row_named(const json_t *expanded, const char *name)
{
    const json_t *part, *row;
    for (size_t i = 0; (part = member_at(expanded, "parts", i)); i++) {
        for (size_t k = 0; (row = member_at(part, "tests", k)); k++) {
            if (strcmp(rubric_row_name(row), name) == 0) {
                return row;
            }
        }
    }
    return NULL;
}

static bool needs_no_runs(const struct setting *setting, enum setting_place at)
{
    if (at == IN_ROW) {
        return setting->traits & KEEPS_RUNS;
    }
    return setting->places == AT_TOP && setting->type != SETTING_SPECIAL &&
           !(setting->traits & (NOT_KEPT | NEEDS_BUILD));
}

static void copy_edit(json_t *kept, const json_t *before, const json_t *now,
                      const char *name)
{
    const json_t *was = json_object_get(before, name);
    json_t *is = json_object_get(now, name);
    if ((was || is) && !json_equal(was, is)) {
        json_object_del(kept, name);
        json_object_set(kept, name, is);
    }
}

static void copy_edits(json_t *kept, const json_t *before, const json_t *now,
                       enum setting_place at)
{
    for (const struct setting *setting = rubric_settings; setting->name;
         setting++) {
        if (needs_no_runs(setting, at)) {
            copy_edit(kept, before, now, setting->name);
        }
    }
}

/* A test that the lab no longer has stays due with the others of its part. */
static void follow_part(json_t *row, const char *part, const json_t *before,
                        const json_t *now)
{
    const json_t *was,
        *others = element_with(json_object_get(before, "parts"), "name", part);
    for (size_t i = 0; (was = member_at(others, "tests", i)); i++) {
        const json_t *is = row_named(now, rubric_row_name(was));
        if (is &&
            strcmp(member_text(was, "needs"), member_text(row, "needs")) == 0) {
            copy_edit(row, was, is, "deadline");
            copy_edit(row, was, is, "late_penalty");
            return;
        }
    }
}

static void merge_rows(json_t *part, const json_t *before, const json_t *now)
{
    json_t *rows = json_object_get(part, "tests");
    for (size_t i = json_array_size(rows); i-- > 0;) {
        json_t *row = json_array_get(rows, i);
        const json_t *was = row_named(before, rubric_row_name(row));
        const json_t *is = row_named(now, rubric_row_name(row));
        if (was && is) {
            copy_edits(row, was, is, IN_ROW);
        } else if (was) {
            json_array_remove(rows, i);
        } else {
            follow_part(row, member_text(part, "name"), before, now);
        }
    }
}

static void merge(json_t *kept, const json_t *before, const json_t *now)
{
    json_t *parts = json_object_get(kept, "parts");
    copy_edits(kept, before, now, AT_TOP);

    for (size_t i = json_array_size(parts); i-- > 0;) {
        json_t *part = json_array_get(parts, i);
        merge_rows(part, before, now);
        if (!member_at(part, "tests", 0)) {
            json_array_remove(parts, i);
        }
    }
}

void revision_apply(json_t *kept, const struct options *options,
                    const struct rubric *now)
{
    const char *lab = options->grade.lab;
    struct course course;
    json_auto_t *present = course_open(&course, options->grade.course)
                               ? revision_definition(&course, lab)
                               : NULL;

    course.is_strict = now->is_strict;
    if (present && !json_equal(present, options->term.definition)) {
        json_auto_t *before =
            expansion_of(options->term.definition, &course, lab);
        json_auto_t *expanded = rubric_expanded(now);
        before = before ? before : json_deep_copy(kept);
        merge(kept, before, expanded);
    }

    course_free(&course);
}
