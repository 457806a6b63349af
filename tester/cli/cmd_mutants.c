/* cmd_mutants.c - raftlab mutants: which planted bugs do the tests catch?
 * Layer: tester/cli. tools/mutants/margin.py does the work for a patch, and
 * survivors.py beside it does that for a lab. */
#include "tester/cli/cmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/text_file.h"
#include "tester/run/cage/plugin_flags.h"
#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* Copy the patch, decoded and without trailing spaces, to a nameless file that
 * the script inherits. Returns NULL after complaining. */
static FILE *clean_copy(const char *path)
{
    enum { PATCH_BYTES_MAX = 1 << 20 };
    char error[1024];
    size_t size;
    char *text = text_file_read(path, "a patch", PATCH_BYTES_MAX, &size, error,
                                sizeof(error));
    if (!text) {
        complain("cannot read the patch %s", error);
        return NULL;
    }
    size = text_trim_lines(text, size);
    if (size > 0 && text[size - 1] != '\n') {
        text[size++] = '\n';
    }
    FILE *copy = tmpfile();
    if (!copy || fwrite(text, 1, size, copy) != size || fflush(copy) != 0) {
        complain("cannot make a copy of %s: %s", path, strerror(errno));
        if (copy) {
            fclose(copy);
        }
        copy = NULL;
    }
    free(text);
    return copy;
}

/* Continue as a script of tools/mutants/, with the arguments before the first
 * NULL. Returns only after complaining; `needs` is for an install without it.
 */
static void run_script(const char *name, const char *needs,
                       const char *const arguments[5])
{
    char *root = program_root();
    char *script = text_of("%s/tools/mutants/%s", root, name);
    if (access(script, R_OK) == 0) {
        execlp("python3", "python3", "-B", script, arguments[0], arguments[1],
               arguments[2], arguments[3], arguments[4], (char *)NULL);
        complain("mutants needs python3: apt-get install python3");
    } else {
        complain("cannot run %s: %s; this command needs %s", script,
                 strerror(errno), needs);
    }
    free(script);
    free(root);
}

static void judge_patch(const struct options *options)
{
    static const char needs[] =
        "the sources of raftlab, so run the program that was built there";
    char seed[24], seeds[24], text[32];
    char *root = program_root();
    char *builder = text_of("%s/tools/mutants/mutant_build.sh", root);
    bool is_checkout = access(builder, R_OK) == 0;
    free(builder);
    free(root);
    if (!is_checkout) {
        complain("mutants --patch needs %s", needs);
        return;
    }
    FILE *copy = clean_copy(options->patch);
    if (copy) {
        snprintf(text, sizeof(text), "/proc/self/fd/%d", fileno(copy));
        snprintf(seed, sizeof(seed), "%" PRIu64, options->seed);
        snprintf(seeds, sizeof(seeds), "%" PRIu64, options->seeds);
        run_script("margin.py", needs,
                   (const char *[5]){options->patch, seed, seeds, text});
        fclose(copy);
    }
}

/* Write the folder's harmless.json as strict JSON to a nameless file that the
 * script inherits. Returns NULL after complaining. */
static FILE *strict_harmless(const char *folder)
{
    char error[1024];
    char *path = text_of("%s/harmless.json", folder);
    json_t *top =
        access(path, F_OK) != 0 && errno == ENOENT
            ? json_array()
            : rubric_load(path, "a list of harmless mutants",
                          "[{\"file\": ...}, ...]", error, sizeof(error));
    FILE *copy = top ? tmpfile() : NULL;
    if (!top) {
        complain("%s", error);
    } else if (!copy || json_dumpf(top, copy, 0) != 0 || fflush(copy) != 0) {
        complain("cannot make a copy of %s: %s", path, strerror(errno));
        if (copy) {
            fclose(copy);
        }
        copy = NULL;
    }
    json_decref(top);
    free(path);
    return copy;
}

/* What survivors.py must know, as JSON for the caller to free. A course's
 * program has decoded copies of the sources in own/ (tools/kit/own.sh). */
static char *describe_job(const struct options *options, const char *lab,
                          bool is_own)
{
    char *root = program_root();
    char *sources =
        text_of("%s/%s/labs/%s/solution", root, is_own ? "own" : "course", lab);
    /* Our own solutions are valid in C11, which any compiler reads. */
    enum dialect dialect = is_own ? options->dialect.value : DIALECT_C11;
    struct plugin_flags race = plugin_flags_for((struct plugin_build){
        .compiler = compiler_named(false), .race = true, .dialect = dialect});
    char *plain = plugin_flags(dialect);
    json_t *job =
        json_pack("{s:s, s:o, s:o, s:s, s:s, s:s, s:i, s:[]}", "lab", lab,
                  "root", text_json(root), "sources", text_json(sources),
                  "flags", plain, "race_flags", race.words, "gcc_flag",
                  FLAG_GCC_DROP_UNUSED, "jobs", options->parallel, "places");
    for (int i = 0; i < options->name_count; i++) {
        json_array_append_new(json_object_get(job, "places"),
                              text_json(options->names[i]));
    }
    char *text = json_dumps(job, JSON_ENSURE_ASCII);
    json_decref(job);
    plugin_flags_free(&race);
    free(plain);
    free(sources);
    free(root);
    return text;
}

static void list_survivors(const struct options *options,
                           const struct course *course, const char *lab)
{
    char program[4096] = "", harmless[32];
    bool is_own = course_has_folder(course, lab);
    char *root = program_root();
    char *folder = is_own ? text_of("%s/labs/%s", course->folder, lab)
                          : text_of("%s/course/labs/%s", root, lab);
    FILE *copy = NULL;
    if (readlink("/proc/self/exe", program, sizeof(program) - 1) < 0) {
        complain("cannot read /proc/self/exe: %s", strerror(errno));
    } else if ((copy = strict_harmless(folder)) != NULL) {
        char *job = describe_job(options, lab, is_own);
        snprintf(harmless, sizeof(harmless), "/proc/self/fd/%d", fileno(copy));
        run_script(
            "survivors.py", "an install with references",
            (const char *[5]){job, program, folder, harmless, course->folder});
        free(job);
        fclose(copy);
    }
    free(folder);
    free(root);
}

static void judge_lab(const struct options *options)
{
    struct course course = {.folder = NULL};
    const char *lab = options->grade.lab;
    json_t *description = NULL;
    if ((options->grade.course &&
         (!course_open(&course, options->grade.course) ||
          !(lab = course_lab(&course, lab)))) ||
        !(description = course_description(&course, lab))) {
        complain("%s", course.error);
    } else if (lab_built_in(lab)) {
        complain("the lab %s is built in; mutants takes a lab of your own, or "
                 "one such as paxos (docs/own-labs.md)",
                 lab);
    } else {
        list_survivors(options, &course, lab);
    }
    json_decref(description);
    course_free(&course);
}

static int cmd_mutants(const struct options *options)
{
    bool of_lab = options->grade.lab || options->grade.course;
    if (of_lab == (options->patch != NULL) ||
        (options->patch && options->name_count > 0)) {
        complain("mutants needs --patch FILE, or else a lab, as in: raftlab "
                 "mutants --course DIR --lab LAB");
    } else if (!of_lab) {
        judge_patch(options);
    } else if (options->seed_given || options->seeds_given) {
        complain("the mutants of a lab run at the seeds of its rubric; leave "
                 "out --seed and --seeds");
    } else {
        judge_lab(options);
    }
    return STATUS_USAGE; /* a script that starts does not return */
}

static const struct option_row option_rows[] =
    OPT_LIST(OPT_TEXT("--lab", "LAB", grade.lab,
                      "mutate the solution of this lab, such as paxos"),
             OPT_ALSO(course_option), OPT_ALSO(jobs_option),
             OPT_TEXT("--patch", "FILE", patch,
                      "a 'git diff' of a reference or of the compact Raft"),
             OPT_SEED("the first seed (default 1)"),
             OPT_SEEDS("the number of seeds (default 20)"));

const struct command command_mutants = {
    .summary = "plant bugs and see which ones the tests catch",
    .usage = "mutants [FILE.c[:FIRST[-LAST]]...] [--course DIR] --lab LAB "
             "[-j N]\n"
             "mutants --patch FILE [--seed N] [--seeds K]",
    .about =
        "With a lab, it changes one line of the solution at a time, and "
        "lists each change that still earns full points "
        "(docs/own-labs.md). Name files or lines to try only those. The "
        "exit status is 1 if the lab's harmless.json lacks a survivor or "
        "has a stale entry.\n\n"
        "With --patch, it builds a patched solution without its "
        "assertions, and says at which seed the standard, directed and "
        "swarm tests first fail (tests/mutants/README.md). The exit status is "
        "0 if they catch the bug and 1 if it survives.\n\n"
        "Both forms count the runs of a default grade that a bug fails, "
        "and call one or two 'by luck'.",
    .options = option_rows,
    .defaults = {.seeds = OPTIONS_MANY_SEEDS},
    .run = cmd_mutants,
};
