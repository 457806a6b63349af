/* building_submission.c - finds the sources of a submission, to compile them.
 * Layer: tester/run/setup. See building.h. */
#include "tester/run/setup/building.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/run/cage/compile_enter.h"
#include "tester/run/intake/account.h"
#include "tester/run/intake/names.h"
#include "tester/run/setup/selection.h"
#include "tester/util/text.h"

/* How the user would name the submission's folder: "" or with a slash. */
static char *typed_folder(const char *path, const struct submission *submission)
{
    struct stat about;
    if (stat(path, &about) == 0 && !S_ISDIR(about.st_mode) &&
        name_is_source(text_base_name(path))) {
        return text_of("%.*s", (int)name_folder_length(path), path);
    }
    if (strcmp(path, ".") == 0) {
        return lab_xstrdup(submission->root);
    }
    return text_of("%s%s%s", path, path[strlen(path) - 1] == '/' ? "" : "/",
                   submission->root);
}

/* Then the compiler and gdb name the files that the user edits. */
static bool can_stay(const char *typed, const struct submission *submission)
{
    if (!submission->verbatim) {
        return false;
    }

    for (size_t i = 0; i < submission->files.count; i++) {
        struct stat about;
        OWNED char *path = text_of("%s%s", typed, submission->files.at[i].name);
        if (lstat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
            return false;
        }
    }
    return true;
}

static int build_submission(const struct options *options, const char *scratch,
                            const struct submission *submission)
{
    struct sources sources;
    int status = STATUS_USAGE;
    OWNED char *typed = typed_folder(options->names[0], submission);
    bool stays = can_stay(typed, submission);
    char *own = stays || scratch ? NULL : folder_temporary("build");
    const char *parent = scratch ? scratch : own;
    OWNED char *folder = stays    ? text_of("%s.", typed)
                         : parent ? text_of("%s/sources", parent)
                                  : NULL;
    if (folder && (stays || submission_write(submission, folder)) &&
        sources_open(&sources, folder, typed)) {
        for (size_t i = 0; i < submission->files.count; i++) {
            sources_add(&sources, sources.folder, submission->files.at[i].name);
        }
        sources.compiled = submission->compiled;
        status = building_run_sources(options, &sources);
    }
    discard_folder(own);
    return status;
}

/* A rubric file decides *dialect. */
static bool read_submission(const struct options *options,
                            struct submission *submission,
                            struct dialect_choice *dialect)
{
    struct rubric rubric = {.count = 0};
    *submission = (struct submission){.refusal = ""};
    bool read =
        !selection_names_rubric(options) || selection_rubric(options, &rubric);
    if (read && options->grade.rubric) {
        read = dialect_impose(dialect, rubric.dialect, options->grade.rubric);
    }
    struct assignment assignment = assignment_of(&rubric);
    read = read && submission_read(submission, options->names[0], &assignment);
    rubric_free(&rubric);
    if (read && submission->refusal[0] != '\0') {
        complain("%s: %s", options->names[0], submission->refusal);
        return false;
    }
    if (read && !options->lines &&
        (!options->quiet || submission->omits_code)) {
        OWNED char *account = (options->quiet ? account_brief : account_text)(
            submission->account);
        fputs(account, options->quiet ? stderr : stdout);
        fflush(stdout);
    }
    return read;
}

bool building_read(const struct options *options, struct submission *submission)
{
    struct dialect_choice dialect = options->dialect;
    return read_submission(options, submission, &dialect);
}

int building_run_in(const struct options *options, const char *scratch)
{
    struct submission submission;
    struct options settled = *options;
    int status = read_submission(options, &submission, &settled.dialect)
                     ? build_submission(&settled, scratch, &submission)
                     : STATUS_USAGE;
    submission_free(&submission);
    return status;
}

int building_run(const struct options *options)
{
    return building_run_in(options, NULL);
}
