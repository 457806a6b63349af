/* workplace.c - reads the folders in which a student works as one upload.
 * Layer: tester/run/intake. See workplace.h. */
#include "tester/run/intake/workplace.h"

#include <errno.h>
#include <string.h>

#include "base/owned.h"
#include "tester/run/intake/lab_folders.h"
#include "tester/run/intake/names.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

struct reader {
    struct upload *upload;
    const struct lab_place *place;
    const char *prefix; /* of the names in the upload: "" or with a slash */
};

/* In these, `inner` is a path within the lab's folder. */

static char *path_of(const struct reader *reader, const char *inner)
{
    const char *folder = reader->place->folder;
    return inner[0] == '/' || strcmp(folder, ".") == 0
               ? lab_xstrdup(inner)
               : text_of("%s/%s", folder, inner);
}

static bool add_file(const struct reader *reader, const char *inner,
                     const struct stat *about)
{
    OWNED char *path = path_of(reader, inner);
    OWNED char *joined = text_of("%s%s", reader->prefix, inner);
    OWNED char *name = name_tidy(joined);

    if (!upload_add_file(reader->upload, path, name, about)) {
        complain("cannot read %s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

/* A learner's first lab has the later ones in its subfolders. */
static bool holds_no_work(const char *inner, const char *path)
{
    return strcmp(inner, "build") == 0 || strcmp(inner, "handin") == 0 ||
           lab_folders_is_on_disk(path);
}

static bool read_folder(const struct reader *reader, const char *inner,
                        bool is_linked);

/* A linked folder may be anything, such as a checkout with our solutions. So it
 * only provides the headers that lie directly in it. */
static bool read_entry(const struct reader *reader, const char *inner,
                       bool is_linked)
{
    struct stat about, link;
    OWNED char *path = path_of(reader, inner), *name = name_tidy(inner);
    bool takes_units = !is_linked && reader->place->units[0] == '\0';

    /* An editor's temporary file may be gone by now, and a link may dangle. */
    if (name_is_ignored(name) || lstat(path, &link) != 0 ||
        stat(path, &about) != 0) {
        return true;
    }

    if (S_ISDIR(about.st_mode)) {
        return is_linked || holds_no_work(inner, path) ||
               read_folder(reader, inner, S_ISLNK(link.st_mode));
    }
    if (takes_units || !name_is_unit(name)) {
        return add_file(reader, inner, &about);
    }
    return true;
}

static bool read_folder(const struct reader *reader, const char *inner,
                        bool is_linked)
{
    struct listing folder = listing_of(path_of(reader, inner[0] ? inner : "."));
    bool read = folder.count >= 0;
    if (!read) {
        complain("cannot read %s: %s", folder.path, strerror(errno));
    }

    for (int i = 0; read && i < folder.count && !reader->upload->problem[0];
         i++) {
        OWNED char *entry = text_of("%s%s%s", inner, inner[0] ? "/" : "",
                                    folder.entries[i]->d_name);
        read = read_entry(reader, entry, is_linked);
    }

    listing_free(&folder);
    return read;
}

static bool read_named_units(const struct reader *reader)
{
    char *words = lab_xstrdup(reader->place->units), *rest = NULL;
    bool read = true;
    for (char *word = strtok_r(words, " \t\r", &rest); read && word;
         word = strtok_r(NULL, " \t\r", &rest)) {
        struct stat about;
        OWNED char *path = path_of(reader, word);
        read = stat(path, &about) == 0;
        if (!read) {
            complain("%s: %s; FILES or RAFT names that file", path,
                     strerror(errno));
        }
        read = read && add_file(reader, word, &about);
    }
    free(words);
    return read;
}

bool workplace_read(struct upload *upload, const struct lab_place *places,
                    size_t count)
{
    upload_begin(upload);
    upload->keeps_archives_closed = true;

    for (size_t i = 0; i < count; i++) {
        OWNED char *prefix =
            count > 1 ? text_of("%s/", places[i].lab) : lab_xstrdup("");
        struct reader reader = {upload, &places[i], prefix};
        if (!read_folder(&reader, "", false) || !read_named_units(&reader)) {
            return false;
        }
    }
    return true;
}
