/* sources.c - the files of a submission that is to be compiled.
 * Layer: tester/cage. See sources.h. */
#include "tester/cage/sources.h"

#include <errno.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "tester/util/complain.h"

const char *const lab_headers[] = {
#define HEADER(path) path,
#define SERVICE(folder, parts, sources)
#define PIECE SERVICE
#include "raftapi/labs.def"
    NULL,
};

static char *join(const char *folder, const char *name)
{
    size_t size = strlen(folder) + strlen(name) + 2;
    char *path = lab_xmalloc(size);
    snprintf(path, size, "%s/%s", folder, name);
    return path;
}

static void keep(struct sources *sources, char *path)
{
    sources->files = lab_xrealloc(sources->files, (sources->count + 1) *
                                                      sizeof(*sources->files));
    sources->files[sources->count++] = path;
}

void sources_add(struct sources *sources, const char *folder, const char *name)
{
    keep(sources, join(folder, name));
}

/* ---- Which files --------------------------------------------------------*/

static bool ends_with(const char *name, const char *end)
{
    size_t length = strlen(name);
    size_t tail = strlen(end);
    return length > tail && strcmp(name + length - tail, end) == 0;
}

bool sources_has_suffix(const char *name)
{
    return ends_with(name, ".c") || ends_with(name, ".h") ||
           ends_with(name, ".inc") || ends_with(name, ".def");
}

/* "raftlab new" puts an example beside the Raft to be written. Both cannot be
 * in one plug-in. */
static bool is_example(const char *path, const char *root)
{
    char *original = join(root, "examples/raft/raft.c");
    FILE *files[] = {fopen(path, "re"), fopen(original, "re")};
    int a = 0;
    int b = 0;
    while (files[0] && files[1] && a == b && a != EOF) {
        a = getc(files[0]);
        b = getc(files[1]);
    }
    bool same = files[0] && files[1] && a == b;
    for (int i = 0; i < 2; i++) {
        if (files[i]) {
            fclose(files[i]);
        }
    }
    free(original);
    return same;
}

static bool has_usual_size(const struct sources *sources, const char *path)
{
    if (sources->bytes > (uint64_t)SOURCES_MIB_MAX << 20 ||
        sources->count > SOURCES_MAX) {
        complain("%s: more than %d sources, or more than %d MiB; name the "
                 "folder of one Raft",
                 path, SOURCES_MAX, SOURCES_MIB_MAX);
        return false;
    }
    return true;
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* Take what can be included; put what is to be compiled first. */
static void take(struct sources *sources, const FTSENT *entry, const char *root)
{
    if (entry->fts_info == FTS_SL) {
        complain("warning: %s%s is a symbolic link; it is left out",
                 sources->typed, entry->fts_path + strlen(sources->real));
        return;
    }
    keep(sources, lab_xstrdup(entry->fts_path));
    sources->bytes += (uint64_t)entry->fts_statp->st_size;
    if (entry->fts_level == 1 && ends_with(entry->fts_name, ".c") &&
        !(root && is_example(entry->fts_path, root))) {
        char *last = sources->files[sources->count - 1];
        sources->files[sources->count - 1] = sources->files[sources->compiled];
        sources->files[sources->compiled++] = last;
    }
}

static bool search_folder(struct sources *sources, const char *root)
{
    char *const paths[] = {sources->folder, NULL};
    FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
    FTSENT *entry;
    while (tree && sources->count <= SOURCES_MAX &&
           (entry = fts_read(tree)) != NULL) {
        if (entry->fts_level > 0 && entry->fts_name[0] == '.') {
            fts_set(tree, entry, FTS_SKIP); /* .git */
        } else if ((entry->fts_info == FTS_F || entry->fts_info == FTS_SL) &&
                   sources_has_suffix(entry->fts_name)) {
            take(sources, entry, root);
        }
    }
    if (tree) {
        fts_close(tree);
    }
    /* The example is left out only in favour of another file. */
    if (sources->compiled == 0 && root) {
        while (sources->count > 0) {
            free(sources->files[--sources->count]);
        }
        sources->bytes = 0;
        return search_folder(sources, NULL);
    }
    if (!has_usual_size(sources, sources->folder)) {
        return false;
    }
    if (sources->compiled == 0) {
        complain("%s has no .c file to compile", sources->folder);
    }
    return sources->compiled > 0;
}

/* ---- Finding them -------------------------------------------------------*/

/* The folder of a file, with the slash; "" for a name alone. */
static char *folder_of(const char *path)
{
    char *folder = lab_xstrdup(path);
    char *slash = strrchr(folder, '/');
    *(slash ? slash + 1 : folder) = '\0';
    return folder;
}

static char *with_slash(const char *path)
{
    if (strcmp(path, ".") == 0) {
        return lab_xstrdup("");
    }
    return ends_with(path, "/") || strcmp(path, "/") == 0 ? lab_xstrdup(path)
                                                          : join(path, "");
}

bool sources_find(struct sources *sources, const char *path, const char *root)
{
    struct stat about;
    *sources = (struct sources){.files = NULL};
    if (lstat(path, &about) == 0 && S_ISLNK(about.st_mode)) {
        complain("%s: is a symbolic link; name what it points to", path);
        return false;
    }
    char *real = realpath(path, NULL);
    if (!real || stat(real, &about) != 0) {
        complain("%s: %s", path, strerror(errno));
        free(real);
        return false;
    }
    bool found = false;
    if (S_ISDIR(about.st_mode)) {
        sources->folder = real;
        sources->real = with_slash(real);
        sources->typed = with_slash(path);
        found = search_folder(sources, root);
    } else if (S_ISREG(about.st_mode) && ends_with(real, ".c")) {
        sources->real = folder_of(real);
        sources->typed = folder_of(path);
        sources->folder = lab_xstrdup(sources->real);
        keep(sources, real);
        sources->compiled = 1;
        sources->bytes = (uint64_t)about.st_size;
        found = has_usual_size(sources, path);
    } else {
        complain("%s: is neither a folder nor a .c file", path);
        free(real);
    }
    if (!found) {
        sources_free(sources);
    }
    return found;
}

void sources_free(struct sources *sources)
{
    for (size_t i = 0; i < sources->count; i++) {
        free(sources->files[i]);
    }
    free(sources->files);
    free(sources->folder);
    free(sources->real);
    free(sources->typed);
    *sources = (struct sources){.files = NULL};
}
