/* vanished.c - stops a term whose inputs have vanished.
 * Layer: tester/grade/term. See vanished.h. */
#include "tester/grade/term/vanished.h"

#include <fnmatch.h>
#include <strings.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/inventory.h"
#include "tester/grade/term/decisions.h"
#include "tester/util/files.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

/* ---- The decisions --------------------------------------------------------*/

#define DECIDED "decided.txt" /* in the record */

bool vanished_note_decisions(const struct term *term)
{
    return term->options->grade.check || file_exists(term->record, DECIDED) ||
           file_write(term->record, DECIDED,
                      bytes_of_text(COURSE_DECISIONS " has had rows, so the "
                                                     "term needs it.\n"));
}

static bool has_decisions(const struct term *term)
{
    if (decisions_exist(term) || !file_exists(term->record, DECIDED)) {
        return true;
    }

    complain("%s had rows, and is now missing or empty. " DECISIONS_ADVICE,
             term->decisions);
    return false;
}

/* An editor's backup ends in a tilde, and has nothing newer. */
static bool is_named_like_decisions(const char *entry)
{
    return !entry_is_litter(entry) && !text_ends_with(entry, "~") &&
           fnmatch("*decisions*.@(csv|tsv|txt|xls|ods|numbers)*", entry,
                   FNM_EXTMATCH | FNM_CASEFOLD) == 0;
}

static bool has_no_copy_of_decisions(const struct term *term)
{
    struct listing folder = listing_of(lab_xstrdup(term->course.folder));
    OWNED char *own = text_of("%s/" COURSE_DECISIONS, folder.path);
    bool ok = true;
    for (int i = 0; ok && i < folder.count; i++) {
        const char *entry = folder.entries[i]->d_name;
        OWNED char *path = text_of("%s/%s", folder.path, entry);
        ok = !is_named_like_decisions(entry) || file_is_same(path, own);
        if (!ok) {
            complain("%s would not be read. Make sure that %s has every row "
                     "that should count, and then move the other file out of "
                     "the course.",
                     path, own);
        }
    }

    listing_free(&folder);
    return ok;
}

/* ---- The tables of a deadline ---------------------------------------------*/

static const char *const tables[] = {"book.csv", "teams.csv", "times.csv",
                                     NULL};

static bool has_table(const struct due *due, const char *name)
{
    struct listing folder = listing_of(lab_xstrdup(due->uploads));
    bool has = false;
    for (int i = 0; i < folder.count; i++) {
        has |= strcasecmp(folder.entries[i]->d_name, name) == 0;
    }
    listing_free(&folder);
    return has;
}

void vanished_note_tables(const struct due *due, json_t *deadline)
{
    if (!due->uploads) {
        return;
    }

    json_t *names = json_array();
    for (const char *const *name = tables; *name; name++) {
        if (has_table(due, *name)) {
            json_array_append_new(names, json_string(*name));
        }
    }
    json_object_set_new(deadline, "tables", names);
}

static bool has_tables(const struct due *due)
{
    const json_t *had;
    for (size_t i = 0;
         due->uploads && (had = member_at(due->recorded, "tables", i)); i++) {
        if (json_is_string(had) && !has_table(due, json_string_value(had))) {
            complain("%s/%s was graded, and is now missing. Put it back. To "
                     "grade without it, leave only its row of headings there.",
                     due->uploads, json_string_value(had));
            return false;
        }
    }
    return true;
}

/* ---- The key --------------------------------------------------------------*/

/* One key has signed all reports of a deadline, so any of them tells. */
static bool is_signed(const struct term *term, const struct due *due)
{
    OWNED char *folder = term_record_of(term, due);
    const char *name;
    json_t *upload, *uploads = json_object_get(due->recorded, "uploads");
    json_object_foreach(uploads, name, upload)
    {
        OWNED char *path = text_of("%s/reports/%s/" GRADE_REPORT, folder, name);
        json_auto_t *report = file_json(path);
        if (json_object_get(report, "tests")) {
            return json_object_get(report, "seal") != NULL;
        }
    }
    return false;
}

static bool has_key(const struct term *term)
{
    struct stat about;
    OWNED char *path = text_of("%s/" COURSE_KEY_FILE, term->course.folder);
    bool exists = stat(path, &about) == 0;
    if (exists && about.st_size >= SEAL_SECRET_MIN) {
        return true;
    }

    bool is_needed = exists;
    for (size_t i = 0; !is_needed && i < term->count; i++) {
        is_needed = is_signed(term, &term->dues[i]);
    }
    if (is_needed) {
        OWNED char *quoted = text_for_shell(path);
        complain("%s, the key that signs the reports, is %s. Restore it from a "
                 "backup or from git. Otherwise make a new key, which cannot "
                 "vouch for the reports that students have:",
                 path, exists ? "cut short" : "missing");
        fprintf(stderr, "    head -c %d /dev/urandom >%s\n", SEAL_SECRET_MIN,
                quoted);
    }
    return !is_needed;
}

bool vanished_check(const struct term *term)
{
    bool ok = has_no_copy_of_decisions(term) && has_decisions(term);
    for (size_t i = 0; ok && i < term->count; i++) {
        ok = has_tables(&term->dues[i]);
    }
    return ok && has_key(term);
}
