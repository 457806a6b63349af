/* cmd_similar.c - raftlab similar: ranks pairs of submissions by shared code.
 * Layer: tester/cli. Sources are only read; links in them are not followed.
 */
#include "tester/cli/cmd.h"

#include <string.h>

#include "tester/grade/class/download.h"
#include "tester/grade/similar/corpus.h"
#include "tester/run/intake/submission.h"
#include "tester/run/intake/upload.h"
#include "tester/run/setup/selection.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

enum { PAIRS_AT_LEAST = 20 };

struct reading {
    struct corpus *corpus;
    struct assignment assignment;
    size_t submissions; /* that have sources */
};

/* False: there are none. */
static bool add_files(struct reading *reading, const char *author,
                      enum author_kind kind, const struct files *files)
{
    corpus_add_author(reading->corpus, author, kind);
    for (size_t i = 0; i < files->count; i++) {
        corpus_add_file(reading->corpus, files->at[i].name,
                        files->at[i].content);
    }
    return files->count > 0;
}

static bool add_all_sources(struct reading *reading, const char *author,
                            const char *path, enum author_kind kind)
{
    struct upload upload;
    bool read = upload_read(&upload, path);
    while (read && upload_has_archives(&upload)) {
        read = upload_open_archives(&upload);
    }
    read = read && add_files(reading, author, kind, &upload.sources);
    upload_free(&upload);
    return read;
}

/* Compare what would be graded; if that is unclear, everything. */
static void add_submission(struct reading *reading, const char *author,
                           const char *path, enum author_kind kind)
{
    struct submission submission;
    if (submission_read(&submission, path, &reading->assignment)) {
        bool added = submission.refusal[0] == '\0'
                         ? add_files(reading, author, kind, &submission.files)
                         : add_all_sources(reading, author, path, kind);
        reading->submissions += added;
        if (!added) {
            complain("warning: %s is left out: %s", author, submission.refusal);
        }
    }
    submission_free(&submission);
}

/* False: one line says why there is nothing to compare in this folder. */
static bool read_class(struct reading *reading, const char *folder,
                       enum author_kind kind)
{
    struct roster roster = {.layout = LAYOUT_PLAIN};
    size_t before = reading->submissions;
    bool read = download_read(&roster, &(struct download){.path = folder});
    for (size_t i = 0; read && i < roster.student_count; i++) {
        const struct student *student = roster.students[i];
        bool is_plain = roster.layout == LAYOUT_PLAIN;
        char *author =
            text_of("%s%s%s", folder, text_ends_with(folder, "/") ? "" : "/",
                    is_plain ? text_base_name(student->path) : student->name);
        clean_line(author, strlen(author) + 1);
        add_submission(reading, author, student->path, kind);
        free(author);
    }
    roster_free(&roster);
    if (read && reading->submissions == before) {
        complain("similar: %s has no submission; it should hold a folder or a "
                 ".c file for each student",
                 folder);
    }
    return reading->submissions > before;
}

static void print_pair(size_t rank, const struct likeness *pair)
{
    printf("%4zu %6zu", rank, pair->shared);
    for (int i = 0; i < 2; i++) {
        const struct likeness_side *side = &pair->sides[i];
        char line[1024];
        snprintf(line, sizeof(line), "%3d %% of %s, %s:%u-%u", side->percent,
                 side->author, side->file, side->first_line, side->last_line);
        clean_line(line, sizeof(line));
        printf("%*s%s\n", i == 0 ? 2 : 13, "", line);
    }
}

static void print_ranking(const struct reading *reading)
{
    size_t most = reading->submissions > PAIRS_AT_LEAST ? reading->submissions
                                                        : PAIRS_AT_LEAST;
    struct likeness *pairs = lab_xcalloc(most, sizeof(*pairs));
    size_t count = corpus_rank(reading->corpus, pairs, most);
    puts(count ? "rank shared  share of each, and their longest common passage"
               : "No two submissions share a passage.");
    for (size_t i = 0; i < count; i++) {
        print_pair(i + 1, &pairs[i]);
    }
    printf("Submissions compared: %zu. This is a hint, not proof: read the "
           "code.\n",
           reading->submissions);
    free(pairs);
}

static int cmd_similar(const struct options *options)
{
    int names = options->name_count;
    int own = options->similar.against ? options->similar.before : names;
    if (own != 1 || (options->similar.against && names == 1)) {
        complain("similar takes one folder of submissions, and others after "
                 "--against, as in: raftlab similar 2027 --against 2025 2026");
        return STATUS_USAGE;
    }
    struct rubric rubric = {.count = 0};
    bool read =
        !selection_names_rubric(options) || selection_rubric(options, &rubric);
    struct reading reading = {corpus_new(), assignment_of(&rubric), 0};
    const char *base = options->similar.base;
    if (read && base && !add_all_sources(&reading, base, base, AUTHOR_BASE)) {
        read = false;
        complain(
            "--base %s: must be a C source, one in C++, or a folder with some",
            base);
    }
    for (int i = 0; read && i < names; i++) {
        read = read_class(&reading, options->names[i],
                          i == 0 ? AUTHOR_NEW : AUTHOR_OLD);
    }
    if (read && reading.submissions < 2) {
        read = false;
        complain("similar: %s has only one submission, so nothing was "
                 "compared; if it holds a download, name that instead",
                 options->names[0]);
    }
    if (read) {
        print_ranking(&reading);
    }
    corpus_free(reading.corpus);
    rubric_free(&rubric);
    return read ? STATUS_PASSED : STATUS_USAGE;
}

static bool store_against(const struct option_row *row, const char *text,
                          struct options *options)
{
    (void)row;
    (void)text;
    if (!options->similar.against) {
        options->similar.before = options->name_count;
    }
    return true;
}

static const struct option_row option_rows[] =
    OPT_LIST(OPT_CUSTOM("--against", NULL, store_against,
                        "the folders that follow hold earlier or public "
                        "solutions, which are not compared with each other",
                        OPT_GIVEN(similar.against)),
             OPT_TEXT("--base", "PATH", similar.base,
                      "ignore this code, which everybody was given"),
             OPT_ALSO(rubric_options));

const struct command command_similar = {
    .summary = "rank pairs of submissions by shared code",
    .usage = "similar DIR [--against DIR...] [--base PATH]",
    .about =
        "Ranks pairs of submissions by the code that they share, regardless of "
        "names, comments, layout and order. Each DIR is a folder or a "
        "download, as for 'raftlab batch', and the files that a grade would "
        "compile are compared. The ranking tells you what to read and "
        "is never proof, because all Rafts follow the same figure.\n\n"
        "The column \"shared\" counts fingerprints, about two for each line. "
        "Code that occurs in more than ten submissions, and in more than half "
        "of them, is ignored. The list has as many pairs as there are "
        "submissions, or 20 if that is more.",
    .options = option_rows,
    .output = OUTPUT_WRAPPED,
    .run = cmd_similar,
};
