/* aside.c - keeps the files that a term cannot tell to be its own.
 * Layer: tester/grade/term. See aside.h. */
#include "tester/grade/term/aside.h"

#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/earlier.h"
#include "tester/grade/inventory.h"
#include "tester/grade/revision.h"
#include "tester/grade/term/intake.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static bool is_taken(const char *path)
{
    struct stat about;
    return lstat(path, &about) == 0;
}

bool aside_move(const struct term *term, const char *path)
{
    const char *course = term->course.folder;
    LAB_ASSERT(text_begins_with(path, course) && !term->options->grade.check);
    if (!is_taken(path)) {
        return true;
    }

    OWNED char *to = NULL;
    for (unsigned number = 1; !to || is_taken(to); number++) {
        free(to);
        to = text_of("%s/" TERM_ASIDE "/%u%s", course, number,
                     path + strlen(course));
    }
    if (!file_move(path, to)) {
        return false;
    }

    printf("%s is not as raftlab wrote it, so it has been moved to %s\n", path,
           to);
    return true;
}

/* ---- The record -----------------------------------------------------------*/

static bool move_copies_of(const struct term *term, const struct due *due)
{
    OWNED char *folder = term_record_of(term, due);
    const char *name;
    json_t *upload, *uploads = json_object_get(due->recorded, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        OWNED char *copy = text_of("%s/" TERM_SOURCES "/%s", folder,
                                   member_text(upload, "content"));
        if (json_object_get(upload, "content") &&
            !intake_has_sources(upload, folder) && !aside_move(term, copy)) {
            return false;
        }
    }

    const json_t *book = json_object_get(due->recorded, "book");
    OWNED char *copy = text_of("%s/%s", folder, member_text(book, "file"));
    return !json_object_get(book, "file") || intake_has_book(book, folder) ||
           aside_move(term, copy);
}

bool aside_damaged_copies(const struct term *term)
{
    for (const struct due *due = term->dues; due < term->dues + term->count;
         due++) {
        if (due->uploads && due->recorded && !move_copies_of(term, due)) {
            return false;
        }
    }

    OWNED char *path = text_of("%s/" TERM_SCORES, term->record);
    json_auto_t *scores = file_json(path);
    return scores || aside_move(term, path);
}

bool aside_damaged_terms(const struct term *term, const struct due *due,
                         const struct terms *terms)
{
    OWNED char *program = earlier_program_folder(terms, term->record);
    if (file_exists(program, INVENTORY_FILE) && !inventory_matches(program) &&
        !aside_move(term, program)) {
        return false;
    }

    /* A rubric that the terms were read from has been checked by its hash.
     * Another definition may spell the same rubric differently. */
    OWNED char *path = earlier_rubric_path(terms);
    json_auto_t *kept = file_json(path), *rubric = earlier_rubric(terms);
    json_auto_t *definition = revision_definition(&term->course, due->lab);
    bool must_be_equal =
        !terms->options.grade.kept_rubric && !term->options->term.rerun &&
        json_equal(definition, json_object_get(due->recorded, "definition"));
    return (kept && (!must_be_equal || json_equal(kept, rubric))) ||
           aside_move(term, path);
}
