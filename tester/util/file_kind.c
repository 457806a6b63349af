/* file_kind.c - tells a file of one kind from the user's other files.
 * Layer: tester/util. See file_kind.h. */
#include "tester/util/file_kind.h"

#include <fnmatch.h>
#include <stdio.h>
#include <sys/stat.h>

static bool begins_as(const char *path, const char *pattern)
{
    char beginning[1024] = "";
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }

    size_t size = fread(beginning, 1, sizeof(beginning) - 1, file);
    fclose(file);
    return size > 0 && fnmatch(pattern, beginning, FNM_NOESCAPE) == 0;
}

bool file_kind_may_replace(const struct file_kind *kind, const char *path)
{
    struct stat old;
    if (stat(path, &old) != 0 || !S_ISREG(old.st_mode) || old.st_size == 0) {
        return true;
    }

    return (kind->begins && begins_as(path, kind->begins)) ||
           (kind->fits && kind->fits(path));
}
