/* course_rubric.c - applies the changes of a course to a built-in rubric.
 * Layer: tester/run/rubric. See course.h. The rubric's reader checks the values
 * of the result, and reports them by their place in the course's file. */
#include "tester/run/rubric/course.h"

#include <fnmatch.h>
#include <math.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/run/rubric/description.h"
#include "tester/run/rubric/rubric_settings.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

struct change {
    const struct course *course;
    const char *lab;
    const json_t *parts; /* the course's changes to them, by name; or NULL */
    struct rubric *rubric;
    json_t *singles; /* by part, then by test: its points, or null */
    json_t *gates;   /* by part: the built-in gate of rows that were replaced */
};

/* Always false. */
[[gnu::format(printf, 3, 4)]] static bool
wrong(const struct change *c, const char *part, const char *format, ...)
{
    char what[512];
    FORMAT_INTO(what, format);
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
    OWNED char *names = NULL;
    for (size_t i = 0; i < json_array_size(parts); i++) {
        text_add(&names, " %s", member_text(json_array_get(parts, i), "name"));
    }
    wrong(c, name,
          "the lab has no such part, and a new one needs \"tests\"; "
          "its parts:%s",
          names);
    return false;
}

/* One string stands for a list of it. */
static void append_all(json_t *list, json_t *more)
{
    if (json_is_array(more)) {
        json_array_extend(list, more);
    } else if (more) {
        json_array_append(list, more);
    }
}

/* Without its gate, every test of a part would have to pass before those that
 * need the part earn anything. So new rows keep it, unless they name a gate. */
static void remember_gate(const struct change *c, const json_t *part,
                          const json_t *changes)
{
    const json_t *row;
    for (size_t i = 0; (row = member_at(changes, "tests", i)) != NULL; i++) {
        if (json_object_get(row, "gate")) {
            return;
        }
    }
    json_t *gate = json_array();
    for (size_t i = 0; (row = member_at(part, "tests", i)) != NULL; i++) {
        append_all(gate, json_object_get(row, "gate"));
    }
    json_object_set_new(c->gates, member_text(part, "name"), gate);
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
    if (has_rows) {
        remember_gate(c, part, changes);
    }
    json_t *singles = json_object();
    json_object_set_new(c->singles, name, singles);
    json_object_foreach(changes, key, value)
    {
        if (setting_named(key, IN_PART) || strcmp(key, "note") == 0) {
            /* A part's total keeps the proportions of its rows. */
            if (!has_rows && strcmp(key, "total") != 0) {
                clear_in_rows(part, key);
            }
            set_member(part, key, value);
        } else if (strcmp(key, "gate") != 0) {
            json_object_set(singles, key, value);
        }
    }
    return true;
}

/* A lab's number also replaces those of rows that mark theirs as a default. */
static void replace_defaults(const json_t *top, const json_t *changes,
                             const char *key, const char *mark)
{
    json_t *part, *row, *number = json_object_get(changes, key);
    if (!json_is_number(number)) {
        return;
    }

    for (size_t i = 0; (part = member_at(top, "parts", i)) != NULL; i++) {
        for (size_t k = 0; (row = member_at(part, "tests", k)) != NULL; k++) {
            if (member_flag(row, mark) && json_object_get(row, key)) {
                set_member(row, key, number);
            }
        }
    }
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
    replace_defaults(top, changes, "seeds", "seeds_are_default");
    replace_defaults(top, changes, "points", "points_are_default");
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

/* ---- Changing single tests -----------------------------------------------*/

/* The items of a part are first .. end - 1. */
struct range {
    size_t first, end;
};

static struct range range_of(const struct rubric *rubric, const char *part)
{
    struct range range = {0, 0};
    for (size_t i = 0; i < rubric->count; i++) {
        if (strcmp(rubric->items[i].part, part) == 0) {
            range = (struct range){range.end > 0 ? range.first : i, i + 1};
        }
    }
    return range;
}

static bool change_test(const struct change *c, const char *part,
                        const char *name, const json_t *value)
{
    struct item *item = c->rubric->items, *end = item + c->rubric->count;
    while (item < end && strcmp(item->name, name) != 0) {
        item++;
    }
    if (item < end && strcmp(item->part, part) != 0) {
        return wrong(c, part, "%s is a test of part %s", name, item->part);
    }
    OWNED char *place = text_of("%s.%s", part, name);
    const json_t *points =
        json_object_size(value) == 1 ? json_object_get(value, "points") : value;
    double number = json_number_value(points);
    if (item == end) {
        OWNED char *members = setting_names(IN_PART);
        return wrong(
            c, place,
            "unknown member; allowed here: %s gate, and the names of the "
            "part's tests",
            members);
    }
    if (json_is_null(value)) {
        return true; /* see is_removed() */
    }
    if (!json_is_number(points) || number < 0 || number > 1000) {
        return wrong(
            c, place,
            "must be the test's points, from 0 to 1000, or null to leave "
            "the test out");
    }

    item->points = round(100 * number) / 100;
    return true;
}

/* Make a gate of the part's tests that a pattern names. False: it names none.
 */
static bool mark_gate(struct rubric *rubric, struct range range,
                      const json_t *pattern)
{
    bool found = false;
    for (size_t i = range.first; json_is_string(pattern) && i < range.end;
         i++) {
        struct item *item = &rubric->items[i];
        if (fnmatch(json_string_value(pattern), item->name, 0) == 0) {
            item->gate = found = true;
        }
    }
    return found;
}

static bool change_gate(const struct change *c, const char *part)
{
    struct range range = range_of(c->rubric, part);
    json_t *own = json_object_get(json_object_get(c->parts, part), "gate");
    json_auto_t *patterns = json_array();
    for (size_t i = range.first; own && i < range.end; i++) {
        c->rubric->items[i].gate = false;
    }
    if (!json_is_null(own)) {
        append_all(patterns, own ? own : json_object_get(c->gates, part));
    }
    for (size_t i = 0; i < json_array_size(patterns); i++) {
        if (!mark_gate(c->rubric, range, json_array_get(patterns, i)) && own) {
            return wrong(c, part, "\"gate\" must name tests of this part");
        }
    }
    return true;
}

static bool change_tests(const struct change *c)
{
    const char *part, *name;
    json_t *singles, *value;
    json_object_foreach(c->singles, part, singles)
    {
        json_object_foreach(singles, name, value)
        {
            if (!change_test(c, part, name, value)) {
                return false;
            }
            json_object_del(c->rubric->without_points, name);
        }
        if (!change_gate(c, part)) {
            return false;
        }
    }
    return true;
}

/* A part's total holds for the tests that are left. Those that were given
 * points by name keep them. */
static bool share_totals(const struct change *c)
{
    const char *part;
    json_t *singles;
    json_object_foreach(c->singles, part, singles)
    {
        const json_t *changes = json_object_get(c->parts, part);
        struct range range = range_of(c->rubric, part);
        double left = member_number(changes, "total");
        bool has_others = false;
        if (!json_is_number(json_object_get(changes, "total")) ||
            range.end == 0) {
            continue;
        }
        for (size_t i = range.first; i < range.end; i++) {
            const struct item *item = &c->rubric->items[i];
            bool is_named = json_object_get(singles, item->name) != NULL;
            left -= is_named ? item->points : 0;
            has_others |= !is_named;
        }
        if (left < -0.005 || (left > 0.005 && !has_others)) {
            return wrong(c, part,
                         "the tests that it names have %.9g points, which do "
                         "not fit its \"total\" of %.9g",
                         member_number(changes, "total") - left,
                         member_number(changes, "total"));
        }
        rubric_share(c->rubric, range.first, range.end, singles, fmax(0, left));
    }
    return true;
}

/* ---- Removing parts ------------------------------------------------------*/

static bool is_removed_by_name(const struct change *c, const struct item *item)
{
    return json_is_null(
        json_object_get(json_object_get(c->singles, item->part), item->name));
}

/* Is the item or its part left out, or does it need a part that is? */
static bool is_removed(const struct change *c, const struct item *item)
{
    if (json_is_null(json_object_get(c->parts, item->part)) ||
        is_removed_by_name(c, item)) {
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

/* Forgiving a test must not make the rubric stricter: see remember_gate(). */
static bool check_gate_stays(const struct change *c, const struct item *gate)
{
    bool stays = false, is_needed = false;
    for (size_t i = 0; i < c->rubric->count; i++) {
        const struct item *item = &c->rubric->items[i];
        if (item->test_count + item->states > 0) {
            stays |= item->gate && strcmp(item->part, gate->part) == 0;
            is_needed |= item->needs && strcmp(item->needs, gate->part) == 0;
        }
    }
    return stays || !is_needed ||
           wrong(c, gate->part,
                 "%s is its gate, which other tests need; give that test 0 "
                 "points instead, or name another \"gate\" in this part",
                 gate->name);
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
        if (!is_removed_by_name(c, item) &&
            (json_object_get(changes, "tests") ||
             json_object_get(changes, "needs"))) {
            return wrong(c, item->part, "it needs part %s, which is left out",
                         item->needs);
        }
        if (item->kind == ITEM_TEST && item->test_count > 0) {
            forget_test(rubric, item->tests[0]);
        }
        item->test_count = item->states = 0;
    }
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (item->gate && is_removed_by_name(c, item) &&
            !check_gate_stays(c, item)) {
            return false;
        }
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

/* Empty a rubric, so that another document of the course can be read into it.
 */
static void begin_rubric(const struct course *course, struct rubric *rubric)
{
    rubric_free(rubric);
    rubric->is_strict = course->is_strict;
    snprintf(rubric->zone, sizeof(rubric->zone), "%s",
             member_text(course->top, "zone"));
}

/* A lab's own file is checked first, so that its mistakes are reported under
 * its path. It is no part of the program, so new points leave the build as it
 * was. The caller releases *without_points, which is that of the file. NULL:
 * the rubric's error says what is wrong. */
static json_t *read_unchanged(const struct course *course, const char *lab,
                              struct rubric *rubric, json_t **without_points)
{
    json_t *top = NULL;
    if (course_has_folder(course, lab)) {
        OWNED char *path =
            text_of("%s/labs/%s/rubric.json", course->folder, lab);
        if (rubric_add_file(rubric, path)) {
            top = json_incref(json_array_get(rubric->documents, 0));
            *without_points = json_incref(rubric->without_points);
            begin_rubric(course, rubric);
        }
    } else if ((top = rubric_file_of_lab(lab)) == NULL) {
        snprintf(rubric->error, sizeof(rubric->error),
                 "%s: .labs.%s: this program was made without that lab",
                 course->path, lab);
    }
    return top;
}

/* The result is read again as an autograder will read it, so that both number
 * the hidden tests alike, and so have the same hash. */
static bool read_changed(const struct course *course, const char *lab,
                         json_t *changes, struct rubric *rubric)
{
    json_t *in_file = NULL;
    json_t *top = read_unchanged(course, lab, rubric, &in_file);
    if (!top) {
        return false;
    }
    struct change c = {course,
                       lab,
                       json_object_get(changes, "parts"),
                       rubric,
                       .singles = json_object(),
                       .gates = json_object()};
    OWNED char *place = text_of(".labs.%s", lab);
    rubric->lab = lab;
    if (lab_built_in(lab)) {
        course_hide_parts(top, c.parts, rubric);
    }
    bool read = change_file(&c, top, changes) &&
                rubric_add_json(rubric, course->path, place, top) &&
                course_give_dialect(course, lab, rubric) && change_tests(&c) &&
                remove_parts(&c) && share_totals(&c) &&
                course_check_penalties(course, lab, rubric);
    json_object_update_existing(rubric->without_points, in_file);
    json_decref(in_file);
    json_decref(c.singles);
    json_decref(c.gates);
    json_decref(top);
    if (read) {
        json_t *named = json_incref(rubric->named);
        json_t *without_points = json_incref(rubric->without_points);
        json_t *passed_over = json_incref(rubric->passed_over);
        top = rubric_expanded(rubric);
        begin_rubric(course, rubric);
        read = rubric_add_json(rubric, course->path, place, top);
        json_decref(rubric->named);
        rubric->named = named;
        rubric->without_points = without_points;
        rubric->passed_over = passed_over;
        json_decref(top);
    }
    return read;
}

/* A failure shows its seed, which must not tell those of a later lab. Courses
 * from before "seeds_by_lab" keep their seeds, so that their appeals hold. */
static void give_secret(const struct course *course, const char *lab,
                        struct rubric *rubric)
{
    json_t *top = json_array_get(rubric->documents, 0);
    json_t *secret = json_incref(json_object_get(course->top, "secret"));
    rubric->secret = json_string_value(secret);
    if (member_flag(course->top, "seeds_by_lab") &&
        rubric_has_private_secret(rubric)) {
        OWNED char *text = text_of("lab %s %s", lab, rubric->secret);
        json_decref(secret);
        secret = json_string(digest_of(bytes_of_text(text)).hex);
    }
    bool stored = (json_object_set_new)(top, "secret", secret) == 0;
    LAB_ASSERT(stored);
    rubric->secret = json_string_value(secret);
}

/* The path of a rubric file that course.json names; the caller frees it. */
static char *path_in(const struct course *course, const char *name)
{
    return name[0] == '/' ? text_of("%s", name)
                          : text_of("%s/%s", course->folder, name);
}

json_t *course_file_of_lab(const struct course *course, const char *lab)
{
    const char *named = json_string_value(json_object_get(course->labs, lab));
    if (!named && !course_has_folder(course, lab)) {
        return rubric_file_of_lab(lab);
    }

    char error[256];
    OWNED char *path =
        named ? path_in(course, named)
              : text_of("%s/labs/%s/rubric.json", course->folder, lab);
    return rubric_load(path, "a rubric", "a JSON object", error, sizeof(error));
}

json_t *course_part_names(const struct course *course, const char *lab)
{
    const char *name;
    json_t *changes = json_object_get(course->labs, lab), *part;
    json_t *changed = json_object_get(changes, "parts");
    json_auto_t *top = course_file_of_lab(course, lab);
    json_t *parts = json_object_get(top, "parts"), *names = json_array();
    for (size_t i = 0; (part = json_array_get(parts, i)) != NULL; i++) {
        name = member_text(part, "name");
        if (!json_is_null(json_object_get(changed, name)) &&
            !json_is_null(
                json_object_get(changed, member_text(part, "needs")))) {
            json_array_append_new(names, json_string(name));
        }
    }
    json_object_foreach(changed, name, part)
    {
        if (parts && json_is_object(part) &&
            !element_with(parts, "name", name)) {
            json_array_append_new(names, json_string(name));
        }
    }
    return names;
}

bool course_rubric(const struct course *course, const char *lab,
                   struct rubric *rubric)
{
    json_t *changes = json_object_get(course->labs, lab);
    json_t *secret = json_object_get(course->top, "secret");
    bool read;
    LAB_ASSERT(changes && !rubric->documents);
    begin_rubric(course, rubric);
    if (json_is_string(changes)) {
        OWNED char *path = path_in(course, json_string_value(changes));
        rubric->lab = lab;
        read = rubric_add_file(rubric, path) &&
               course_give_dialect(course, lab, rubric) &&
               course_check_penalties(course, lab, rubric);
    } else {
        read = read_changed(course, lab, changes, rubric);
    }
    if (read && secret && !rubric->secret) {
        give_secret(course, lab, rubric);
    }
    return read && course_check_scenarios(course, rubric);
}
