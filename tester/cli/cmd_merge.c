/* cmd_merge.c - raftlab merge: one report from the shards of a sweep.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include "tester/suite/sweep/sweep_report.h"

static bool add_folder(struct merge *merge, const char *folder,
                       char error[SWEEP_ERROR_BYTES])
{
    struct plan plan;
    if (!plan_read(&plan, folder, error)) {
        return false;
    }
    const char *differs = plan_difference(merge->plan, &plan);
    plan_release(&plan);
    if (differs) {
        return sweep_fail(error,
                          "%s holds a sweep that differs in \"%s\"; merge only "
                          "copies of one sweep",
                          folder, differs);
    }
    return merge_folder(merge, folder, error);
}

static int cmd_merge(const struct options *options)
{
    char error[SWEEP_ERROR_BYTES];
    struct plan plan;
    struct merge merge;
    if (options->name_count == 0) {
        complain("merge needs the folder of a sweep");
        return STATUS_USAGE;
    }
    if (!sweep_report_claim(options, options->names[0])) {
        return STATUS_USAGE;
    }
    if (!plan_read(&plan, options->names[0], error)) {
        complain("%s", error);
        return STATUS_USAGE;
    }
    merge_init(&merge, &plan);
    bool merged = true;
    for (int i = 0; merged && i < options->name_count; i++) {
        merged = add_folder(&merge, options->names[i], error);
    }
    int status = STATUS_USAGE;
    if (merged) {
        status = sweep_report(options, options->names[0], &merge);
    } else {
        complain("%s", error);
    }
    merge_release(&merge);
    plan_release(&plan);
    return status;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_WRITES_FILE("--json", "PATH", json_path, report_kind,
                    "the report (default: report.json in the first folder)"),
    OPT_FLAG("--verbose", verbose, "list all causes of failures"));

const struct command command_merge = {
    .summary = "combine the shards of a sweep into one report",
    .usage = "merge FOLDER... [OPTIONS]",
    .about = "Adds up the finished shards of a sweep, even while it is "
             "running. Several folders must be copies of the same sweep, and "
             "each shard counts once. Results from another program, plug-in or "
             "plan are refused. The exit status is 3 if no run applied, or if "
             "none failed but "
             "shards are missing.",
    .options = option_rows,
    .run = cmd_merge,
};
