/* cmd_gather.c - raftlab gather: copies the files that a grade would compile.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include "tester/cli/gathered.h"
#include "tester/run/setup/building.h"
#include "tester/util/text.h"

static bool is_whole(const struct submission *submission)
{
    if (submission->omitted) {
        complain(
            "a grade would not compile %s, which it takes for a spare copy "
            "or for another lab's; rename that file if you need it, or else "
            "remove it",
            submission->omitted);
    }
    return !submission->omitted;
}

static int cmd_gather(const struct options *given)
{
    struct submission submission;
    struct options options = *given;
    const char *to = options.output_path;
    if (options.name_count != 1 || !to) {
        complain("gather needs a submission, and -o FILE.zip or -o FOLDER");
        return STATUS_USAGE;
    }
    options.quiet = options.json;
    bool done = building_read(&options, &submission) &&
                (!options.all_sources || is_whole(&submission)) &&
                gathered_write(&submission, options.names[0], to);
    if (done && options.json) {
        member_set_text(submission.account, "root", submission.root);
        text_write_json(submission.account, stdout);
    }
    submission_free(&submission);
    return done ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_OUTPUT("TO", gathered_zip_kind,
               "a zip file if the name ends with .zip, or else a folder"),
    OPT_FLAG("--json", json, "list the files as JSON"),
    OPT_FLAG("--whole", all_sources,
             "fail if a source would be left out, unless it is an unchanged "
             "skeleton or has a main()"),
    OPT_ALSO(rubric_options));

const struct command command_gather = {
    .summary = "copy the files that a grade would compile",
    .usage = "gather FOLDER|ARCHIVE -o TO [OPTIONS]",
    .about = "Chooses the files of a submission as a grade does "
             "(docs/submissions.md), lists them, and copies them. If the "
             "submission holds several labs, name one with --lab or --rubric. "
             "'make' and 'make handin' choose in the same way.",
    .options = option_rows,
    .run = cmd_gather,
};
