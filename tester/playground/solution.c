/* solution.c - the Raft that the playground runs, as it is on disk now.
 * Layer: tester/playground. See solution.h. */
#include "tester/playground/solution.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "tester/setup/building.h"
#include "tester/setup/from_source.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

static struct options to_build(const struct options *options)
{
    return (struct options){.program = options->program,
                            .names = &options->impl,
                            .name_count = 1,
                            .weak_cage = true,
                            .quiet = true};
}

struct digest solution_stamp(const struct options *options)
{
    struct digest stamp = {""};
    if (options->impl && from_source_applies(options->impl)) {
        struct submission submission;
        struct options build = to_build(options);
        if (building_read(&build, &submission)) {
            stamp = submission.hash;
        }
        submission_free(&submission);
    } else if (options->impl) {
        snprintf(stamp.hex, sizeof(stamp.hex), "%s",
                 hash_file_or_empty(options->impl).text);
    }
    return stamp;
}

bool solution_open(const struct options *options, const struct digest *stamp,
                   const char *cache, struct implementation *impl)
{
    if (!options->impl || !from_source_applies(options->impl)) {
        return implementation_open(options, impl);
    }
    if (stamp->hex[0] == '\0') {
        return false; /* solution_stamp() has said why */
    }
    char *plugin = text_of("%s/%s.so", cache, stamp->hex);
    struct options build = to_build(options), built = *options;
    build.output_path = built.impl = plugin;
    bool exists = access(plugin, F_OK) == 0;
    if (!exists) {
        folder_clear(cache, "*.so");
        exists = building_run(&build) == STATUS_PASSED;
    }
    bool opened = exists && implementation_open(&built, impl);
    free(plugin);
    return opened;
}
