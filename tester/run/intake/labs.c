/* labs.c - how the files of each lab are recognized.
 * Layer: tester/run/intake. See labs.h. */
#include "tester/run/intake/labs.h"

#include <inttypes.h>
#include <stdcountof.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/tree.h"
#include "tester/run/rubric/description.h"
#include "tester/util/text.h"

static struct lab table[ROLES_MAX + 2]; /* the three Rafts share a role */
static size_t rows;

static enum role role_of(const char *lab)
{
    return role_with_function(member_text(lab_built_in(lab), "function"));
}

/* A lab follows those that it needs in the course, so reverse that order. The
 * Rafts come last in any case, because they share a role that others need. */
static void add_built_in(const json_t *description)
{
    const char *name = member_text(description, "name");
    struct lab lab = {name, description_word(description, "skeleton", 0),
                      role_of(name), 0};
    for (size_t i = 0; member_at(description, "needs", i); i++) {
        lab.needs |= role_of(description_word(description, "needs", i));
    }
    size_t at = lab.role == ROLE_RAFT ? rows : 0;
    LAB_ASSERT(lab.role && rows + 1 < countof(table));
    memmove(table + at + 1, table + at, (rows++ - at) * sizeof(table[0]));
    table[at] = lab;
}

const struct lab *all_labs(void)
{
    bool is_filled = rows > 0;
    for (size_t i = 0; !is_filled && shipped_lab_at(i); i++) {
        if (json_object_get(shipped_lab_at(i), "built_in")) {
            add_built_in(shipped_lab_at(i));
        }
    }
    return table;
}

void all_labs_add(struct lab lab)
{
    all_labs();
    LAB_ASSERT(rows + 1 < countof(table));
    table[rows++] = lab;
}

bool lab_is_warmup(const struct lab *lab)
{
    return strcmp(lab->name, "0-warmup") == 0;
}

bool lab_is_full(const struct lab *lab)
{
    return strcmp(lab->name, "fullraft") == 0;
}

const struct lab *lab_of_folder(const char *file)
{
    size_t folder = name_folder_length(file);
    for (const struct lab *lab = all_labs(); lab->name; lab++) {
        size_t length = strlen(lab->name);
        const char *last = file + (folder > length ? folder - length - 1 : 0);
        if (folder > length && strncasecmp(last, lab->name, length) == 0 &&
            (last == file || last[-1] == '/')) {
            return lab;
        }
    }
    return NULL;
}

const char *lab_function(const struct lab *lab)
{
    return role_info(lab->role)->exports[0].name;
}

/* ---- Skeletons ----------------------------------------------------------*/

static json_t *course_labs; /* the descriptions, with their hashes */

static bool has_hash(const json_t *object, uint64_t hash)
{
    char hex[17];
    snprintf(hex, sizeof(hex), "%016" PRIx64, hash);
    return description_has(object, "hashes", hex);
}

bool lab_code_is_built_in(uint64_t hash)
{
    bool is = false;
    for (size_t i = 0; shipped_lab_at(i); i++) {
        is |= has_hash(json_object_get(shipped_lab_at(i), "built_in"), hash);
    }
    return is;
}

bool lab_code_is_ours(uint64_t hash)
{
    bool is = lab_code_is_built_in(hash);
    for (size_t i = 0; shipped_lab_at(i); i++) {
        is |= has_hash(shipped_lab_at(i), hash);
    }
    for (size_t i = 0; i < json_array_size(course_labs); i++) {
        is |= has_hash(json_array_get(course_labs, i), hash);
    }
    return is;
}

/* A file in students/ replaces the lab's. One that the course lists as "given"
 * is finished code, which a student has no reason to change. */
static void add_hash(const struct course *course, json_t *lab, const char *file)
{
    OWNED char *name = text_of("%s/%s", member_text(lab, "name"), file);
    OWNED char *replaced = text_of("%s/students/%s", course->folder, name);
    OWNED char *own = text_of("%s/labs/%s", course->folder, name);
    struct bytes text;
    if (!description_has(course->top, "given", name) &&
        (file_read(replaced, SIZE_MAX, &text) ||
         file_read(own, SIZE_MAX, &text))) {
        struct files files = {.count = 0};
        files_add(&files, file, text);
        struct tree tree = tree_of(&files, NULL, false);
        uint64_t hash = tree.at[0].outline.hash;
        if (!has_hash(lab, hash)) {
            json_object_update_missing_new(lab, json_pack("{s:[]}", "hashes"));
            json_array_append_new(json_object_get(lab, "hashes"),
                                  json_sprintf("%016" PRIx64, hash));
        }
        tree_free(&tree);
        files_free(&files);
        bytes_free(&text);
    }
}

void lab_add_hashes(const struct course *course, json_t *description)
{
    static const char *const lists[] = {"skeleton", "skeleton_cxx"};
    for (size_t k = 0; course->folder && k < 2; k++) {
        for (size_t i = 0; member_at(description, lists[k], i); i++) {
            add_hash(course, description,
                     description_word(description, lists[k], i));
        }
    }
}

void labs_learn_skeletons(const char *course_folder)
{
    struct course course;
    bool is_open = course_open(&course, course_folder);
    json_decref(course_labs);
    course_labs = json_array();
    for (void *at = json_object_iter(course.labs); is_open && at;
         at = json_object_iter_next(course.labs, at)) {
        json_t *lab = course_description(&course, json_object_iter_key(at));
        lab_add_hashes(&course, lab);
        json_array_append_new(course_labs, lab);
    }
    course_free(&course);
}
