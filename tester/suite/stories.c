/* stories.c - stories for the failures of a suite.
 * Layer: tester/suite. See stories.h. */
#include "tester/suite/stories.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "tester/debug/shrink/shrunk_files.h"
#include "tester/debug/shrink/story.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/text.h"

/* For candidates. With the last runs and the page, a story takes up to 10 s and
 * 3 s. */
static const double asked_s = 7, unasked_s = 2;

/* A longer run cannot even be recorded, played and drawn in that time. */
enum { UNASKED_STEPS_MAX = 300000 };

bool stories_prepare(const struct options *options)
{
    const char *folder = options->explain_path;
    char inside[PATH_MAX];
    if (!folder) {
        return true;
    }
    snprintf(inside, sizeof(inside), "%s/.", folder);
    if ((mkdir(folder, 0777) != 0 && errno != EEXIST) ||
        access(inside, W_OK) != 0) {
        complain("--explain %s: %s; name a folder to write into", folder,
                 strerror(errno));
        return false;
    }
    return true;
}

static void tell(struct suite *suite, const struct tally *result,
                 const char *stem, double seconds)
{
    static struct story story;
    struct failure *failure = result->detailed->failure;
    struct options options =
        options_to_repeat(suite->options, result->detailed);
    suite->explained = true;
    if (story_open(&story, &options, &suite->impl, result->test, seconds) &&
        story_is_possible(story.first_key.kind) && story_shrink(&story, stem) &&
        story_draw(&story, stem)) {
        FILE *text = text_stream(&failure->story, NULL);
        story_print(&story, text);
        fclose(text);
        failure->picture = text_of("%s.html", stem);
    }
    story_close(&story);
}

void stories_add(struct suite *suite, const struct tally *result)
{
    const struct options *options = suite->options;
    const struct outcome *outcome = result->detailed;
    char stem[PATH_MAX];
    if (!outcome || !story_is_possible(outcome->kind) || options->real) {
        return;
    }
    if (options->explain_path) {
        snprintf(stem, sizeof(stem), "%s/%s-%" PRIu64 "%s",
                 options->explain_path, text_base_name(result->test->name),
                 outcome->seed, options->settings.race ? "-race" : "");
        if (shrunk_files_claim(stem, "--explain")) {
            tell(suite, result, stem, asked_s);
        }
    } else if (options->interactive && !suite->style->one_failure &&
               suite->look.terminal && !suite->explained &&
               outcome->steps <= UNASKED_STEPS_MAX) {
        char *folder = last_failure_folder();
        if (folder && access(folder, W_OK) == 0) {
            snprintf(stem, sizeof(stem), "%s/shrunk", folder);
            shrunk_files_avoid_inputs(stem);
            tell(suite, result, stem, unasked_s);
        }
        free(folder);
    }
}
