/* cmd_view.c - raftlab view: shows what is on a tape.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "tester/cluster/tape/json.h"
#include "tester/debug/view/export.h"
#include "tester/debug/view/picture.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/code_ran.h"
#include "tester/run/setup/privacy.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

typedef void (*writer)(struct tape *tape, FILE *to);

static const struct options *view_options;

/* Has any code but the reference run? A tape of 0.7 or earlier does not say. */
static bool has_own_code(const struct tape_head *head)
{
    const char *code = head->code_ran ? head->code_ran : "";
    return !text_begins_with(code, "the reference ") || strstr(code, " on ");
}

/* A tape has only the names of its plug-in and of the user's code, without
 * their folders. Returns the path of either here, for the caller to free, or
 * else NULL. */
static char *code_at_hand(const struct tape_head *head)
{
    const char *plugin = head->impl ? head->impl : "";
    const char *code = head->code_ran ? head->code_ran : "";
    const char *layers = strstr(code, " on the ");
    char *paths[] = {
        text_of("./%.*s",
                (int)(layers ? (size_t)(layers - code) : strlen(code)), code),
        text_of("./%s", plugin),
        text_of("./build/%s", plugin),
    };
    char *found = NULL;

    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        if (!found && !text_ends_with(paths[i], "/") &&
            access(paths[i], R_OK) == 0) {
            found = paths[i];
        } else {
            free(paths[i]);
        }
    }
    return found;
}

/* The page offers no command that would not work in this folder. */
static void write_html(struct tape *tape, FILE *to)
{
    const struct tape_head *head = tape_head(tape);
    struct options options = *view_options;
    char *found = has_own_code(head) ? code_at_hand(head) : NULL;
    options.impl = options.impl ? options.impl : found;

    char *replay = command_text(&options, "replay", options.names[0], NULL);
    char *shrink = command_text(&options, "shrink", options.names[0], NULL);
    struct page page = picture_page(tape, NULL, &options);
    if (head->driven || (has_own_code(head) && !options.impl)) {
        page.program = NULL;
    } else if (!options.page.command) {
        page.whole.again = replay;
        page.whole.shrink = shrink;
    }
    page_write(&page, to);

    free(found);
    free(replay);
    free(shrink);
}

static void write_json(struct tape *tape, FILE *to)
{
    json_write(tape, to); /* an error stays in the stream */
}

/* Each pattern must tell our export from a file of the other tool's own. */
static const struct file_kind
    perfetto_kind = {"an export for Perfetto",
                     .begins = "{\"displayTimeUnit\":\"ms\",\"traceEvents\":*"},
    shiviz_kind = {"an export for ShiViz", .begins = "(?<time>\\d+)us *"},
    edn_kind = {"an export for Jepsen",
                .begins = "{:index 0, :time *, :step \"*"},
    etcd_kind = {"an export for etcd",
                 .begins = "{\"tag\":\"trace\",\"event\":*"};

static const struct format {
    const char *name;
    writer write;
    const struct file_kind *kind;
} formats[] = {
    {"html", write_html, &page_kind},
    {"json", write_json, &trace_kind},
    {"perfetto", export_perfetto, &perfetto_kind},
    {"shiviz", export_shiviz, &shiviz_kind},
    {"edn", export_edn, &edn_kind},
    {"etcd", export_etcd, &etcd_kind},
};

/* NULL: --format names none. */
static const struct format *format_of(const struct options *options)
{
    const char *name = options->format ? options->format : "html";
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        if (strcmp(name, formats[i].name) == 0) {
            return &formats[i];
        }
    }
    return NULL;
}

static const struct file_kind *kind_of_format(const struct options *options)
{
    const struct format *format = format_of(options);
    return format ? format->kind : NULL;
}

/* Without a path: to standard output, whose errors main() tells. */
static bool convert(struct tape *tape, writer write, const char *path)
{
    char error[512];
    struct new_file file = {.stream = NULL};
    if (path && new_file_open(&file, path) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        return false;
    }
    write(tape, path ? file.stream : stdout);
    if (tape_wrong(tape, error, sizeof(error))) {
        complain("%s", error);
        new_file_drop(&file);
        return false;
    }
    if (path && new_file_keep(&file) != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

/* A tape of 0.7 or earlier has only the name of its plug-in. */
static void print_code(const struct tape_head *head)
{
    const char *text =
        head->code_ran && head->code_ran[0] ? head->code_ran : head->impl;
    char *line = text_as_line(text ? text : "");
    printf(CODE_RAN_LABEL "%s\n", line);
    free(line);
}

static int cmd_view(const struct options *options)
{
    char error[512], beside[PATH_MAX];
    const char *path = options->output_path;
    if (options->name_count != 1) {
        complain("view takes one tape, as in: raftlab view run.tape");
        return STATUS_USAGE;
    }
    const struct format *format = format_of(options);
    if (!format) {
        complain("--format takes html, json, perfetto, shiviz, edn or etcd, "
                 "not '%s'",
                 options->format);
        return STATUS_USAGE;
    }
    if (!path && format->kind == &page_kind) {
        picture_path(options->names[0], ".tape", beside);
        path = beside;
        if (!outputs_claim(path, &page_kind, "-o")) {
            return STATUS_USAGE;
        }
    }
    struct tape *tape = tape_open(options->names[0], error, sizeof(error));
    if (!tape) {
        complain("%s", error);
        return STATUS_USAGE;
    }
    view_options = options;
    privacy_follow_file(options->names[0]);
    bool written = convert(tape, format->write, path);
    if (written && path == beside) {
        print_code(tape_head(tape));
        printf("picture: %s\n", path);
    }
    tape_close(tape);
    return written ? STATUS_PASSED : STATUS_USAGE;
}

static const struct option_row option_rows[] =
    OPT_LIST(OPT_OUTPUT("PATH", page_kind, "the file to write",
                        .kind_for = kind_of_format),
             OPT_TEXT("--format", "FORMAT", format,
                      "html (the default), or one of those above"),
             OPT_TEXT("--impl", "PATH", impl,
                      "the solution, for the page's commands (default: the "
                      "tape's, if it is in this folder)"),
             OPT_ALSO(page_options));

const struct command command_view = {
    .summary = "draw a recorded run, or export it",
    .usage = "view FILE.tape [OPTIONS]",
    .about =
        "Draws the servers, messages and logs of a recorded run as FILE.html, "
        "a page that works offline (docs/variables.md). The other formats go "
        "to "
        "standard output:\n\n"
        "  json      the verdict, then one line for each event\n"
        "  perfetto  trace events for Perfetto\n"
        "  shiviz    a log with vector clocks for ShiViz\n"
        "  edn       clerk calls and faults, in Jepsen's format\n"
        "  etcd      experimental: states and messages, as etcd traces them\n\n"
        "Example:\n"
        "  raftlab test TestBackup2B --tape run.tape && raftlab view run.tape",
    .options = option_rows,
    .output = OUTPUT_WRAPPED,
    .run = cmd_view,
};
