/* due_tests.c - the tests of a rubric that earn their points at one deadline.
 * Layer: tester/grade. See due_tests.h. */
#include "tester/grade/due_tests.h"

#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "tester/grade/precedence.h"
#include "tester/grade/standing.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* ---- Parts ----------------------------------------------------------------*/

static const struct item *later_of(const struct item *a, const struct item *b)
{
    return !a || (b && b > a) ? b : a;
}

/* The last part to which an item of the needed part belongs; NULL if none. */
static const struct item *home_of_needed(const struct rubric *rubric,
                                         const struct item *item,
                                         struct word_list folders)
{
    const struct item *home = NULL;
    for (const struct item *at = rubric->items; item->needs && at < item;
         at++) {
        if (at->kind != ITEM_RACES && strcmp(at->part, item->needs) == 0) {
            home = later_of(home, due_home(rubric, at, folders));
        }
    }
    return home;
}

const struct item *due_home(const struct rubric *rubric,
                            const struct item *item, struct word_list folders)
{
    bool has_own_date =
        item->has_own_deadline && !standing_due_with(rubric, item);
    if (item->is_basic || has_own_date || words_have(folders, item->part)) {
        return item;
    }

    const struct item *home = home_of_needed(rubric, item, folders);
    for (size_t i = 0; item->kind == ITEM_RACES && i < item->test_count; i++) {
        const struct item *test = rubric_find(rubric, item->tests[i]);
        home = later_of(home, test ? due_home(rubric, test, folders) : NULL);
    }
    return home ? home : item;
}

/* ---- One deadline ---------------------------------------------------------*/

/* A check for races has the date of the part that it needs, but may be due with
 * a later one. */
static void fit_races(const struct rubric *rubric, struct item *races,
                      const struct due_tests *tests)
{
    const struct item *latest = NULL;
    for (const struct item *at = rubric->items;
         at < rubric->items + rubric->count; at++) {
        if (at->kind != ITEM_RACES && words_have(tests->own, at->name) &&
            (!latest || at->deadline > latest->deadline)) {
            latest = at;
        }
    }
    if (latest && latest->deadline != races->deadline) {
        races->deadline = latest->deadline;
        races->late_penalty = latest->late_penalty;
    }

    size_t kept = 0;
    for (size_t i = 0; i < races->test_count; i++) {
        const struct item *test = rubric_find(rubric, races->tests[i]);
        if (!test || words_have(tests->own, test->name) ||
            words_have(tests->earlier, test->name)) {
            races->tests[kept++] = races->tests[i];
        }
    }
    races->test_count = kept > 0 ? kept : races->test_count;
}

/* An item needs only earlier ones, so one pass from the end finds all gates. */
static void add_gates(const struct rubric *rubric, bool *is_kept)
{
    const struct item *items = rubric->items;
    for (size_t i = rubric->count; i-- > 0;) {
        for (size_t k = 0; is_kept[i] && k < i; k++) {
            is_kept[k] |= rubric_decides(rubric, &items[k], items[i].needs);
        }
    }
}

void due_tests_keep(struct rubric *rubric, const struct due_tests *tests)
{
    LAB_ASSERT(rubric->count > 0);
    bool *is_kept = lab_xcalloc(rubric->count, sizeof(bool)), has_any = false;
    for (size_t i = 0; i < rubric->count; i++) {
        struct item *item = &rubric->items[i];
        is_kept[i] = words_have(tests->own, item->name);
        has_any |= is_kept[i];
        if (is_kept[i] && item->kind == ITEM_RACES) {
            fit_races(rubric, item, tests);
        }
    }
    is_kept[0] |= !has_any;
    add_gates(rubric, is_kept);

    /* The names may lie in the items, so none moves before all are marked. */
    for (size_t i = 0; i < rubric->count; i++) {
        if (!words_have(tests->own, rubric->items[i].name)) {
            item_make_prerequisite(&rubric->items[i]);
        }
    }

    size_t kept = 0;
    for (size_t i = 0; i < rubric->count; i++) {
        if (is_kept[i]) {
            rubric->items[kept++] = rubric->items[i];
        }
    }
    rubric->count = kept;
    free(is_kept);
}

/* ---- The option --deadline ------------------------------------------------*/

static bool is_part(const struct rubric *rubric, const char *word)
{
    OWNED char *parts = NULL;
    bool is = false;
    for (size_t i = 0; i < rubric->count; i++) {
        const char *part = rubric->items[i].part;
        is |= strcmp(part, word) == 0;
        if (i == 0 || strcmp(part, rubric->items[i - 1].part) != 0) {
            text_add(&parts, " %s", part);
        }
    }

    if (!is) {
        complain("--deadline: the rubric has no part '%s'; its parts are%s",
                 word, parts);
    }
    return is;
}

bool due_tests_keep_parts(struct rubric *rubric, const struct options *options)
{
    char *words = lab_xstrdup(options->grade.due_parts), *rest = NULL;
    struct word_list parts = {NULL, 0};
    bool ok = true;
    for (char *word = strtok_r(words, " ", &rest); word;
         word = strtok_r(NULL, " ", &rest)) {
        words_add(&parts, word);
        ok = ok && is_part(rubric, word);
    }
    ok = ok && (parts.count > 0 || is_part(rubric, ""));

    struct due_tests tests = {};
    precedence_mark_basic(rubric, options);
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        bool is_own = words_have(parts, due_home(rubric, item, parts)->part);
        words_add(is_own ? &tests.own : &tests.earlier, item->name);
    }
    if (ok) {
        due_tests_keep(rubric, &tests);
    }

    free(tests.own.at);
    free(tests.earlier.at);
    free(parts.at);
    free(words);
    return ok;
}
