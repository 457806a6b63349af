/* from_source.c - lets --impl name sources in place of a plug-in.
 * Layer: tester/run/setup. See from_source.h. */
#include "tester/run/setup/from_source.h"

#include <sys/stat.h>

#include "tester/run/intake/names.h"
#include "tester/run/setup/building.h"
#include "tester/util/text.h"

bool from_source_applies(const char *path)
{
    struct stat about;
    return (stat(path, &about) == 0 && S_ISDIR(about.st_mode)) ||
           name_is_unit(path) || name_is_archive(path);
}

char *from_source_build(const struct options *options, char **scratch)
{
    *scratch = folder_temporary("impl");
    if (!*scratch) {
        return NULL;
    }
    char *plugin = text_of("%s/submission.so", *scratch);
    struct options build = {.program = options->program,
                            .names = &options->impl,
                            .name_count = 1,
                            .output_path = plugin,
                            .dialect = options->dialect,
                            .settings.race = options->settings.race,
                            .lines = options->lines,
                            .weak_cage = options->weak_cage,
                            /* Testing one's own code must work everywhere. */
                            .own_code = !options->graded,
                            .quiet = true};
    /* In a folder with several labs, the intake then takes the one meant. */
    if (options->grade.lab && !options->grade.course) {
        build.grade.lab = options->grade.lab;
    }
    if (building_run_in(&build, *scratch) != STATUS_PASSED) {
        free(plugin);
        return NULL;
    }
    return plugin;
}
