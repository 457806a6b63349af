/* upload_tree.c - hashes and copies the files of an upload.
 * Layer: tester/grade/class. See upload_tree.h. */
#include "tester/grade/class/upload_tree.h"

#include <errno.h>
#include <fts.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/upload.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

struct walk {
    /* `name` is relative to the upload. False ends the walk. */
    bool (*visit)(struct walk *walk, const FTSENT *entry, const char *name);
    json_t *hashes;
    bool reads_all;
    const char *to;
    size_t bytes;
};

static int by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

static bool walk_tree(struct walk *walk, const char *path, int options)
{
    char *paths[] = {(char *)path, NULL};
    FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR | options, by_name);
    bool ok = tree != NULL;

    for (FTSENT *entry; ok && (entry = fts_read(tree)) != NULL;) {
        const char *below = entry->fts_path + strlen(path);
        OWNED char *tidy =
            name_tidy(entry->fts_level > 0 ? below : entry->fts_name);
        if (entry->fts_level > 0 && name_is_ignored(tidy)) {
            fts_set(tree, entry, FTS_SKIP);
        } else if (entry->fts_info != FTS_D && entry->fts_info != FTS_DP) {
            ok = walk->visit(walk, entry,
                             entry->fts_level > 0 ? below + (below[0] == '/')
                                                  : tidy);
        }
    }

    if (tree) {
        fts_close(tree);
    }
    return ok;
}

/* The most bytes that a grade reads of an entry. An upload that is one file is
 * opened as an archive, whatever its name. */
static size_t limit_of(const FTSENT *entry, const char *name)
{
    OWNED char *tidy = name_tidy(name);
    size_t limit = entry->fts_level == 0 && !name_is_source(tidy)
                       ? (size_t)PACKING_MIB_MAX << 20
                       : upload_limit_of(tidy);
    return entry->fts_info == FTS_F ? limit : 0;
}

/* Count a file that a grade reads, unless it or the upload is too large. */
static bool fits(struct walk *walk, const FTSENT *entry, size_t limit)
{
    enum { BYTES_MAX = 2 * (PACKING_MIB_MAX << 20) }; /* a grade reads half */
    size_t size = (size_t)entry->fts_statp->st_size;
    bool does = size <= limit && walk->bytes <= BYTES_MAX;
    walk->bytes += does ? size : 0;
    return does;
}

/* ---- Hashes ---------------------------------------------------------------*/

static bool add_hash(struct walk *walk, const FTSENT *entry, const char *name)
{
    struct hash content = {""};
    size_t limit = limit_of(entry, name);
    if (walk->reads_all ? entry->fts_info == FTS_F
                        : limit > 0 && fits(walk, entry, limit)) {
        content = hash_file_or_empty(entry->fts_path);
    }

    bool is_named = entry->fts_level > 0 || !walk->reads_all;
    json_array_append_new(
        walk->hashes, json_pack("[o, b, s]", text_json(is_named ? name : ""),
                                entry->fts_info == FTS_F, content.text));
    return true;
}

static struct hash hash_of(const char *path, bool reads_all)
{
    struct walk walk = {add_hash, json_array(), .reads_all = reads_all};
    walk_tree(&walk, path, reads_all ? FTS_COMFOLLOW : 0);

    struct hash hash = hash_json(walk.hashes);
    json_decref(walk.hashes);
    return hash;
}

struct hash upload_tree_hash(const char *path)
{
    return hash_of(path, false);
}

struct hash upload_tree_hash_all(const char *path)
{
    return hash_of(path, true);
}

/* ---- Copies ---------------------------------------------------------------*/

char *upload_tree_file(const char *path)
{
    struct stat about;
    return lstat(path, &about) == 0 && S_ISDIR(about.st_mode)
               ? NULL
               : name_tidy(text_base_name(path));
}

/* A file that a grade would not read leaves one that it treats alike: an empty
 * file, a link, or a hole that is too large. */
static bool copy_entry(struct walk *walk, const FTSENT *entry, const char *name)
{
    size_t limit = limit_of(entry, name);
    bool is_too_large = limit > 0 && !fits(walk, entry, limit);

    struct bytes content = {NULL, 0};
    if (entry->fts_errno != 0 ||
        (limit > 0 && !is_too_large &&
         !file_read(entry->fts_path, limit, &content))) {
        complain("cannot read %s: %s", entry->fts_path,
                 strerror(entry->fts_errno != 0 ? entry->fts_errno : errno));
        return false;
    }

    bool ok = file_write(walk->to, name, content);
    bytes_free(&content);

    OWNED char *copy = text_of("%s/%s", walk->to, name);
    if (ok && (is_too_large ? truncate(copy, (off_t)limit + 1) != 0
                            : entry->fts_info != FTS_F &&
                                  (unlink(copy) != 0 ||
                                   symlink("(a link)", copy) != 0))) {
        complain("cannot write %s: %s", copy, strerror(errno));
        ok = false;
    }
    return ok;
}

bool upload_tree_copy(const char *path, const char *folder)
{
    char *partial = text_of("%s.partial", folder);
    struct walk walk = {copy_entry, .to = partial};
    remove_folder(partial);
    bool ok = file_write(partial, ".begun", bytes_of_text("")) &&
              walk_tree(&walk, path, 0);

    folder_clear(partial, ".begun");
    if (ok) {
        remove_folder(folder);
    }
    if (ok && rename(partial, folder) != 0) {
        complain("cannot make %s: %s", folder, strerror(errno));
        ok = false;
    }
    discard_folder(partial);
    return ok;
}
