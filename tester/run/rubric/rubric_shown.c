/* rubric_shown.c - when a platform may show the result of each item.
 * Layer: tester/run/rubric. See rubric.h. */
#include "tester/run/rubric/rubric.h"

#include <string.h>

#include "base/bytes.h"

/* sheet_blocker() in grade/sheet.c applies this rule. */
bool rubric_decides(const struct rubric *rubric, const struct item *item,
                    const char *part)
{
    if (!part || strcmp(item->part, part) != 0) {
        return false;
    }

    bool has_gate = false;
    for (size_t i = 0; i < rubric->count; i++) {
        has_gate |=
            rubric->items[i].gate && strcmp(rubric->items[i].part, part) == 0;
    }
    return item->gate || !has_gate;
}

/* A check for races repeats the tests of other items, but leaves out those of a
 * part whose gate is closed. */
static bool is_told_by_races(const struct rubric *rubric,
                             const struct item *races, const struct item *other)
{
    bool is = false;
    for (size_t i = 0; !is && i < races->test_count; i++) {
        const struct item *own = rubric_find(rubric, races->tests[i]);
        is = own && (own == other || (races->only_races && other->gate &&
                                      strcmp(other->part, own->part) == 0));
    }
    return is;
}

/* Can the result of `item` tell something about that of `other`? */
static bool tells_of(const struct rubric *rubric, const struct item *item,
                     const struct item *other)
{
    return rubric_decides(rubric, other, item->needs) ||
           (item->kind == ITEM_RACES && is_told_by_races(rubric, item, other));
}

enum visibility *rubric_shown(const struct rubric *rubric)
{
    const struct item *items = rubric->items;
    enum visibility *shown = lab_xcalloc(rubric->count + 1, sizeof(*shown));
    for (size_t i = 0; i < rubric->count; i++) {
        shown[i] = items[i].visibility;
    }

    /* A check for races may precede its tests, so one pass is not enough. */
    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        for (size_t i = 0; i < rubric->count; i++) {
            for (size_t k = 0; k < rubric->count; k++) {
                if (shown[i] < shown[k] &&
                    tells_of(rubric, &items[i], &items[k])) {
                    shown[i] = shown[k];
                    has_changed = true;
                }
            }
        }
    }
    return shown;
}
