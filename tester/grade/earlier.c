/* earlier.c - what a batch folder keeps for later appeals.
 * Layer: tester/grade. See earlier.h. */
#include "tester/grade/earlier.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/inventory.h"
#include "tester/grade/kept_rubric.h"
#include "tester/grade/remarks.h"
#include "tester/run/cage/sources.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

char *earlier_keep_report(const char *out, const char *name)
{
    OWNED char *from = text_of("%s/reports/%s", out, name), *to = NULL;
    for (unsigned number = 1; !to || access(to, F_OK) == 0; number++) {
        free(to);
        to = text_of("%s/earlier/%s/%u", out, name, number);
    }
    return file_move(from, to) ? lab_xstrdup(to) : NULL;
}

/* All that may have a report on this submission, with the newest last. */
static struct word_list folders_of(const char *out, const char *name)
{
    struct word_list folders = {NULL, 0};
    for (unsigned number = 1;; number++) {
        char *path = text_of("%s/earlier/%s/%u", out, name, number);
        if (access(path, F_OK) != 0) {
            free(path);
            break;
        }
        words_add(&folders, path);
    }

    words_add(&folders, text_of("%s/removed/%s", out, name));
    words_add(&folders, text_of("%s/reports/%s", out, name));
    return folders;
}

json_t *earlier_find_report(const char *out, const char *name,
                            bool (*fits)(const json_t *, const void *),
                            const void *wanted, char **folder)
{
    struct word_list folders = folders_of(out, name);
    json_t *found = NULL;
    for (int i = folders.count; i-- > 0;) {
        char *path = text_of("%s/report.json", folders.at[i]);
        json_t *report =
            found || inventory_disowns(folders.at[i], "report.json")
                ? NULL
                : file_json(path);
        if (report && fits(report, wanted)) {
            found = json_incref(report);
            if (folder) {
                *folder = lab_xstrdup(folders.at[i]);
            }
        }

        json_decref(report);
        free(path);
        free((char *)folders.at[i]);
    }

    free(folders.at);
    return found;
}

/* Search the folders so many levels below one, whose path it takes over. */
static json_t *find_report(char *path, int levels, const char *hash)
{
    json_t *report = NULL;
    if (levels == 0) {
        text_add(&path, "/report.json");
        report = file_json(path);
        free(path);
        if (member_is(report, "rubric_hash", hash) &&
            json_object_get(report, "tests")) {
            return report;
        }
        json_decref(report);
        return NULL;
    }

    struct listing folder = listing_of(path);
    for (int i = 0; !report && i < folder.count; i++) {
        report = find_report(text_of("%s/%s", path, folder.entries[i]->d_name),
                             levels - 1, hash);
    }
    listing_free(&folder);
    return report;
}

json_t *earlier_report_with_hash(const char *out, const char *hash)
{
    json_t *report = find_report(text_of("%s/reports", out), 1, hash);
    return report ? report : find_report(text_of("%s/earlier", out), 2, hash);
}

static bool is_beginning_of(struct bytes old, struct bytes next)
{
    return old.size <= next.size && memcmp(old.data, next.data, old.size) == 0;
}

bool earlier_replace_copy(const char *out, const char *name, const char *stem,
                          struct bytes next)
{
    struct bytes old;
    OWNED char *path = text_of("%s/%s", out, name), *kept = NULL;
    bool ok = true;

    if (file_read(path, SIZE_MAX, &old) && old.size > 0 &&
        !is_beginning_of(old, next)) {
        for (unsigned number = 1; !kept || file_exists(out, kept); number++) {
            free(kept);
            kept = text_of("earlier/%s-%u.csv", stem, number);
        }
        ok = file_write(out, kept, old);
    }

    ok = ok && file_write(out, name, next);
    if (ok && kept) {
        remark(REMARK_NOTE, NULL,
               "%s has changed; its earlier rows are in %s/%s", path, out,
               kept);
    }

    bytes_free(&old);
    return ok;
}

static bool move(const char *out, const char *from, const char *to,
                 const char *name)
{
    OWNED char *old = text_of("%s/%s/%s", out, from, name);
    OWNED char *new = text_of("%s/%s/%s", out, to, name);
    return access(old, F_OK) != 0 || file_move(old, new);
}

bool earlier_set_aside(const char *out, const char *name)
{
    return move(out, "reports", "removed", name);
}

bool earlier_bring_back(const char *out, const char *name)
{
    return move(out, "removed", "reports", name);
}

/* A file that does not exist is no error: not every install has references. */
static bool copy(const char *from, const char *name, const char *to,
                 const char *new_name)
{
    struct bytes content;
    OWNED char *path = text_of("%s/%s", from, name);
    bool ok = file_read(path, (size_t)1 << 30, &content);
    if (ok) {
        ok = file_write(to, new_name, content);
    } else if (errno == ENOENT) {
        ok = true;
    } else {
        complain("cannot read %s: %s", path, strerror(errno));
    }
    bytes_free(&content);
    return ok;
}

static bool copy_program(const char *to)
{
    char *root = program_root(), *beside = program_directory();
    bool ok = true;
    for (const char *const *name = terms_references; ok && *name; name++) {
        ok = copy(beside, *name, to, *name);
    }
    for (const char *const *name = lab_headers; ok && *name; name++) {
        OWNED char *base = lab_header_base(root, *name);
        ok = copy(base, *name, to, *name);
    }
    /* A relocatable install has its libraries beside the program. */
    struct listing folder = listing_of(beside);
    for (int i = 0; ok && i < folder.count; i++) {
        const char *name = folder.entries[i]->d_name;
        ok = !strstr(name, ".so.") || copy(beside, name, to, name);
    }
    listing_free(&folder);
    free(root);
    return ok && copy("/proc/self", "exe", to, "raftlab");
}

/* A repaired scenario must not change what an earlier rubric means. */
static bool keep_scenarios(const struct rubric *rubric, const char *out,
                           const char *name)
{
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (item->kind == ITEM_SCENARIO) {
            OWNED char *copy = kept_rubric_scenario(name, item->tests[0]->name);
            OWNED char *text = scenario_text_of(item->tests[0]);
            if (!file_write(out, copy, bytes_of_text(text))) {
                return false;
            }
        }
    }
    return true;
}

char *earlier_program_folder(const struct terms *terms, const char *programs)
{
    return text_of("%s/programs/%s", programs, terms->build);
}

#define RUBRIC_FILE "rubrics/%s.json"

char *earlier_rubric_path(const struct terms *terms)
{
    return text_of("%s/" RUBRIC_FILE, terms->options.grade.out,
                   terms->hash.hex);
}

json_t *earlier_rubric(const struct terms *terms)
{
    json_t *rubric = rubric_expanded(&terms->rubric);
    json_object_del(rubric,
                    "secret"); /* more people read grades than rubrics */
    return rubric;
}

static bool keep_program(const char *folder)
{
    if (!inventory_matches(folder) &&
        !(copy_program(folder) && inventory_keep(folder))) {
        return false;
    }

    OWNED char *program = text_of("%s/raftlab", folder);
    if (access(program, X_OK) != 0 && chmod(program, 0755) != 0) {
        /* as on a FAT drive */
        remark(REMARK_INPUT, NULL, "cannot make %s executable: %s", program,
               strerror(errno));
    }
    return true;
}

bool earlier_keep_terms(const struct terms *terms, const char *programs)
{
    const char *out = terms->options.grade.out;
    OWNED char *folder = earlier_program_folder(terms, programs);
    OWNED char *name = text_of(RUBRIC_FILE, terms->hash.hex);
    json_auto_t *rubric = earlier_rubric(terms);
    return keep_scenarios(&terms->rubric, out, name) &&
           file_format(out, name, text_write_json, rubric) &&
           keep_program(folder);
}

json_t *earlier_rubrics(const char *out)
{
    json_t *rubrics = json_array();
    struct listing folder = listing_of(text_of("%s/rubrics", out));
    for (int i = 0; i < folder.count; i++) {
        OWNED char *path =
            text_of("%s/%s", folder.path, folder.entries[i]->d_name);
        json_t *rubric = file_json(path);
        if (rubric) {
            json_array_append_new(rubrics, rubric);
        }
    }
    listing_free(&folder);
    return rubrics;
}
