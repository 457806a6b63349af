/* selection.c - the tests that the names on the command line select.
 * Layer: tester/run/setup. See selection.h. */
#include "tester/run/setup/selection.h"

#include <ctype.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "tester/cluster/harness/own.h"
#include "tester/labs/registry.h"
#include "tester/labs/years.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/course_program.h"

enum { SUGGESTIONS = 3, SHORTEST_BEGINNING = 5 };

static bool is_pattern(const char *word)
{
    return strpbrk(word, "*?[") != NULL;
}

/* Does the word name the test's part ("2A", "strict") or its lab ("2", a
 * beginning of the part, or the name of a course's own lab)? */
static bool means_part(const char *word, const struct lab_test *test)
{
    size_t length = strlen(word);
    if (strcmp(word, lab_part_name(test->part)) == 0 ||
        (test->own && test->own->lab && strcmp(word, test->own->lab) == 0)) {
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
    if (lab_test_find(word) || lab_test_read(word, error)) {
        return true;
    }
    complain("%s", error);
    return false;
}

static bool is_file(const char *word)
{
    size_t length = strlen(word);
    return length > 5 && strcmp(word + length - 5, ".json") == 0;
}

/* Mark the tests that a word selects; false if there are none. */
static bool mark(const char *word, bool *marked)
{
    size_t count = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    const struct lab_test *exact = lab_test_find(word);
    bool any = false;
    /* TestSnapshot is a name of 2016, but more often meant as a beginning. */
    for (size_t i = 0; exact && strcmp(word, exact->name) != 0 && i < count;
         i++) {
        exact = means(word, tests[i]) ? NULL : exact;
    }
    for (size_t i = 0; i < count; i++) {
        if (exact ? tests[i] == exact : means(word, tests[i])) {
            marked[i] = true;
            any = true;
        }
    }
    return any;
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

/* A name that contains the word is the nearest. */
static int distance_of(const char *word, const char *name)
{
    return strcasestr(name, word) ? 0 : edit_distance(word, name);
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
            return;
        }
        for (size_t i = 0; i < count && printed < SUGGESTIONS; i++) {
            if (distance_of(word, tests[i]->name) == next) {
                fprintf(stderr, "%s %s", printed > 0 ? "," : "",
                        tests[i]->name);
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
        fprintf(stderr,
                "raftlab: there is no test or part '%s'; nearest:", word);
        print_nearest(word);
    }
    fputc('\n', stderr);
}

/* Without names: graded tests; list shows all. */
static bool is_default(const struct options *options,
                       const struct lab_test *test)
{
    return options->all_tests || lab_test_is_graded(test);
}

static unsigned role_of(const struct lab_test *test)
{
    return test->service ? test->service : ROLE_RAFT;
}

void selection_keep(const struct options *options, unsigned roles,
                    struct selection *selection)
{
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        if (options->name_count > 0 || (role_of(selection->tests[i]) & roles)) {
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
        if (is_file(options->names[i]) && !selection_read(options->names[i])) {
            return false;
        }
    }
    const struct lab_test *const *tests = lab_tests(&count);
    bool *marked = lab_xcalloc(count + 1, sizeof(*marked));
    selection->tests = lab_xcalloc(count + (size_t)options->name_count + 1,
                                   sizeof(struct lab_test *));
    selection->count = 0;
    bool known = true;
    for (int i = 0; known && i < options->name_count; i++) {
        const struct lab_test *step = lab_step_find(options->names[i]);
        if (step) {
            add_once(selection, step);
            continue;
        }
        known = mark(options->names[i], marked);
        if (!known) {
            complain_unknown(options->names[i]);
        }
    }
    for (size_t i = 0; known && i < count; i++) {
        if (marked[i] ||
            (options->name_count == 0 && is_default(options, tests[i]))) {
            selection->tests[selection->count++] = tests[i];
        }
    }
    free(marked);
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
    if (!course_program_enter(options->grade.course)) {
        return false;
    }
    const char *lab = course_open(&course, options->grade.course)
                          ? course_lab(&course, options->grade.lab)
                          : NULL;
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
    if (path && (lab || options->grade.course)) {
        complain("%s and --rubric both name a rubric: leave out one",
                 lab ? "--lab" : "--course");
        return false;
    }
    if (options->grade.course) {
        return read_course(options, rubric);
    }
    bool read =
        path ? rubric_add_file(rubric, path) : rubric_add_lab(rubric, lab);
    if (!read) {
        complain("%s", rubric->error);
    }
    return read;
}
