/* repeat.c - lets "replay" and "why" repeat the failures of a grade.
 * Layer: tester/grade. See repeat.h. */
#include "tester/grade/repeat.h"

#include <stdlib.h>

#include "base/owned.h"
#include "tester/cluster/scenario/scenario_test.h"
#include "tester/grade/losses.h"
#include "tester/grade/precedence.h"
#include "tester/run/intake/submission.h"
#include "tester/run/setup/last_failure.h"
#include "tester/util/text.h"

struct options repeat_options(const struct terms *terms,
                              const struct item *item, const json_t *failure)
{
    struct options again = terms->options;
    again.settings.state_warns = item->state_warns;
    losses_recall(failure, &again);
    if (item->kind == ITEM_RACES) {
        again.settings.race = true;
        again.impl = again.race_impl ? again.race_impl : again.impl;
    }
    return again;
}

/* A search is no test, so its finding is kept as a scenario beside the last
 * failure. */
static bool remember_finding(const struct options *again, const json_t *found,
                             const char *code)
{
    OWNED char *folder = last_failure_folder();
    if (!folder) {
        return false;
    }

    char error[SCENARIO_ERROR_BYTES];
    OWNED char *path = text_of("%s/search.json", folder);
    struct scenario scenario;
    if (json_dump_file(found, path, JSON_INDENT(1)) != 0 ||
        !scenario_read(path, &scenario, error)) {
        return false;
    }

    struct lab_test test = scenario_as_test(path, path, &scenario);
    last_failure_save(again, &test, again->seed, "", code);
    scenario_release(&scenario);
    return true;
}

bool repeat_remember(const struct terms *terms, const json_t *row)
{
    const json_t *failure = json_object_get(row, "failure");
    const json_t *found = member_is(row, "kind", "search")
                              ? json_object_get(row, "scenario")
                              : NULL;
    if (!terms->remembers || !(found || json_object_get(failure, "test"))) {
        return false;
    }

    const struct item *item =
        rubric_item_named(&terms->rubric, member_text(row, "name"));
    struct options again = repeat_options(terms, item, failure);
    if (!item_is_open(item) && again.impl &&
        !submission_is_plugin(again.impl)) {
        return false;
    }

    const char *code = member_text(failure, "code");
    if (item->kind == ITEM_SEARCH) {
        return remember_finding(&again, found, code);
    }

    size_t i = item->test_count - 1;
    while (i > 0 && !member_is(failure, "test", item->tests[i]->name)) {
        i--;
    }
    last_failure_save(&again, item->tests[i], again.seed, "", code);
    return true;
}

void repeat_remember_first(const struct terms *terms, const json_t *report)
{
    const json_t *row;
    for (size_t i = 0; (row = member_at(report, "tests", i)); i++) {
        const json_t *rows = json_object_get(report, "tests");
        if (repeat_remember(terms, precedence_representative(rows, row)) ||
            repeat_remember(terms, row)) {
            return;
        }
    }
}

/* The check for races comes after the tests, so going backwards prefers a
 * test's own failure. */
void repeat_remember_each(const struct terms *terms, const json_t *rows)
{
    for (size_t i = json_array_size(rows); in_lab_folder() && i-- > 0;) {
        repeat_remember(terms, json_array_get(rows, i));
    }
}
