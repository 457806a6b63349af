/* end.c - completes the tape of one of the tester's runs.
 * Layer: tester/cluster/tape. See write.h. The library of embed/ leaves this
 * file out, and so needs neither jansson nor libsodium. */
#include "tester/cluster/tape/write.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/cluster/scenario/format/rotated.h"
#include "tester/cluster/tape/settings_table.h"
#include "tester/util/hash.h"

/* The caller frees the text. */
static char *settings_text(struct run_settings settings)
{
    settings.branch = NULL; /* the tape has its branches as actions */
    json_auto_t *object = settings_json(settings);
    char *text = json_dumps(object, JSON_COMPACT);
    LAB_ASSERT(text);

    return text;
}

int tape_end(FILE *file, const struct lab_test *test, const struct lab_run *run,
             const struct verdict *verdict, const struct findings *diagnosis,
             const char *impl)
{
    const char *slash = strrchr(impl, '/');
    struct hash impl_hash = hash_file_or_empty(impl);
    OWNED char *scenario =
        test->scenario ? scenario_text(scenario_at(test, run->seed)) : NULL;
    OWNED char *settings = settings_text(run->settings);

    return tape_write_head(file, test, run, verdict,
                           &(struct tape_origin){
                               .impl = slash ? slash + 1 : impl,
                               .impl_hash = impl_hash.text,
                               .program_hash = hash_program(),
                               .scenario = scenario,
                               .settings = settings,
                               .diagnosis = diagnosis,
                           });
}
