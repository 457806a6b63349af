/* last_failure.c - remembers the last run that failed.
 * Layer: tester/run/setup. See last_failure.h. */
#include "tester/run/setup/last_failure.h"

#include <inttypes.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tester/cluster/harness/own.h"
#include "tester/run/setup/lab_program.h"
#include "tester/run/setup/policy.h"
#include "tester/run/setup/protocol_folder.h"
#include "tester/util/clean_text.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

enum { PATH_BYTES = 4096 };

bool in_lab_folder(void)
{
    return access("build/raftlab/.", F_OK) == 0 &&
           access("build/files", F_OK) == 0;
}

const char *verbose_option(void)
{
    return in_lab_folder() ? "ARGS=--verbose" : "--verbose";
}

bool in_make_folder(void)
{
    return in_lab_folder() || in_protocol_folder();
}

/* The path of the file; false: this user has no such place. */
static bool find_path(char *path)
{
    const char *state = getenv("XDG_STATE_HOME");
    const char *home = getenv("HOME");
    int length = -1;
    if (in_make_folder()) { /* relative, because screens name files beside it */
        length = snprintf(path, PATH_BYTES, "build/raftlab/last-failure.json");
    } else if (state && state[0] == '/') {
        length =
            snprintf(path, PATH_BYTES, "%s/raftlab/last-failure.json", state);
    } else if (home && home[0] == '/') {
        length = snprintf(path, PATH_BYTES,
                          "%s/.local/state/raftlab/last-failure.json", home);
    }
    return length > 0 && length < PATH_BYTES;
}

static void make_folders(char *path)
{
    for (char *at = strchr(path + 1, '/'); at; at = strchr(at + 1, '/')) {
        *at = '\0';
        mkdir(path, 0700); /* most of them exist */
        *at = '/';
    }
}

char *last_failure_folder(void)
{
    char path[PATH_BYTES];
    if (!find_path(path)) {
        return NULL;
    }
    make_folders(path);
    *strrchr(path, '/') = '\0';
    return lab_xstrdup(path);
}

/* ---- Saving --------------------------------------------------------------*/

static void write_file(char *path, const json_t *content)
{
    struct new_file file;
    make_folders(path);
    if (new_file_open(&file, path) != LAB_OK) {
        return;
    }
    if (json_dumpf(content, file.stream, JSON_SORT_KEYS) == 0) {
        new_file_keep(&file);
    } else {
        new_file_drop(&file);
    }
}

/* Keep a copy under the test's name, for "make why TEST=name". The name of a
 * scenario is a path, which must not choose the folder. */
static void write_for_test(const struct lab_test *test, const json_t *content)
{
    if (in_lab_folder() && !strchr(test->name, '/')) {
        char *path = text_of("build/raftlab/failed/%s.json", test->name);
        write_file(path, content);
        free(path);
    }
}

/* What follows the working directory in a real path: "" or "/...". NULL if the
 * path lies elsewhere. */
static const char *below_here(const char *real)
{
    char folder[PATH_MAX];
    size_t length = getcwd(folder, sizeof(folder)) ? strlen(folder) : 0;
    bool is_below = length > 0 && strncmp(real, folder, length) == 0 &&
                    (real[length] == '/' || real[length] == '\0');
    return is_below ? real + length : NULL;
}

/* The path to remember, for the caller to free; NULL if there is no such file.
 * Inside a lab's folder it is relative, so that the folder can be moved. */
static char *lasting_path(const char *path)
{
    char *real = realpath(path, NULL);
    const char *rest = real && in_make_folder() ? below_here(real) : NULL;
    if (rest) {
        real[0] = '.';
        memmove(real + 1, rest, strlen(rest) + 1);
    }
    return real;
}

void last_failure_save(const struct options *options,
                       const struct lab_test *test, uint64_t seed,
                       const char *impl, const char *code)
{
    char path[PATH_BYTES], number[32];
    if (options->real || !find_path(path)) {
        return; /* a run on real threads cannot be repeated */
    }
    snprintf(number, sizeof(number), "%" PRIu64, seed);
    char *file = test->scenario ? lasting_path(test->name) : NULL;
    /* Sources are compiled again, with whatever has been fixed by then. */
    char *given = options->impl ? lasting_path(options->impl) : NULL;
    impl = given ? given : impl;
    json_object_seed(1);
    struct run_settings settings = options->settings;
    settings.policy = policy_of_run(options, seed);
    json_t *content =
        (json_pack)("{s:s, s:s, s:s, s:i}", "test", file ? file : test->name,
                    "seed", number, "implementation", impl, "policy",
                    (int)settings.policy);
    free(file);
    free(given);
    if (content) { /* NULL: a path that is no UTF-8 */
        json_object_update_new(content, settings_json(settings));
        char *course = test->own && options->grade.course
                           ? lasting_path(options->grade.course)
                           : NULL;
        json_object_set_new(content, "course", (json_string)(course));
        free(course);
        member_set_text(content, "lab",
                        test->own               ? test->own->lab
                        : options->grade.course ? NULL
                                                : options->grade.lab);
        dialect_record(content, options->dialect.value);
        json_object_set_new(content, "code", (json_string)(code));
        json_object_set_new(content, "judge", json_boolean(options->judge));
        json_object_set_new(content, "verify", json_boolean(options->verify));
        json_object_set_new(content, "raftlab", json_string(RAFTLAB_VERSION));
        write_file(path, content);
        write_for_test(test, content);
        json_decref(content);
    }
}

void last_failure_forget(void)
{
    char path[PATH_BYTES];
    if (find_path(path)) {
        unlink(path);
    }
}

/* ---- Loading -------------------------------------------------------------*/

/* Version 0.1 stored only a number, which stood for one of these. */
static bool read_policy(const json_t *content, int number,
                        enum sim_policy *policy)
{
    static const char *const numbered[] = {
        "random", "fifo", "pct", "stall", "stall-long", "pos", "surw",
    };
    return json_object_get(content, "policy_name") ||
           ((size_t)number < sizeof(numbered) / sizeof(numbered[0]) &&
            policy_named(numbered[number], policy));
}

/* A remembered path as the user would type it here, since printed commands
 * repeat it. One that would begin like an option stays as it is. */
static const char *as_typed(const char *path)
{
    const char *rest = below_here(path);
    if (!rest) {
        return path;
    }
    return rest[0] == '\0' ? "." : rest[1] == '-' ? path : rest + 1;
}

static bool take(struct options *options, json_t *content)
{
    static const char *name;
    const char *seed, *impl;
    struct run_settings settings = {0};
    int number;
    if (json_unpack(content, "{s:s, s:s, s:s, s:i}", "test", &name, "seed",
                    &seed, "implementation", &impl, "policy", &number) != 0 ||
        !options_number(seed, &options->seed) ||
        !read_policy(content, number, &settings.policy) ||
        !settings_read(content, &settings) ||
        settings.time_limit_s > OPTIONS_TIME_LIMIT_S_MAX) {
        return false;
    }

    name = as_typed(name);
    options->names = &name;
    options->name_count = 1;
    options->seed_given = true;
    if (!options->impl && !options->grade.course) {
        dialect_recall(&options->dialect, content);
    }
    options->impl = options->impl || !impl[0] ? options->impl : as_typed(impl);
    options->judge |= member_flag(content, "judge");
    options->verify |= member_flag(content, "verify");
    options_recall(options, settings);
    return true;
}

/* Version 0.4 stored no lab, so the test must tell it. */
static bool enter_program(const json_t *content, const char *course)
{
    const char *test = member_text(content, "test");
    return lab_program_enter((struct subject){
        .course = course,
        .lab = json_string_value(json_object_get(content, "lab")),
        .words = &test,
        .word_count = course != NULL});
}

bool last_failure_load(struct options *options)
{
    char path[PATH_BYTES];
    static json_t *volatile content; /* options points into it */
    content = find_path(path) ? json_load_file(path, 0, NULL) : NULL;
    if (!content) {
        complain("no failure is remembered: run a test first, or name one and "
                 "its --seed");
        return false;
    }
    if (!take(options, content)) {
        complain("%s is damaged: name a test and a seed", path);
        return false;
    }
    if (!options->grade.course && member_text(content, "course")[0] != '\0') {
        options->grade.course = as_typed(member_text(content, "course"));
    }
    if (!enter_program(content, options->grade.course)) {
        return false;
    }
    if (!options->grade.lab) { /* it may have chosen the sources */
        options->grade.lab = json_string_value(json_object_get(content, "lab"));
    }
    const char *version =
        json_string_value(json_object_get(content, "raftlab"));
    if (!version || strcmp(version, RAFTLAB_VERSION) != 0) {
        complain(
            "raftlab %.20s found this failure, and this is " RAFTLAB_VERSION
            "; the seed may now produce a different run",
            version ? version : RAFTLAB_FIRST_VERSION);
    }
    return true;
}

char *last_failure_test(void)
{
    char path[PATH_BYTES];
    json_t *content = find_path(path) ? json_load_file(path, 0, NULL) : NULL;
    char *test = lab_xstrdup(member_text(content, "test"));

    json_decref(content);
    return test;
}

struct last_rule last_failure_rule(void)
{
    char path[PATH_BYTES];
    struct last_rule last;
    json_t *content = find_path(path) ? json_load_file(path, 0, NULL) : NULL;
    /* If the course is gone, that is said, and our own rules still help. */
    (void)enter_program(content,
                        json_string_value(json_object_get(content, "course")));
    snprintf(last.code, sizeof(last.code), "%s", member_text(content, "code"));
    snprintf(last.test, sizeof(last.test), "%s", member_text(content, "test"));
    snprintf(last.seed, sizeof(last.seed), "%s", member_text(content, "seed"));
    clean_line(last.test, sizeof(last.test));
    clean_line(last.seed, sizeof(last.seed));
    json_decref(content);
    return last;
}
