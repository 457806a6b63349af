/* shrunk_files.c - protects the files that a shrunk failure would replace.
 * Layer: tester/debug/shrink. See shrunk_files.h. */
#include "tester/debug/shrink/shrunk_files.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/run/setup/file_kinds.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

enum { SCENARIO, TAPE, PICTURE, FILE_COUNT };

static const struct {
    const char *ending;
    const struct file_kind *kind;
} shrunk_files[FILE_COUNT] = {
    [SCENARIO] = {".json", &scenario_kind},
    [TAPE] = {".tape", &tape_kind},
    [PICTURE] = {".html", &page_kind},
};

struct path {
    char text[PATH_MAX + sizeof(".json")];
};

static struct path path_of(const char *stem, int file)
{
    struct path path;
    snprintf(path.text, sizeof(path.text), "%s%s", stem,
             shrunk_files[file].ending);
    return path;
}

bool shrunk_files_claim(const char *stem, const char *option)
{
    bool is_claimed = true;
    for (int file = 0; is_claimed && file < FILE_COUNT; file++) {
        is_claimed = outputs_claim(path_of(stem, file).text,
                                   shrunk_files[file].kind, option);
    }
    return is_claimed;
}

static bool holds_for_any(bool (*holds)(const char *path), const char *stem)
{
    for (int file = 0; file < FILE_COUNT; file++) {
        if (holds(path_of(stem, file).text)) {
            return true;
        }
    }
    return false;
}

/* Even a dangling link takes a name. */
static bool is_taken(const char *path)
{
    struct stat about;
    return lstat(path, &about) == 0;
}

static void find_free_stem(const char *stem, char found[PATH_MAX])
{
    unsigned number = 1;
    do {
        snprintf(found, PATH_MAX, "%.*s-%u", PATH_MAX - 16, stem, number++);
    } while (holds_for_any(is_taken, found));
}

void shrunk_files_avoid_inputs(char stem[PATH_MAX])
{
    char other[PATH_MAX];
    if (holds_for_any(outputs_is_spared, stem)) {
        find_free_stem(stem, other);
        memcpy(stem, other, PATH_MAX);
    }
}

/* A hard link suffices, because a new file replaces the old one by a rename. */
static bool copy_if_regular(const char *from, const char *to)
{
    struct stat about;
    OWNED char *real = realpath(from, NULL);
    const char *name = text_base_name(to);
    OWNED char *folder = text_of("%.*s.", (int)(name - to), to);

    return !real || stat(real, &about) != 0 || !S_ISREG(about.st_mode) ||
           about.st_size == 0 || file_duplicate(real, folder, name);
}

bool shrunk_backup_begin(struct shrunk_backup *backup, const char *stem)
{
    LAB_ASSERT(!backup->stem);
    backup->stem = stem;
    find_free_stem(stem, backup->copy);

    bool is_copied = true;
    for (int file = 0; is_copied && file < FILE_COUNT; file++) {
        is_copied = copy_if_regular(path_of(stem, file).text,
                                    path_of(backup->copy, file).text);
    }
    return is_copied;
}

/* Returns whether a copy remains. */
static bool keep_if_changed(const char *path, const char *copy)
{
    struct hash now, before;
    if (!is_taken(copy)) {
        return false;
    }

    if (hash_file(path, &now) && hash_file(copy, &before) &&
        strcmp(now.text, before.text) == 0) {
        unlink(copy);
        return false;
    }

    return true;
}

void shrunk_backup_end(struct shrunk_backup *backup)
{
    if (!backup->stem) {
        return;
    }

    bool is_any_kept = false;
    for (int file = SCENARIO; file <= TAPE; file++) {
        struct path path = path_of(backup->stem, file),
                    copy = path_of(backup->copy, file);
        if (keep_if_changed(path.text, copy.text) && !is_any_kept) {
            printf("the earlier %s is now %s\n", path.text, copy.text);
            is_any_kept = true;
        }
    }
    if (!is_any_kept) {
        unlink(path_of(backup->copy, PICTURE).text);
    }

    backup->stem = NULL;
}
