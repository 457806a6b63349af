/* files.c - a set of files in memory, and whole files on disk.
 * Layer: tester/util. See files.h. */
#include "tester/util/files.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text_file.h"
#include "tester/util/complain.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

void files_add(struct files *files, const char *name, struct bytes content)
{
    uint8_t *copy = lab_xcalloc(content.size + 1, 1);
    if (content.size > 0) {
        memcpy(copy, content.data, content.size);
    }
    files->at =
        lab_xrealloc(files->at, (files->count + 1) * sizeof(*files->at));
    files->at[files->count++] =
        (struct file){lab_xstrdup(name), {copy, content.size}};
    files->bytes += content.size;
}

void files_remove(struct files *files, size_t index)
{
    struct file *file = &files->at[index];
    files->bytes -= file->content.size;
    free(file->name);
    free(file->content.data);
    memmove(file, file + 1, (--files->count - index) * sizeof(*file));
}

void files_free(struct files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        free(files->at[i].name);
        free(files->at[i].content.data);
    }
    free(files->at);
    *files = (struct files){.count = 0};
}

const char *files_text(const struct files *files, const char *name)
{
    for (size_t i = 0; i < files->count; i++) {
        if (strcmp(files->at[i].name, name) == 0) {
            return (const char *)files->at[i].content.data;
        }
    }
    return NULL;
}

bool file_is_same(const char *one, const char *other)
{
    struct stat a, b;
    return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev &&
           a.st_ino == b.st_ino;
}

bool file_is_private(const char *path)
{
    char *real = realpath(path, NULL);
    bool is_private = false;

    mode_t needed = S_IROTH;
    for (char *slash; real && (slash = strrchr(real, '/')); *slash = '\0') {
        struct stat about;
        is_private |= stat(real, &about) == 0 && !(about.st_mode & needed);
        needed = S_IXOTH;
    }

    free(real);
    return is_private;
}

bool file_exists(const char *folder, const char *name)
{
    char *path = text_of("%s/%s", folder, name);
    bool exists = access(path, F_OK) == 0;
    free(path);
    return exists;
}

bool file_read(const char *path, size_t most, struct bytes *content)
{
    struct stat about;
    *content = (struct bytes){NULL, 0};
    if (stat(path, &about) != 0) {
        return false;
    }
    if (!S_ISREG(about.st_mode) || (size_t)about.st_size > most) {
        errno = S_ISREG(about.st_mode)   ? EFBIG
                : S_ISDIR(about.st_mode) ? EISDIR
                                         : EINVAL;
        return false;
    }
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }
    content->data = lab_xcalloc((size_t)about.st_size + 1, 1);
    content->size = fread(content->data, 1, (size_t)about.st_size, file);
    if (ferror(file)) {
        bytes_free(content);
    }
    fclose(file);
    return content->data != NULL;
}

json_t *file_json(const char *path)
{
    struct bytes text;
    json_t *json = file_read(path, SIZE_MAX, &text)
                       ? json_loadb((const char *)text.data, text.size, 0, NULL)
                       : NULL;
    bytes_free(&text);
    return json;
}

/* False: errno says why one is missing. */
static bool make_parents(char *path)
{
    bool ok = true;
    for (char *at = strchr(path + 1, '/'); ok && at; at = strchr(at + 1, '/')) {
        *at = '\0';
        int error = mkdir(path, 0777) == 0 ? 0 : errno;
        ok = error == 0 || error == EEXIST || access(path, F_OK) == 0;
        errno = error;
        *at = '/';
    }
    return ok;
}

static char *last_failure;

const char *file_last_failure(void)
{
    return last_failure;
}

/* Takes over the text. */
static void note_failure(char *text)
{
    complain("%s", text);
    free(last_failure);
    last_failure = text;
}

static bool cannot_write(const char *path)
{
    note_failure(text_of("cannot write %s: %s", path, strerror(errno)));
    return false;
}

bool file_replace(const char *path, struct bytes content)
{
    struct new_file file;
    bool written = new_file_open(&file, path) == LAB_OK;
    if (written && content.size > 0) {
        fwrite(content.data, 1, content.size, file.stream);
    }
    return (written && new_file_keep(&file) == LAB_OK) || cannot_write(path);
}

bool file_write(const char *folder, const char *name, struct bytes content)
{
    char *path = text_of("%s/%s", folder, name);
    bool written =
        make_parents(path) ? file_replace(path, content) : cannot_write(path);
    free(path);
    return written;
}

struct bytes bytes_formatted(void (*format)(const json_t *, FILE *),
                             const json_t *json)
{
    char *text = NULL;
    size_t size = 0;
    FILE *stream = text_stream(&text, &size);
    format(json, stream);
    fclose(stream);
    return bytes_of(text, size);
}

bool file_format(const char *folder, const char *name,
                 void (*format)(const json_t *, FILE *), const json_t *json)
{
    struct bytes content = bytes_formatted(format, json);
    bool written = file_write(folder, name, content);
    bytes_free(&content);
    return written;
}

bool file_move(const char *from, const char *to)
{
    char *path = lab_xstrdup(to);
    bool moved = make_parents(path) && rename(from, to) == 0;
    if (!moved) {
        note_failure(
            text_of("cannot move %s to %s: %s", from, to, strerror(errno)));
    }
    free(path);
    return moved;
}

bool file_copy(const char *from, const char *folder, const char *name)
{
    struct bytes content;
    if (!file_read(from, SIZE_MAX, &content)) {
        complain("cannot read %s: %s", from, strerror(errno));
        return false;
    }

    bool written = file_write(folder, name, content);
    bytes_free(&content);
    return written;
}

bool file_duplicate(const char *from, const char *folder, const char *name)
{
    char *path = text_of("%s/%s", folder, name);
    make_parents(path);
    bool done = link(from, path) == 0 || file_copy(from, folder, name);
    free(path);
    return done;
}

bool folder_duplicate(const char *from, const char *to)
{
    struct listing folder = listing_of(lab_xstrdup(from));
    bool ok = folder.count >= 0 || errno == ENOENT;
    if (!ok) {
        complain("cannot read %s: %s", from, strerror(errno));
    }

    for (int i = 0; ok && i < folder.count; i++) {
        const char *name = folder.entries[i]->d_name;
        char *old = text_of("%s/%s", from, name),
             *new = text_of("%s/%s", to, name);
        struct stat about;
        if (name[0] != '.' && lstat(old, &about) == 0) {
            ok = S_ISDIR(about.st_mode) ? folder_duplicate(old, new)
                                        : file_duplicate(old, to, name);
            if (S_ISREG(about.st_mode) && (about.st_mode & S_IXUSR) &&
                !file_is_same(old, new)) {
                chmod(new, about.st_mode); /* some drives have no modes */
            }
        }
        free(new);
        free(old);
    }
    listing_free(&folder);
    return ok;
}

char *folder_temporary(const char *purpose)
{
    const char *parent = getenv("TMPDIR");
    char *path = text_of("%s/raftlab-%s.XXXXXX",
                         parent && parent[0] ? parent : "/tmp", purpose);
    if (!mkdtemp(path)) {
        complain("cannot make %s: %s; set TMPDIR to a writable folder", path,
                 strerror(errno));
        free(path);
        return NULL;
    }
    return path;
}

/* Whoever opens the folder next reports what has failed here. */
static void make_private_folder(const char *path)
{
    /* "out/" and "out/." must not make "out" as a mere parent. */
    char *folder = lab_xstrdup(path);
    for (size_t end = strlen(folder);
         end > 1 &&
         (text_ends_with(folder, "/") || text_ends_with(folder, "/."));) {
        folder[--end] = '\0';
    }

    make_parents(folder);
    mkdir(folder, 0700);
    free(folder);
}

int folder_hold(const char *path)
{
    char *inside = text_of("%s/.", path);
    make_private_folder(path);
    int fd =
        access(inside, W_OK) == 0 ? open(inside, O_RDONLY | O_CLOEXEC) : -1;
    if (fd < 0) {
        complain("cannot write into %s: %s", path, strerror(errno));
    } else if (flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        complain("waiting for another raftlab that writes into %s", path);
        if (flock(fd, LOCK_EX) != 0) { /* interrupted */
            close(fd);
            fd = -1;
        }
    }
    free(inside);
    return fd;
}

static int is_own_entry(const struct dirent *entry)
{
    return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

struct listing listing_of(char *path)
{
    struct listing listing = {.path = path};
    listing.count = scandir(path, &listing.entries, is_own_entry, alphasort);
    return listing;
}

void listing_free(struct listing *listing)
{
    for (int i = 0; i < listing->count; i++) {
        free(listing->entries[i]);
    }
    free(listing->entries);
    free(listing->path);
}

int folder_count(const char *path)
{
    struct listing listing = listing_of(lab_xstrdup(path));
    listing_free(&listing);
    return listing.count;
}

void folder_clear(const char *folder, const char *pattern)
{
    DIR *entries = opendir(folder);
    if (!entries) {
        return;
    }
    for (struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        if (fnmatch(pattern, entry->d_name, 0) == 0) {
            unlinkat(dirfd(entries), entry->d_name, 0);
        }
    }
    closedir(entries);
}

bool file_mentions(const char *path, const char *phrase)
{
    struct bytes raw;
    if (!file_read(path, 1 << 24, &raw)) {
        return false;
    }
    char *text = text_decode(raw, NULL), *joined = lab_xstrdup(phrase);
    for (char *at = joined; (at = strchr(at, ' ')) != NULL;) {
        *at = '_';
    }
    bool does = strcasestr(text, phrase) || strcasestr(text, joined);
    free(joined);
    free(text);
    bytes_free(&raw);
    return does;
}
