/* course_warn.c - warns of what a course allows, but hardly means.
 * Layer: tester/run/rubric. See course.h. */
#include "tester/run/rubric/course.h"

#include <stdcountof.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/cluster/harness/own.h"
#include "tester/labs/registry.h"
#include "tester/run/rubric/description.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static void warn_of_secret(const struct course *course,
                           const struct rubric *rubric)
{
    if (!rubric_has_private_secret(rubric)) {
        complain("warning: %s has %s, so students can know the seeds; set "
                 "\"secret\" to a long random text before you grade",
                 course->path,
                 rubric->secret ? "the manual's sample secret" : "no secret");
    }
}

static bool has_gate(const struct rubric *rubric, const char *part)
{
    bool has = false;
    for (size_t i = 0; i < rubric->count; i++) {
        has |=
            rubric->items[i].gate && strcmp(rubric->items[i].part, part) == 0;
    }
    return has;
}

/* Has a part new rows, among which there is no gate for those that need it? */
static void warn_of_gates(const struct course *course, const char *lab,
                          const struct rubric *rubric)
{
    const char *part;
    json_t *changes;
    json_t *parts =
        json_object_get(json_object_get(course->labs, lab), "parts");
    json_object_foreach(parts, part, changes)
    {
        bool is_needed = false;
        for (size_t i = 0; i < rubric->count; i++) {
            const char *needs = rubric->items[i].needs;
            is_needed |= needs && strcmp(needs, part) == 0;
        }
        if (is_needed && json_object_get(changes, "tests") &&
            !json_object_get(changes, "gate") && !has_gate(rubric, part)) {
            complain("warning: %s: part %s has no gate, so the tests that need "
                     "it earn points only if all of it passes; name a \"gate\" "
                     "in that part, or set that member to null",
                     course->path, part);
        }
    }
}

static void warn_of_penalty(const struct course *course, const char *lab,
                            const struct rubric *rubric)
{
    const json_t *top = json_object_get(course->labs, lab);
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        const json_t *own = json_object_get(
            json_object_get(json_object_get(top, "parts"), item->part),
            "late_penalty");
        if (item->deadline != 0 && item->late_penalty == 1 &&
            json_is_null(own ? own : json_object_get(top, "late_penalty"))) {
            complain(
                "warning: %s: \"late_penalty\": null restores the default, "
                "so late work earns nothing; write 0 for no penalty",
                course->path);
            return;
        }
    }
}

static void warn_of_visible(const struct course *course,
                            const struct rubric *rubric)
{
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (item->kind == ITEM_TEST && item->visibility == VISIBLE &&
            member_number(rubric->named, item->tests[0]->name) ==
                NAMED_TO_HIDE) {
            complain("warning: %s: a hidden row matches %s, but it stays "
                     "visible, because part %s has it first; move it out of "
                     "that part, or name it there to keep it visible",
                     course->path, item->tests[0]->name, item->part);
        }
    }
}

/* Without these, an assertion or a hang lets an unsafe solution avoid the cap.
 * An instructor who has written any value has decided. */
static void warn_of_cap(const struct course *course, const char *lab,
                        const struct rubric *rubric)
{
    static const char *const settings[][2] = {{"cap_crashes", "true"},
                                              {"cap_unfinished", "true"},
                                              {"excused_tests", "0"}};
    char error[256], *missing = NULL;
    const json_t *changes = json_object_get(course->labs, lab);
    bool is_file = json_is_string(changes);
    OWNED char *path =
        is_file ? text_of("%s", json_string_value(changes))
                : text_of("%s/labs/%s/rubric.json", course->folder, lab);
    json_auto_t *top = is_file
                           ? json_incref(json_array_get(rubric->documents, 0))
                       : course_has_folder(course, lab)
                           ? rubric_load(path, "", "", error, sizeof(error))
                           : NULL;
    for (size_t i = 0; top && i < countof(settings); i++) {
        if (!json_object_get(top, settings[i][0]) &&
            !json_object_get(changes, settings[i][0])) {
            text_add(&missing, "%s\"%s\": %s", missing ? ", " : "",
                     settings[i][0], settings[i][1]);
        }
    }
    if (missing && rubric->safety_cap < 1) {
        complain(
            "warning: %s: an unsafe solution can avoid the safety cap; add "
            "%s (docs/grading.md)",
            path, missing);
    }
    free(missing);
}

/* lab NULL: the tests in the course's tests/. */
static void warn_of_idle(const struct course *course, const char *lab,
                         const json_t *in_use)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    for (size_t i = 0; i < count; i++) {
        const struct test_entry *own = tests[i]->own;
        bool is_idle = own && !json_object_get(in_use, own->name) &&
                       strcmp(own->lab ? own->lab : "", lab ? lab : "") == 0;
        if (is_idle) {
            complain(
                "warning: %s/%s:%d: %s is never graded, because no row of a "
                "rubric names it or its part '%s'",
                course->folder, own->file, own->line, own->name,
                tests[i]->part);
        }
    }
}

/* The hidden test takes its points out of the built-in rubric. */
static void warn_of_hiding(const struct course *course)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    for (size_t i = 0; i < count; i++) {
        const struct test_entry *own = tests[i]->own;
        if (tests[i]->hides && !own->lab) {
            complain("warning: %s/%s:%d: %s hides a built-in test, which is "
                     "therefore not graded; rename yours to have both",
                     course->folder, own->file, own->line, own->name);
        }
    }
}

static void add_scenarios(json_t *paths, const struct rubric *rubric)
{
    json_object_update(paths, rubric->named);
    for (size_t i = 0; i < rubric->count; i++) {
        if (rubric->items[i].kind == ITEM_SCENARIO) {
            json_object_set_new_nocheck(paths, rubric->items[i].tests[0]->name,
                                        json_true());
        }
    }
}

/* The tests of all built-in labs and the real paths of their scenarios, as
 * keys. NULL: the rubric of another lab is wrong, so they are not known. */
static json_t *scenarios_in_use(const struct course *course)
{
    const char *lab;
    json_t *changes, *paths = json_object();
    bool read = true;
    json_object_foreach(course->labs, lab, changes)
    {
        struct rubric rubric = {.count = 0};
        /* Any other lab has a program of its own. */
        read =
            read && (!lab_built_in(lab) || course_rubric(course, lab, &rubric));
        add_scenarios(paths, &rubric);
        rubric_free(&rubric);
    }
    if (!read) {
        json_decref(paths);
    }
    return read ? paths : NULL;
}

/* Only the program of a lab on labapi/ can read that lab's rubric. */
static bool is_of_other_lab(const char *path, const char *lab)
{
    char error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    if (!scenario_read(path, &scenario, error)) {
        return false;
    }
    bool is = scenario.lab && strcmp(scenario.lab, lab) != 0;
    scenario_release(&scenario);
    return is;
}

static void warn_of_unused(const char *folder, const char *lab,
                           const json_t *in_use)
{
    struct listing listing = listing_of(lab_xstrdup(folder));
    for (int i = 0; i < listing.count; i++) {
        const char *name = listing.entries[i]->d_name;
        struct stat about;
        OWNED char *path = text_of("%s/%s", folder, name);
        OWNED char *real = realpath(path, NULL);
        if (name[0] == '.' || !real || lstat(path, &about) != 0) {
            /* It is no scenario. */
        } else if (S_ISDIR(about.st_mode)) {
            warn_of_unused(path, lab, in_use);
        } else if (text_ends_with(path, ".json") &&
                   !json_object_get(in_use, real) &&
                   !is_of_other_lab(real, lab)) {
            complain("warning: %s is never run, because no part names it",
                     path);
        }
    }
    listing_free(&listing);
}

void course_warn(const struct course *course, const char *lab,
                 const struct rubric *rubric)
{
    rubric_warn(rubric);
    warn_of_secret(course, rubric);
    warn_of_gates(course, lab, rubric);
    warn_of_penalty(course, lab, rubric);
    warn_of_visible(course, rubric);
    warn_of_cap(course, lab, rubric);
    if (course_has_folder(course, lab)) {
        warn_of_idle(course, lab, rubric->named);
    } else {
        warn_of_hiding(course);
    }
    OWNED char *hidden = text_of("%s/hidden", course->folder);
    json_auto_t *in_use = scenarios_in_use(course);
    if (in_use) {
        warn_of_idle(course, NULL, in_use);
        add_scenarios(in_use, rubric);
        warn_of_unused(hidden, lab, in_use);
    }
}
