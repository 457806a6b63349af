/* kept_rubric.c - grades again with a rubric that a batch has kept.
 * Layer: tester/grade. See kept_rubric.h. */
#include "tester/grade/kept_rubric.h"

#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/earlier.h"
#include "tester/grade/revision.h"
#include "tester/run/setup/selection.h"
#include "tester/util/text.h"

enum { HASH_DIGITS = 64 };

/* ---- Paths --------------------------------------------------------------*/

/* Is the text a hash, followed by exactly this ending? */
static bool is_hash_with(const char *text, const char *ending)
{
    return strspn(text, "0123456789abcdef") == HASH_DIGITS &&
           strcmp(text + HASH_DIGITS, ending) == 0;
}

/* A name in the folder of a file; the caller frees the result. */
static char *path_beside(const char *path, const char *name)
{
    return text_of("%.*s%s", (int)(text_base_name(path) - path), path, name);
}

bool kept_rubric_is_in(const char *out, const char *path)
{
    OWNED char *own = text_of("%s/rubrics", out),
               *given = path_beside(path, ".");
    OWNED char *a = realpath(own, NULL), *b = realpath(given, NULL);
    return a && b && strcmp(a, b) == 0;
}

char *kept_rubric_path(const char *out, const char *hash)
{
    char *path = text_of("%s/rubrics/%s.json", out, hash);
    if (!is_hash_with(hash, "") || access(path, F_OK) != 0) {
        free(path);
        return NULL;
    }
    return path;
}

bool kept_rubric_is_named(const char *path, const char *hash)
{
    const char *name = text_base_name(path);
    return is_hash_with(name, ".json") && strncmp(name, hash, HASH_DIGITS) == 0;
}

/* ---- Reading ------------------------------------------------------------*/

char *kept_rubric_scenario(const char *rubric, const char *scenario)
{
    int stem = (int)strlen(rubric) -
               (text_ends_with(rubric, ".json") ? (int)strlen(".json") : 0);
    return text_of("%.*s/%s", stem, rubric, text_base_name(scenario));
}

/* A row has the absolute path that its scenario had then. If that has no copy,
 * and the course has moved, the origin knows where a file of that name is. */
static void find_scenario(json_t *row, const char *rubric,
                          const struct rubric *origin)
{
    const char *path = member_text(row, "scenario");
    char *copy = kept_rubric_scenario(rubric, path);
    char *real = path[0] != '\0' ? realpath(copy, NULL) : NULL;
    bool is_found = real || path[0] != '/' || access(path, F_OK) == 0;
    member_set_text(row, "scenario", real);
    free(real);
    free(copy);
    if (is_found) {
        return;
    }

    for (size_t i = 0; i < origin->count; i++) {
        const struct item *item = &origin->items[i];
        if (item->kind == ITEM_SCENARIO &&
            strcmp(text_base_name(item->tests[0]->name),
                   text_base_name(path)) == 0) {
            member_set_text(row, "scenario", item->tests[0]->name);
            return;
        }
    }
}

static void complete(json_t *top, const char *path, const struct rubric *origin)
{
    if (origin->secret && !json_object_get(top, "secret")) {
        json_object_set_new(top, "secret", json_string(origin->secret));
    }

    json_t *part, *row;
    for (size_t i = 0; (part = member_at(top, "parts", i)); i++) {
        for (size_t k = 0; (row = member_at(part, "tests", k)); k++) {
            find_scenario(row, path, origin);
        }
    }
}

/* A label such as "hidden test 9" counts all items of the origin, but the file
 * has only those that were graded. A report has the labels as they were. */
static void restore_labels(struct rubric *rubric, const char *path)
{
    OWNED char *out = path_beside(path, "..");
    OWNED char *hash = text_of("%.*s", HASH_DIGITS, text_base_name(path));
    json_auto_t *report = earlier_report_with_hash(out, hash);

    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        const json_t *row =
            element_with(json_object_get(report, "tests"), "name", item->name);
        if (json_object_get(row, "label")) {
            snprintf(item->label, sizeof(item->label), "%s",
                     member_text(row, "label"));
        }
    }
}

bool kept_rubric_read(const struct options *options, struct rubric *rubric)
{
    const char *path = options->grade.kept_rubric;
    LAB_ASSERT(path && !rubric->documents);

    /* Warnings about the origin's rows would be about tests that do not run. */
    struct options quiet = *options;
    struct rubric origin = {.count = 0};
    quiet.grade.expand = true;
    if (!selection_rubric(&quiet, &origin)) {
        rubric_free(&origin);
        return false;
    }

    json_auto_t *top = rubric_load(path, "a rubric", "a JSON object",
                                   rubric->error, sizeof(rubric->error));
    complete(top, path, &origin);
    if (top && options->term.definition) {
        revision_apply(top, options, &origin);
    }
    strcpy(rubric->zone, origin.zone);
    bool read = top && rubric_add_json(rubric, path, NULL, top);
    if (read) {
        restore_labels(rubric, path);
        /* Tables of times and extensions may name parts that are not graded. */
        json_array_extend(rubric->documents, origin.documents);
    } else {
        complain("%s", rubric->error);
    }

    rubric_free(&origin);
    return read;
}

bool kept_rubric_check(const char *path, const char *hash_of_terms)
{
    if (!is_hash_with(text_base_name(path), ".json") ||
        kept_rubric_is_named(path, hash_of_terms)) {
        return true;
    }

    complain("%s no longer gives the terms that it was kept for, because the "
             "secret, a scenario, the file itself, the choice of tests or an "
             "option such as --seed differs; restore that, or if you mean to "
             "change the terms, pass a copy with another name in the same "
             "folder",
             path);
    return false;
}

/* ---- Its lab ------------------------------------------------------------*/

/* Labs that share a rubric, such as kvsrv1 and lock, begin with different
 * parts. Later parts are those that a course is most likely to have changed. */
static bool fits(const struct course *course, const char *lab,
                 const json_t *kept)
{
    const json_t *changes = json_object_get(course->labs, lab);
    json_auto_t *file = course_file_of_lab(course, lab);
    const json_t *titled = json_object_get(changes, "title") ? changes : file;
    const char *first = member_text(member_at(kept, "parts", 0), "name");

    return strcmp(member_text(titled, "title"), member_text(kept, "title")) ==
               0 &&
           (element_with(json_object_get(file, "parts"), "name", first) ||
            json_object_get(json_object_get(changes, "parts"), first));
}

const char *kept_rubric_lab(const struct course *course, const json_t *kept)
{
    const char *lab, *found = NULL;
    size_t count = 0;
    json_t *changes;
    json_object_foreach(course->labs, lab, changes)
    {
        if (kept && fits(course, lab, kept)) {
            found = lab;
            count++;
        }
    }
    return count == 1 ? found : NULL;
}
