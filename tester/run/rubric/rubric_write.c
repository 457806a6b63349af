/* rubric_write.c - a rubric as a file with a row for each item.
 * Layer: tester/run/rubric. See rubric.h. */
#include "tester/run/rubric/rubric.h"

#include <string.h>

#include "tester/util/text.h"
#include "tester/util/timestamp.h"

static json_t *subject_of(const struct item *item)
{
    if (item->kind == ITEM_SEARCH) {
        return json_integer((json_int_t)item->states);
    }
    if (item->kind != ITEM_RACES) {
        return json_string(item->tests[0]->name);
    }
    json_t *names = json_array();
    for (size_t i = 0; i < item->test_count; i++) {
        json_array_append_new(names, json_string(item->tests[i]->name));
    }
    return names;
}

/* Would it have another name or label without a "name"? */
static bool needs_name(const struct item *item)
{
    if (strcmp(item->name, item->label) != 0) {
        return false; /* "hidden test 9" */
    }
    if (item->kind >= ITEM_RACES || item->visibility != VISIBLE ||
        (item->kind == ITEM_SCENARIO && !item_is_open(item))) {
        return true;
    }
    return strcmp(item->name, text_base_name(item->tests[0]->name)) != 0;
}

static json_t *row_of(const struct item *item)
{
    bool named = needs_name(item);
    return json_pack("{s:o, s:s*, s:s*, s:s*, s:f, s:f, s:s, s:s, s:s*, s:f}",
                     item_words[item->kind], subject_of(item), "steps",
                     item->steps, "name", named ? item->name : NULL, "needs",
                     item->needs, "points", item->points, "required",
                     item->required, "visibility",
                     visibility_words[item->visibility], "feedback",
                     feedback_words[item->feedback], "deadline",
                     item->deadline ? timestamp_text(item->deadline) : NULL,
                     "late_penalty", item->late_penalty);
}

json_t *rubric_expanded(const struct rubric *rubric)
{
    json_t *top = json_copy(json_array_get(
        rubric->documents, rubric->count > 0 ? rubric->items[0].file : 0));
    json_t *parts = json_array();
    json_t *rows = NULL;
    static const char *const in_rows[] = {
        "points",   "required",     "visibility", "feedback",
        "deadline", "late_penalty", "note"};
    for (size_t i = 0; i < sizeof(in_rows) / sizeof(in_rows[0]); i++) {
        json_object_del(top, in_rows[i]);
    }
    json_object_set_new(top, "parts", parts);
    if (json_object_get(top, "title")) {
        member_set_text(top, "title", rubric->title);
    }
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        if (i == 0 || strcmp(item->part, item[-1].part) != 0) {
            rows = json_array();
            json_array_append_new(parts, json_pack("{s:s, s:o}", "name",
                                                   item->part, "tests", rows));
        }
        json_t *row = row_of(item);
        if (item->own_seeds) {
            json_object_set_new(row, "seeds",
                                json_integer((json_int_t)item->seeds));
        }
        if (item->seeds_are_default) {
            json_object_set_new(row, "seeds_are_default", json_true());
        }
        member_set_text(row, "gate", item->gate ? "*" : NULL);
        if (item->state_warns == (item->kind == ITEM_SCENARIO)) {
            json_object_set_new(row, "lab_state_warns",
                                json_boolean(item->state_warns));
        }
        if (item->only_races) {
            json_object_set_new(row, "only_races", json_true());
        }
        json_array_append_new(rows, row);
    }
    return top;
}
