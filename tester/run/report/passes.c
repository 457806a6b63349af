/* passes.c - what the passes of a scenario file have not tested.
 * Layer: tester/run/report. See passes.h. */
#include "tester/run/report/passes.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/owned.h"
#include "tester/cluster/scenario/format/scenario.h"
#include "tester/run/report/print_failure.h"
#include "tester/util/text.h"

enum { UNCHECKED_BYTES = 1024 };

static bool has_gaps(const struct tally *result)
{
    return result->gaps && result->test->scenario && result->failed == 0;
}

void passes_print_gaps(const struct tally *result, bool verbose)
{
    enum { LINES_MOST = 4 };
    if (!has_gaps(result)) {
        return;
    }

    char unchecked[UNCHECKED_BYTES] = "";
    gaps_put_unchecked(&TEXT_IN(unchecked), result->gaps);
    if (unchecked[0] != '\0') {
        printf("not checked: %s\n", unchecked);
    }

    const struct scenario *scenario = result->test->scenario;
    OWNED char *lines = NULL;
    for (size_t at = 0; at < scenario->count; at++) {
        const char *why = gaps_idle(result->gaps, at);
        char clause[256];
        if (why) {
            step_clause(&scenario->steps[at], clause, sizeof(clause));
            text_add(&lines, "step %zu (%s) had no effect%s%s%s\n", at + 1,
                     clause, result->passed > 1 ? " in any pass" : "",
                     why[0] ? ": " : "", why);
        }
    }
    print_lines(lines, 0, verbose ? SIZE_MAX : LINES_MOST);
}

/* The rubric says what a grade checks, so its report need not. */
void passes_put_gaps(json_t *row, const struct tally *result)
{
    if (!has_gaps(result) ||
        result->gaps->unchecked >> UNCHECKED_AS_GRADED & 1) {
        return;
    }

    char unchecked[UNCHECKED_BYTES] = "";
    gaps_put_unchecked(&TEXT_IN(unchecked), result->gaps);
    if (unchecked[0] != '\0') {
        json_object_set_new(row, "not_checked", json_string(unchecked));
    }

    json_auto_t *steps = json_array();
    for (size_t at = 0; at < result->test->scenario->count; at++) {
        if (gaps_idle(result->gaps, at)) {
            json_array_append_new(steps, json_integer((json_int_t)at + 1));
        }
    }
    if (json_array_size(steps) > 0) {
        json_object_set(row, "steps_without_effect", steps);
    }
}
