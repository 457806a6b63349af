/* report.c - writes the results of a hunt: text, findings.json and JUnit XML.
 * Layer: tester/suite/hunt. See hunt.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/suite/hunt/hunt.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { TESTS_NAMED = 8, FINDINGS_REPEATED = 5 };

static struct code_ran code_of(const struct hunt *hunt)
{
    struct code_ran code = hunt->impl.code;
    for (size_t i = 0; i < hunt->test_count; i++) {
        if (hunt->tests[i].runs > 0) {
            code_ran_add_test(&code, hunt->tests[i].test);
        }
    }
    return code;
}

/* ---- Text ---------------------------------------------------------------*/

/* The caller frees the text. */
static char *headline_of(const struct cause *cause)
{
    char *title = cause_title(cause);
    if (!cause->mistake) {
        return title;
    }

    char *headline = text_of("%s, and then: %s", cause->mistake->says, title);
    free(title);
    return headline;
}

static void print_cause(const struct hunt *hunt, size_t number, FILE *to)
{
    const struct cause *cause = &hunt->causes[number];
    const char *own_rule = cause_rule(cause)->code;
    OWNED char *title = headline_of(cause);
    fprintf(to, "finding %zu: %s\n", number + 1, title);
    if (cause->origin) {
        fprintf(to, "  %s\n", cause->origin);
    }

    fprintf(to, "%s  %sfailing %s%s:\n", cause->text,
            hunt->options.hunt.known_count > 0 ? "newly " : "",
            hunt->story ? "scenarios" : "tests, with --policy mixed",
            hunt->options.settings.by_kind ? " --by-kind" : "");
    for (size_t i = 0; i < cause->group_count && i < TESTS_NAMED; i++) {
        const struct run_group *group = &cause->groups[i];
        bool is_other = strcmp(group->signature.rule, own_rule) != 0;
        fprintf(to, "    %s: %" PRIu64 " of %" PRIu64 " runs%s%s\n",
                group->hunted->test->name, group->count, group->hunted->runs,
                is_other ? ", with " : "",
                is_other ? group->signature.rule : "");
    }
    if (cause->group_count > TESTS_NAMED) {
        fprintf(to, "    and %zu more\n", cause->group_count - TESTS_NAMED);
    }
    fputc('\n', to);
}

/* One finding can fill a screen, so the last screen repeats the first ones. */
static void print_outcome(const struct hunt *hunt, FILE *to)
{
    if (hunt->cause_count == 0) {
        return;
    }

    fputs("described above:\n", to);
    for (size_t i = 0; i < hunt->cause_count && i < FINDINGS_REPEATED; i++) {
        OWNED char *headline = headline_of(&hunt->causes[i]);
        fprintf(to, "  finding %zu: %s\n", i + 1, headline);
    }
    if (hunt->cause_count > FINDINGS_REPEATED) {
        fprintf(to, "  and %zu more\n", hunt->cause_count - FINDINGS_REPEATED);
    }
    fprintf(to, "Next, for finding 1: %s\n\n", hunt->causes[0].next);
}

/* A finding cuts runs short, and so may be the reason for a missed goal. */
static size_t count_missed_goals(const struct hunt *hunt)
{
    size_t count = 0;
    while (hunt->cause_count == 0 && !*hunt->interrupted &&
           coverage_missed_goal(hunt, count)) {
        count++;
    }
    return count;
}

static void print_missed_goals(const struct hunt *hunt, FILE *to)
{
    for (size_t i = 0; i < count_missed_goals(hunt); i++) {
        fprintf(to, "the hunt fails, because no run has reached the goal %s\n",
                coverage_missed_goal(hunt, i));
    }
    fputs(count_missed_goals(hunt) > 0 ? "\n" : "", to);
}

/* Returns the number of runs that passed. */
static uint64_t print_totals(const struct hunt *hunt, size_t known, FILE *to)
{
    uint64_t runs = 0, passed = 0;
    bool compares = hunt->options.hunt.known_count > 0;
    for (size_t i = 0; i < hunt->test_count; i++) {
        runs += hunt->tests[i].runs;
        passed += hunt->tests[i].passed;
    }
    fprintf(to, "%zu %sfinding%s", hunt->cause_count, compares ? "new " : "",
            hunt->cause_count == 1 ? "" : "s");
    if (compares) {
        fprintf(to, " and %zu known", known);
    }
    fprintf(to,
            " in %" PRIu64 " run%s, of which %" PRIu64
            " passed; the report is %s/report.txt\n",
            runs, runs == 1 ? "" : "s", passed, hunt->folder);
    return passed;
}

/* ---- JUnit: a known failure is skipped, and so is a test without a pass --*/

/* Return the first cause that has made this test fail, or NULL. */
static const struct cause *cause_of(const struct hunt *hunt,
                                    const struct hunted *hunted)
{
    for (size_t i = 0; i < hunt->cause_count; i++) {
        for (size_t k = 0; k < hunt->causes[i].group_count; k++) {
            if (hunt->causes[i].groups[k].hunted == hunted) {
                return &hunt->causes[i];
            }
        }
    }
    return NULL;
}

static bool is_skipped(const struct hunted *hunted)
{
    return hunted->known_failures > 0 || hunted->passed == 0;
}

static void write_testcase(const struct hunt *hunt, const struct hunted *hunted,
                           FILE *to)
{
    const struct cause *cause = cause_of(hunt, hunted);
    fputs("  <testcase classname=\"hunt\" name=\"", to);
    format_escaped(text_base_name(hunted->test->name), to);
    fputs("\">", to);
    if (cause || is_skipped(hunted)) {
        const char *tag = cause ? "failure" : "skipped";
        OWNED char *message = cause ? headline_of(cause)
                              : hunted->known_failures
                                  ? text_of("a known failure")
                                  : untested_reason(hunted);
        fprintf(to, "<%s message=\"", tag);
        format_escaped(message, to);
        fputs("\">", to);
        format_escaped(cause ? cause->text : "", to);
        fprintf(to, "</%s>", tag);
    }
    fputs("</testcase>\n", to);
}

static bool write_junit(struct hunt *hunt, const char *code)
{
    FILE *to = hunt->junit.stream;
    size_t goals = count_missed_goals(hunt), failures = goals, skipped = 0;
    for (size_t i = 0; i < hunt->test_count; i++) {
        bool fails = cause_of(hunt, &hunt->tests[i]);
        failures += fails;
        skipped += !fails && is_skipped(&hunt->tests[i]);
    }
    fprintf(to,
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
            " <testsuite name=\"raftlab hunt\" tests=\"%zu\" failures=\"%zu\" "
            "errors=\"0\" skipped=\"%zu\">\n",
            hunt->test_count + goals, failures, skipped);
    fputs("  <properties><property name=\"code-ran\" value=\"", to);
    format_escaped(code, to);
    fputs("\"/></properties>\n", to);
    for (size_t i = 0; i < hunt->test_count; i++) {
        write_testcase(hunt, &hunt->tests[i], to);
    }
    for (size_t i = 0; i < goals; i++) {
        fputs("  <testcase classname=\"goal\" name=\"", to);
        format_escaped(coverage_missed_goal(hunt, i), to);
        fputs("\"><failure message=\"no run has reached it\"/></testcase>\n",
              to);
    }
    fputs(" </testsuite>\n</testsuites>\n", to);
    if (new_file_keep(&hunt->junit) != LAB_OK) {
        complain("cannot write %s: %s", hunt->options.hunt.junit,
                 strerror(errno));
        return false;
    }
    return true;
}

/* ---- The whole ----------------------------------------------------------*/

static bool write_findings(struct hunt *hunt)
{
    bool ok = true;
    for (size_t i = 0; i < hunt->cause_count; i++) {
        ok &= known_add(hunt, &hunt->causes[i]);
    }
    OWNED char *text = baseline_text(&hunt->baseline);
    ok &= file_write(hunt->folder, "findings.json", bytes_of_text(text));
    return ok;
}

/* Only the file names the tests that were left out, since there may be a
 * hundred. The caller frees the text. */
static char *report_text(const struct hunt *hunt, bool names_tests,
                         const char *findings)
{
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);

    fprintf(to, "raftlab " RAFTLAB_VERSION " on %s%s%s\n\n",
            hunt->options.impl ? hunt->options.impl : "the reference",
            hunt->lab ? ", with the tests of the lab " : "",
            hunt->lab ? hunt->lab : "");
    untested_print(hunt, names_tests, to);
    fprintf(to, "\n%s", findings);

    fclose(to);
    return text;
}

int hunt_report(struct hunt *hunt)
{
    char *findings = NULL;
    FILE *to = text_stream(&findings, NULL);
    causes_sort(hunt);
    bool ok = causes_describe(hunt);
    for (size_t i = 0; i < hunt->cause_count; i++) {
        print_cause(hunt, i, to);
    }
    if (hunt->remarks) {
        fprintf(to, "%s\n", hunt->remarks);
    }
    size_t known = known_settle(hunt, to);
    coverage_print_goals(hunt, to);
    print_outcome(hunt, to);
    print_missed_goals(hunt, to);

    struct code_ran code = code_of(hunt);
    char *code_text = code_ran_text(&code);
    fprintf(to, CODE_RAN_LABEL "%s\n", code_text);
    uint64_t passed = print_totals(hunt, known, to);
    fclose(to);
    ok &= write_findings(hunt);
    ok &= !hunt->junit.stream || write_junit(hunt, code_text);
    char *text = report_text(hunt, true, findings);
    ok &= file_write(hunt->folder, "report.txt", bytes_of_text(text));
    free(text);

    text = report_text(hunt, false, findings);
    char *advice = code_ran_advice(&hunt->options, &code);
    printf("\n%s%s", text, advice);
    free(advice);
    free(code_text);
    free(findings);
    free(text);

    bool fails = hunt->cause_count > 0 || count_missed_goals(hunt) > 0;
    return *hunt->interrupted ? STATUS_INTERRUPTED
           : !ok              ? STATUS_USAGE
           : fails            ? STATUS_FAILED
           : passed > 0       ? STATUS_PASSED
                              : STATUS_NOT_APPLICABLE;
}
