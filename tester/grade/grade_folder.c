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

static bool is_report(const json_t *json)
{
    return member_is(json, "command", "grade");
}

static bool is_feedback_json(const json_t *json)
{
    return is_stamped(json) && !json_object_get(json, "command");
}

/* Up to version 0.9, that of a refused upload has no stamp. */
static bool is_for_gradescope(const json_t *json)
{
    return is_stamped(json_object_get(json, "extra_data")) ||
           text_begins_with(member_text(json, "output"),
                            "not graded, because of how it is packed: ");
}

static bool is_for_classroom(const json_t *json)
{
    return member_is(json, "schema", "classroom50/result/v1");
}

static bool is_feedback(struct bytes content)
{
    const char *text = (const char *)content.data;
    const char *end = memchr(text, '\n', content.size);
    char *line = text_of("%.*s", end ? (int)(end - text) : 0, text);

    bool is = fnmatch("*: [0-9]* of [0-9]* points", line, 0) == 0 ||
              text_begins_with(line, "not graded, because of how it is") ||
              text_begins_with(line, "not graded: raftlab ");
    free(line);
    return is;
}

static bool is_junit(struct bytes content)
{
    return contains(content, "<property name=\"rubric-hash\"");
}

static bool is_tap(struct bytes content)
{
    return begins_with(content, "TAP version ") &&
           contains(content, "\n  max_score: ");
}

static bool is_case(struct bytes content)
{
    return contains(content, "case.json") &&
           contains(content, "\"program\": \"raftlab ");
}

static bool is_picture(struct bytes content)
{
    return begins_with(content, "<!doctype html>") &&
           contains(content, "<title>raftlab");
}

/* A grade's file of this name passes one of the two checks. */
struct kind {
    const char *name;
    bool (*fits_json)(const json_t *json);
    bool (*fits_bytes)(struct bytes content);
};

static const struct kind report_kind = {GRADE_REPORT, .fits_json = is_report};

static const struct kind point_kinds[] = {
    {GRADE_GRADESCOPE, .fits_json = is_for_gradescope},
    {GRADE_CLASSROOM, .fits_json = is_for_classroom},
    {GRADE_FEEDBACK, .fits_bytes = is_feedback},
    {GRADE_JUNIT, .fits_bytes = is_junit},
    {GRADE_TAP, .fits_bytes = is_tap},
    {GRADE_FEEDBACK_JSON, .fits_json = is_feedback_json},
    {.name = NULL},
};

/* In these, the name of an item stands for the star. */
static const struct kind case_kinds[] = {
    {"case-*.tar", .fits_bytes = is_case},
    {"case-*.html", .fits_bytes = is_picture},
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

    json_t *json = kind->fits_json ? json_loadb((const char *)content.data,
                                                content.size, 0, NULL)
                                   : NULL;
    bool is =
        kind->fits_json ? kind->fits_json(json) : kind->fits_bytes(content);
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
