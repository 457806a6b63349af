/* solution.c - the Raft that the playground runs, as it is on disk now.
 * Layer: tester/debug/playground. See solution.h. */
#include "tester/debug/playground/solution.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/run/setup/building.h"
#include "tester/run/setup/from_source.h"
#include "tester/util/files.h"
#include "tester/util/hash.h"
#include "tester/util/text.h"

static struct options to_build(const struct options *options)
{
    return (struct options){.program = options->program,
                            .names = &options->impl,
                            .name_count = 1,
                            .grade = options->grade,
                            .dialect = options->dialect,
                            .own_code = true,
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

/* A plug-in gets its name in the cache only after it has passed all checks, so
 * that later clicks can skip them. */
static bool build_and_check(const struct options *options, const char *cache,
                            const char *plugin)
{
    struct implementation impl;
    OWNED char *draft = text_of("%s/%d.so", cache, (int)getpid());
    struct options build = to_build(options), built = *options;
    build.output_path = built.impl = draft;
    folder_clear(cache, "*.so");
    if (building_run(&build) != STATUS_PASSED ||
        !implementation_open(&built, &impl)) {
        return false;
    }

    implementation_close(&impl);
    if (rename(draft, plugin) != 0) {
        complain("cannot write %s: %s", plugin, strerror(errno));
        return false;
    }
    return true;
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
    OWNED char *plugin = text_of("%s/%s.so", cache, stamp->hex);
    if ((access(plugin, F_OK) != 0 &&
         !build_and_check(options, cache, plugin)) ||
        !implementation_open_unprobed(plugin, false, impl)) {
        return false;
    }

    implementation_name(impl, options->impl);
    return true;
}

void solution_variables(const struct options *options,
                        const struct implementation *impl,
                        struct runner_job job, const struct verdict *verdict,
                        struct variables *variables)
{
    struct options cached = *options, build = to_build(options);
    struct recordable solution = recordable_of(&cached, impl);
    /* It lies beside the plug-in, and is removed with that. */
    OWNED char *lined = text_of("%s.lines.so", impl->path);
    build.output_path = lined;
    build.lines = true;
    if (solution.impl && from_source_applies(options->impl) &&
        (access(lined, F_OK) == 0 || building_run(&build) == STATUS_PASSED)) {
        cached.lines_impl = lined;
    }
    if (!verdict_is_costly(verdict->kind)) {
        variables_take(variables, &solution, job, verdict->run.hash,
                       verdict->run.steps, WANT_WRITES);
    }
    recordable_close(&solution);
}
