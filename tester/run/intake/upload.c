/* upload.c - all sources that a student has handed in.
 * Layer: tester/run/intake. See upload.h. */
#include "tester/run/intake/upload.h"

#include <errno.h>
#include <fts.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/cage/sources.h"
#include "tester/run/intake/lab_folders.h"
#include "tester/run/intake/names.h"
#include "tester/util/text.h"

enum { PATH_BYTES_MAX = 900, PART_BYTES_MAX = 230, UNPACKING_CPU_S = 20 };

size_t upload_limit_of(const char *name)
{
    return name_is_source(name)    ? (size_t)SOURCES_MIB_MAX << 20
           : name_is_archive(name) ? (size_t)PACKING_MIB_MAX << 20
                                   : 0;
}

static void leave_out(struct upload *upload, const char *name, const char *why)
{
    member_set_text(upload->left_out, name, why);
    if (upload_limit_of(name) > 0) {
        member_set_text(upload->unread, name, why);
    }
}

bool upload_name_is_too_long(const char *name)
{
    bool is = strlen(name) > PATH_BYTES_MAX;
    for (const char *at = name; !is && at; at = strchr(at + 1, '/')) {
        is = strcspn(at + 1, "/") > PART_BYTES_MAX;
    }
    return is;
}

static void add_source(struct upload *upload, const char *name,
                       struct bytes content)
{
    struct files *sources = &upload->sources;
    size_t at = 0;
    while (at < sources->count && strcmp(sources->at[at].name, name) < 0) {
        at++;
    }
    if (at < sources->count && strcmp(sources->at[at].name, name) == 0) {
        if (!bytes_equal(sources->at[at].content, content)) {
            snprintf(upload->problem, sizeof(upload->problem),
                     "it has two different files named '%.200s'; keep only "
                     "one of them",
                     name);
        }
        return;
    }
    if (sources->count == UPLOAD_SOURCES_MAX ||
        sources->bytes + content.size > (size_t)PACKING_MIB_MAX << 20) {
        snprintf(upload->problem, sizeof(upload->problem),
                 "it has more than %d sources, or more than %d MiB of them",
                 UPLOAD_SOURCES_MAX, PACKING_MIB_MAX);
        return;
    }
    files_add(sources, name, content);
    struct file added = sources->at[sources->count - 1];
    memmove(&sources->at[at + 1], &sources->at[at],
            (sources->count - 1 - at) * sizeof(added));
    sources->at[at] = added;
}

static void add_archive(struct upload *upload, const char *name,
                        struct bytes content)
{
    files_add(&upload->archives, name, content);
    member_set_text(upload->left_out, name, "this archive was not opened");
}

static bool take(void *context, const char *inner, enum packed kind,
                 struct bytes content)
{
    struct upload *upload = context;
    OWNED char *name = text_of("%s%s", upload->prefix, inner);
    if (kind == PACKED_LINK) {
        leave_out(upload, name, "it is a link or a special file");
    } else if (kind == PACKED_SKIPPED) {
        bool is_module =
            text_ends_with(name, ".cppm") || text_ends_with(name, ".ixx");
        leave_out(upload, name,
                  is_module ? "C++ modules are not supported"
                            : "not named as a source");
    } else if (kind == PACKED_TOO_LARGE) {
        OWNED char *why =
            text_of("it is larger than %zu MiB", upload_limit_of(name) >> 20);
        leave_out(upload, name, why);
    } else if (upload_name_is_too_long(name)) {
        leave_out(upload, name, "its name is too long");
    } else if (name_is_source(name)) {
        add_source(upload, name, content);
    } else if (content.size == 0) {
        leave_out(upload, name, "it is empty");
    } else {
        add_archive(upload, name, content);
    }
    return true;
}

/* Archives stay on the disk until they are needed. */
bool upload_add_file(struct upload *upload, const char *path, const char *name,
                     const struct stat *about)
{
    struct bytes content = {NULL, 0};
    size_t limit = upload_limit_of(name);
    if (!S_ISREG(about->st_mode) || limit == 0) {
        return take(upload, name,
                    S_ISREG(about->st_mode) ? PACKED_SKIPPED : PACKED_LINK,
                    content);
    }
    json_object_set_new_nocheck(upload->paths, name, json_string_nocheck(path));
    if (name_is_archive(name)) {
        add_archive(upload, name, content);
        return true;
    }
    if (!file_read(path, limit, &content)) {
        return errno == EFBIG && take(upload, name, PACKED_TOO_LARGE, content);
    }
    take(upload, name, PACKED_READ, content);
    bytes_free(&content);
    return true;
}

static int by_entry(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

static bool read_folder(struct upload *upload, const char *path)
{
    char *paths[] = {text_of("%s/.", path), NULL};
    FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, by_entry);
    int error = tree ? 0 : errno;
    for (FTSENT *entry;
         !error && !upload->problem[0] && (entry = fts_read(tree)) != NULL;) {
        OWNED char *name = name_tidy(entry->fts_path + strlen(paths[0]));
        if (entry->fts_level > 0 && name_is_ignored(name)) {
            fts_set(tree, entry, FTS_SKIP);
        } else if (entry->fts_errno != 0) {
            error = entry->fts_errno;
        } else if (!S_ISDIR(entry->fts_statp->st_mode) &&
                   !upload_add_file(upload, entry->fts_path, name,
                                    entry->fts_statp)) {
            error = errno;
        }
    }
    if (tree) {
        fts_close(tree);
    }
    free(paths[0]);
    errno = error;
    return error == 0;
}

static bool can_unpack(void)
{
    errno = ELIBACC;
    return packing_load();
}

void upload_begin(struct upload *upload)
{
    *upload = (struct upload){
        .left_out = json_object(),
        .unread = json_object(),
        .paths = json_object(),
        .prefix = "",
        .unpacking = {.limit_of = upload_limit_of,
                      .take = take,
                      .context = upload,
                      .mib_max = PACKING_MIB_MAX,
                      .entries_max = PACKING_ENTRIES_MAX,
                      .cpu_s = UNPACKING_CPU_S},
    };
}

bool upload_read(struct upload *upload, const char *path)
{
    struct stat about;
    upload_begin(upload);
    if (lstat(path, &about) != 0) {
        return false;
    }
    if (S_ISDIR(about.st_mode)) {
        return read_folder(upload, path);
    }
    OWNED char *name = name_tidy(text_base_name(path));
    OWNED char *single = name_uncompressed(name);
    bool read = true;
    upload->unpacking.single = single;
    if (!S_ISREG(about.st_mode)) {
        snprintf(upload->problem, sizeof(upload->problem),
                 "it is a link or a special file; name what it points to");
    } else if (name_is_source(name)) {
        read = upload_add_file(upload, path, name, &about);
    } else if (!can_unpack()) {
        read = false;
    } else if (!packing_walk_file(path, &upload->unpacking)) {
        memcpy(upload->problem, upload->unpacking.error, PACKING_ERROR_BYTES);
        read = upload->problem[0] != '\0';
    }
    upload->unpacking.single = NULL;
    return read;
}

static void move_output(struct upload *upload, struct files *from,
                        struct files *to)
{
    for (size_t i = from->count; i-- > 0;) {
        const struct file *file = &from->at[i];
        if (lab_folders_is_output(upload->left_out, file->name)) {
            member_set_text(upload->left_out, file->name,
                            "\"make handin\" has copied it there");
            files_add(to, file->name, file->content);
            files_remove(from, i);
        }
    }
}

void upload_set_output_aside(struct upload *upload)
{
    if (!upload->uses_output) {
        move_output(upload, &upload->sources, &upload->output_sources);
        move_output(upload, &upload->archives, &upload->output_archives);
    }
}

const char *upload_output(const struct upload *upload)
{
    const struct files *files = upload->output_archives.count > 0
                                    ? &upload->output_archives
                                    : &upload->output_sources;
    return files->count > 0 ? files->at[0].name : NULL;
}

void upload_use_output(struct upload *upload)
{
    for (size_t i = 0; i < upload->output_sources.count; i++) {
        const struct file *file = &upload->output_sources.at[i];
        json_object_del(upload->left_out, file->name);
        add_source(upload, file->name, file->content);
    }
    for (size_t i = 0; i < upload->output_archives.count; i++) {
        const struct file *file = &upload->output_archives.at[i];
        add_archive(upload, file->name, file->content);
    }

    files_free(&upload->output_sources);
    files_free(&upload->output_archives);
    upload->uses_output = true;
}

bool upload_has_archives(const struct upload *upload)
{
    return upload->archives.count > 0 && !upload->problem[0] &&
           upload->nesting < UPLOAD_NESTING_MAX &&
           !upload->keeps_archives_closed;
}

const char *upload_closed_archive(const struct upload *upload)
{
    return upload->archives.count > 0 ? upload->archives.at[0].name : NULL;
}

/* A part of an archive must not be graded as if it were the whole. */
static void forget(struct upload *upload, const char *prefix)
{
    struct files *lists[] = {&upload->sources, &upload->archives};
    for (size_t k = 0; k < 2; k++) {
        for (size_t i = lists[k]->count; i-- > 0;) {
            if (text_begins_with(lists[k]->at[i].name, prefix)) {
                files_remove(lists[k], i);
            }
        }
    }
    upload->problem[0] = '\0';
}

static bool open_archive(struct upload *upload, const struct file *archive)
{
    struct unpacking *unpacking = &upload->unpacking;
    const char *path = member_text(upload->paths, archive->name);
    OWNED char *prefix = text_of("%s/", archive->name);
    OWNED char *single = name_uncompressed(archive->name);
    upload->prefix = prefix;
    unpacking->single = single;
    json_object_del(upload->left_out, archive->name);
    bool read = path[0] ? packing_walk_file(path, unpacking)
                        : packing_walk(archive->content, unpacking);
    const char *why = read ? upload->problem : unpacking->error;
    if (why[0] != '\0') {
        leave_out(upload, archive->name, why);
        forget(upload, prefix);
        read = true;
    }
    upload->prefix = "";
    unpacking->single = NULL;
    return read;
}

bool upload_open_archives(struct upload *upload)
{
    enum { OPENED_MAX = 20 }; /* at one level; each may use up its CPU time */
    struct files archives = upload->archives;
    bool read = can_unpack();
    upload->archives = (struct files){.count = 0};
    upload->nesting++;
    for (size_t i = 0; read && i < archives.count; i++) {
        if (i < OPENED_MAX) {
            read = open_archive(upload, &archives.at[i]);
        } else {
            leave_out(upload, archives.at[i].name,
                      "there are too many archives");
        }
    }
    for (size_t i = 0;
         upload->nesting == UPLOAD_NESTING_MAX && i < upload->archives.count;
         i++) {
        leave_out(upload, upload->archives.at[i].name,
                  "it is inside too many other archives");
    }
    files_free(&archives);
    return read;
}

void upload_free(struct upload *upload)
{
    files_free(&upload->sources);
    files_free(&upload->archives);
    files_free(&upload->output_sources);
    files_free(&upload->output_archives);
    json_decref(upload->left_out);
    json_decref(upload->unread);
    json_decref(upload->paths);
}
