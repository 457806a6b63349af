/* inventory.c - the hashes of a folder's files.
 * Layer: tester/grade. See inventory.h. */
#include "tester/grade/inventory.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

#define LINE "%s  %s\n"

bool entry_is_litter(const char *entry)
{
    OWNED char *name = name_tidy(entry);
    return name_is_ignored(name) || text_begins_with(entry, "~$");
}

bool folder_has_only_litter(const char *path)
{
    struct listing folder = listing_of(lab_xstrdup(path));
    bool has = folder.count >= 0 || errno == ENOENT;
    for (int i = 0; i < folder.count; i++) {
        has &= entry_is_litter(folder.entries[i]->d_name);
    }
    listing_free(&folder);
    return has;
}

/* `prefix` is empty, or ends in a slash. */
static void add_files(json_t *files, const char *top, const char *prefix)
{
    struct listing folder = listing_of(text_of("%s/%s", top, prefix));
    for (int i = 0; i < folder.count; i++) {
        const char *entry = folder.entries[i]->d_name;
        OWNED char *name = text_of("%s%s", prefix, entry);
        OWNED char *path = text_of("%s/%s", top, name);
        struct stat about;
        if (entry_is_litter(entry) || lstat(path, &about) != 0) {
            continue;
        }

        if (S_ISDIR(about.st_mode)) {
            text_add(&name, "/");
            add_files(files, top, name);
        } else {
            struct hash hash = S_ISREG(about.st_mode) ? hash_file_or_empty(path)
                                                      : (struct hash){""};
            json_object_set_new_nocheck(files, name, json_string(hash.text));
        }
    }
    listing_free(&folder);
}

json_t *inventory_take(const char *folder)
{
    json_t *files = json_object();
    add_files(files, folder, "");
    return files;
}

/* The caller frees it. */
static char *text_of_present(const char *folder)
{
    const char *name;
    json_t *hash;
    json_auto_t *files = inventory_take(folder);
    char *text = lab_xstrdup("");
    json_object_foreach(files, name, hash)
    {
        text_add(&text, LINE, json_string_value(hash), name);
    }
    return text;
}

/* The caller frees it. NULL: there is none. */
static char *text_of_kept(const char *folder)
{
    struct bytes kept;
    OWNED char *path = text_of("%s/" INVENTORY_FILE, folder);
    return file_read(path, SIZE_MAX, &kept) ? (char *)kept.data : NULL;
}

bool inventory_keep(const char *folder)
{
    OWNED char *text = text_of_present(folder), *kept = text_of_kept(folder);
    return (kept && strcmp(kept, text) == 0) ||
           file_write(folder, INVENTORY_FILE, bytes_of_text(text));
}

bool inventory_matches(const char *folder)
{
    OWNED char *kept = text_of_kept(folder);
    OWNED char *text = kept ? text_of_present(folder) : NULL;
    return kept && strcmp(kept, text) == 0;
}

bool inventory_disowns(const char *folder, const char *name)
{
    OWNED char *kept = text_of_kept(folder);
    if (!kept) {
        return false;
    }

    OWNED char *path = text_of("%s/%s", folder, name);
    struct hash hash = hash_file_or_empty(path);
    OWNED char *line = text_of(LINE, hash.text, name);
    return hash.text[0] == '\0' || !strstr(kept, line);
}
