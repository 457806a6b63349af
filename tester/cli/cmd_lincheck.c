/* cmd_lincheck.c - raftlab lincheck: are these histories linearizable?
 * Layer: tester/cli; includes lincheck. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"
#include "lincheck/explain.h"
#include "lincheck/read.h"
#include "tester/debug/view/page.h"
#include "tester/run/report/print.h"
#include "tester/run/setup/interrupt.h"
#include "tester/util/checked_json.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"
#include "tester/util/wall_clock.h"

struct work {
    const struct options *options;
    struct look look;
    struct lin_options limits;
    const volatile sig_atomic_t *interrupted;
    double end_s; /* when to give up, in real time; 0: never */
    bool out_of_time;
    json_t *documents; /* --json: one for each file */
    FILE *explanations;
    int status;
    bool has_empty_history;
    int at;         /* the file that is checked: 0, 1, ... */
    double began_s; /* when its check began */
    double drawn_s; /* when progress was drawn; 0: no progress is shown */
};

/* Show progress on a terminal if one file takes long. */
static void show_progress(struct work *work)
{
    const double quiet_s = 0.3, redraw_s = 0.1;
    double now = wall_s();
    if (!work->look.error_terminal || now - work->began_s < quiet_s ||
        now - work->drawn_s < redraw_s) {
        return;
    }
    int columns = work->look.error_columns > 0 ? work->look.error_columns : 80;
    char text[256];
    snprintf(text, sizeof(text), "%d/%d  %.0f s  %s", work->at + 1,
             work->options->name_count, now - work->began_s,
             work->options->names[work->at]);
    fprintf(stderr, "\r%.*s\033[K", columns - 1, text);
    fflush(stderr);
    work->drawn_s = now;
}

static void clear_progress(struct work *work)
{
    if (work->drawn_s > 0) {
        fputs("\r\033[K", stderr);
        fflush(stderr);
        work->drawn_s = 0;
    }
}

static bool stop(void *argument)
{
    struct work *work = argument;
    show_progress(work);
    work->out_of_time = work->end_s > 0 && wall_s() >= work->end_s;
    return work->out_of_time || *work->interrupted;
}

/* Which limit was reached, and how to raise it. */
static const char *advice(const struct work *work,
                          const struct lin_result *result)
{
    if (work->out_of_time) {
        return "the time limit was reached: raise --time-limit";
    }
    if (result->bytes_peak > work->limits.bytes) {
        return "the memory budget was used up: raise --memory";
    }
    return "the budget of steps was used up: raise --steps";
}

static void print_line(const struct work *work, const char *path,
                       enum lin_verdict verdict)
{
    printf("%s: ", path);
    print_word_of_verdict(&work->look, lin_verdict_text(verdict),
                          verdict == LIN_LINEARIZABLE, 0);
    putchar('\n');
    fflush(stdout);
}

/* JSON must be UTF-8; names of files need not be. */
static json_t *name_json(const char *path)
{
    json_t *name = (json_string)(path);
    if (!name) {
        char *copy = lab_xstrdup(path);
        for (char *c = copy; *c != '\0'; c++) {
            *c = (unsigned char)*c < 0x80 ? *c : '?';
        }
        name = json_string(copy);
        free(copy);
    }
    return name;
}

static bool any_unknown(const struct lin_result *result)
{
    for (size_t i = 0; i < result->key_count; i++) {
        if (result->keys[i].verdict == LIN_UNKNOWN &&
            !result->keys[i].is_skipped) {
            return true;
        }
    }
    return result->verdict == LIN_UNKNOWN;
}

static void report(struct work *work, const char *path,
                   const struct lin_history *history,
                   const struct lin_result *result)
{
    bool unknown = any_unknown(result);
    if (work->documents) {
        json_t *document = lin_explain_json(history, result);
        json_object_set_new(document, "file", name_json(path));
        if (unknown) {
            json_object_set_new(document, "reason",
                                json_string(advice(work, result)));
        }
        json_array_append_new(work->documents, document);
        return;
    }
    print_line(work, path, result->verdict);
    if (work->options->quiet || result->verdict == LIN_LINEARIZABLE) {
        return;
    }
    fprintf(work->explanations, "\n%s\n", path);
    if (unknown) {
        fprintf(work->explanations, "%s\n", advice(work, result));
    }
    lin_explain(history, result, NULL, work->explanations);
}

/* --html PATH */
static void draw(struct work *work, const char *name,
                 const struct lin_history *history,
                 const struct lin_result *result)
{
    const char *path = work->options->output_path;
    struct new_file file;
    enum lab_err err = new_file_open(&file, path);
    if (err == LAB_OK) {
        page_write_history(name, history, result, file.stream);
        err = new_file_keep(&file);
    }
    if (err != LAB_OK) {
        complain("cannot write %s: %s", path, strerror(errno));
        work->status = STATUS_USAGE;
    }
}

/* --initial VALUE; nil is no value. */
static bool set_initial(struct lin_history *history, const char *text,
                        char *error, size_t error_bytes)
{
    if (lin_parse_initial(history, text)) {
        return true;
    }
    snprintf(error, error_bytes,
             "--initial is for registers and key/value stores; this history is "
             "of the model %s",
             lin_model_name(lin_history_model(history)));
    return false;
}

/* Read a history. Return NULL with a message if that fails. */
static struct lin_history *open_history(const struct work *work,
                                        const char *path, char *error,
                                        size_t error_bytes)
{
    const char *initial = work->options->initial;
    struct lin_history *history =
        work->options->untyped ? lin_read_untyped(path, error, error_bytes)
                               : lin_read(path, error, error_bytes);
    if (!history) {
        return NULL;
    }
    if (initial && !set_initial(history, initial, error, error_bytes)) {
        lin_history_free(history);
        return NULL;
    }
    if (lin_warning(history)) {
        complain("%s: warning, %s", path, lin_warning(history));
    }
    return history;
}

static void check(struct work *work, const char *path)
{
    char error[1024];
    struct lin_history *history =
        open_history(work, path, error, sizeof(error));
    if (!history) {
        if (!*work->interrupted) {
            complain("%s", error);
        }
        work->status = STATUS_USAGE;
        return;
    }
    struct lin_result result;
    lin_check(history, &work->limits, &result);
    clear_progress(work);
    if (!*work->interrupted) {
        report(work, path, history, &result);
        if (work->options->output_path) {
            draw(work, path, history, &result);
        }
    }
    if (result.verdict != LIN_LINEARIZABLE && work->status == STATUS_PASSED) {
        work->status = STATUS_FAILED;
    }
    work->has_empty_history |= !lin_has_result(history);
    lin_result_release(&result);
    lin_history_free(history);
}

static const char *current_path;

/* A history within the size limit may still not fit under `ulimit -v`. That is
 * not a bug, so it must not abort. */
static void exit_if_out_of_memory(const char *message)
{
    (void)message;
    if (errno == ENOMEM) {
        complain("%s: there is not enough memory to check this history; raise "
                 "'ulimit -v' or lower --memory",
                 current_path);
        exit(STATUS_USAGE);
    }
}

static void check_all(struct work *work)
{
    const struct options *options = work->options;
    for (; work->at < options->name_count; work->at++) {
        work->began_s = wall_s();
        current_path = options->names[work->at];
        check(work, current_path);
        if (*work->interrupted) {
            complain("interrupted: %d of %d files were checked", work->at,
                     options->name_count);
            work->status = STATUS_INTERRUPTED;
            return;
        }
    }
}

static void set_limits(struct work *work)
{
    const struct options *options = work->options;
    work->limits = lin_default_options;
    work->limits.whole = options->whole;
    work->limits.all_keys = options->all_keys;
    work->limits.stop = stop;
    work->limits.argument = work;
    if (options->steps) {
        work->limits.steps = options->steps;
    }
    if (options->memory_mib) {
        work->limits.bytes = (size_t)options->memory_mib << 20;
    }
    work->end_s = options->settings.time_limit_s
                      ? wall_s() + options->settings.time_limit_s
                      : 0;
}

static int cmd_lincheck(const struct options *options)
{
    if (options->name_count == 0) {
        complain("lincheck needs a file with a history ('raftlab help "
                 "lincheck' says which)");
        return STATUS_USAGE;
    }
    if (options->output_path && options->name_count > 1) {
        complain("--html draws one history: name one file");
        return STATUS_USAGE;
    }
    char *text = NULL;
    struct work work = {
        .options = options,
        .look = look_now(options),
        .interrupted = interrupt_watch(),
        .documents = options->json ? json_array() : NULL,
        .explanations = text_stream(&text, NULL),
    };
    set_limits(&work);
    lab_assert_set_hook(exit_if_out_of_memory);
    check_all(&work);
    if (work.documents) {
        json_dumpf(work.documents, stdout, JSON_INDENT(1) | JSON_SORT_KEYS);
        putchar('\n');
        json_decref(work.documents);
    }
    fclose(work.explanations);
    fputs(text, stdout);
    free(text);
    return work.status == STATUS_PASSED && work.has_empty_history
               ? STATUS_NOT_APPLICABLE
               : work.status;
}

static bool store_initial(const struct option_row *row, const char *text,
                          struct options *options)
{
    (void)row;
    options->initial = text; /* may be empty */
    return true;
}

static const struct option_row option_rows[] = OPT_LIST(
    OPT_FLAG("--json", json, "print the results as one JSON document"),
    OPT_WRITES_FILE("--html", "PATH", output_path, page_kind,
                    "draw a single history as a page"),
    OPT_FLAG("--quiet", quiet, "print no explanations"),
    OPT_CUSTOM("--initial", "VALUE", store_initial,
               "the initial value of registers; a read that returned nil then "
               "matches any value"),
    OPT_FLAG("--untyped", untyped,
             "ignore the types of keys and values, so that 3 equals \"3\""),
    OPT_FLAG("--whole", whole,
             "check all keys together (slower, same verdict)"),
    OPT_FLAG("--all-keys", all_keys,
             "decide every key, even after finding a violation"),
    OPT_NUMBER("--steps", "N", steps, 1, UINT64_MAX,
               "the budget for each key (default 200000000)"),
    OPT_NUMBER("--memory", "MIB", memory_mib, 1, OPTIONS_MEMORY_MIB_MAX,
               "the memory budget (default 2048)"),
    OPT_SECONDS("--time-limit", settings.time_limit_s,
                "give up after S real seconds"),
    OPT_ALSO(color_option));

const struct command command_lincheck = {
    .summary = "check histories for linearizability",
    .usage = "lincheck FILE... [OPTIONS]",
    .about = "Reports each history as 'linearizable', 'not-linearizable', or "
             "'unknown' if a budget ran out, and explains which operation "
             "cannot be linearized. It reads the formats of Jepsen, Knossos, "
             "Maelstrom and Porcupine as well as its own (docs/lincheck.md). "
             "FILE may be - for standard input. The exit status is 0 only if "
             "all histories are linearizable, and 3 if one of them has no "
             "result to check.",
    .options = option_rows,
    .run = cmd_lincheck,
};
