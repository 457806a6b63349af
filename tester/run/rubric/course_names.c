/* course_names.c - lets a course's parts hide those of a built-in rubric.
 * Layer: tester/run/rubric. See course.h. */
#include "tester/run/rubric/course.h"

#include <strings.h>

#include "tester/labs/registry.h"
#include "tester/util/text.h"

static bool selects_from(const struct rubric *rubric, const json_t *word,
                         const char *part)
{
    size_t count;
    const struct lab_test *const *tests = lab_tests(&count);
    const char *text = json_string_value(word);
    const struct lab_test *exact = text ? lab_test_find(text) : NULL;
    bool does = false;
    for (size_t i = 0; text && i < count; i++) {
        does |= !tests[i]->own && strcasecmp(tests[i]->part, part) == 0 &&
                rubric_selects(rubric, false, text, exact, tests[i]);
    }
    for (size_t i = 0; i < json_array_size(word); i++) {
        does |= selects_from(rubric, json_array_get(word, i), part);
    }
    return does;
}

/* A course's part only has the name in common with the built-in one if its rows
 * select none of that part's tests. It then must not inherit any settings. */
static bool is_hidden(const struct rubric *rubric, const char *part,
                      const json_t *changes)
{
    const json_t *row;
    bool is = member_at(changes, "tests", 0) && !lab_part_is_shared(part);
    for (size_t i = 0; is && (row = member_at(changes, "tests", i)); i++) {
        is = !selects_from(rubric, json_object_get(row, "test"), part);
    }
    return is;
}

void course_hide_parts(json_t *top, const json_t *changes,
                       struct rubric *rubric)
{
    json_t *parts = json_object_get(top, "parts");
    rubric->built_in_rows = json_array();
    for (size_t i = json_array_size(parts); i-- > 0;) {
        json_t *part = json_array_get(parts, i);
        const char *name = member_text(part, "name");
        json_array_extend(rubric->built_in_rows,
                          json_object_get(part, "tests"));
        if (is_hidden(rubric, name, json_object_get(changes, name))) {
            json_array_remove(parts, i);
        }
    }
}
