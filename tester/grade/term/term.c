/* term.c - the deadlines of a course, and where the files of each lie.
 * Layer: tester/grade/term. See term.h. */
#include "tester/grade/term/term.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/class/deadline_file.h"
#include "tester/grade/inventory.h"
#include "tester/grade/term/conversion.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* ---- Names ----------------------------------------------------------------*/

static void add_dues(struct term *term, const char *lab)
{
    json_auto_t *parts = course_part_names(&term->course, lab);
    for (size_t i = 0; i < json_array_size(parts); i++) {
        const char *part = json_string_value(json_array_get(parts, i));
        *APPEND_TO(term->dues, term->count) =
            (struct due){.lab = lab, .part = lab_xstrdup(part)};
    }
    *APPEND_TO(term->dues, term->count) = (struct due){.lab = lab};
}

static const char *word_of(const struct due *due)
{
    return due->part ? due->part : due->lab;
}

/* A deadline that was graded keeps its name if the course gains a lab. */
static bool owns_word(const struct term *term, const struct due *due)
{
    bool is_shared = false;
    for (const struct due *at = term->dues; at < term->dues + term->count;
         at++) {
        is_shared |= at != due && strcasecmp(word_of(at), word_of(due)) == 0;
    }
    if (!due->part || !is_shared) {
        return true;
    }

    OWNED char *folder = text_of("%s/%s", term->record, due->part);
    json_auto_t *recorded = deadline_file_read(folder, TERM_DEADLINE, NULL);
    return member_is(recorded, "lab", due->lab) &&
           !json_object_get(term->course.labs, due->part);
}

static void find_dues(struct term *term)
{
    const char *lab;
    json_t *changes;
    json_object_foreach(term->course.labs, lab, changes)
    {
        add_dues(term, lab);
    }

    for (struct due *due = term->dues; due < term->dues + term->count; due++) {
        due->name = owns_word(term, due)
                        ? lab_xstrdup(word_of(due))
                        : text_of("%s-%s", due->lab, due->part);
    }
}

struct due *term_find(const struct term *term, const char *name)
{
    for (struct due *due = term->dues; due < term->dues + term->count; due++) {
        size_t length = strlen(due->lab);
        if (strcasecmp(due->name, name) == 0 ||
            (due->part && strncasecmp(name, due->lab, length) == 0 &&
             name[length] == '-' &&
             strcasecmp(name + length + 1, due->part) == 0)) {
            return due;
        }
    }
    return NULL;
}

char *term_names_advice(const struct term *term)
{
    char *advice = lab_xstrdup("a deadline has the name of the part or the lab "
                               "that is due:");
    for (size_t i = 0; i < term->count; i++) {
        text_add(&advice, " %s", term->dues[i].name);
    }
    return advice;
}

bool due_is_graded(const struct due *due)
{
    return due->uploads || due->recorded;
}

bool due_is_converted(const struct due *due)
{
    return due->recorded && !json_object_get(due->recorded, "tests");
}

bool due_has_part(const struct due *due, const char *part)
{
    const char *name;
    json_t *own;
    json_object_foreach(due->tests, name, own)
    {
        if (member_is(due->tests, name, part)) {
            return true;
        }
    }
    return false;
}

const struct due *term_part(const struct term *term, const char *lab,
                            const char *part)
{
    const struct due *due = term->dues;
    while (due->lab != lab || (due->part && strcmp(due->part, part) != 0)) {
        due++;
        LAB_ASSERT(due < term->dues + term->count);
    }
    return due;
}

bool term_has_sums(const struct term *term)
{
    return !member_is(term->course.top, "scores", "deadline");
}

/* ---- Folders --------------------------------------------------------------*/

static bool add_uploads(struct term *term, const char *path, const char *name)
{
    struct stat about;
    struct due *due = term_find(term, name);
    if (!due || stat(path, &about) != 0 || !S_ISDIR(about.st_mode)) {
        OWNED char *advice = term_names_advice(term);
        complain("%s is not the folder of a deadline; %s", path, advice);
        return false;
    }
    if (folder_has_only_litter(path)) {
        return true; /* the staff may make a folder before its deadline */
    }

    if (due->uploads) {
        complain("%s and %s are folders of one deadline; move their downloads "
                 "into one of them",
                 due->uploads, path);
        return false;
    }
    due->uploads = lab_xstrdup(path);
    return true;
}

static json_t *announced(const struct term *term, const char *name)
{
    OWNED char *path = text_of("%s/" TERM_SCORES, term->record);
    json_auto_t *scores = file_json(path);
    return json_incref(
        json_object_get(json_object_get(scores, "deadlines"), name));
}

json_t *term_announced(const struct term *term, const struct due *due)
{
    return announced(term, due->name);
}

/* A deadline is entered last, so a folder without one was never graded. Only
 * the list of scores can tell that from a loss of that file. */
static bool was_announced(const struct term *term, const char *name)
{
    json_auto_t *results = announced(term, name);
    return results != NULL;
}

static bool add_recorded(struct term *term, const char *path, const char *name)
{
    if (!file_exists(path, TERM_DEADLINE) && !was_announced(term, name)) {
        return true;
    }
    json_t *recorded = deadline_file_read(
        path, TERM_DEADLINE,
        "restore it from a backup, or move its folder out of the course to "
        "grade that deadline afresh");
    if (!recorded) {
        return false;
    }

    struct due *due = term_find(term, name);
    if (!member_is(recorded, "name", name)) {
        complain(
            "%s holds the deadline %s; give the folder that name again, or "
            "move it out of the course",
            path, member_text(recorded, "name"));
    } else if (!due || strcmp(due->name, name) != 0 ||
               !member_is(recorded, "lab", due->lab)) {
        complain("%s has grades of the lab %s, but the course no longer has "
                 "that deadline; restore it in %s, or move the folder out of "
                 "the course",
                 path, member_text(recorded, "lab"), term->course.path);
    } else {
        due->recorded = recorded;
        return true;
    }
    json_decref(recorded);
    return false;
}

/* Takes over the path. */
static bool add_each(struct term *term, char *path,
                     bool (*add)(struct term *, const char *, const char *))
{
    struct listing folder = listing_of(path);
    bool ok = folder.count >= 0 || errno == ENOENT;
    if (!ok) {
        complain("cannot read %s: %s", path, strerror(errno));
    }

    for (int i = 0; ok && i < folder.count; i++) {
        const char *name = folder.entries[i]->d_name;
        OWNED char *entry = text_of("%s/%s", path, name);
        ok = entry_is_litter(name) || add(term, entry, name);
    }
    listing_free(&folder);
    return ok;
}

bool term_open(struct term *term, const struct options *options,
               const char *scratch)
{
    *term = (struct term){.options = options, .scratch = scratch};
    if (!course_open(&term->course, options->grade.course)) {
        complain("%s", term->course.error);
        return false;
    }

    const char *folder = term->course.folder;
    const char *home =
        scratch && file_exists(scratch, TERM_RECORD) ? scratch : folder;
    term->record = text_of("%s/" TERM_RECORD, home);
    term->decisions = text_of("%s/" COURSE_DECISIONS, home);

    find_dues(term);
    return add_each(term, lab_xstrdup(term->record), add_recorded) &&
           conversion_read(term) &&
           add_each(term, text_of("%s/" COURSE_UPLOADS, folder), add_uploads);
}

void term_close(struct term *term)
{
    for (struct due *due = term->dues; due < term->dues + term->count; due++) {
        free(due->name);
        free(due->part);
        free(due->uploads);
        json_decref(due->recorded);
        json_decref(due->tests);
        json_decref(due->conversion);
    }
    free(term->dues);
    free(term->decisions);
    free(term->record);
    course_free(&term->course);
}

void term_begin_conversion(struct term *term)
{
    LAB_ASSERT(term->options->grade.check && !term->options->term.rerun);
    term->is_converting = true;
    for (struct due *due = term->dues; due < term->dues + term->count; due++) {
        free(due->uploads);
        due->uploads = NULL;
    }
}

char *term_record_of(const struct term *term, const struct due *due)
{
    return text_of("%s/%s", term->record, due->name);
}

char *term_store_of(const struct term *term, const struct due *due)
{
    return term->options->grade.check
               ? text_of("%s/preview/%s", term->scratch, due->name)
               : term_record_of(term, due);
}

/* ---- Between the processes of a command -----------------------------------*/

bool term_hand_over(const struct term *term, const struct due *due,
                    const char *step, const json_t *result)
{
    OWNED char *name = text_of("%s/%s.json", step, due->name);
    OWNED char *text = json_dumps(result, JSON_COMPACT);
    return file_write(term->scratch, name, bytes_of_text(text));
}

json_t *term_take_over(const struct term *term, const struct due *due,
                       const char *step)
{
    OWNED char *path = text_of("%s/%s/%s.json", term->scratch, step, due->name);
    return file_json(path);
}
