/* step_list.c - the steps of a scenario, above the result of its runs.
 * Layer: tester/suite. See step_list.h. */
#include "tester/suite/step_list.h"

#include <stdlib.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/rotated.h"
#include "tester/suite/timeline_rows.h"
#include "tester/util/text.h"

void step_list_print(const struct suite *suite)
{
    LAB_ASSERT(suite->results.test_count == 1);
    const struct lab_test *test = suite->results.tests[0].test;
    const struct scenario *scenario = scenario_at(test, suite->options->seed);

    puts(test->title);
    for (size_t i = 0; i < scenario->count; i++) {
        step_print(&scenario->steps[i], i + 1, stdout);
    }
    if (test->rotates && suite->options->seeds > 1) {
        puts("each further seed passes each role to the next server");
    }
    fflush(stdout);
}

/* The caller frees it. */
static char *text_of_steps(const struct scenario *scenario, size_t first,
                           size_t end)
{
    char *text = NULL;
    FILE *to = text_stream(&text, NULL);
    if (first > 0) {
        fprintf(to, "      (%zu earlier step%s; --verbose shows all)\n", first,
                first == 1 ? "" : "s");
    }
    for (size_t i = first; i < end; i++) {
        step_print(&scenario->steps[i], i + 1, to);
    }
    fclose(to);
    return text;
}

size_t step_list_print_end(const struct tally *result)
{
    const struct outcome *failed = result->detailed;
    const struct scenario *scenario = scenario_at(result->test, failed->seed);
    size_t end = (size_t)failed->failure->scenario_step;
    if (end == 0 || end > scenario->count) {
        end = scenario->count;
    }

    size_t room = timeline_room(TIMELINE_ABOVE_FAILURE);
    for (size_t first = end > room ? end - room : 0;; first++) {
        char *text = text_of_steps(scenario, first, end);
        size_t height = timeline_height(text);
        bool fits = height <= room || first == end;
        fputs(fits ? text : "", stdout);
        free(text);
        if (fits) {
            return height;
        }
    }
}
