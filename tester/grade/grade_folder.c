/* grade_folder.c - the files of one grade in the folder of --out.
 * Layer: tester/grade. See grade_folder.h. */
#include "tester/grade/grade_folder.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- Kinds of files -----------------------------------------------------*/

/* How the text about a refused upload has begun in every release. */
#define REFUSAL "not graded, because of how it is packed: "

/* A file that has the name of one of a grade's. */
struct found {
    const char *path;
    struct bytes content;
    const json_t *json; /* NULL: it is none */
};

static bool contains(struct bytes content, const char *text)
{
    return memmem(content.data, content.size, text, strlen(text)) != NULL;
}

static bool begins_with(struct bytes content, const char *text)
{
    return content.size >= strlen(text) &&
           memcmp(content.data, text, strlen(text)) == 0;
}

static bool is_stamped(const json_t *object)
{
    return text_begins_with(member_text(object, "program"), "raftlab ");
}

static bool is_report(const struct found *file)
{
    return member_is(file->json, "command", "grade");
}

static bool is_feedback_json(const struct found *file)
{
    return is_stamped(file->json) && !json_object_get(file->json, "command");
}

/* Up to version 0.9, that of a refused upload has no stamp. */
static bool is_for_gradescope(const struct found *file)
{
    return is_stamped(json_object_get(file->json, "extra_data")) ||
           text_begins_with(member_text(file->json, "output"), REFUSAL);
}

static bool is_for_classroom(const struct found *file)
{
    return member_is(file->json, "schema", "classroom50/result/v1");
}

/* An assistant's own text may begin with a score too, so it must have the title
 * of the report that was written with it. */
static bool is_feedback(const struct found *file)
{
    char *path =
        text_of("%.*s%s", (int)(text_base_name(file->path) - file->path),
                file->path, text_base_name(GRADE_FEEDBACK_JSON));
    json_t *report = file_json(path);
    char *title = text_of("%s: ", member_text(report, "title"));

    bool is = (is_stamped(report) && begins_with(file->content, title)) ||
              begins_with(file->content, REFUSAL) ||
              begins_with(file->content, "not graded: raftlab ");
    free(title);
    json_decref(report);
    free(path);
    return is;
}

static bool is_junit(const struct found *file)
{
    return contains(file->content, "<property name=\"rubric-hash\"");
}

static bool is_tap(const struct found *file)
{
    return begins_with(file->content, "TAP version ") &&
           contains(file->content, "\n  max_score: ");
}

static bool is_case(const struct found *file)
{
    return contains(file->content, "case.json") &&
           contains(file->content, "\"program\": \"raftlab ");
}

static bool is_picture(const struct found *file)
{
    return begins_with(file->content, "<!doctype html>") &&
           contains(file->content, "<title>raftlab");
}

struct kind {
    const char *name;
    bool (*fits)(const struct found *file);
};

static const struct kind report_kind = {GRADE_REPORT, is_report};

static const struct kind point_kinds[] = {
    {GRADE_GRADESCOPE, is_for_gradescope},
    {GRADE_CLASSROOM, is_for_classroom},
    {GRADE_FEEDBACK, is_feedback},
    {GRADE_JUNIT, is_junit},
    {GRADE_TAP, is_tap},
    {GRADE_FEEDBACK_JSON, is_feedback_json},
    {.name = NULL},
};

/* In these, the name of an item stands for the star. */
static const struct kind case_kinds[] = {
    {"case-*.tar", is_case},
    {"case-*.html", is_picture},
    {.name = NULL},
};
static const char *const case_folders[] = {"", "/student", NULL};

/* A grade writes no links, and no empty files. */
static bool is_of_kind(const char *path, const struct kind *kind)
{
    enum { BYTES_MAX = 1 << 30 };
    struct stat status;
    struct bytes content;
    if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
        status.st_size == 0 || !file_read(path, BYTES_MAX, &content)) {
        return false;
    }

    json_t *json =
        json_loadb((const char *)content.data, content.size, 0, NULL);
    bool is = kind->fits(&(struct found){path, content, json});
    json_decref(json);
    bytes_free(&content);
    return is;
}

/* ---- Checking -----------------------------------------------------------*/

/* Takes over the path. An empty file, as a crash may leave one, has nothing to
 * lose. Where the path cannot be examined, writing will fail and say why. */
static bool may_replace(char *path, const struct kind *kind)
{
    struct stat status;
    bool may = lstat(path, &status) != 0 ||
               (S_ISREG(status.st_mode) && status.st_size == 0) ||
               is_of_kind(path, kind);
    if (!may) {
        complain("--out would replace %s, which is not from an earlier grade; "
                 "move it, or name another folder",
                 path);
    }
    free(path);
    return may;
}

static bool may_replace_cases(const char *out, const struct item *item)
{
    bool may = true;
    for (const char *const *folder = case_folders; *folder; folder++) {
        for (const struct kind *kind = case_kinds; may && kind->name; kind++) {
            const char *star = strchr(kind->name, '*');
            LAB_ASSERT(star);
            may = may_replace(text_of("%s%s/%.*s%s%s", out, *folder,
                                      (int)(star - kind->name), kind->name,
                                      item->name, star + 1),
                              kind);
        }
    }
    return may;
}

static bool has_room_for_student(const char *out)
{
    struct stat status;
    char *path = text_of("%s/student", out);
    bool has = lstat(path, &status) != 0 ||
               (stat(path, &status) == 0 && S_ISDIR(status.st_mode));
    if (!has) {
        complain("--out needs %s as a folder; move it, or name another folder",
                 path);
    }
    free(path);
    return has;
}

bool grade_folder_is_usable(const char *out, const struct rubric *rubric)
{
    bool is = has_room_for_student(out) &&
              may_replace(text_of("%s/" GRADE_REPORT, out), &report_kind);
    for (const struct kind *kind = point_kinds; is && kind->name; kind++) {
        is = may_replace(text_of("%s/%s", out, kind->name), kind);
    }
    for (size_t i = 0; is && i < rubric->count; i++) {
        is = may_replace_cases(out, &rubric->items[i]);
    }
    return is;
}

/* ---- Removing -----------------------------------------------------------*/

static void remove_file(const char *out, const char *name)
{
    char *path = text_of("%s/%s", out, name);
    unlink(path);
    free(path);
}

/* Takes over the path of the folder. */
static void remove_cases(char *folder)
{
    struct listing listing = listing_of(folder);
    for (int i = 0; i < listing.count; i++) {
        const char *name = listing.entries[i]->d_name;
        char *path = text_of("%s/%s", listing.path, name);
        for (const struct kind *kind = case_kinds; kind->name; kind++) {
            if (fnmatch(kind->name, name, 0) == 0 && is_of_kind(path, kind)) {
                unlink(path);
            }
        }
        free(path);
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
    for (const struct kind *kind = point_kinds; kind->name; kind++) {
        remove_file(out, kind->name);
    }
}
