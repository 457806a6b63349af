/* description_read.c - reads a lab.json, and names a mistake by its path.
 * Layer: tester/run/rubric. See description.h. */
#include "tester/run/rubric/description.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/run/rubric/rubric.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { NUMBER_MAX = 100000 };

static bool is_format(const json_t *value)
{
    return json_is_string(value) &&
           strcmp(json_string_value(value), DESCRIPTION_FORMAT) == 0;
}

static bool is_text(const json_t *value)
{
    return json_string_length(value) > 0;
}

static bool is_flag(const json_t *value)
{
    return json_is_boolean(value);
}

static bool is_number(const json_t *value)
{
    return json_is_number(value);
}

static bool is_seeds(const json_t *value)
{
    return json_integer_value(value) >= 1 &&
           json_integer_value(value) <= NUMBER_MAX;
}

static bool is_object(const json_t *value)
{
    return json_is_object(value);
}

/* These become words of a Makefile, and names of files. */
static bool is_name(const json_t *value)
{
    static const char signs[] = "abcdefghijklmnopqrstuvwxyz"
                                "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
    const char *text = json_string_value(value);
    return text && !strchr("-.", text[0]) && text[strspn(text, signs)] == '\0';
}

struct member {
    const char *name; /* NULL ends a table */
    bool (*is_right)(const json_t *value);
    const char *must_be;
    bool is_list, is_required;
    bool is_filled; /* an optional list must not be empty either */
};

#define NAMES "a list of different names of letters, digits and _-."
#define SEEDS "a whole number from 1 to 100000"

static const struct member lab_members[] = {
    {"format", is_format,
     "\"" DESCRIPTION_FORMAT "\"; a later format needs a later raftlab",
     .is_required = true},
    {"parts", is_name, NAMES, .is_list = true},
    {"needs", is_name, NAMES, .is_list = true},
    {"skeleton", is_name, NAMES, .is_list = true},
    {"skeleton_cxx", is_name, NAMES, .is_list = true},
    {"hashes", is_name, NAMES, .is_list = true},
    {"steps", is_object,
     "a list of at least one step, each a different object; leave it out to "
     "make each test a step",
     .is_list = true, .is_filled = true},
    {"seeds", is_seeds, .must_be = SEEDS},
    {"place", is_number, .must_be = "a number"},
    {"elective", is_flag, .must_be = "true or false"},
    {"built_in", is_object, .must_be = "an object"},
    {.name = NULL}};

static const struct member step_members[] = {
    {"name", is_text, "a sentence", .is_required = true},
    {"tests", is_text, "a list of different tests or parts", .is_list = true,
     .is_required = true},
    {"section", is_text, .must_be = "a heading of README.md, without its ##"},
    {"at", is_text, .must_be = "a phrase of that section"},
    {"seeds", is_seeds, .must_be = SEEDS},
    {.name = NULL}};

static bool fits(const struct member *member, const json_t *value)
{
    enum { ELEMENTS_MAX = 1000 };
    if (!value || !member->is_list) {
        return value ? member->is_right(value) : !member->is_required;
    }
    size_t count = json_array_size(value);
    bool ok = json_is_array(value) && count <= ELEMENTS_MAX &&
              (count > 0 || !(member->is_required || member->is_filled));
    for (size_t i = 0; ok && i < count; i++) {
        ok = member->is_right(json_array_get(value, i));
        for (size_t k = 0; k < i; k++) {
            ok &=
                !json_equal(json_array_get(value, k), json_array_get(value, i));
        }
    }
    return ok;
}

/* Frees `where`, the beginning of a message. */
static bool check_object(json_t *object, const struct member *members,
                         char *where, char *error)
{
    json_auto_t *rest = json_copy(object);
    OWNED char *names = NULL;
    bool ok = true;
    json_object_del(rest, "note");
    for (; ok && members->name; members++) {
        ok = fits(members, json_object_get(object, members->name));
        if (!ok) {
            snprintf(error, DESCRIPTION_ERROR_BYTES, "%s.%s: must be %s", where,
                     members->name, members->must_be);
        }
        json_object_del(rest, members->name);
        text_add(&names, " %s", members->name);
    }
    if (ok && json_object_size(rest) > 0) {
        snprintf(error, DESCRIPTION_ERROR_BYTES,
                 "%s.%.64s: unknown member; allowed here:%s", where,
                 json_object_iter_key(json_object_iter(rest)), names);
        ok = false;
    }
    free(where);
    return ok;
}

/* Takes over the object, which may be NULL. */
static json_t *checked(const char *path, json_t *lab, char *error)
{
    bool ok =
        lab && check_object(lab, lab_members, text_of("%s: ", path), error);
    for (size_t i = 0; ok && member_at(lab, "steps", i); i++) {
        ok = check_object(member_at(lab, "steps", i), step_members,
                          text_of("%s: .steps[%zu]", path, i), error);
    }
    if (!ok) {
        json_decref(lab);
    }
    return ok ? lab : NULL;
}

json_t *description_parse(const char *path, const char *text,
                          char error[DESCRIPTION_ERROR_BYTES])
{
    json_t *lab = rubric_parse(path, text, error, DESCRIPTION_ERROR_BYTES);
    return checked(path, lab, error);
}

/* ---- The folder of a course's own lab -------------------------------------*/

/* The lab's header is no part of it, because students must not edit that. */
static json_t *default_skeleton(const json_t *lab, const char *folder)
{
    json_t *files = json_array();
    OWNED char *header = text_of("%s.h", member_text(lab, "name"));
    struct listing listing = listing_of(lab_xstrdup(folder));
    for (int i = 0; i < listing.count; i++) {
        const char *file = listing.entries[i]->d_name;
        if (fnmatch("*.[ch]?(pp)", file, FNM_EXTMATCH | FNM_PERIOD) == 0 &&
            strcmp(file, header) != 0 &&
            !description_has(lab, "skeleton_cxx", file)) {
            json_array_append_new(files, json_string(file));
        }
    }
    listing_free(&listing);
    return files;
}

static bool check_own(const json_t *lab, const char *folder, char *error)
{
    static const char *const lists[] = {"skeleton", "skeleton_cxx"};
    if (json_object_get(lab, "built_in") || member_at(lab, "needs", 0)) {
        snprintf(error, DESCRIPTION_ERROR_BYTES,
                 "%s/" DESCRIPTION_FILE ": .%s: only a built-in lab can have "
                 "this; remove it",
                 folder, member_at(lab, "needs", 0) ? "needs" : "built_in");
        return false;
    }
    for (size_t k = 0; k < countof(lists); k++) {
        for (size_t i = 0; member_at(lab, lists[k], i); i++) {
            struct stat status;
            OWNED char *file =
                text_of("%s/%s", folder, description_word(lab, lists[k], i));
            if (stat(file, &status) != 0 || !S_ISREG(status.st_mode)) {
                snprintf(error, DESCRIPTION_ERROR_BYTES,
                         "%s/" DESCRIPTION_FILE ": .%s: there is no file %s",
                         folder, lists[k], file);
                return false;
            }
        }
    }
    return true;
}

json_t *description_read(const char *folder, const char *name,
                         char error[DESCRIPTION_ERROR_BYTES])
{
    struct stat status;
    char *path = text_of("%s/" DESCRIPTION_FILE, folder);
    json_t *lab = lstat(path, &status) != 0 && errno == ENOENT
                      ? json_pack("{s:s}", "format", DESCRIPTION_FORMAT)
                      : rubric_load(path, "a lab's description",
                                    "an object with a \"format\" "
                                    "(docs/own-labs.md)",
                                    error, DESCRIPTION_ERROR_BYTES);
    lab = checked(path, lab, error);
    free(path);
    if (!lab || !check_own(lab, folder, error)) {
        json_decref(lab);
        return NULL;
    }
    member_set_text(lab, "name", name);
    if (!json_object_get(lab, "skeleton")) {
        json_object_set_new(lab, "skeleton", default_skeleton(lab, folder));
    }
    return lab;
}
