/* rubric_write.c - a rubric as a file with a row for each item.
 * Layer: tester/run/rubric. See rubric.h. */
#include "tester/run/rubric/rubric.h"

#include <string.h>

#include "tester/run/rubric/rubric_settings.h"
#include "tester/util/text.h"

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

/* --seeds replaces the seeds at the top, but only limits those of a row. So
 * seeds stay where they were, while the other settings move into the rows. */
static bool moves_into_rows(const struct setting *setting)
{
    return (setting->places & IN_ROW) && strcmp(setting->name, "seeds") != 0;
}

static json_t *row_of(const struct item *item)
{
    json_t *row = json_pack("{s:o}", item_words[item->kind], subject_of(item));
    member_set_text(row, "name", needs_name(item) ? item->name : NULL);

    for (const struct setting *at = rubric_settings; at->name; at++) {
        if (!moves_into_rows(at)) {
            continue;
        }
        json_t *value = setting_value(at, setting_field(at, NULL, item));
        if ((at->traits & ALWAYS_EXPANDED) ||
            !setting_is_default(at, value, item->kind)) {
            json_object_set(row, at->name, value);
        }
        json_decref(value);
    }

    if (item->own_seeds) {
        json_object_set_new(row, "seeds",
                            json_integer((json_int_t)item->seeds));
    }
    if (item->seeds_are_default) {
        json_object_set_new(row, "seeds_are_default", json_true());
    }
    member_set_text(row, "gate", item->gate ? "*" : NULL);
    return row;
}

json_t *rubric_expanded(const struct rubric *rubric)
{
    json_t *top = json_copy(json_array_get(
        rubric->documents, rubric->count > 0 ? rubric->items[0].file : 0));
    json_t *parts = json_array();
    json_t *rows = NULL;
    for (const struct setting *at = rubric_settings; at->name; at++) {
        if (moves_into_rows(at)) {
            json_object_del(top, at->name);
        }
    }
    json_object_del(top, "note");
    json_object_del(top, "std");
    if (rubric->dialect != DIALECT_UNRECORDED) {
        dialect_record(top, rubric->dialect);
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
        json_array_append_new(rows, row_of(item));
    }
    return top;
}

enum item_kind rubric_row_kind(const json_t *row)
{
    enum item_kind kind = ITEM_TEST;
    while (kind < ITEM_SEARCH && !json_object_get(row, item_words[kind])) {
        kind++;
    }
    return kind;
}

const char *rubric_row_name(const json_t *row)
{
    enum item_kind kind = rubric_row_kind(row);
    if (json_object_get(row, "name")) {
        return member_text(row, "name");
    }
    return kind <= ITEM_SCENARIO
               ? text_base_name(member_text(row, item_words[kind]))
               : item_words[kind];
}
