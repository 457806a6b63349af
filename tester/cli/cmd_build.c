/* cmd_build.c - raftlab build: compiles an untrusted submission.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <elf.h>
#include <string.h>

#include "tester/run/setup/building.h"
#include "tester/run/setup/implementation.h"
#include "tester/util/text.h"

static int load(struct options options, const char *plugin)
{
    struct implementation impl;
    options.impl = plugin;
    options.graded = true;
    if (!implementation_open(&options, &impl)) {
        return implementation_machine_failed() ? STATUS_USAGE : STATUS_FAILED;
    }
    implementation_close(&impl);
    return STATUS_PASSED;
}

static int cmd_build(const struct options *options)
{
    if (options->name_count == 1 && options->only_loads &&
        !options->output_path && text_ends_with(options->names[0], ".so")) {
        return load(*options, options->names[0]);
    }
    if (options->name_count != 1 || !options->output_path) {
        complain("build needs a folder or a .c file, and -o FILE.so");
        return STATUS_USAGE;
    }
    int status = building_run(options);
    return status == STATUS_PASSED && options->only_loads
               ? load(*options, options->output_path)
               : status;
}

/* A program is a shared object as well, but names its interpreter. */
static bool is_shared_library(const char *path)
{
    Elf64_Ehdr head;
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }

    bool is = fread(&head, sizeof(head), 1, file) == 1 &&
              memcmp(head.e_ident, ELFMAG, SELFMAG) == 0 &&
              head.e_type == ET_DYN &&
              fseek(file, (long)head.e_phoff, SEEK_SET) == 0;
    for (int i = 0; is && i < head.e_phnum; i++) {
        Elf64_Phdr segment;
        is = fread(&segment, sizeof(segment), 1, file) == 1 &&
             segment.p_type != PT_INTERP;
    }

    fclose(file);
    return is;
}

static const struct file_kind plugin_kind = {"a plug-in",
                                             .fits = is_shared_library};

static const struct option_row option_rows[] = OPT_LIST(
    OPT_OUTPUT("FILE.so", plugin_kind,
               "the plug-in; it is replaced only by a complete one"),
    OPT_FLAG("--race", settings.race, "compile for 'raftlab test --race'"),
    OPT_FLAG("--load", only_loads,
             "also load the plug-in as a grade does; if that fails, the exit "
             "status is 1"),
    OPT_WORD("--cage", "weak", weak_cage,
             "compile even where no sandbox works"),
    OPT_ALSO(rubric_options), OPT_ALSO(std_option));

const struct command command_build = {
    .summary = "compile an untrusted submission in a sandbox",
    .usage = "build FOLDER|ARCHIVE|FILE.c -o FILE.so [OPTIONS]\n"
             "build FILE.so --load [OPTIONS]",
    .about =
        "Compiles a solution in the cage (a sandbox), so that it can neither "
        "include other files of this machine nor fill its memory or disk. The "
        "environment variables CC and CXX name the compilers.\n\n"
        "It chooses the files as a grade does (docs/submissions.md), and lists "
        "them. If the submission holds several labs, name one with --lab or "
        "--rubric. A single FILE.c sees no other file. The exit status is 1 if "
        "the sources do not compile, and 2 if a correct file does not compile "
        "here either.",
    .options = option_rows,
    .run = cmd_build,
};
