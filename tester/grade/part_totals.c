/* part_totals.c - the points of a grade by the parts of the lab's text.
 * Layer: tester/grade. See part_totals.h. */
#include "tester/grade/part_totals.h"

#include <string.h>

#include "base/assert.h"
#include "tester/grade/due_tests.h"
#include "tester/grade/points.h"
#include "tester/grade/sheet.h"
#include "tester/util/text.h"

static const char *home_of(const struct rubric *rubric, const struct item *item)
{
    return due_home(rubric, item, (struct word_list){NULL, 0})->part;
}

/* A check for races that would be the only further test of a part stays in its
 * own, since that name says more. So does an item whose part earns nothing in
 * this grade, and would then show a wrong total. */
static bool joins_home(const struct rubric *rubric, const struct item *item)
{
    const char *home = home_of(rubric, item);
    bool has_part = false, has_further = item->kind != ITEM_RACES;
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *other = &rubric->items[i];
        bool is_in_home = strcmp(other->part, home) == 0;
        has_part |= is_in_home && !other->prerequisite;
        has_further =
            has_further || (other->kind != ITEM_RACES && !is_in_home &&
                            strcmp(home_of(rubric, other), home) == 0);
    }
    return has_part && has_further && strcmp(item->part, home) != 0;
}

static void add_row(json_t *sum, const json_t *row)
{
    member_set_number(sum, "points",
                      member_number(sum, "points") +
                          member_number(row, "points"));
    member_set_number(sum, "points_earned",
                      member_number(sum, "points_earned") +
                          row_exact_points(row));
}

static void round_sum(json_t *sum)
{
    member_set_number(sum, "points",
                      points_rounded(member_number(sum, "points")));
    member_set_number(sum, "points_earned",
                      points_rounded(member_number(sum, "points_earned")));
}

json_t *part_totals(const struct rubric *rubric, const json_t *report)
{
    json_t *parts = json_array();

    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        const json_t *row = member_at(report, "tests", i);
        LAB_ASSERT(member_is(row, "name", item->name));

        if (item->prerequisite) {
            continue;
        }

        bool joins = joins_home(rubric, item);
        const char *name = joins ? home_of(rubric, item) : item->part;
        if (!element_with(parts, "name", name)) {
            json_array_append_new(
                parts, json_pack("{s:s, s:{}}", "name", name, "basic"));
        }

        json_t *part = element_with(parts, "name", name);
        if (joins) {
            json_object_update_missing_new(part,
                                           json_pack("{s:{}}", "further"));
        }
        add_row(part, row);
        add_row(json_object_get(part, joins ? "further" : "basic"), row);
    }

    for (size_t i = 0; i < json_array_size(parts); i++) {
        json_t *part = json_array_get(parts, i);
        round_sum(part);
        round_sum(json_object_get(part, "basic"));
        round_sum(json_object_get(part, "further"));
    }
    return parts;
}
