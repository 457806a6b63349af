/* description.c - the descriptions that are linked into the program.
 * Layer: tester/run/rubric. See description.h, and description_read.c. */
#include "tester/run/rubric/description.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/labs/scenarios.h"
#include "tester/util/text.h"

#define LABS "course/labs/"

/* Each lab.json and rubric.json below LABS. The Makefile writes this table. */
extern const struct test_file lab_files[];

static void insert_by_place(json_t *labs, const struct test_file *file)
{
    const char *name = file->path + strlen(LABS);
    json_t *lab = json_loads(file->text, JSON_REJECT_DUPLICATES, NULL);
    if (!lab) {
        LAB_BUG("%s is not strict JSON", file->path);
    }
    size_t at = 0;
    while (at < json_array_size(labs) &&
           member_number(json_array_get(labs, at), "place") <=
               member_number(lab, "place")) {
        at++;
    }
    json_object_set_new(lab, "name", json_stringn(name, strcspn(name, "/")));
    json_array_insert_new(labs, at, lab);
}

static const json_t *shipped_labs(void)
{
    static json_t *labs;
    if (!labs) {
        json_object_seed(1);
        labs = json_array();
        for (const struct test_file *file = lab_files; file->path; file++) {
            if (text_ends_with(file->path, "/" DESCRIPTION_FILE)) {
                insert_by_place(labs, file);
            }
        }
    }
    return labs;
}

const json_t *shipped_lab_at(size_t index)
{
    return json_array_get(shipped_labs(), index);
}

const json_t *shipped_lab(const char *name)
{
    return element_with(shipped_labs(), "name", name);
}

const char *shipped_file(const char *lab, const char *name)
{
    OWNED char *path = text_of(LABS "%s/%s", lab, name);
    const struct test_file *file = lab_files;
    while (file->path && strcmp(file->path, path) != 0) {
        file++;
    }
    return file->text;
}

char *shipped_lab_names(void)
{
    char *names = text_of("%s", "");
    for (size_t i = 0; shipped_lab_at(i); i++) {
        text_add(&names, " %s", member_text(shipped_lab_at(i), "name"));
    }
    return names;
}

const json_t *lab_built_in(const char *name)
{
    return json_object_get(shipped_lab(name), "built_in");
}

const char *description_word(const json_t *object, const char *member,
                             size_t index)
{
    return json_string_value(member_at(object, member, index));
}

bool description_has(const json_t *object, const char *member, const char *word)
{
    bool has = false;
    for (size_t i = 0; description_word(object, member, i); i++) {
        has |= strcmp(description_word(object, member, i), word) == 0;
    }
    return has;
}
