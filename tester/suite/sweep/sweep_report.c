/* sweep_report.c - shows the merged results of a sweep, complete or not.
 * Layer: tester/suite/sweep. See sweep_report.h. */
#include "tester/suite/sweep/sweep_report.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "tester/labs/registry.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/setup/code_ran.h"
#include "tester/run/setup/file_kinds.h"
#include "tester/suite/sweep/sweep_shard.h"
#include "tester/util/clean_text.h"
#include "tester/util/new_file.h"
#include "tester/util/text.h"

enum { SHOWN = 3 }; /* causes of a row, and missing shards, without --verbose */

struct page {
    const struct merge *merge;
    const char *folder;
    size_t shown;
};

/* Submissions choose their names, and other machines wrote the rest. */
static void print_clean_line(const char *text)
{
    char line[2048];
    snprintf(line, sizeof(line), "%s", text);
    clean_line(line, sizeof(line));
    puts(line);
}

/* With the copies in the folder: the originals may have changed since. */
static void print_replay_line(const struct page *page, size_t plugin,
                              size_t policy, const char *test, uint64_t seed)
{
    char program[PATH_MAX], impl[PATH_MAX];
    const struct plan *plan = page->merge->plan;
    struct options options = {.program = program, .impl = impl};
    snprintf(program, sizeof(program), "%s/%s", page->folder,
             plan_file(plan->program, 0).path);
    snprintf(impl, sizeof(impl), "%s/%s", page->folder,
             plan_file(plan->plugins, plugin).path);
    sweep_shard_options(plan, policy, &options);
    fputs("    replay: ", stdout);
    print_command(&options, "replay", test, &seed, stdout);
    putchar('\n');
}

static void print_causes(const struct page *page, size_t plugin, size_t policy)
{
    const struct plan *plan = page->merge->plan;
    const struct merge_cell *row = merge_row(page->merge, plugin, policy);
    size_t count = 0;
    for (size_t i = 0; i < plan->test_count; i++) {
        const char *test = plan_name(plan->tests, i);
        for (size_t k = 0; k < row[i].cause_count; k++) {
            const struct merge_cause *cause = &row[i].causes[k];
            if (count++ < page->shown) {
                printf("  %s, %" PRIu64 " of %" PRIu64 " seeds: ", test,
                       cause->runs, counts_runs(&row[i].counts));
                print_clean_line(cause->cause);
                print_replay_line(page, plugin, policy, test, cause->seed);
            }
        }
    }
    if (count > page->shown) {
        printf("  and %zu more; --verbose lists all\n", count - page->shown);
    }
}

static void print_row(const struct page *page, size_t plugin, size_t policy)
{
    const struct plan *plan = page->merge->plan;
    struct plan_file file = plan_file(plan->plugins, plugin);
    struct counts sum = merge_row_counts(page->merge, plugin, policy);
    uint64_t missing = plan->seeds * plan->test_count - counts_runs(&sum);
    const char *verdict = sum.failed > 0       ? "fail"
                          : sum.not_judged > 0 ? "not judged"
                          : missing > 0        ? "incomplete"
                                               : "pass";
    printf("%-10s %9" PRIu64 " %8" PRIu64 " %9" PRIu64 "  %-10s %-8.8s  ",
           verdict, sum.passed, sum.failed, missing,
           plan_name(plan->policies, policy), file.hash);
    print_clean_line(file.name);
    print_causes(page, plugin, policy);
}

/* False: nothing is known; the shard may not have begun. */
static bool why_missing(const char *folder, size_t number, char *why, int size)
{
    char path[PATH_MAX];
    shard_file_path(path, folder, number);
    snprintf(why, (size_t)size, "%s",
             access(path, F_OK) == 0 ? "its file is damaged" : "");
    snprintf(path, sizeof(path), "%s/logs/%zu", folder, number);
    FILE *log = fopen(path, "re");
    if (log) {
        while (fgets(why, size, log)) {
            why[strcspn(why, "\r\n")] = '\0'; /* the last line stays */
        }
        fclose(log);
    }
    return why[0] != '\0';
}

static void print_missing(const struct page *page,
                          const struct options *options)
{
    const struct merge *merge = page->merge;
    size_t count = 0;
    printf("%zu of %zu shards are missing; to run them: ", merge->missing,
           merge->plan->shard_count);
    print_command(&(struct options){.program = options->program}, "sweep -o",
                  page->folder, NULL, stdout);
    if (options->sweep.driver) {
        fputs(" --driver ", stdout);
        print_word(options->sweep.driver, stdout);
    }
    if (options->sweep.hosts) {
        fputs(" --hosts ", stdout);
        print_word(options->sweep.hosts, stdout);
    }
    putchar('\n');
    for (size_t i = 0; i < merge->plan->shard_count && count < page->shown;
         i++) {
        char why[1024];
        if (!merge->shards[i].folder &&
            why_missing(page->folder, i, why, sizeof(why))) {
            printf("  shard %zu: ", i);
            print_clean_line(why);
            count++;
        }
    }
}

static void print_if_any(uint64_t count, const char *what)
{
    if (count > 0) {
        printf(", %" PRIu64 " %s", count, what);
    }
}

static void print_total(const struct merge *merge)
{
    const struct counts *total = &merge->total;
    uint64_t runs = counts_runs(total) - total->not_run;
    if (runs > 0) {
        printf("digest %016" PRIx64 "; %.1f s of CPU time, %.2f ms a run\n",
               total->digest, (double)merge->cpu_ms / 1000,
               (double)merge->cpu_ms / (double)runs);
    }
    printf("%" PRIu64 " passed, %" PRIu64 " failed", total->passed,
           total->failed);
    print_if_any(total->not_applicable, "not applicable");
    print_if_any(total->not_judged, "not judged");
    print_if_any(total->not_run, "not run");
    print_if_any(merge_missing_runs(merge), "missing");
    putchar('\n');
}

static bool has_layer_from(const json_t *code, const char *source)
{
    return member_is(code, "raft", source) ||
           member_is(code, "service", source);
}

/* As code_ran_left_out(), by what the plan has kept. */
static bool leaves_out_a_plugin(const struct plan *plan)
{
    bool does = false;
    for (size_t i = 0; i < plan->plugin_count; i++) {
        const json_t *code = plan_file(plan->plugins, i).code_ran;
        does |= json_object_get(code, "name") && !has_layer_from(code, "own");
    }
    return does;
}

static void print_advice_for(const struct options *options,
                             const struct plan *plan)
{
    struct code_ran reference = {.name = ""};
    for (size_t i = 0; i < plan->test_count; i++) {
        const struct lab_test *test = lab_test_find(plan_name(plan->tests, i));
        if (test) {
            code_ran_add_test(&reference, test);
        }
    }

    char *advice = code_ran_advice(options, &reference);
    fputs(advice, stdout);
    free(advice);
}

/* Among many plug-ins, the table suffices for one that needed no reference. */
static void print_code(const struct options *options, const struct plan *plan)
{
    bool is_all_reference = true;
    for (size_t i = 0; i < plan->plugin_count; i++) {
        const json_t *code = plan_file(plan->plugins, i).code_ran;
        if (code &&
            (plan->plugin_count == 1 || has_layer_from(code, "reference"))) {
            fputs(CODE_RAN_LABEL, stdout);
            print_clean_line(member_text(code, "text"));
        }
        is_all_reference &= code && !has_layer_from(code, "own");
    }

    if (is_all_reference) {
        print_advice_for(options, plan);
    }
}

static bool write_report(const char *path, const struct merge *merge)
{
    struct new_file file;
    json_t *report = merge_json(merge);
    bool written = new_file_open(&file, path) == LAB_OK &&
                   new_file_keep_json(&file, report, JSON_INDENT(1)) == LAB_OK;
    if (written) {
        printf("report in %s\n", path);
    } else {
        complain("cannot write a report to %s: %s", path, strerror(errno));
    }
    json_decref(report);
    return written;
}

/* The caller frees it. */
static char *report_path(const struct options *options, const char *folder)
{
    return options->json_path ? lab_xstrdup(options->json_path)
                              : text_of("%s/report.json", folder);
}

bool sweep_report_claim(const struct options *options, const char *folder)
{
    char *path = report_path(options, folder);
    bool is_claimed = outputs_claim(path, &report_kind, "--json");
    free(path);
    return is_claimed;
}

int sweep_report(const struct options *options, const char *folder,
                 const struct merge *merge)
{
    struct page page = {merge, folder, options->verbose ? SIZE_MAX : SHOWN};
    printf("%-10s %9s %8s %9s  %-10s %-8s  %s\n", "verdict", "passed", "failed",
           "missing", "policy", "hash", "plug-in");
    for (size_t plugin = 0; plugin < merge->plan->plugin_count; plugin++) {
        for (size_t policy = 0; policy < merge->plan->policy_count; policy++) {
            print_row(&page, plugin, policy);
        }
    }
    if (merge->missing > 0) {
        print_missing(&page, options);
    }
    char *path = report_path(options, folder);
    bool written = write_report(path, merge);
    free(path);
    print_code(options, merge->plan);
    print_total(merge);
    if (!written) {
        return STATUS_USAGE;
    }
    if (merge->total.failed + merge->total.not_judged > 0) {
        return STATUS_FAILED;
    }
    if (merge->missing > 0) {
        return STATUS_INCOMPLETE;
    }
    return merge->total.passed > 0 && !leaves_out_a_plugin(merge->plan)
               ? STATUS_PASSED
               : STATUS_NOT_APPLICABLE;
}
