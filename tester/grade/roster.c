/* roster.c - the submissions in a folder.
 * Layer: tester/grade. See roster.h. */
#include "tester/grade/roster.h"

#include <dirent.h>
#include <errno.h>
#include <string.h>

#include "tester/score/timestamp.h"
#include "tester/setup/options.h"
#include "tester/util/clean_text.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

static char *name_of(const char *file)
{
    static const char *const endings[] = {".c",  ".zip", ".tgz", ".gz",
                                          ".xz", ".bz2", ".tar"};
    char *name = lab_xstrdup(file);
    for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
        if (text_ends_with(name, endings[i])) {
            *strrchr(name, '.') = '\0';
        }
    }
    /* Cleaning drops colours, and "\033[m.." would name the folder above. */
    for (char *at = name; (at = strchr(at, '\033')) != NULL;) {
        *at = '?';
    }
    clean_line(name, strlen(name) + 1);
    return name;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct student *)a)->name,
                  ((const struct student *)b)->name);
}

bool roster_read(struct roster *roster, const char *folder)
{
    DIR *entries = opendir(folder);
    *roster = (struct roster){.count = 0};
    if (!entries) {
        complain("%s: %s; name a folder of submissions", folder,
                 strerror(errno));
        return false;
    }
    for (struct dirent *entry; (entry = readdir(entries)) != NULL;) {
        if (entry->d_name[0] != '.') {
            roster->students = lab_xrealloc(
                roster->students, (roster->count + 1) * sizeof(struct student));
            roster->students[roster->count++] =
                (struct student){name_of(entry->d_name),
                                 text_of("%s/%s", folder, entry->d_name), 0};
        }
    }
    closedir(entries);
    if (roster->count == 0) {
        complain("%s holds no submission", folder);
        return false;
    }
    struct student *all = roster->students;
    qsort(all, roster->count, sizeof(*all), by_name);
    for (size_t i = 1; i < roster->count; i++) {
        if (by_name(&all[i - 1], &all[i]) == 0) {
            complain(
                "%s and %s are both submissions of '%s': remove or rename one",
                all[i - 1].path, all[i].path, all[i].name);
            return false;
        }
    }
    return true;
}

void roster_free(struct roster *roster)
{
    for (size_t i = 0; i < roster->count; i++) {
        free(roster->students[i].name);
        free(roster->students[i].path);
    }
    free(roster->students);
}

static char *unquoted(char *field)
{
    if (field[0] == '"' && text_ends_with(field, "\"")) {
        field[strlen(field) - 1] = '\0';
        return field + 1;
    }
    return field;
}

/* NULL, or what is wrong. A line that names nobody is a heading, or belongs to
 * a student who has handed in nothing. */
static const char *read_time(struct roster *roster, char *line)
{
    line[strcspn(line, "\r")] = '\0';
    char *comma = strrchr(line, ',');
    if (!comma) {
        return line[0] == '\0' ? NULL : "must be name,time";
    }
    *comma = '\0';
    struct student key = {.name = unquoted(line)};
    struct student *student =
        bsearch(&key, roster->students, roster->count, sizeof(key), by_name);
    if (student && student->submitted != 0) {
        return "an earlier line has this name";
    }
    return !student || timestamp_read(unquoted(comma + 1), &student->submitted)
               ? NULL
               : "must end with " TIMESTAMP_FORM;
}

bool roster_read_times(struct roster *roster, const char *path)
{
    struct bytes content;
    const char *flaw = NULL;
    if (!file_read(path, SIZE_MAX, &content)) {
        complain("--submitted %s: %s; name a file with lines name,time", path,
                 strerror(errno));
        return false;
    }
    char *rest = (char *)content.data;
    if (strncmp(rest, "\xef\xbb\xbf", 3) == 0) {
        rest += 3; /* the byte order mark that spreadsheets write */
    }
    for (int line = 1; rest && !flaw; line++) {
        flaw = read_time(roster, strsep(&rest, "\n"));
        if (flaw) {
            complain("%s:%d: %s", path, line, flaw);
        }
    }
    bytes_free(&content);
    for (size_t i = 0; !flaw && i < roster->count; i++) {
        if (roster->students[i].submitted == 0) {
            complain("%s has no line for '%s'", path, roster->students[i].name);
            return false;
        }
    }
    return !flaw;
}
