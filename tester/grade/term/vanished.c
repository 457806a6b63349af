/* vanished.c - stops a term whose inputs have vanished.
 * Layer: tester/grade/term. See vanished.h. */
#include "tester/grade/term/vanished.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/grade/grade_folder.h"
#include "tester/grade/inventory.h"
#include "tester/grade/term/decisions.h"
#include "tester/util/files.h"
#include "tester/util/seal.h"
#include "tester/util/text.h"

/* ---- What the record remembers --------------------------------------------*/

/* A folder of the record has such a file for each table that it depends on. */
#define MARK "needs-%s.txt"

static bool is_marked(const char *folder, const char *table)
{
    OWNED char *name = text_of(MARK, table);
    return file_exists(folder, name);
}

static bool mark(const char *folder, const char *table)
{
    OWNED char *name = text_of(MARK, table);
    OWNED char *text = text_of("The term stops if %s.csv vanishes.\n", table);
    return is_marked(folder, table) ||
           file_write(folder, name, bytes_of_text(text));
}

/* ---- The decisions --------------------------------------------------------*/

#define DECISIONS "decisions"

static bool keeps_decisions(const struct term *term)
{
    if (decisions_exist(term) || !is_marked(term->record, DECISIONS)) {
        return true;
    }

    complain("%s had rows, and is now missing or empty. " DECISIONS_ADVICE,
             term->decisions);
    return false;
}

static bool has_headings_of_decisions(const char *path)
{
    struct bytes raw;
    if (!file_read(path, 1 << 24, &raw)) {
        return false;
    }

    OWNED char *text = text_decode(raw, NULL);
    bytes_free(&raw);
    text[strcspn(text, "\r\n")] = '\0';
    return strcasestr(text, "deadline") && strcasestr(text, "reason");
}

/* An editor's backup ends in a tilde, and has nothing newer. */
static bool looks_like_decisions(const char *path)
{
    const char *entry = text_base_name(path);
    int flags = FNM_EXTMATCH | FNM_CASEFOLD;
    if (entry_is_litter(entry) || text_ends_with(entry, "~")) {
        return false;
    }

    return fnmatch("*decisions*.@(csv|tsv|txt|xls|ods|numbers)*", entry,
                   flags) == 0 ||
           (fnmatch("*.csv", entry, flags) == 0 &&
            has_headings_of_decisions(path));
}

static bool has_no_copy_of_decisions(const struct term *term)
{
    struct listing folder = listing_of(lab_xstrdup(term->course.folder));
    OWNED char *own = text_of("%s/" COURSE_DECISIONS, folder.path);
    bool ok = true;
    for (int i = 0; ok && i < folder.count; i++) {
        OWNED char *path =
            text_of("%s/%s", folder.path, folder.entries[i]->d_name);
        ok = file_is_same(path, own) || !looks_like_decisions(path);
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

static const char *const tables[] = {"book", "teams", "times", NULL};

static bool has_table(const struct due *due, const char *table)
{
    OWNED char *name = text_of("%s.csv", table);
    struct listing folder = listing_of(lab_xstrdup(due->uploads));
    bool has = false;
    for (int i = 0; i < folder.count; i++) {
        has |= strcasecmp(folder.entries[i]->d_name, name) == 0;
    }
    listing_free(&folder);
    return has;
}

static bool has_tables(const struct term *term, const struct due *due)
{
    OWNED char *folder = term_record_of(term, due);
    for (const char *const *table = tables; due->uploads && *table; table++) {
        if (is_marked(folder, *table) && !has_table(due, *table)) {
            complain("%s/%s.csv was graded, and is now missing. Put it back. "
                     "To grade without it, leave only its row of headings "
                     "there.",
                     due->uploads, *table);
            return false;
        }
    }
    return true;
}

static bool mark_tables(const struct term *term, const struct due *due)
{
    OWNED char *folder = term_record_of(term, due);
    for (const char *const *table = tables; due->uploads && *table; table++) {
        if (has_table(due, *table) && !mark(folder, *table)) {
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

/* ---- All of it ------------------------------------------------------------*/

bool vanished_check(const struct term *term)
{
    bool ok = has_no_copy_of_decisions(term) && keeps_decisions(term);
    for (size_t i = 0; ok && i < term->count; i++) {
        ok = has_tables(term, &term->dues[i]);
    }
    return ok && has_key(term);
}

bool vanished_remember(const struct term *term, bool has_decisions)
{
    bool ok = !has_decisions || mark(term->record, DECISIONS);
    for (size_t i = 0; ok && i < term->count; i++) {
        ok = mark_tables(term, &term->dues[i]);
    }
    return ok;
}
