/* cmd_similar.c - raftlab similar: ranks pairs of submissions by shared code.
 * Layer: tester/cli. Sources are only read; links in them are not followed.
 */
#include "tester/cli/cmd.h"

#include <dirent.h>
#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cage/sources.h"
#include "tester/intake/packing.h"
#include "tester/similar/corpus.h"
#include "tester/util/clean_text.h"

enum { SUBMISSION_BYTES = 16 << 20, PAIRS_AT_LEAST = 20 };

struct reading {
    struct corpus *corpus;
    size_t submissions; /* that have sources */
    size_t bytes;       /* of the one that is being read */
};

static int by_name(const FTSENT **a, const FTSENT **b)
{
    return strcmp((*a)->fts_name, (*b)->fts_name);
}

/* All that 'raftlab build' lets a compiler see. */
static bool is_source(const FTSENT *entry)
{
    return entry->fts_info == FTS_F && sources_has_suffix(entry->fts_name);
}

static void add_source(struct reading *reading, const char *path,
                       const char *name, struct bytes source)
{
    if (source.size > SUBMISSION_BYTES - reading->bytes) {
        complain("warning: %s: %s is left out: the submission is too large",
                 path, name);
        return;
    }
    corpus_add_file(reading->corpus, name, source);
    reading->bytes += source.size;
}

static void read_source(struct reading *reading, const char *path,
                        const char *name)
{
    struct bytes source;
    if (!file_read(path, SUBMISSION_BYTES - reading->bytes, &source)) {
        complain("warning: %s is left out: %s", path, strerror(errno));
        return;
    }
    add_source(reading, path, name, source);
    bytes_free(&source);
}

static void read_archive(struct reading *reading, const char *path)
{
    char error[PACKING_ERROR_BYTES] = "";
    struct bytes archive = {NULL, 0};
    struct files files = {.count = 0};
    if (!packing_load()) {
        return;
    }
    if (!file_read(path, (size_t)PACKING_MIB_MAX << 20, &archive) ||
        !packing_read(archive, sources_has_suffix, &files, error)) {
        complain("warning: %s: %s", path, error[0] ? error : strerror(errno));
    }
    for (size_t i = 0; i < files.count; i++) {
        add_source(reading, path, files.at[i].name, files.at[i].content);
    }
    files_free(&files);
    bytes_free(&archive);
}

/* Read a source, an archive, or all sources below a folder. */
static void read_tree(struct reading *reading, const char *path)
{
    char *const paths[] = {(char *)path, NULL};
    FTS *tree = fts_open(paths, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
    for (FTSENT *entry; tree && (entry = fts_read(tree)) != NULL;) {
        const char *inner = entry->fts_path + strlen(path);
        if (entry->fts_level > 0 && entry->fts_name[0] == '.') {
            fts_set(tree, entry, FTS_SKIP);
        } else if (is_source(entry)) {
            read_source(reading, entry->fts_path,
                        inner[0] ? inner + (inner[0] == '/') : entry->fts_name);
        } else if (entry->fts_level == 0 && entry->fts_info == FTS_F) {
            read_archive(reading, path);
        }
    }
    if (tree) {
        fts_close(tree);
    }
}

/* False: it has no sources. */
static bool read_submission(struct reading *reading, const char *path,
                            enum author_kind kind)
{
    corpus_add_author(reading->corpus, path, kind);
    reading->bytes = 0;
    read_tree(reading, path);
    return reading->bytes > 0;
}

static int is_visible(const struct dirent *entry)
{
    return entry->d_name[0] != '.';
}

/* False: one line says why there is nothing to compare in this folder. */
static bool read_class(struct reading *reading, const char *folder,
                       enum author_kind kind)
{
    struct dirent **entries;
    size_t before = reading->submissions;
    int count = scandir(folder, &entries, is_visible, alphasort);
    if (count < 0) {
        complain("similar: %s: %s", folder, strerror(errno));
        return false;
    }
    for (int i = 0; i < count; i++) {
        char path[2 * PATH_MAX];
        snprintf(path, sizeof(path), "%s%s%s", folder,
                 folder[strlen(folder) - 1] == '/' ? "" : "/",
                 entries[i]->d_name);
        if (read_submission(reading, path, kind)) {
            reading->submissions++;
        } else {
            complain("warning: %s is left out: it has no C sources", path);
        }
        free(entries[i]);
    }
    free(entries);
    if (reading->submissions == before) {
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
    struct reading reading = {.corpus = corpus_new()};
    const char *base = options->similar.base;
    bool read = !base || read_submission(&reading, base, AUTHOR_BASE);
    if (!read) {
        complain("--base %s: must be a C source, or a folder with some", base);
    }
    for (int i = 0; read && i < names; i++) {
        read = read_class(&reading, options->names[i],
                          i == 0 ? AUTHOR_NEW : AUTHOR_OLD);
    }
    if (read) {
        print_ranking(&reading);
    }
    corpus_free(reading.corpus);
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
                      "ignore this code, which everybody was given"));

const struct command command_similar = {
    .summary = "rank pairs of submissions by shared code",
    .usage = "similar DIR [--against DIR...] [--base PATH]",
    .about =
        "Ranks pairs of submissions by the code that they share, regardless of "
        "names, comments, layout and order. Each DIR holds a folder, archive "
        "or .c file for each student. The ranking tells you what to read and "
        "is never proof, because all Rafts follow the same figure.\n\n"
        "The column \"shared\" counts fingerprints, about two for each line. "
        "Code that occurs in more than ten submissions, and in more than half "
        "of them, is ignored. The list has as many pairs as there are "
        "submissions, or 20 if that is more.",
    .options = option_rows,
    .run = cmd_similar,
};
