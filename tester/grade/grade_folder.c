/* grade_folder.c - the files of one grade in the folder of --out.
 * Layer: tester/grade. See grade_folder.h. */
#include "tester/grade/grade_folder.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/run/setup/file_kinds.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- Kinds of files -----------------------------------------------------*/

/* How the text about a refused upload has begun in every release. */
#define REFUSAL "not graded, because of how it is packed: "

static bool contains(const char *path, const char *text)
{
    enum { BYTES_MAX = 1 << 30 };
    struct bytes content;
    bool does = file_read(path, BYTES_MAX, &content) &&
                memmem(content.data, content.size, text, strlen(text));
    bytes_free(&content);
    return does;
}

static bool is_stamped(const json_t *object)
{
    return text_begins_with(member_text(object, "program"), "raftlab ");
}

static bool is_feedback_json(const char *path)
{
    json_auto_t *json = file_json(path);
    return is_stamped(json) && !json_object_get(json, "command");
}

/* Up to version 0.9, that of a refused upload has no stamp. */
static bool is_for_gradescope(const char *path)
{
    json_auto_t *json = file_json(path);
    return is_stamped(json_object_get(json, "extra_data")) ||
           text_begins_with(member_text(json, "output"), REFUSAL);
}

static bool is_for_classroom(const char *path)
{
    json_auto_t *json = file_json(path);
    return member_is(json, "schema", "classroom50/result/v1");
}

/* An assistant's own text may begin with a score too, so it must have the title
 * of the report that was written with it. */
static bool is_feedback(const char *path)
{
    OWNED char *beside = text_of("%.*s%s", (int)(text_base_name(path) - path),
                                 path, text_base_name(GRADE_FEEDBACK_JSON));
    json_auto_t *report = file_json(beside);
    OWNED char *title = text_of("%s: ", member_text(report, "title"));

    struct bytes content;
    const char *text =
        file_read(path, SIZE_MAX, &content) ? (const char *)content.data : "";
    bool is = (is_stamped(report) && text_begins_with(text, title)) ||
              text_begins_with(text, REFUSAL) ||
              text_begins_with(text, "not graded: raftlab ");

    bytes_free(&content);
    return is;
}

static bool is_junit(const char *path)
{
    return contains(path, "<property name=\"rubric-hash\"");
}

static bool is_tap(const char *path)
{
    return contains(path, "TAP version ") && contains(path, "\n  max_score: ");
}

static bool is_case(const char *path)
{
    return contains(path, "case.json") &&
           contains(path, "\"program\": \"raftlab ");
}

struct place {
    const char *name;
    const struct file_kind *kind;
};

#define KIND(words, test) (&(const struct file_kind){words, .fits = (test)})

static const struct place point_places[] = {
    {GRADE_GRADESCOPE, KIND("Gradescope's results", is_for_gradescope)},
    {GRADE_CLASSROOM, KIND("Classroom 50's result", is_for_classroom)},
    {GRADE_FEEDBACK, KIND("the feedback", is_feedback)},
    {GRADE_JUNIT, KIND("a JUnit report", is_junit)},
    {GRADE_TAP, KIND("a TAP report", is_tap)},
    {GRADE_FEEDBACK_JSON, KIND("a student's report", is_feedback_json)},
    {.name = NULL},
};

/* In these, the name of an item stands for the star. */
static const struct place case_places[] = {
    {"case-*.tar", KIND("a case", is_case)},
    {"case-*.html", &page_kind},
    {.name = NULL},
};
static const char *const case_folders[] = {"", "/student", NULL};

/* A grade writes nothing else, so a link or a folder is the user's. */
static bool is_regular_or_missing(const char *path)
{
    struct stat status;
    return lstat(path, &status) != 0 || S_ISREG(status.st_mode);
}

/* ---- Checking -----------------------------------------------------------*/

/* Takes over the path. */
static bool may_replace(char *path, const struct file_kind *kind)
{
    bool may = is_regular_or_missing(path);
    if (!may) {
        complain(
            "--out would replace %s, which is not a plain file; move it, or "
            "name another folder",
            path);
    }

    may = may && outputs_claim(path, kind, "--out");
    free(path);
    return may;
}

static bool may_replace_cases(const char *out, const struct item *item)
{
    bool may = true;
    for (const char *const *folder = case_folders; *folder; folder++) {
        for (const struct place *at = case_places; may && at->name; at++) {
            const char *star = strchr(at->name, '*');
            LAB_ASSERT(star);
            may = may_replace(text_of("%s%s/%.*s%s%s", out, *folder,
                                      (int)(star - at->name), at->name,
                                      item->name, star + 1),
                              at->kind);
        }
    }
    return may;
}

static bool has_room_for_student(const char *out)
{
    struct stat status;
    OWNED char *path = text_of("%s/student", out);
    if (lstat(path, &status) == 0 &&
        (stat(path, &status) != 0 || !S_ISDIR(status.st_mode))) {
        complain("--out needs %s as a folder; move it, or name another folder",
                 path);
        return false;
    }
    return true;
}

bool grade_folder_is_usable(const char *out, const struct rubric *rubric)
{
    bool is = has_room_for_student(out) &&
              may_replace(text_of("%s/" GRADE_REPORT, out), &report_kind);
    for (const struct place *at = point_places; is && at->name; at++) {
        is = may_replace(text_of("%s/%s", out, at->name), at->kind);
    }
    for (size_t i = 0; is && i < rubric->count; i++) {
        is = may_replace_cases(out, &rubric->items[i]);
    }
    return is;
}

/* ---- Removing -----------------------------------------------------------*/

static void remove_file(const char *out, const char *name)
{
    OWNED char *path = text_of("%s/%s", out, name);
    unlink(path);
}

/* Takes over the path of the folder. */
static void remove_cases(char *folder)
{
    struct listing listing = listing_of(folder);
    for (int i = 0; i < listing.count; i++) {
        const char *name = listing.entries[i]->d_name;
        OWNED char *path = text_of("%s/%s", listing.path, name);
        for (const struct place *at = case_places; at->name; at++) {
            if (fnmatch(at->name, name, 0) == 0 &&
                is_regular_or_missing(path) &&
                file_kind_may_replace(at->kind, path)) {
                unlink(path);
            }
        }
    }
    listing_free(&listing);
}

void grade_folder_clear(const char *out)
{
    remove_file(out, GRADE_REPORT);
    for (const char *const *folder = case_folders; *folder; folder++) {
        remove_cases(text_of("%s%s", out, *folder));
    }
}

void grade_folder_withdraw(const char *out)
{
    for (const struct place *at = point_places; at->name; at++) {
        remove_file(out, at->name);
    }
}
