/* cmd_search.c - raftlab search: looks for a schedule that breaks a rule.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tester/cli/new_file.h"
#include "tester/cli/picture.h"
#include "tester/cli/searching.h"
#include "tester/play/scenario_test.h"

/* Play the file that was written, so that the page names its lines. */
static void draw(const struct searching *search, const char *path,
                 const char *again)
{
    char page[PATH_MAX], error[SCENARIO_ERROR_BYTES];
    struct scenario scenario;
    if (!scenario_read(path, &scenario, error)) {
        complain("%s", error);
        return;
    }
    struct runner_job job = {.test = scenario_test(path, path, &scenario),
                             .run = search->run};
    job.run.seed = search->finding.seed;
    picture_path(path, ".json", page);
    if (picture_take(job, search->impl_path, again, page)) {
        printf("picture: %s\n", page);
    } else {
        complain("cannot write %s: %s", page, strerror(errno));
    }
}

static int report(const struct searching *search, struct new_file *file,
                  const char *path)
{
    const struct options *options = search->options;
    searching_print(search);
    if (search->finding.failed == 0) {
        return verdict_passed(search->verdict.kind) ? STATUS_PASSED
                                                    : STATUS_FAILED;
    }
    bool is_regular = file->temporary != NULL;
    searching_write(search, file->stream);
    if (new_file_keep(file) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        return STATUS_USAGE;
    }
    char again[3 * PATH_MAX];
    snprintf(again, sizeof(again), "%s run %s%s%s", options->program, path,
             options->impl ? " --impl " : "",
             options->impl ? options->impl : "");
    /* With fewer seeds, each run takes long. */
    if (is_regular && search->finding.seeds == CONFIRM_SEEDS) {
        draw(search, path, again);
    }
    printf("again: %s\n", again);
    return STATUS_FAILED;
}

/* The file is opened first: nobody wants to hear after an hour that it cannot
 * be written. */
int cmd_search(const struct options *options)
{
    static struct searching search;
    const char *path =
        options->output_path ? options->output_path : "found.json";
    struct look look = look_now(options);
    struct implementation impl;
    struct new_file file;
    if (!implementation_open(options, &impl)) {
        return STATUS_USAGE;
    }
    int status = STATUS_USAGE;
    if (new_file_open(&file, path) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
    } else {
        status = searching_run(&search, options, &look, &impl);
        if (status == STATUS_PASSED || status == STATUS_FAILED) {
            status = report(&search, &file, path);
        }
        new_file_drop(&file);
    }
    implementation_close(&impl);
    return status;
}
