/* cmd_choose.c - raftlab choose-files: tells lab.mk what to compile and hand
 * in. Layer: tester/cli. See cmd.h.
 *
 * Learners keep a copy of lab.mk, so the arguments and the list must stay as
 * they are. */
#include "tester/cli/cmd.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/run/intake/account.h"
#include "tester/run/intake/compiler_note.h"
#include "tester/run/intake/names.h"
#include "tester/run/intake/submission.h"
#include "tester/run/intake/workplace.h"
#include "tester/run/rubric/description.h"
#include "tester/run/setup/lab_program.h"
#include "tester/util/append.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

enum { HASH_DIGITS = 16 };

struct solution {
    struct upload upload;
    struct submission submission;
};

/* In these, `index` counts the chosen files. */

static const struct file *original_of(const struct solution *solution,
                                      size_t index)
{
    const struct submission *submission = &solution->submission;
    const struct file *file = solution->upload.sources.at;
    OWNED char *name =
        text_of("%s%s", submission->root, submission->files.at[index].name);
    while (strcmp(file->name, name) != 0) {
        file++;
    }
    return file;
}

static const char *path_of(const struct solution *solution, size_t index)
{
    return member_text(solution->upload.paths,
                       original_of(solution, index)->name);
}

/* ---- The list -----------------------------------------------------------*/

/* The path as the shell needs it, and without what would end a word or a field
 * in make. */
static void print_path(const char *path)
{
    OWNED char *argument =
        text_of("%s%s", strchr("-@", path[0]) ? "./" : "", path);
    OWNED char *quoted = text_for_shell(argument);
    for (const char *at = quoted; *at != '\0'; at++) {
        printf(strchr("% :", *at) ? "%%%02X" : "%c", *at);
    }
}

/* A name for the file's object that needs no quoting, and that no other has. */
static void print_key(const char *path)
{
    enum { READABLE_MAX = 40, DISTINCT_DIGITS = 8 };
    const char *base = text_base_name(path);
    for (size_t i = 0; i < READABLE_MAX && isalnum((unsigned char)base[i]);
         i++) {
        putchar(base[i]);
    }
    printf("_%.*s", DISTINCT_DIGITS, digest_of(bytes_of_text(path)).hex);
}

/* Of all sources but the compiled ones, and of the compiled ones from `first`
 * up to `end`. A file that is left out counts, so that an edit of the wrong
 * copy repeats the note about it. */
static struct digest hash_of(const struct solution *solution, json_t *hashes,
                             size_t first, size_t end)
{
    json_auto_t *relevant = json_copy(hashes);
    for (size_t i = 0; i < solution->submission.compiled; i++) {
        if (i < first || i >= end) {
            json_object_del(relevant, original_of(solution, i)->name);
        }
    }
    return digest_of_json(relevant);
}

static void print_list(const struct solution *solution)
{
    const struct submission *submission = &solution->submission;
    json_auto_t *hashes = json_object();
    for (size_t i = 0; i < solution->upload.sources.count; i++) {
        const struct file *file = &solution->upload.sources.at[i];
        member_set_text(hashes, file->name, digest_of(file->content).hex);
    }

    printf("all:%.*s\n", HASH_DIGITS,
           hash_of(solution, hashes, 0, submission->compiled).hex);
    for (size_t i = 0; i < submission->files.count; i++) {
        const char *path = path_of(solution, i);
        printf("%s:%s:",
               i >= submission->compiled                   ? "included"
               : name_is_cxx(submission->files.at[i].name) ? "c++"
                                                           : "c",
               text_begins_with(path, "../") ? "other" : "own");
        print_key(path);
        printf(":%.*s:", HASH_DIGITS, hash_of(solution, hashes, i, i + 1).hex);
        print_path(path);
        putchar('\n');
    }
}

/* ---- What a person reads ------------------------------------------------*/

/* A grade converts what make must compile as it is. False: one line was printed
 * unless `quiet`. */
static bool check_files(const struct solution *solution, bool quiet)
{
    for (size_t i = 0; i < solution->submission.files.count; i++) {
        const char *text = (const char *)original_of(solution, i)->content.data;
        const char *path = path_of(solution, i), *problem = NULL;
        if (text_begins_with(text, "\xff\xfe") ||
            text_begins_with(text, "\xfe\xff")) {
            problem = "is saved as UTF-16, which compilers cannot read. Save "
                      "it as UTF-8.";
        } else if (strpbrk(path, "\t\n\v\f\r")) {
            problem = "has a line break or a tab in its name. Rename it.";
        }

        if (problem && !quiet) {
            complain("%s %s", path, problem);
        }
        if (problem) {
            return false;
        }
    }
    return true;
}

static bool check(const struct solution *solution, bool quiet)
{
    const char *refusal = solution->submission.refusal;
    if (refusal[0] != '\0' && !quiet) {
        complain("this folder cannot be compiled: %s", refusal);
    }
    return refusal[0] == '\0' && check_files(solution, quiet);
}

static void print_passed_over(const struct solution *solution)
{
    const json_t *list = solution->submission.passed_over;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *file = json_array_get(list, i);
        printf("left out: %s (%s)\n", member_text(file, "name"),
               member_text(file, "why"));
    }
}

/* Only a handout knows its grader: tools/kit/handout.sh. */
static void compare_with_grader(struct compiler_version own, bool cxx)
{
    OWNED char *root = program_root(), *path = text_of("%s/grader.json", root);
    json_auto_t *grader = file_json(path);
    struct compiler_version theirs =
        compiler_version_named(member_text(grader, cxx ? "c++" : "c"));

    if (own.major > 0 && theirs.major > 0 &&
        strcmp(own.name, theirs.name) != 0) {
        printf("Warning: you compile with %s, but the grader's %s may refuse "
               "this.\n",
               own.name, theirs.name);
    }
}

/* lab.mk removes the zip again unless it compiles and loads. */
static bool hand_in(struct solution *solution, const char *zip)
{
    struct files *files = &solution->submission.files;
    bool cxx = compiler_note_is_for_cxx(files, solution->submission.compiled);
    struct compiler_version own = compiler_version(cxx);
    compiler_note_add(files, own);
    if (!submission_write_zip(&solution->submission, zip)) {
        return false;
    }

    json_t *account = json_copy(solution->submission.account);
    json_object_set(account, "left_out", solution->submission.passed_over);
    json_object_del(account, "left_out_count");
    json_object_del(account, "alternative");
    char *text = account_text(account);
    fputs(text, stdout);
    free(text);
    json_decref(account);

    compare_with_grader(own, cxx);
    return true;
}

/* ---- The command --------------------------------------------------------*/

/* A handout's lab that was copied under another name has no rubric, and neither
 * has a skeleton that is being checked. False: one line was printed. */
static bool read_rubric(struct rubric *rubric, const char *path,
                        const char *lab)
{
    if (path[0] != '\0' && access(path, F_OK) != 0) {
        return true;
    }
    if (path[0] == '\0' && !lab_program_enter((struct subject){.lab = lab})) {
        return false;
    }

    bool read =
        path[0] ? rubric_add_file(rubric, path) : rubric_add_lab(rubric, lab);
    if (!read) {
        complain("%s", rubric->error);
    }
    return read;
}

static bool act(struct solution *solution, const char *action)
{
    bool lists = strcmp(action, "list") == 0;
    if (!check(solution, lists)) {
        return false;
    }

    if (lists) {
        print_list(solution);
    } else if (text_ends_with(action, ".zip")) {
        return hand_in(solution, action);
    } else {
        print_passed_over(solution);
    }
    return true;
}

int cmd_choose(int argc, char **argv)
{
    if (argc < 7 || (argc - 4) % 3 != 0) {
        complain("%s is for lab.mk; to choose the files of a submission, use "
                 "'raftlab gather'",
                 argv[1]);
        return STATUS_USAGE;
    }

    const char *action = argv[2];
    OWNED struct lab_place *places = NULL;
    size_t count = 0;
    for (int i = 4; i < argc; i += 3) {
        *APPEND_TO(places, count) =
            (struct lab_place){argv[i], argv[i + 1], argv[i + 2]};
    }

    struct rubric rubric = {.count = 0};
    struct solution solution = {.submission = {.refusal = ""}};
    bool ok = read_rubric(&rubric, argv[3], places[0].lab) &&
              workplace_read(&solution.upload, places, count);
    if (ok) {
        struct assignment assignment = assignment_of(&rubric);
        assignment.is_for_make = !text_ends_with(action, ".zip");
        submission_of_closed(&solution.submission, &solution.upload,
                             &assignment);
        ok = act(&solution, action);
    }

    submission_free(&solution.submission);
    upload_free(&solution.upload);
    rubric_free(&rubric);
    return ok ? STATUS_PASSED : STATUS_USAGE;
}
