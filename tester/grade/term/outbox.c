/* outbox.c - a folder in grades/, in which a term replaces only its own files.
 * Layer: tester/grade/term. See outbox.h.
 *
 * While files are being replaced, the stamp has the old ones under "files" and
 * the new ones under "coming", so that a kill turns none into a stranger's. */
#include "tester/grade/term/outbox.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/grade/inventory.h"
#include "tester/grade/term/aside.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

json_t *outbox_stamp(const char *folder)
{
    OWNED char *path = text_of("%s/" OUTBOX_STAMP, folder);
    json_auto_t *stamp = file_json(path);
    return json_object_get(stamp, "files") ? json_incref(stamp) : NULL;
}

bool outbox_set_stamp(const char *folder, const json_t *stamp)
{
    return file_format(folder, OUTBOX_STAMP, text_write_json, stamp);
}

bool outbox_is_whole(const char *folder, const json_t *stamp)
{
    json_auto_t *present = inventory_take(folder);
    return !json_object_get(stamp, "coming") &&
           json_equal(present, json_object_get(stamp, "files"));
}

/* ---- Replacing ------------------------------------------------------------*/

struct filling {
    const struct term *term;
    const char *folder, *draft;
    json_t *present, *coming; /* the inventories of the two */
};

/* Set aside what is not ours, and take it out of `present`. */
static bool keep_strangers(const struct filling *f, const json_t *stamp)
{
    const char *name;
    json_t *hash;
    void *next;
    json_object_foreach_safe(f->present, next, name, hash)
    {
        const char *text = json_string_value(hash);
        if (text[0] != '\0' &&
            (member_is(f->coming, name, text) ||
             member_is(json_object_get(stamp, "files"), name, text) ||
             member_is(json_object_get(stamp, "coming"), name, text))) {
            continue;
        }

        OWNED char *path = text_of("%s/%s", f->folder, name);
        if (!aside_move(f->term, path)) {
            return false;
        }
        json_object_del(f->present, name);
    }
    return true;
}

/* A folder of 0.10 has hard links into the record. */
static bool is_in_place(const struct filling *f, const char *name)
{
    struct stat about;
    OWNED char *path = text_of("%s/%s", f->folder, name);
    return json_equal(json_object_get(f->present, name),
                      json_object_get(f->coming, name)) &&
           stat(path, &about) == 0 && about.st_nlink == 1;
}

/* All old files go first, so that a failure leaves no mixture. */
static bool remove_old(const struct filling *f)
{
    const char *name;
    json_t *hash;
    void *next;
    json_object_foreach_safe(f->present, next, name, hash)
    {
        OWNED char *path = text_of("%s/%s", f->folder, name);
        if (is_in_place(f, name)) {
            continue;
        }
        if (unlink(path) != 0) {
            complain("cannot replace %s: %s", path, strerror(errno));
            return false;
        }
        json_object_del(f->present, name);
    }
    return true;
}

static bool copy_new(const struct filling *f)
{
    const char *name;
    json_t *hash;
    json_object_foreach(f->coming, name, hash)
    {
        OWNED char *from = text_of("%s/%s", f->draft, name);
        if (!json_object_get(f->present, name) &&
            !file_copy(from, f->folder, name)) {
            return false;
        }
    }
    return true;
}

static void remove_empty_folders(const char *path)
{
    struct listing folder = listing_of(lab_xstrdup(path));
    for (int i = 0; i < folder.count; i++) {
        OWNED char *below = text_of("%s/%s", path, folder.entries[i]->d_name);
        if (folder.entries[i]->d_type == DT_DIR &&
            !entry_is_litter(folder.entries[i]->d_name)) {
            remove_empty_folders(below);
            rmdir(below);
        }
    }
    listing_free(&folder);
}

static bool begin(const struct filling *f, json_t *stamp)
{
    json_auto_t *old = outbox_stamp(f->folder);
    json_object_set(stamp, "files", f->present);
    json_object_set(stamp, "coming", f->coming);
    return keep_strangers(f, old) && outbox_set_stamp(f->folder, stamp) &&
           remove_old(f);
}

static bool finish(const struct filling *f, json_t *stamp)
{
    json_object_set(stamp, "files", f->coming);
    json_object_del(stamp, "coming");
    return copy_new(f) && outbox_set_stamp(f->folder, stamp);
}

bool outbox_fill(const struct term *term, const char *folder, const char *draft,
                 json_t *stamp)
{
    json_auto_t *present = inventory_take(folder);
    json_auto_t *coming = inventory_take(draft);
    struct filling f = {term, folder, draft, present, coming};
    if (!begin(&f, stamp)) {
        return false;
    }

    remove_empty_folders(folder);
    return finish(&f, stamp);
}

bool outbox_write(const struct term *term, const char *folder, const char *name,
                  struct bytes content)
{
    OWNED char *draft = text_of("%s/draft-%s", term->scratch, name);
    if (!file_write(draft, name, content)) {
        return false;
    }

    OWNED char *path = text_of("%s/%s", folder, name);
    json_auto_t *coming = inventory_take(draft), *present = json_object();
    if (file_exists(folder, name)) {
        member_set_text(present, name, hash_file_or_empty(path).text);
    }

    json_auto_t *old = outbox_stamp(folder), *stamp = json_object();
    struct filling f = {term, folder, draft, present, coming};
    return (json_equal(present, coming) &&
            json_equal(present, json_object_get(old, "files"))) ||
           (begin(&f, stamp) && finish(&f, stamp));
}
