/* print_sheet.c - what grade prints.
 * Layer: tester/grade. See print_sheet.h. */
#include "tester/grade/print_sheet.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "tester/grade/feedback.h"
#include "tester/grade/losses.h"
#include "tester/grade/part_totals.h"
#include "tester/grade/precedence.h"
#include "tester/grade/repeat.h"
#include "tester/grade/status.h"
#include "tester/run/intake/submission.h"
#include "tester/run/report/print.h"
#include "tester/run/report/print_failure.h"
#include "tester/run/report/print_replay.h"
#include "tester/run/report/print_table.h"
#include "tester/run/setup/last_failure.h"
#include "tester/run/setup/untouched.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

enum { VERDICT_WIDTH = 14 };

/* --brief, which a lab's folder passes, also omits what is for the staff. */
static bool is_for_student(const struct options *options)
{
    return options->brief && !options->verbose;
}

/* A brief sheet omits the passes, so that a good grade fits a screen. */
static bool is_brief(const struct options *options)
{
    return !options->verbose && (options->brief || look_now(options).terminal);
}

static int name_width(const struct rubric *rubric)
{
    size_t width = strlen("test");
    for (size_t i = 0; i < rubric->count; i++) {
        size_t length = strlen(rubric->items[i].name);
        width = length > width ? length : width;
    }
    size_t columns = terminal_width(), others = VERDICT_WIDTH + 18;
    return (int)(columns > others ? MIN(width, columns - others) : width);
}

/* A brief sheet shows its progress on a line that the next output erases. */
static bool shows_progress(const struct options *options)
{
    return is_brief(options) && look_now(options).error_terminal;
}

static void erase_progress(const struct options *options)
{
    if (shows_progress(options)) {
        fputs("\033[K", stderr);
    }
}

/* The line is short, because one that wraps could not be erased. */
static void print_progress(const struct terms *terms, size_t done)
{
    if (shows_progress(&terms->options)) {
        fprintf(stderr, "graded %zu of %zu tests\r", done, terms->rubric.count);
    }
}

void print_sheet_heading(const struct terms *terms)
{
    if (is_brief(&terms->options)) {
        print_progress(terms, 0);
        return;
    }
    printf("%-*s %-*s %7s%s %7s\n", VERDICT_WIDTH, "verdict",
           name_width(&terms->rubric), "test", "passed",
           terms->options.verbose ? "  pass rate" : "", "points");
}

/* The end of a brief sheet has the warnings and a failing seed. The
 * notes of a search that has passed are its bounds. */
static bool has_notes(const struct terms *terms, const struct mark *mark)
{
    return !is_brief(&terms->options) ||
           (mark->state != MARK_PASS &&
            (mark->state != MARK_FAIL || mark->item->kind >= ITEM_RACES));
}

static void print_row(const struct terms *terms, const struct mark *mark,
                      const json_t *row)
{
    char passed[48], rate[48] = "", points[48];
    struct look look = look_now(&terms->options);
    snprintf(passed, sizeof(passed), "%" PRIu64 "/%" PRIu64, mark->passed,
             mark_runs(mark));
    snprintf(points, sizeof(points), "%g/%g",
             member_number(row, "points_earned"), mark->possible);
    /* A later test may still take its excuse. */
    bool undecided = mark->state == MARK_NOT_APPLICABLE &&
                     mark->possible == 0 && !mark_has_test_fault(mark) &&
                     mark->item->excused_tests != EXCUSE_ALL;
    if (undecided) {
        strcpy(points, "-");
    }
    if (terms->options.verbose && json_object_get(row, "share")) {
        snprintf(rate, sizeof(rate), "%.0f-%.0f %%",
                 floor(100 * member_number(row, "share_low")),
                 ceil(100 * member_number(row, "share_high")));
    }
    if (mark->state == MARK_PASS || mark->state == MARK_FAIL) {
        print_verdict(&look,
                      mark->state == MARK_PASS ? VERDICT_PASS : VERDICT_FAIL,
                      VERDICT_WIDTH);
    } else {
        printf("%-*s", VERDICT_WIDTH, member_text(row, "verdict"));
    }
    printf(" %-*s %7s%*s %7s\n", name_width(&terms->rubric), mark->item->name,
           passed, terms->options.verbose ? 11 : 0, rate, points);
    bool as_above = mark->blocker && mark[-1].blocker == mark->blocker;
    if (mark->state != MARK_FAIL && !as_above && !undecided) {
        text_print_lines("         ", mark->why, stdout);
    }
    if (has_notes(terms, mark)) {
        text_print_lines(mark->item->kind >= ITEM_RACES ? "         " : "",
                         member_text(row, "notes"), stdout);
    }
    if (json_object_get(row, "not_checked")) {
        printf("         not checked: %s\n", member_text(row, "not_checked"));
    }
    fflush(stdout);
}

/* A pass keeps its row if it has lost points, or if a check was left out. */
static bool is_plain_pass(const struct options *options,
                          const struct mark *mark, const json_t *row)
{
    return mark->state == MARK_PASS &&
           (mark->item->kind == ITEM_SEARCH || mark->why[0] == '\0') &&
           (is_for_student(options) || (mark->earned >= mark->possible &&
                                        !json_object_get(row, "not_checked")));
}

void print_set_aside(const struct terms *terms, const struct mark *mark,
                     size_t done)
{
    erase_progress(&terms->options);
    printf("%-*s %s\n         it takes long, so it gets the time that the "
           "others leave\n",
           VERDICT_WIDTH, "set aside", mark->item->name);
    fflush(stdout);
    print_progress(terms, done);
}

void print_mark(const struct terms *terms, const struct mark *mark, size_t done)
{
    json_t *row = mark_row(mark);

    erase_progress(&terms->options);
    if (!is_brief(&terms->options) ||
        !is_plain_pass(&terms->options, mark, row)) {
        print_row(terms, mark, row);
    }
    print_progress(terms, done);
    json_decref(row);
}

static void print_again(const struct terms *terms, const char *name,
                        const json_t *failure, FILE *to)
{
    const struct item *item = rubric_item_named(&terms->rubric, name);
    struct options again = repeat_options(terms, item, failure);
    uint64_t seed = again.seed;
    if (item->kind == ITEM_SEARCH) {
        char *states = text_of("--states=%" PRIu64, item->states);
        seed = rubric_first_seed(&terms->rubric, item);
        print_command(&again, "search", states, &seed, to);
        fprintf(to, "%s%s", item->steps ? " --only " : "",
                item->steps ? item->steps : "");
        free(states);
    } else if (item->kind == ITEM_RACES) {
        print_command(&again, "replay", member_text(failure, "test"), &seed,
                      to);
    } else {
        print_command(&again, "replay", item->tests[0]->name, &seed, to);
    }
}

/* What the grader compiled is gone, so let commands name the sources. */
static void print_message(const struct terms *terms, const json_t *row)
{
    const struct options *options = &terms->options;
    const json_t *failure = json_object_get(row, "failure");
    const char *message = member_text(failure, "message");
    size_t body = feedback_body_length(failure);
    printf("\n%.*s", (int)body, message);
    if (member_is(row, "kind", "search")) { /* its message has no commands */
        fputs("  again: ", stdout);
        print_again(terms, member_text(row, "name"), failure, stdout);
        putchar('\n');
        print_explain(options, member_text(failure, "code"));
        return;
    }
    if (message[body] == '\0' || !options->impl ||
        submission_is_plugin(options->impl)) {
        fputs(message + body, stdout);
        return;
    }
    fputs("  replay: ", stdout);
    print_again(terms, member_text(row, "name"), failure, stdout);
    fputs(" --log all\n", stdout);
    print_explain(options, member_text(failure, "code"));
}

/* One for each cause, so that the table stays in sight; --verbose: all. */
static void print_failures(const struct terms *terms, const json_t *tests)
{
    bool verbose = terms->options.verbose;
    json_t *counts = json_object();
    for (size_t i = 0; i < json_array_size(tests); i++) {
        const json_t *failure =
            json_object_get(json_array_get(tests, i), "failure");
        const char *cause = losses_subject(failure);
        member_set_number(counts, cause, member_number(counts, cause) + 1);
    }
    for (size_t i = 0; i < json_array_size(tests); i++) {
        const json_t *row = json_array_get(tests, i);
        const json_t *failure = json_object_get(row, "failure");
        const char *cause = losses_subject(failure);
        double count = verbose || !cause[0] ? 1 : member_number(counts, cause);
        if (failure && count > 0) {
            print_message(
                terms, verbose ? row : precedence_representative(tests, row));
        }
        if (count > 1) {
            printf("  %.0f tests fail in this way\n", count);
        }
        json_object_del(counts, cause);
    }
    json_decref(counts);
}

static void add_points(char **text, const char *kind, const char *name,
                       const json_t *sum)
{
    int width = MAX(4, 20 - (int)(strlen(kind) + strlen(name)));
    text_add(text, "%s%s %*.9g of %3.9g points", kind, name, width,
             member_number(sum, "points_earned"), member_number(sum, "points"));

    const json_t *basic = json_object_get(sum, "basic");
    const json_t *further = json_object_get(sum, "further");
    if (further) {
        text_add(text, " (basic %.9g of %.9g, further %.9g of %.9g)",
                 member_number(basic, "points_earned"),
                 member_number(basic, "points"),
                 member_number(further, "points_earned"),
                 member_number(further, "points"));
    }
    text_add(text, "\n");
}

/* The points of each part, their total, and what else has changed the score.
 * The staff see the parts of the rubric, as in grades.csv. The caller frees the
 * text. */
static char *points_text(const struct terms *terms, const json_t *report)
{
    bool for_student = is_for_student(&terms->options);
    json_t *parts = for_student ? part_totals(&terms->rubric, report)
                                : json_incref(json_object_get(report, "parts"));
    char *text = lab_xstrdup("\n");
    for (size_t i = 0; i < json_array_size(parts); i++) {
        const json_t *part = json_array_get(parts, i);
        add_points(&text, "part ", member_text(part, "name"), part);
    }
    json_decref(parts);

    const json_t *cap = json_object_get(report, "safety_cap");
    if (cap) {
        text_add(&text, "%-10s %10.9g\n",
                 for_student ? "deduction" : "safety cap",
                 -member_number(cap, "points_lost"));
    }
    add_points(&text, "", "total", report);

    char *summary = feedback_summary(report);
    text_add(&text, "%s", summary);
    free(summary);
    return text;
}

/* Only now is it known which of them are excused. */
static void print_inapplicable(const json_t *report)
{
    const json_t *all = json_object_get(report, "inapplicable");
    size_t count = json_array_size(json_object_get(all, "tests"));
    if (!member_flag(all, "for_staff")) {
        return;
    }
    printf("for the instructor: %zu test%s not applicable:\n", count,
           count == 1 ? " was" : "s were");
    for (size_t i = 0; i < count; i++) {
        const char *name = json_string_value(member_at(all, "tests", i));
        const json_t *row =
            element_with(json_object_get(report, "tests"), "name", name);
        if (member_number(row, "points") == 0) {
            printf("  %s is not in the total\n", name);
        } else {
            printf("  %s earns %g of %g points\n", name,
                   member_number(row, "points_earned"),
                   member_number(row, "points"));
        }
    }
}

static void print_test_faults(const json_t *report)
{
    const json_t *fault;
    for (size_t i = 0; (fault = member_at(report, "test_faults", i)); i++) {
        printf(
            "for the instructor: %s broke down at seed %s, policy %s (%s):\n",
            member_text(fault, "test"), member_text(fault, "seed"),
            member_text(fault, "policy"), member_text(fault, "code"));
        text_print_lines("  ", member_text(fault, "what"), stdout);
    }
}

static void print_situations(json_t *situations, bool each)
{
    size_t reached = 0;
    for (void *at = json_object_iter(situations); at;
         at = json_object_iter_next(situations, at)) {
        double runs = json_number_value(json_object_iter_value(at));
        reached += runs > 0;
        if (each) {
            printf("%s: in %.0f of the runs\n", json_object_iter_key(at), runs);
        }
    }
    if (reached > 0) {
        printf("%zu of %zu situations reached\n", reached,
               json_object_size(situations));
    }
}

static void set_command(const struct terms *terms, json_t *cause)
{
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);
    print_again(terms, member_text(cause, "first"), cause, to);
    fclose(to);
    member_set_text(cause, "command", text);
    free(text);
}

/* With --brief, the row of the test that has failed for a cause, or NULL. */
static const json_t *closing_row(const struct terms *terms,
                                 const json_t *report, const json_t *cause)
{
    const json_t *row = element_with(json_object_get(report, "tests"), "name",
                                     member_text(cause, "first"));
    return is_for_student(&terms->options) &&
                   member_is(cause, "cause",
                             losses_subject(json_object_get(row, "failure")))
               ? row
               : NULL;
}

static const json_t *costliest_row(const struct terms *terms,
                                   const json_t *report)
{
    const json_t *cause, *row = NULL;
    for (size_t i = 0; !row && (cause = member_at(report, "losses", i)); i++) {
        row = closing_row(terms, report, cause);
    }
    return row;
}

/* A cause with a closing_row() takes one line. */
static void print_causes(const struct terms *terms, const json_t *report)
{
    json_t *causes = json_deep_copy(json_object_get(report, "losses"));
    for (size_t i = 0; i < json_array_size(causes); i++) {
        json_t *cause = json_array_get(causes, i);
        if (closing_row(terms, report, cause)) {
            json_object_del(cause, "sentence");
        } else if (json_object_get(cause, "code")) {
            set_command(terms, cause);
        }
    }

    char *text = losses_text(causes);
    printf("%s%s", text, text[0] ? "\n" : "");
    free(text);
    json_decref(causes);
}

/* One failure in at most 19 lines, the points, and the command to run next. */
static void print_closing(const struct terms *terms, const json_t *row,
                          const char *points, size_t rows_above)
{
    enum { MESSAGE_LINES = 19 };
    const json_t *failure = json_object_get(row, "failure");
    char *body = text_of("%.*s", (int)feedback_body_length(failure),
                         member_text(failure, "message"));
    bool is_race = member_is(row, "kind", "races");
    putchar('\n');
    /* Two more rows are for a long command, and the task. */
    print_fitting(body, MESSAGE_LINES,
                  rows_above + terminal_rows(points, terminal_width()) + 2);
    fputs(points, stdout);
    fputs("Next: ", stdout);
    if (lab_folder_is_untouched()) {
        fputs("make next", stdout);
    } else if (in_lab_folder() && (is_race || member_is(row, "kind", "test"))) {
        struct options again = repeat_options(
            terms, rubric_item_named(&terms->rubric, member_text(row, "name")),
            failure);
        print_make(&again, "why", member_text(failure, "test"), stdout);
    } else if (in_lab_folder() && member_flag(row, "found")) {
        fputs("make why", stdout); /* the finding is the last failure */
    } else {
        print_again(terms, member_text(row, "name"), failure, stdout);
    }
    putchar('\n');
    free(body);
}

void print_sheet_retried(const struct terms *terms, const struct mark *mark,
                         const struct code_ran *code)
{
    json_t *row = mark_row(mark);
    char *heading = code_ran_lines(&terms->options, code);
    text_add(&heading, "\"%s\" fails again, so the rest was not graded.\n",
             mark->item->name);

    fputs(heading, stdout);
    if (is_brief(&terms->options)) {
        print_closing(terms, row, "",
                      terminal_rows(heading, terminal_width()) + 1);
    } else {
        print_message(terms, row);
    }

    if (!repeat_remember(terms, row)) {
        last_failure_forget();
    }

    free(heading);
    json_decref(row);
}

void print_sheet_interrupted(const struct terms *terms,
                             const struct sheet *sheet)
{
    json_t *report = sheet_report(sheet), *known = json_array();
    grade_status_set(report, GRADE_GRADED); /* or it would have no causes */
    json_object_del(report, "safety_cap");
    json_t *causes = losses_of(report, false);
    for (size_t i = 0; i < json_array_size(causes); i++) {
        json_t *cause = json_array_get(causes, i);
        if (json_object_get(cause, "code")) {
            json_object_del(cause, "points_lost");
            set_command(terms, cause);
            json_array_append(known, cause);
        }
    }
    char *text = losses_text(known);
    repeat_remember_first(terms, report);
    erase_progress(&terms->options);
    fputs(text, stdout);
    fflush(stdout);
    free(text);
    json_decref(causes);
    json_decref(known);
    json_decref(report);
}

static void print_warnings(const json_t *tests)
{
    json_t *warnings = json_array(), *warning;
    for (size_t i = 0; i < json_array_size(tests); i++) {
        const json_t *row = json_array_get(tests, i);
        for (size_t k = 0; (warning = member_at(row, "warnings", k)); k++) {
            warnings_add(warnings, warning);
        }
    }
    warnings_print(warnings);
    json_decref(warnings);
}

void print_sheet_end(const struct terms *terms, const json_t *report)
{
    const struct options *options = &terms->options;
    const char *place =
        options->grade.out ? options->grade.out : options->json_path;
    const json_t *tests = json_object_get(report, "tests");
    const json_t *costliest = costliest_row(terms, report);
    char *points = points_text(terms, report);

    erase_progress(options);
    if (!is_brief(options)) {
        print_failures(terms, tests);
    }
    /* A closing failure would push the points off the screen. */
    fputs(costliest ? "\n" : points, stdout);
    if (!is_for_student(options)) {
        print_inapplicable(report);
    }
    print_test_faults(report);
    char *unexplained = sheet_unexplained(report);
    if (unexplained) {
        printf("for the instructor: %s\n", unexplained);
        free(unexplained);
    }
    if (!is_brief(options) || options->coverage) {
        print_situations(json_object_get(report, "situations"),
                         options->coverage);
    }
    printf("%sseeds from %" PRIu64 "%s%s, %.1f s%s%s\n",
           rubric_has_private_secret(&terms->rubric) ? "secret " : "",
           terms->rubric.seed, is_for_student(options) ? "" : ", policy ",
           is_for_student(options) ? "" : terms_policy(terms),
           member_number(report, "wall_s"), place ? "; report in " : "",
           place ? place : "");
    if (is_brief(options)) {
        print_warnings(tests);
    }
    print_causes(terms, report);
    if (!costliest && member_at(report, "losses", 0) &&
        look_now(options).terminal) { /* they push the score off the screen */
        char *total = NULL;
        add_points(&total, "", "total", report);
        fputs(total, stdout);
        free(total);
    }
    struct code_ran code =
        graded_code(terms, (unsigned)member_number(report, "roles"), report);
    code_ran_print(options, &code);
    print_summary(&(struct results){
        .passed = (uint64_t)member_number(report, "passed"),
        .failed = (uint64_t)member_number(report, "failed"),
        .not_applicable = (uint64_t)member_number(report, "not_applicable"),
        .not_judged = (uint64_t)member_number(report, "not_judged"),
        .not_run = (uint64_t)member_number(report, "not_run"),
    });
    if (costliest) {
        print_closing(terms, costliest, points, 0);
    }
    free(points);

    repeat_remember_each(terms, tests);
    if (!repeat_remember(terms, costliest)) {
        repeat_remember_first(terms, report);
    }
}
