/* batch_tables.c - what the record of a batch says about its CSV files.
 * Layer: tester/cli. See batch_tables.h.
 *
 * Each of the "correction_files" has the name of its "copy" in the folder, and
 * its "original" if that is known. Up to 0.9, there was one copy, whose
 * original was the member "corrections". The "old_tables" are hashes of
 * contents, so that a file loses that status when it is edited. */
#include "tester/cli/batch_tables.h"

#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/class/given_table.h"
#include "tester/grade/class/out_folder.h"
#include "tester/grade/class/records.h"
#include "tester/grade/class/relocation.h"
#include "tester/grade/class/upload_tree.h"
#include "tester/grade/earlier.h"
#include "tester/grade/remarks.h"
#include "tester/util/append.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

static bool names_table(const char *option)
{
    return fnmatch("--@(class|gradebook|submitted|extensions)", option,
                   FNM_EXTMATCH) == 0;
}

/* ---- Files of earlier releases --------------------------------------------*/

static struct word_list old_tables;

/* The caller owns it. */
static json_t *hash_of_table(const char *path)
{
    OWNED char *meant = given_table_path(path);
    return json_string(hash_file_or_empty(meant).text);
}

static void recall_file(const json_t *record, const char *path,
                        struct options *options)
{
    const json_t *hashes = json_object_get(record, "old_tables");
    json_t *hash = json_array_size(hashes) > 0 ? hash_of_table(path) : NULL;
    bool is_old = hashes == NULL;
    for (size_t i = 0; i < json_array_size(hashes); i++) {
        is_old |= json_equal(json_array_get(hashes, i), hash);
    }
    json_decref(hash);

    if (is_old) {
        words_add(&old_tables, lab_xstrdup(path));
        options->grade.old_tables = old_tables.at;
    }
}

void batch_tables_recall(const json_t *record, const char *option,
                         const char *value, struct options *options)
{
    if (names_table(option)) {
        struct submitted split = records_split_submitted(value);
        recall_file(record, split.when, options);
        free(split.part);
    }
}

/* ---- Corrections ----------------------------------------------------------*/

struct corrections_file {
    char *copy;       /* its name in the folder */
    char *original;   /* NULL: it is unknown */
    const char *path; /* from which it is read now */
    bool is_named;    /* on the command line */
};

static struct corrections_file *files;
static size_t file_count;

static void add_file(const char *folder, const char *copy, char *original)
{
    *APPEND_TO(files, file_count) = (struct corrections_file){
        lab_xstrdup(copy), original, text_of("%s/%s", folder, copy), false};
}

static char *original_of(const json_t *record, const char *folder,
                         const char *recorded)
{
    return recorded[0] != '\0' ? relocation_find(record, folder, recorded)
                               : NULL;
}

static void add_recorded(const json_t *record, const char *folder)
{
    const json_t *file;
    for (size_t i = 0; (file = member_at(record, "correction_files", i)); i++) {
        add_file(folder, member_text(file, "copy"),
                 original_of(record, folder, member_text(file, "original")));
    }

    const char *single = member_text(record, "corrections");
    if (file_count == 0 && (single[0] || out_folder_has_corrections(folder))) {
        add_file(folder, OUT_CORRECTIONS, original_of(record, folder, single));
    }
}

static bool has_copy_named(const char *name)
{
    bool has = false;
    for (size_t i = 0; i < file_count; i++) {
        has |= strcmp(files[i].copy, name) == 0;
    }
    return has;
}

/* A file that lies at the first name already must be its own copy. */
static char *name_for_copy(const char *path, const struct decision_files *named,
                           const char *folder)
{
    char *name = lab_xstrdup(OUT_CORRECTIONS);
    char *first = text_of("%s/%s", folder, name);
    bool is_reserved = false;
    for (int i = 0; i < named->count; i++) {
        is_reserved |=
            file_is_same(named->at[i], first) && !file_is_same(path, first);
    }
    free(first);

    for (int number = 2; is_reserved || has_copy_named(name); number++) {
        free(name);
        name = text_of("more-corrections/%d.csv", number);
        is_reserved = false;
    }
    return name;
}

static bool have_same_content(const char *a, const char *b)
{
    struct bytes x = {NULL, 0}, y = {NULL, 0};
    bool have = file_read(a, SIZE_MAX, &x) && file_read(b, SIZE_MAX, &y) &&
                bytes_equal(x, y);
    bytes_free(&x);
    bytes_free(&y);
    return have;
}

static bool has_lost_original(const struct corrections_file *file)
{
    return file->original && access(file->original, F_OK) != 0;
}

/* A pipe cannot be compared, so it is known by its name. */
static bool is_file(const struct corrections_file *file, const char *path)
{
    return file_is_same(file->path, path) ||
           (file->original && (strcmp(file->original, path) == 0 ||
                               file_is_same(file->original, path)));
}

static void add_named(const char *path, const struct decision_files *named,
                      const char *folder)
{
    size_t i = 0;
    while (i < file_count && !is_file(&files[i], path)) {
        i++;
    }

    /* Otherwise the copy of a renamed file would keep rows that it withdraws.
     */
    for (size_t k = 0; i == file_count && k < file_count; k++) {
        if (has_lost_original(&files[k]) &&
            have_same_content(files[k].path, path)) {
            i = k;
        }
    }

    if (i == file_count) {
        char *copy = name_for_copy(path, named, folder);
        *APPEND_TO(files, file_count) = (struct corrections_file){.copy = copy};
    } else if (!files[i].is_named) {
        free((char *)files[i].path);
    }

    free(files[i].original);
    files[i].original = lab_xstrdup(path);
    files[i].path = path;
    files[i].is_named = true;
}

/* If the original differs from the copy, somebody has edited one of the two,
 * and only they know which. */
static bool is_usable(const struct corrections_file *file,
                      enum kept_corrections use)
{
    bool has_copy = access(file->path, F_OK) == 0;
    if (!has_copy && use == KEPT_FOR_REGRADE) {
        complain("the last batch had corrections, but %s is gone; restore it, "
                 "or give --corrections %s again",
                 file->path, file->original ? file->original : file->path);
        return false;
    }

    if (has_copy && use != KEPT_FOR_APPEAL && file->original &&
        access(file->original, F_OK) == 0 &&
        !have_same_content(file->original, file->path)) {
        complain("%s differs from its copy %s; name the one that applies with "
                 "--corrections",
                 file->original, file->path);
        return false;
    }
    return true;
}

static void forget_file(size_t i)
{
    free(files[i].copy);
    free(files[i].original);
    free((char *)files[i].path);
    memmove(&files[i], &files[i + 1], (--file_count - i) * sizeof(*files));
}

bool batch_tables_take_corrections(const json_t *record, const char *folder,
                                   enum kept_corrections use,
                                   struct options *options)
{
    struct decision_files *all = &options->grade.corrections;
    add_recorded(record, folder);
    for (int i = 0; i < all->count; i++) {
        add_named(all->at[i], all, folder);
    }

    for (size_t i = file_count; i-- > 0;) {
        if (!files[i].is_named && !is_usable(&files[i], use)) {
            return false;
        }
        if (!files[i].is_named && access(files[i].path, F_OK) != 0) {
            forget_file(i);
        }
    }
    if (file_count > OPTIONS_DECISIONS_MAX) {
        complain(
            "%s takes at most %d files of corrections; add the rows to one "
            "that it has, and name that again",
            folder, OPTIONS_DECISIONS_MAX);
        return false;
    }

    all->count = 0;
    for (size_t i = 0; i < file_count; i++) {
        all->at[all->count++] = files[i].path;
        if (!files[i].is_named) {
            recall_file(record, files[i].path, options);
        }
    }
    return true;
}

/* A pipe has been read to its end, so it gets no copy. */
bool batch_tables_keep_corrections(const char *out)
{
    bool ok = true;
    for (size_t i = 0; ok && i < file_count; i++) {
        if (!files[i].is_named && has_lost_original(&files[i])) {
            remark(
                REMARK_NOTE, NULL,
                "%s is gone, but its rows still apply; to withdraw one, remove "
                "it from the copy %s/%s",
                files[i].original, out, files[i].copy);
        }

        struct bytes content;
        if (file_read(files[i].path, SIZE_MAX, &content)) {
            ok = earlier_replace_copy(out, files[i].copy, "corrections",
                                      content);
        }
        bytes_free(&content);
    }
    return ok;
}

/* ---- The new record -------------------------------------------------------*/

struct hash batch_tables_hash(const char *option, const char *value)
{
    struct submitted split = records_split_submitted(value);
    bool is_times = strcmp(option, "--submitted") == 0;
    OWNED char *path = given_table_path(is_times ? split.when : value);
    struct hash hash = {""};
    if (fnmatch("--@(impl|submitted|class|gradebook)", option, FNM_EXTMATCH) ==
            0 &&
        access(path, F_OK) == 0) {
        hash = upload_tree_hash_all(path);
    }

    free(split.part);
    return hash;
}

/* One hash for each pair. */
static json_t *hashes_of(const json_t *pairs)
{
    json_t *hashes = json_array();
    for (size_t i = 0; i < json_array_size(pairs); i++) {
        const json_t *pair = json_array_get(pairs, i);
        struct hash hash =
            batch_tables_hash(json_string_value(json_array_get(pair, 0)),
                              json_string_value(json_array_get(pair, 1)));
        json_array_append_new(hashes, json_string(hash.text));
    }
    return hashes;
}

/* The batch is about to replace its own grade book, so the record must name the
 * export that this file is or stands for. */
static void name_exports(json_t *pairs, const char *out)
{
    for (size_t i = 0; i < json_array_size(pairs); i++) {
        json_t *pair = json_array_get(pairs, i);
        if (!names_table(json_string_value(json_array_get(pair, 0)))) {
            continue;
        }

        const char *value = json_string_value(json_array_get(pair, 1));
        struct submitted split = records_split_submitted(value);
        OWNED char *lasting = given_table_lasting_path(split.when, out);
        OWNED char *renamed =
            text_of("%.*s%s", (int)(split.when - value), value, lasting);
        json_array_set_new(pair, 1, text_json(renamed));

        free(split.part);
    }
}

void batch_tables_record(json_t *record, const char *out)
{
    json_t *pairs = json_object_get(record, "options");
    json_object_set_new(record, "inputs", hashes_of(pairs));
    name_exports(pairs, out);

    json_t *list = json_array(), *hashes = json_array();
    for (size_t i = 0; i < file_count; i++) {
        json_t *file = json_pack("{s:s}", "copy", files[i].copy);
        if (files[i].original) {
            json_object_set_new(file, "original", text_json(files[i].original));
        }
        json_array_append_new(list, file);
    }

    for (int i = 0; i < old_tables.count; i++) {
        json_array_append_new(hashes, hash_of_table(old_tables.at[i]));
    }

    json_object_set_new(record, "correction_files", list);
    json_object_set_new(record, "old_tables", hashes);
}
