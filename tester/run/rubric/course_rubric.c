/* course_rubric.c - applies the changes of a course to a built-in rubric.
 * Layer: tester/run/rubric. See course.h. The rubric's reader checks the values
 * of the result, and reports them by their place in the course's file. */
#include "tester/run/rubric/course.h"

#include <string.h>

#include "base/assert.h"
#include "tester/util/text.h"

struct change {
    const struct course *course;
    const char *lab;
    const json_t *parts; /* the course's changes to them, by name; or NULL */
    struct rubric *rubric;
};

/* Always false. */
static __attribute__((format(printf, 3, 4))) bool
wrong(const struct change *c, const char *part, const char *format, ...)
{
    char what[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(what, sizeof(what), format, arguments);
    va_end(arguments);
    snprintf(c->rubric->error, sizeof(c->rubric->error),
             "%s: .labs.%s.parts%s%s: %s", c->course->path, c->lab,
             part[0] ? "." : "", part, what);
    return false;
}

/* ---- Changing the file ---------------------------------------------------*/

static void set_member(json_t *object, const char *key, const json_t *value)
{
    json_object_set_new(object, key, json_deep_copy(value));
}

/* The innermost value wins, so a row's own value would defeat the change. */
static void clear_in_rows(const json_t *part, const char *key)
{
    json_t *row;
    for (size_t i = 0; (row = member_at(part, "tests", i)) != NULL; i++) {
        json_object_del(row, key);
        if (strcmp(key, "points") == 0) {
            json_object_del(row, "total");
        }
    }
}

static bool unknown_part(const struct change *c, const json_t *parts,
                         const char *name)
{
    char *names = NULL;
    for (size_t i = 0; i < json_array_size(parts); i++) {
        text_add(&names, " %s", member_text(json_array_get(parts, i), "name"));
    }
    wrong(c, name,
          "the lab has no such part, and a new one needs \"tests\"; "
          "its parts:%s",
          names);
    free(names);
    return false;
}

/* A part that is removed stays for now: see remove_parts(). */
static bool change_part(const struct change *c, json_t *parts, const char *name,
                        json_t *changes)
{
    const char *key;
    json_t *value, *part = element_with(parts, "name", name);
    bool has_rows = json_object_get(changes, "tests") != NULL;
    if (!json_is_object(changes) && !json_is_null(changes)) {
        return wrong(c, name,
                     "must be an object with your changes, or null to leave "
                     "the part out");
    }
    if (json_object_get(changes, "name")) {
        return wrong(c, name, "cannot have a \"name\", as its key names it");
    }
    if (!part && !has_rows) {
        return unknown_part(c, parts, name);
    }
    if (!part) {
        part = json_pack("{s:s}", "name", name);
        json_array_append_new(parts, part);
    }
    json_object_foreach(changes, key, value)
    {
        if (!has_rows) {
            clear_in_rows(part, key);
        }
        set_member(part, key, value);
    }
    return true;
}

static bool change_file(const struct change *c, json_t *top, json_t *changes)
{
    const char *key;
    json_t *value, *parts = json_object_get(changes, "parts");
    json_object_foreach(changes, key, value)
    {
        if (value != parts) {
            set_member(top, key, value);
        }
    }
    if (parts && !json_is_object(parts)) {
        return wrong(c, "",
                     "must be an object such as {\"2A\": {\"points\": 5}}; put "
                     "a complete rubric into a file of its own");
    }
    json_object_foreach(parts, key, value)
    {
        if (strcmp(key, "note") != 0 &&
            !change_part(c, json_object_get(top, "parts"), key, value)) {
            return false;
        }
    }
    return true;
}

/* ---- Removing parts ------------------------------------------------------*/

/* Is the item in a part that is left out, or does it need such a part? */
static bool is_removed(const struct change *c, const struct item *item)
{
    if (json_is_null(json_object_get(c->parts, item->part))) {
        return true;
    }
    bool needed = false;
    for (const struct item *other = c->rubric->items;
         item->needs && other < item; other++) {
        needed |= other->test_count + other->states > 0 &&
                  strcmp(other->part, item->needs) == 0;
    }
    return item->needs && !needed;
}

/* A test that is left out must not be run by the check for races either. */
static void forget_test(const struct rubric *rubric,
                        const struct lab_test *test)
{
    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        size_t kept = 0;
        for (size_t k = 0; k < item->test_count; k++) {
            if (item->tests[k] != test) {
                item->tests[kept++] = item->tests[k];
            }
        }
        item->test_count = kept;
    }
}

/* An item is marked for removal by having neither tests nor steps. */
static bool remove_parts(const struct change *c)
{
    struct rubric *rubric = c->rubric;
    size_t kept = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        const json_t *changes = json_object_get(c->parts, item->part);
        if (!is_removed(c, item)) {
            continue;
        }
        if (json_object_get(changes, "tests") ||
            json_object_get(changes, "needs")) {
            return wrong(c, item->part, "it needs part %s, which is left out",
                         item->needs);
        }
        if (item->kind == ITEM_TEST && item->test_count > 0) {
            forget_test(rubric, item->tests[0]);
        }
        item->test_count = item->states = 0;
    }
    for (size_t i = 0; i < rubric->count; i++) {
        if (rubric->items[i].test_count + rubric->items[i].states > 0) {
            rubric->items[kept++] = rubric->items[i];
        }
    }
    rubric->count = kept;
    return kept > 0 || wrong(c, "", "no test is left");
}

/* ---- The rubric ----------------------------------------------------------*/

/* The result is read again as an autograder will read it, so that both number
 * the hidden tests alike, and so have the same hash. */
static bool read_changed(const struct course *course, const char *lab,
                         json_t *changes, struct rubric *rubric)
{
    struct change c = {course, lab, json_object_get(changes, "parts"), rubric};
    json_t *top = rubric_file_of_lab(lab);
    char *place = text_of(".labs.%s", lab);
    LAB_ASSERT(top);
    bool read = change_file(&c, top, changes) &&
                rubric_add_json(rubric, course->path, place, top) &&
                remove_parts(&c);
    json_decref(top);
    if (read) {
        top = rubric_expanded(rubric);
        rubric_free(rubric);
        read = rubric_add_json(rubric, course->path, place, top);
        json_decref(top);
    }
    free(place);
    return read;
}

/* Forgetting a "visibility" must not publish a scenario. */
static bool check_hidden(const struct course *course, struct rubric *rubric)
{
    char *given = text_of("%s/hidden", course->folder);
    char *folder = realpath(given, NULL);
    bool hidden = true;
    for (size_t i = 0; folder && hidden && i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        const char *path =
            item->kind == ITEM_SCENARIO ? item->tests[0]->name : "";
        if (item->visibility == VISIBLE &&
            strncmp(path, folder, strlen(folder)) == 0 &&
            path[strlen(folder)] == '/') {
            snprintf(rubric->error, sizeof(rubric->error),
                     "%s%s is visible in part %s; give that part a "
                     "\"visibility\", or move the file out of hidden/",
                     given, path + strlen(folder), item->part);
            hidden = false;
        }
    }
    free(folder);
    free(given);
    return hidden;
}

bool course_rubric(const struct course *course, const char *lab,
                   struct rubric *rubric)
{
    json_t *changes = json_object_get(course->labs, lab);
    json_t *secret = json_object_get(course->top, "secret");
    bool read;
    LAB_ASSERT(changes && !rubric->documents);
    if (json_is_string(changes)) {
        const char *name = json_string_value(changes);
        char *path = name[0] == '/' ? text_of("%s", name)
                                    : text_of("%s/%s", course->folder, name);
        read = rubric_add_file(rubric, path);
        free(path);
    } else {
        read = read_changed(course, lab, changes, rubric);
    }
    if (read && secret && !rubric->secret) {
        json_object_set(json_array_get(rubric->documents, 0), "secret", secret);
        rubric->secret = json_string_value(secret);
    }
    return read && check_hidden(course, rubric);
}
