/* cmd_datadriven.c - raftlab datadriven: scenario files against raftcore.
 * Layer: tester/cli; includes datadriven. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/text_file.h"
#include "hosts/datadriven/run.h"
#include "tester/run/report/print.h"
#include "tester/util/new_file.h"

enum { FILE_BYTES_MAX = 16 << 20 };

static bool write_whole(const char *path, const struct rc_text *text)
{
    struct new_file file;
    bool good = new_file_open(&file, path) == LAB_OK;
    if (good) {
        fwrite(text->at, 1, text->size, file.stream);
        good = new_file_keep(&file) == LAB_OK;
    }
    if (!good) {
        complain("%s: cannot be written: %s", path, strerror(errno));
    }
    return good;
}

static void print_file(const struct look *look, const struct options *options,
                       const struct file_run *run)
{
    bool passed = run->mismatches == 0 || options->rewrite;
    print_verdict(look, passed ? VERDICT_PASS : VERDICT_FAIL, 4);
    printf(" %s: %zu directives", run->name, run->directives);
    if (run->mismatches > 0) {
        printf(", %zu %s", run->mismatches,
               options->rewrite ? "rewritten" : "differ");
    }
    printf("\n");
    if (!options->quiet && !options->rewrite) {
        fputs(rc_text_of(&run->diffs), stdout);
    }
}

enum outcome_of_file { FILE_PASSED, FILE_DIFFERS, FILE_BAD };

static enum outcome_of_file run_text(const struct look *look,
                                     const struct options *options,
                                     struct file_run *run)
{
    if (!file_run(run)) {
        complain("%s:%d: %s", run->name, run->line, rc_text_of(&run->error));
        return FILE_BAD;
    }
    bool differs = run->mismatches > 0;
    if (options->rewrite && differs && !write_whole(run->name, &run->written)) {
        return FILE_BAD;
    }
    print_file(look, options, run);
    return differs && !options->rewrite ? FILE_DIFFERS : FILE_PASSED;
}

static enum outcome_of_file run_path(const struct look *look,
                                     const struct options *options,
                                     const char *path)
{
    struct file_run run = {.name = path, .rewrite = options->rewrite};
    char error[1024];
    char *text = text_file_read(path, "a data-driven test", FILE_BYTES_MAX,
                                &run.size, error, sizeof(error));
    if (!text) {
        complain("%s", error);
        return FILE_BAD;
    }
    enum outcome_of_file outcome;
    if (memchr(text, '\0', run.size)) {
        complain("%s: not a text file: it contains a zero byte", path);
        outcome = FILE_BAD;
    } else {
        run.text = text;
        outcome = run_text(look, options, &run);
    }
    file_run_release(&run);
    free(text);
    return outcome;
}

static int cmd_datadriven(const struct options *options)
{
    struct look look = look_now(options);
    int count[FILE_BAD + 1] = {0, 0, 0};
    if (options->name_count == 0) {
        complain("datadriven needs a file (see raftlab datadriven --help)");
        return STATUS_USAGE;
    }
    for (int i = 0; i < options->name_count; i++) {
        const char *path = options->names[i];
        if (options->rewrite && strcmp(path, "-") == 0) {
            complain("--rewrite: standard input cannot be written");
            return STATUS_USAGE;
        }
        count[run_path(&look, options, path)]++;
        fflush(stdout);
    }
    printf("%d passed, %d failed\n", count[FILE_PASSED],
           count[FILE_DIFFERS] + count[FILE_BAD]);
    return count[FILE_BAD] > 0       ? STATUS_USAGE
           : count[FILE_DIFFERS] > 0 ? STATUS_FAILED
                                     : STATUS_PASSED;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--rewrite", rewrite, "store the actual output in the files"),
    OPT_FLAG("--quiet", quiet, "print no differences"), OPT_ALSO(color_option));

const struct command command_datadriven = {
    .summary = "run etcd's test files against raftcore",
    .usage = "datadriven FILE... [OPTIONS]",
    .about = "Runs each directive of a data-driven test file against raftcore, "
             "and shows where the actual output (+) differs from the expected "
             "output (-). The name of the folder, or else the first directive, "
             "determines the kind of file: interaction, quorum or confchange.",
    .options = option_rows,
    .run = cmd_datadriven,
};
