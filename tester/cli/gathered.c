/* gathered.c - where "raftlab gather" puts the files of a submission.
 * Layer: tester/cli. See gathered.h.
 *
 * Nothing in a source tells a copy from the user's own work. So a folder gets a
 * list with the hash of each file that was copied there. */
#include "tester/cli/gathered.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

#define LIST_NAME ".raftlab-gathered"

/* ---- A zip file ----------------------------------------------------------*/

/* packing_write_zip() dates its files 1980-01-01 00:00, unlike a user's tool.
 */
static bool is_undated_zip(const char *path)
{
    enum { TIME_AT = 10 };
    static const char signature[] = {'P', 'K', 3, 4}, time[] = {0, 0, 0x21, 0};
    char head[TIME_AT + sizeof(time)];
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }

    bool is = fread(head, sizeof(head), 1, file) == 1 &&
              memcmp(head, signature, sizeof(signature)) == 0 &&
              memcmp(head + TIME_AT, time, sizeof(time)) == 0;
    fclose(file);
    return is;
}

/* The pattern is for an archive without files. */
const struct file_kind gathered_zip_kind = {"a zip file", "PK\5\6",
                                            is_undated_zip};

/* ---- A folder ------------------------------------------------------------*/

/* The hashes of what was copied into the folder, as the keys of an object. */
static json_t *copied;

static bool is_unchanged_copy(const char *path)
{
    struct hash hash;
    return hash_file(path, &hash) && json_object_get(copied, hash.text);
}

static const struct file_kind copy_kind = {"a copy of the submission's file",
                                           .fits = is_unchanged_copy};

static bool has_content(const char *path, struct bytes content)
{
    struct bytes old;
    bool has = file_read(path, content.size, &old) && bytes_equal(old, content);
    bytes_free(&old);
    return has;
}

static bool claim_files(const struct files *files, const char *folder)
{
    for (size_t i = 0; i < files->count; i++) {
        OWNED char *path = text_of("%s/%s", folder, files->at[i].name);
        bool loses_nothing =
            has_content(path, files->at[i].content) && !outputs_is_spared(path);
        if (!loses_nothing && !outputs_claim(path, &copy_kind, "-o")) {
            return false;
        }
    }
    return true;
}

static bool write_list(const struct files *files, const char *folder)
{
    for (size_t i = 0; i < files->count; i++) {
        OWNED char *path = text_of("%s/%s", folder, files->at[i].name);
        json_object_set_new(copied, hash_file_or_empty(path).text, json_true());
    }
    return file_format(folder, LIST_NAME, text_write_json, copied);
}

static bool write_folder(const struct submission *submission,
                         const char *folder)
{
    OWNED char *list = text_of("%s/" LIST_NAME, folder);
    copied = file_json(list);
    if (!json_is_object(copied)) {
        json_decref(copied);
        copied = json_object();
    }

    const struct files *files = &submission->files;
    bool is_written = claim_files(files, folder) &&
                      submission_write(submission, folder) &&
                      (files->count == 0 || write_list(files, folder));

    json_decref(copied);
    copied = NULL;
    return is_written;
}

/* ---- The originals -------------------------------------------------------*/

/* Spare the file from which this one was read: itself, or an archive on its
 * path. Returns whether that is private. */
static bool spare_original(const char *from, const char *root, const char *name)
{
    struct stat about;
    OWNED char *path = text_of("%s/%s%s", from, root, name);
    for (char *slash;
         stat(path, &about) != 0 && (slash = strrchr(path, '/'));) {
        *slash = '\0';
    }

    outputs_spare(path);
    return file_is_private(path);
}

bool gathered_write(const struct submission *submission, const char *from,
                    const char *to)
{
    const struct files *files = &submission->files;
    bool is_private = false;
    for (size_t i = 0; i < files->count; i++) {
        is_private |= spare_original(from, submission->root, files->at[i].name);
    }
    if (is_private) {
        umask(umask(0) | 077);
    }

    if (!text_ends_with(to, ".zip")) {
        return write_folder(submission, to);
    }
    return outputs_claim(to, &gathered_zip_kind, "-o") &&
           submission_write_zip(submission, to);
}
