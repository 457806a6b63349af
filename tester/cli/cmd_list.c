/* cmd_list.c - raftlab list: lists the tests.
 * Layer: tester/cli. */
#include "tester/cli/cmd.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/run/setup/selection.h"
#include "tester/util/text.h"

static const struct item *item_of(const struct rubric *rubric,
                                  const struct lab_test *test)
{
    static const struct item none = {.points = 0};
    const struct item *item = rubric_find(rubric, test);
    return item ? item : &none;
}

static void list_json(const struct selection *selection,
                      const struct rubric *rubric)
{
    json_object_seed(1);
    json_t *rows = json_array();
    for (size_t i = 0; i < selection->count; i++) {
        const struct lab_test *test = selection->tests[i];
        const struct item *item = item_of(rubric, test);
        json_t *row = json_pack(
            "{s:s, s:s, s:s, s:i, s:s*, s:i, s:s*}", "name", test->name, "part",
            test->part, "title", test->title, "servers", test->servers,
            "belongs_to", item->needs, "seeds",
            item->own_seeds ? (int)item->seeds : 0, "file", test->file);
        member_set_number(row, "points", item->points);
        json_array_append_new(rows, row);
    }
    text_write_json(rows, stdout);
    json_decref(rows);
}

static void list_lines(const struct selection *selection,
                       const struct rubric *rubric)
{
    double points = 0;
    int width = 4;
    for (size_t i = 0; i < selection->count; i++) {
        int length = (int)strlen(selection->tests[i]->name);
        width = length > width ? length : width;
    }
    printf("%-*s %-4s %7s %6s  %s\n", width, "test", "part", "servers",
           "points", "title");
    for (size_t i = 0; i < selection->count; i++) {
        const struct lab_test *test = selection->tests[i];
        printf("%-*s %-4s %7d %6g  %s\n", width, test->name, test->part,
               test->servers, item_of(rubric, test)->points, test->title);
        points += item_of(rubric, test)->points;
    }
    printf("%zu test%s, %g point%s\n", selection->count,
           selection->count == 1 ? "" : "s", points, points == 1 ? "" : "s");
}

static int cmd_list(const struct options *options)
{
    struct selection selection;
    struct rubric rubric = {.count = 0};
    if (!selection_rubric(options, &rubric) ||
        !selection_make(options, &selection)) {
        rubric_free(&rubric);
        return STATUS_USAGE;
    }
    if (options->json) {
        list_json(&selection, &rubric);
    } else {
        list_lines(&selection, &rubric);
    }
    free(selection.tests);
    rubric_free(&rubric);
    return STATUS_PASSED;
}

static const struct option_row option_rows[] =
    OPT_LIST(OPT_FLAG("--json", json, "print a JSON array of objects"),
             OPT_ALSO(rubric_options));

const struct command command_list = {
    .summary = "list the tests",
    .usage = "list [NAMES] [OPTIONS]",
    .about =
        "Lists each test with its part, number of servers, points and title.",
    .notes = {about_names},
    .options = option_rows,
    .defaults = {.all_tests = true},
    .subject = SUBJECT_NAMES,
    .run = cmd_list,
};
