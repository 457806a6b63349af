/* from_source.c - lets --impl name sources in place of a plug-in.
 * Layer: tester/setup. See from_source.h. */
#include "tester/setup/from_source.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tester/cage/compile_enter.h"
#include "tester/intake/submission.h"
#include "tester/setup/building.h"
#include "tester/util/text.h"

bool from_source_applies(const char *path)
{
    static const char *const ends[] = {".c",  ".zip", ".tar", ".tgz",
                                       ".gz", ".bz2", ".xz"};
    struct stat about;
    bool applies = stat(path, &about) == 0 && S_ISDIR(about.st_mode);
    for (size_t i = 0; i < sizeof(ends) / sizeof(ends[0]); i++) {
        applies |= text_ends_with(path, ends[i]);
    }
    return applies;
}

static bool lie_in(const char *folder, const struct files *files)
{
    bool all = true;
    for (size_t i = 0; all && i < files->count; i++) {
        char *path = text_of("%s/%s", folder, files->at[i].name);
        all = access(path, F_OK) == 0;
        free(path);
    }
    return all;
}

/* Return what to compile, or NULL. Sources stay where they are if possible, so
 * that the compiler and gdb name the files that the user edits. */
static const char *place(const char *path, const char *scratch)
{
    struct submission submission;
    if (text_ends_with(path, ".c")) {
        return path;
    }
    bool ok = submission_read(&submission, path, NULL);
    if (ok && submission.refusal[0] != '\0') {
        complain("%s: %s", path, submission.refusal);
        ok = false;
    }
    const struct files *files = &submission.files;
    const char *folder = lie_in(path, files) ? path : scratch;
    for (size_t i = 0; ok && folder == scratch && i < files->count; i++) {
        ok = file_write(scratch, files->at[i].name, files->at[i].content);
    }
    files_free(&submission.files);
    return ok ? folder : NULL;
}

char *from_source_build(const struct options *options, char **scratch)
{
    const char *temporary = getenv("TMPDIR");
    *scratch = text_of("%s/raftlab-impl.XXXXXX",
                       temporary && temporary[0] ? temporary : "/tmp");
    if (!mkdtemp(*scratch)) {
        complain("cannot make %s: %s; set TMPDIR to a writable folder",
                 *scratch, strerror(errno));
        return NULL;
    }
    const char *sources = place(options->impl, *scratch);
    char *plugin = text_of("%s/submission.so", *scratch);
    struct options build = {.program = options->program,
                            .names = &sources,
                            .name_count = 1,
                            .output_path = plugin,
                            .race = options->race,
                            .weak_cage =
                                true, /* testing must work everywhere */
                            .quiet = true};
    if (!sources || building_run(&build) != STATUS_PASSED) {
        free(plugin);
        return NULL;
    }
    return plugin;
}

void from_source_remove(char *scratch)
{
    if (scratch) {
        remove_folder(scratch);
    }
    free(scratch);
}
