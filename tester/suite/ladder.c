/* ladder.c - the steps of a lab, in the order in which its text explains them.
 * Layer: tester/suite. See ladder.h. */
#include "tester/suite/ladder.h"

#include <string.h>

#include "base/assert.h"
#include "tester/run/report/print_table.h"
#include "tester/run/rubric/course.h"
#include "tester/suite/suite.h"
#include "tester/util/text.h"

/* With the policy "mixed", these seeds include five of its schedulers. */
enum { DEFAULT_SEEDS = 5 };

/* For a lab that describes no steps, each test of its rubric is one. */
static json_t *steps_of_rubric(const struct options *options)
{
    struct rubric rubric = {.count = 0};
    json_t *steps = selection_rubric(options, &rubric) ? json_array() : NULL;
    for (size_t i = 0; steps && i < rubric.count; i++) {
        const struct item *item = &rubric.items[i];
        if (item->kind == ITEM_TEST) {
            json_t *step =
                json_pack("{s:[s], s:s+}", "tests", item->tests[0]->name,
                          "section", "Part ", item->part);
            LAB_ASSERT(step);
            member_set_text(step, "name", item->tests[0]->title);
            json_array_append_new(steps, step);
        }
    }
    rubric_free(&rubric);
    return steps;
}

json_t *ladder_read(const struct options *options)
{
    struct course course = {.folder = NULL};
    json_auto_t *lab =
        !options->grade.course || course_open(&course, options->grade.course)
            ? course_description(&course, options->grade.lab)
            : NULL;
    json_t *steps = json_incref(json_object_get(lab, "steps"));
    if (!lab) {
        complain("%s", course.error);
    } else if (!steps) {
        steps = steps_of_rubric(options);
    }
    course_free(&course);
    return steps;
}

int ladder_line(const json_t *steps, size_t index, const char *text)
{
    const json_t *step = json_array_get(steps, index);
    const char *section = member_text(step, "section");
    const char *phrase = member_text(step, "at");
    char numbered[32];
    snprintf(numbered, sizeof(numbered), "**Task %zu:", index + 1);
    phrase = phrase[0] != '\0' ? phrase : numbered;

    int heading = 0;
    for (int number = 1; *text != '\0'; number++) {
        size_t length = strcspn(text, "\r\n");
        bool is_heading = strncmp(text, "## ", 3) == 0;
        if (heading && is_heading) {
            break;
        }
        if (is_heading && section[0] != '\0' &&
            text_begins_with(text + 3, section) &&
            strchr(":\r\n ", text[3 + strlen(section)])) {
            heading = number;
        }
        if (heading && memmem(text, length, phrase, strlen(phrase))) {
            return number;
        }
        text += strcspn(text, "\n");
        text += *text == '\n';
    }
    return heading;
}

/* ---- Running a step -----------------------------------------------------*/

/* False: one line says which name selects nothing. */
static bool select_tests(const json_t *step, struct selection *selection)
{
    size_t count = json_array_size(json_object_get(step, "tests"));
    const char **names = lab_xcalloc(count + 1, sizeof(*names));
    for (size_t i = 0; i < count; i++) {
        const char *name = json_string_value(member_at(step, "tests", i));
        names[i] = name ? name : "";
    }
    struct options options = {.names = names, .name_count = (int)count};
    bool known = selection_make(&options, selection);
    free(names);
    return known;
}

static void remove_tests(struct selection *from, const struct selection *tests)
{
    size_t kept = 0;
    for (size_t i = 0; i < from->count; i++) {
        bool found = false;
        for (size_t k = 0; k < tests->count; k++) {
            found |= from->tests[i] == tests->tests[k];
        }
        if (!found) {
            from->tests[kept++] = from->tests[i];
        }
    }
    from->count = kept;
}

static void add_tests(struct selection *to, const struct selection *tests)
{
    size_t room = to->count + tests->count + 1;
    to->tests = lab_xrealloc(to->tests, room * sizeof(const struct lab_test *));

    for (size_t i = 0; i < tests->count; i++) {
        to->tests[to->count++] = tests->tests[i];
    }
}

/* A suite passes no context to the functions of its style. */
static struct step_result found;
static const struct ladder *climbed;

static void count_test(struct suite *suite, const struct tally *result)
{
    (void)suite;
    found.passed += result->passed > 0;
    found.not_applicable += result->passed == 0;
    warnings_collect(climbed->warnings, result);
}

static bool has_failed(const struct outcome *outcome)
{
    return outcome->kind != VERDICT_NOT_RUN && !verdict_passed(outcome->kind);
}

static void find_failure(struct suite *suite)
{
    const struct lab_test *test;
    const struct results *results = &suite->results;
    const struct outcome *failed = results_find(results, has_failed, &test);
    const struct outcome *outcome =
        failed ? failed : results_find(results, outcome_is_unsafe, &test);
    if (outcome) {
        found.failed = test;
        found.seed = outcome->seed;
    }
    if (outcome && climbed->show) {
        climbed->show(suite);
    } else if (!outcome && climbed->review) {
        climbed->review(suite);
    }
}

int ladder_try(struct ladder *ladder, const json_t *step,
               struct step_result *result)
{
    const struct options *options = ladder->options;
    const struct suite_style style = {
        .command = "next",
        .replaces = true,
        .summarizes = true,
        .undiagnosed = !ladder->show,
        .one_failure = true,
        .names_task = true,
        .nested = true,
        .unattended = !ladder->show,
        .test_ended = count_test,
        .all_ended = find_failure,
    };
    struct selection selection;
    if (!select_tests(step, &selection)) {
        return STATUS_USAGE;
    }
    remove_tests(&selection, &ladder->tried);
    add_tests(&ladder->tried, &selection);

    const char **names = lab_xcalloc(selection.count + 1, sizeof(*names));
    for (size_t i = 0; i < selection.count; i++) {
        names[i] = selection.tests[i]->name;
    }
    struct options quiet = *options;
    quiet.names = names;
    quiet.name_count = (int)selection.count;
    quiet.fail_fast = true;
    if (!options->seeds_given) {
        double seeds = member_number(step, "seeds");
        quiet.seeds = seeds >= 1 ? (uint64_t)seeds : DEFAULT_SEEDS;
    }
    found = (struct step_result){.passed = 0};
    climbed = ladder;
    int status = selection.count ? suite_main(&quiet, &style) : STATUS_PASSED;
    LAB_ASSERT(status != STATUS_FAILED || found.failed);
    *result = found;
    free(names);
    free(selection.tests);
    return status == STATUS_PASSED && found.failed ? STATUS_FAILED : status;
}
