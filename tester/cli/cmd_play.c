/* cmd_play.c - raftlab play: a cluster to click on, in a browser.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/debug/playground/front.h"
#include "tester/debug/playground/server.h"
#include "tester/labs/registry.h"
#include "tester/run/setup/from_source.h"
#include "tester/run/setup/implementation.h"
#include "tester/run/setup/selection.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

/* Say at once that a course's own lab cannot be played, and not on the page. */
static bool check_lab(const struct options *options)
{
    struct rubric rubric = {.count = 0};
    bool has_sources = options->impl && from_source_applies(options->impl);
    if (!options->grade.course || !(has_sources || options->grade.lab)) {
        return true;
    }
    bool ok = selection_rubric(options, &rubric);
    if (ok && rubric.count > 0 && item_roles(&rubric.items[0]) & roles_own()) {
        complain("the playground needs a Raft; this lab has none");
        ok = false;
    }
    rubric_free(&rubric);
    return ok;
}

/* Errors in sources are shown on the page, where an edit can fix them. */
static bool check_solution(const struct options *options, struct code_ran *code)
{
    struct implementation impl;
    if (options->impl && access(options->impl, R_OK) != 0) {
        complain("--impl %s: %s", options->impl, strerror(errno));
        return false;
    }
    if (options->impl && from_source_applies(options->impl)) {
        *code = code_ran_given(options->impl, 0);
        return true;
    }
    if (!implementation_open(options, &impl)) {
        return false;
    }
    *code = impl.code;
    implementation_close(&impl);
    return true;
}

static const struct scenario *find_scenario(const char *name)
{
    if (from_source_applies(name)) {
        OWNED char *quoted = text_for_shell(name);
        complain("%s is not a scenario; to play with this Raft, use: raftlab "
                 "play --impl %s",
                 name, quoted);
        return NULL;
    }
    if (!selection_read(name)) {
        return NULL;
    }
    const struct scenario *scenario = lab_test_find(name)->scenario;
    if (!scenario) {
        complain("%s is not a scenario; 'raftlab shrink' makes one from a "
                 "failure of that test",
                 name);
    } else if (scenario->form == SCENARIO_LIKE) {
        complain("%s is like a test, and the playground has only Raft's steps; "
                 "use 'raftlab run'",
                 name);
        return NULL;
    }
    return scenario;
}

static int write_story(const struct options *options)
{
    if (options->name_count > 0 || options->impl || options->port > 0) {
        complain("--story writes a recording, and takes no scenario, --impl or "
                 "--port; to run a story on your code, use the playground's "
                 "menu");
        return STATUS_USAGE;
    }
    const char *folder = options->output_path ? options->output_path : ".";
    OWNED char *page = front_recording(options->story);
    OWNED char *name = text_of("%s.html", options->story);
    OWNED char *path = text_of("%s/%s", folder, name);
    bool written = page && outputs_claim(path, &page_kind, "-o") &&
                   file_write(folder, name, bytes_of_text(page));
    if (written) {
        printf("Open %s in your browser.\n", path);
    }
    return written ? STATUS_PASSED : STATUS_USAGE;
}

/* The port is 0 if none is published. False: one line was printed. */
static bool find_published_port(int *port)
{
    const char *text = getenv(PUBLISHED_PORT);
    uint64_t number = 0;
    if (text && text[0] != '\0' &&
        (!options_number(text, &number) || number < 1 || number > UINT16_MAX)) {
        complain(PUBLISHED_PORT " '%s': must be the port of 'docker run -p', "
                                "such as 8000",
                 text);
        return false;
    }
    *port = (int)number;
    return true;
}

static int cmd_play(const struct options *options)
{
    int published_port;
    const struct scenario *first = NULL;
    if (options->story) {
        return write_story(options);
    }
    if (options->output_path) {
        complain("play takes -o only with --story");
        return STATUS_USAGE;
    }
    if (options->name_count > 1) {
        complain("play takes at most one scenario, as in: raftlab play "
                 "shrunk.json --impl raft.c");
        return STATUS_USAGE;
    }
    if (options->name_count == 1) {
        first = find_scenario(options->names[0]);
        if (!first) {
            return STATUS_USAGE;
        }
    }

    struct code_ran code;
    if (!find_published_port(&published_port) || !check_lab(options) ||
        !check_solution(options, &code)) {
        return STATUS_USAGE;
    }

    /* The page's stories use both layers, and each run there names its own. */
    code_ran_add_roles(&code, ROLE_KV | ROLE_RAFT);
    code_ran_print(options, &code);
    return playground_serve(options, first, published_port) ? STATUS_PASSED
                                                            : STATUS_USAGE;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_ALSO(impl_option), OPT_ALSO(rubric_options),
    OPT_TEXT("--story", "NAME", story,
             "write all stories to NAME.html, which opens at that one and "
             "needs no server"),
    OPT_OUTPUT_FOLDER("FOLDER", "where to write it (default: here)"),
    OPT_NUMBER("--port", "N", port, 1, UINT16_MAX,
               "the port on 127.0.0.1 (default: a container's " PUBLISHED_PORT
               ", or else any free one)"));

const struct command command_play = {
    .summary = "control a cluster by hand, in a browser",
    .usage = "play [SCENARIO] [OPTIONS]",
    .about =
        "Serves a page on which you cut links, crash servers, deliver "
        "single messages and step back (docs/playground.md). It has "
        "stories for two lectures (docs/lectures.md). When you edit the "
        "sources, the "
        "same steps run on the new code. If --impl is a folder with several "
        "labs, --lab or --rubric chooses the files, as in a grade. Ctrl-C "
        "stops the server.\n\n"
        "Examples:\n"
        "  raftlab play\n"
        "  raftlab play shrunk.json --impl raft.c",
    .options = option_rows,
    .subject = SUBJECT_RAFT,
    .run = cmd_play,
};
