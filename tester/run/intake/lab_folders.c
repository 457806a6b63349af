/* lab_folders.c - recognizes the folders in which our make targets have run.
 * Layer: tester/run/intake. See lab_folders.h. */
#include "tester/run/intake/lab_folders.h"

#include <string.h>

#include "base/owned.h"
#include "tester/run/intake/names.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* A lab's folder has both. Students have Makefiles of their own, so that file
 * alone would not be enough. */
static const char rules[] = "Makefile", flags[] = "compile_flags.txt";

bool lab_folders_is_on_disk(const char *path)
{
    return file_exists(path, rules) && file_exists(path, flags);
}

/* In these, the folder is the first `length` bytes of a name, with its slash.
 */

static bool has_file(const json_t *others, const char *name, size_t length,
                     const char *file)
{
    OWNED char *path = text_of("%.*s%s", (int)length, name, file);
    return json_object_get(others, path) != NULL;
}

static bool is_lab_folder(const json_t *others, const char *name, size_t length)
{
    return has_file(others, name, length, rules) &&
           has_file(others, name, length, flags);
}

/* Is the path's first part this folder, or a copy of it such as "build 2"? */
static bool begins_with_folder(const char *path, const char *folder)
{
    size_t length = strcspn(path, "/");
    OWNED char *part = text_of("%.*s", (int)length, path);
    OWNED char *original = name_without_copy_marks(part);
    return path[length] == '/' && strcmp(original, folder) == 0;
}

/* Up to version 0.6, lab.mk also left copies in build/handin/. */
bool lab_folders_is_output(const json_t *others, const char *name)
{
    const char *part = name;
    for (const char *slash; (slash = strchr(part, '/')); part = slash + 1) {
        bool is_staged = begins_with_folder(part, "build") &&
                         begins_with_folder(slash + 1, "handin");
        bool is_packed = begins_with_folder(part, "handin") &&
                         is_lab_folder(others, name, (size_t)(part - name));
        if (is_staged || is_packed) {
            return true;
        }
    }
    return false;
}

bool lab_folders_is_inside(const json_t *others, const char *name)
{
    if (is_lab_folder(others, name, name_folder_length(name))) {
        return false;
    }

    const char *part = name;
    for (const char *slash; (slash = strchr(part, '/')); part = slash + 1) {
        if (is_lab_folder(others, name, (size_t)(part - name))) {
            return true;
        }
    }
    return false;
}
