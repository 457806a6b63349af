/* selection.c - the tests that the names on the command line select.
 * Layer: tester/run/setup. See selection.h. */
#include "tester/run/setup/selection.h"

#include <ctype.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/cluster/harness/own.h"
#include "tester/labs/registry.h"
#include "tester/labs/years.h"
#include "tester/run/rubric/course.h"
#include "tester/run/rubric/description.h"
#include "tester/run/setup/kept_scenario.h"
#include "tester/run/setup/lab_program.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

enum { SUGGESTIONS = 3, SHORTEST_BEGINNING = 5 };

static bool is_pattern(const char *word)
{
    return strpbrk(word, "*?[") != NULL;
}

static bool is_of_own_lab(const struct lab_test *test, const char *lab)
{
    return test->own && test->own->lab && strcmp(lab, test->own->lab) == 0;
}

/* Does the word name the test's part ("2A", "strict") or its lab ("2", a
 * beginning of the part, or the name of a course's own lab)? */
static bool means_part(const char *word, const struct lab_test *test)
{
    size_t length = strlen(word);
    if (strcmp(word, lab_part_name(test->part)) == 0 ||
        is_of_own_lab(test, word)) {
        return true;
    }
    if (word[0] == '4') { /* since 2024 lab 4 is what is lab 3 here */
        return test->part[0] == '3' &&
               (length == 1 ||
                (length == 2 &&
                 toupper((unsigned char)word[1]) == test->part[1]));
    }
    return strcasecmp(word, test->part) == 0 ||
           (length == 1 && isdigit((unsigned char)word[0]) &&
            word[0] == test->part[0]);
}

static bool means(const char *word, const struct lab_test *test)
{
    if (year_selects(word, test)) {
        return true;
    }
    if (is_pattern(word)) {
        return fnmatch(word, test->name, 0) == 0;
    }
    size_t length = strlen(word);
    return means_part(word, test) || (length >= SHORTEST_BEGINNING &&
                                      strncmp(word, test->name, length) == 0);
}

bool selection_read(const char *word)
{
    char error[SCENARIO_ERROR_BYTES];
    if (lab_test_find(word)) {
        return true;
    }

    char *kept = kept_scenario_path(word);
    bool read = lab_test_read_as(word, kept ? kept : word, error);
    free(kept);
    if (!read) {
        complain("%s", error);
    }
    return read;
}

/* Mark the tests that a word selects; false if there are none. `lab` is that of
 * the command, or NULL. */
static bool mark(const char *word, const char *lab, bool *marked)
{
    size_t count = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    const struct lab_test *exact = lab_test_find(word);
    bool any = false, only_own = lab_part_is_own(word, lab);
    /* TestSnapshot is a name of 2016, but more often meant as a beginning. */
    for (size_t i = 0; exact && strcmp(word, exact->name) != 0 && i < count;
         i++) {
        exact = means(word, tests[i]) ? NULL : exact;
    }
    for (size_t i = 0; i < count; i++) {
        if (exact ? tests[i] == exact
                  : means(word, tests[i]) && (tests[i]->own || !only_own)) {
            marked[i] = true;
            any = true;
        }
    }
    return any;
}

bool selection_knows(const char *word)
{
    size_t count = 0;
    lab_tests(&count);
    bool *marked = lab_xcalloc(count + 1, sizeof(*marked));
    bool known = lab_step_find(word) || mark(word, NULL, marked);
    free(marked);
    return known;
}

/* ---- Suggestions --------------------------------------------------------*/

static void print_parts(void)
{
    size_t count = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    const char *last = "";
    for (size_t i = 0; i < count; i++) {
        if (strcmp(last, tests[i]->part) != 0) {
            last = tests[i]->part;
            fprintf(stderr, " %s", lab_part_name(last));
        }
    }
}

/* A name that contains the word is the nearest. INT_MAX: it is too distant. */
static int distance_of(const char *word, const char *name)
{
    if (strcasestr(name, word)) {
        return 0;
    }
    return resembles(word, name) ? edit_distance(word, name) : INT_MAX;
}

/* Print the nearest names by distance, then in test order. */
static void print_nearest(const char *word)
{
    size_t count = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    int floor = -1; /* names up to this distance have been printed */
    int printed = 0;
    while (printed < SUGGESTIONS) {
        int next = INT_MAX;
        for (size_t i = 0; i < count; i++) {
            int distance = distance_of(word, tests[i]->name);
            if (distance > floor && distance < next) {
                next = distance;
            }
        }
        if (next == INT_MAX) {
            fputs(printed > 0 ? "" : " 'raftlab list' shows all", stderr);
            return;
        }
        for (size_t i = 0; i < count && printed < SUGGESTIONS; i++) {
            if (distance_of(word, tests[i]->name) == next) {
                fprintf(stderr, "%s %s",
                        printed > 0 ? "," : " nearest:", tests[i]->name);
                printed++;
            }
        }
        floor = next;
    }
}

static void complain_unknown(const char *word)
{
    fflush(stdout);
    const char *rest;
    int year = year_of(word, &rest);
    if (year) {
        fprintf(stderr,
                "raftlab: no test or part '%s' of %d is known; 'raftlab list "
                "YEAR:' shows the tests of a year:",
                rest, year);
        for (const int *known = lab_years; *known; known++) {
            fprintf(stderr, " %d", *known);
        }
    } else if (shipped_lab(word)) {
        fprintf(stderr,
                "raftlab: '%s' is a lab, not a test or part; choose it with "
                "--lab %s",
                word, word);
    } else if (isdigit((unsigned char)word[0])) {
        fprintf(stderr, "raftlab: there is no part '%s'; parts:", word);
        print_parts();
        if (word[0] == '3') {
            fprintf(stderr, " (what the labs of 2024 and later call 3A to 3D "
                            "is 2A to 2D here)");
        }
        fprintf(stderr, "; a part of some year is written as in 2025:4C");
    } else if (is_pattern(word)) {
        fprintf(stderr,
                "raftlab: no test matches '%s'; 'raftlab list' shows all",
                word);
    } else {
        fprintf(stderr, "raftlab: there is no test or part '%s';", word);
        print_nearest(word);

        /* A handout must not know even the names of the tests that it lacks. */
        if (program_is_in_handout()) {
            fputs("\nIf the feedback on your grade names it, this handout "
                  "withholds that test, so you cannot repeat its runs.",
                  stderr);
        }
    }
    fputc('\n', stderr);
}

/* ---- The tests of --lab ---------------------------------------------------*/

/* A built-in lab has the tests of its rows in a rubric, which it may share. */
static bool read_rows(const struct options *options, struct rubric *rubric)
{
    const char *lab = options->grade.lab;
    json_t *top = options->grade.course ? NULL : rubric_file_of_lab(lab);
    bool read = top ? rubric_add_json(rubric, lab, NULL, top)
                    : selection_rubric(options, rubric);
    if (top && !read) {
        complain("%s", rubric->error);
    }
    json_decref(top);
    return read;
}

/* Mark the tests that are meant without names: those of the lab, or else the
 * graded ones. For a built-in lab, list shows all, with that lab's points.
 * False: one line was printed. */
static bool mark_defaults(const struct options *options, bool **marked)
{
    const char *lab = options->grade.lab;
    struct rubric rubric = {.count = 0};
    bool is_own = false;
    for (size_t i = 0; lab && own_test(i); i++) {
        is_own |= is_of_own_lab(own_test(i), lab);
    }
    bool ok =
        !lab || is_own || options->all_tests || read_rows(options, &rubric);
    size_t count = 0; /* a rubric adds its scenarios */
    const struct lab_test *const *tests = lab_tests(&count);
    *marked = lab_xcalloc(count + 1, sizeof(**marked));
    for (size_t i = 0; ok && i < count; i++) {
        (*marked)[i] = is_own               ? is_of_own_lab(tests[i], lab)
                       : options->all_tests ? true
                       : lab ? rubric_find(&rubric, tests[i]) != NULL
                             : lab_test_is_graded(tests[i]);
    }
    rubric_free(&rubric);
    return ok;
}

/* Several labs have tests in a part such as "strict". Prefer those of the lab,
 * if the word selects any. */
static bool mark_in_lab(const char *word, const char *lab, const bool *of_lab,
                        bool *marked)
{
    size_t count = 0;
    lab_tests(&count);
    bool *all = lab_xcalloc(count + 1, sizeof(*all));
    bool known = mark(word, lab, all), narrows = false;
    for (size_t i = 0; i < count; i++) {
        narrows |= all[i] && of_lab[i];
    }
    for (size_t i = 0; i < count; i++) {
        marked[i] |= all[i] && (of_lab[i] || !narrows);
    }
    free(all);
    return known;
}

/* ---- Selections -----------------------------------------------------------*/

void selection_keep(const struct options *options, unsigned roles,
                    struct selection *selection)
{
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        if (options->name_count > 0 || options->grade.lab ||
            !(lab_test_roles(selection->tests[i]) & ~roles)) {
            selection->tests[kept++] = selection->tests[i];
        }
    }
    selection->count = kept;
}

static void add_once(struct selection *selection, const struct lab_test *test)
{
    for (size_t i = 0; i < selection->count; i++) {
        if (selection->tests[i] == test) {
            return;
        }
    }
    selection->tests[selection->count++] = test;
}

bool selection_make(const struct options *options, struct selection *selection)
{
    size_t count = 0;
    for (int i = 0; i < options->name_count; i++) {
        if (text_ends_with(options->names[i], ".json") &&
            !selection_read(options->names[i])) {
            return false;
        }
    }
    bool *defaults;
    bool known = mark_defaults(options, &defaults);
    const struct lab_test *const *tests = lab_tests(&count);
    bool *marked = lab_xcalloc(count + 1, sizeof(*marked));
    selection->tests = lab_xcalloc(count + (size_t)options->name_count + 1,
                                   sizeof(struct lab_test *));
    selection->count = 0;
    for (int i = 0; known && i < options->name_count; i++) {
        const struct lab_test *step = lab_step_find(options->names[i]);
        if (step && step == lab_test_find(options->names[i])) {
            add_once(selection, step);
            continue;
        }
        known = options->grade.lab
                    ? mark_in_lab(options->names[i], options->grade.lab,
                                  defaults, marked)
                    : mark(options->names[i], NULL, marked);
        if (!known) {
            complain_unknown(options->names[i]);
        }
    }
    for (size_t i = 0; known && i < count; i++) {
        if (marked[i] || (options->name_count == 0 && defaults[i])) {
            selection->tests[selection->count++] = tests[i];
        }
    }
    free(marked);
    free(defaults);
    if (!known) {
        free(selection->tests);
        selection->tests = NULL;
    }
    return known;
}

bool selection_names_rubric(const struct options *options)
{
    return options->grade.lab || options->grade.rubric || options->grade.course;
}

static bool read_course(const struct options *options, struct rubric *rubric)
{
    struct course course;
    if (!lab_program_enter((struct subject){.course = options->grade.course,
                                            .lab = options->grade.lab})) {
        return false;
    }
    const char *lab = course_open(&course, options->grade.course)
                          ? course_lab(&course, options->grade.lab)
                          : NULL;
    course.is_strict = options->term.is_strict;
    bool read = lab && course_rubric(&course, lab, rubric);
    if (!read) {
        complain("%s", lab ? rubric->error : course.error);
    } else if (!options->grade.expand) { /* that output is for programs */
        course_warn(&course, lab, rubric);
    }
    course_free(&course);
    return read;
}

bool selection_rubric(const struct options *options, struct rubric *rubric)
{
    const char *path = options->grade.rubric, *lab = options->grade.lab;
    /* A rubric for a lab on labapi/ needs --lab, which supplies the tests. */
    bool clashes = lab && (lab_built_in(lab) || !shipped_lab(lab));
    if (path && (clashes || options->grade.course)) {
        complain("%s and --rubric both name a rubric: leave out one",
                 clashes ? "--lab" : "--course");
        return false;
    }
    if (options->grade.course) {
        return read_course(options, rubric);
    }
    bool read =
        path ? rubric_add_file(rubric, path) : rubric_add_lab(rubric, lab);
    if (!read) {
        complain("%s", rubric->error);
    } else if (!options->grade.expand) {
        rubric_warn(rubric);
    }

    struct dialect_choice choice = options->dialect;
    if (!path) {
        rubric->dialect = choice.value;
    }
    return read && dialect_impose(&choice, rubric->dialect, path);
}
