/* rubric_warn.c - warns of what a rubric allows, but hardly means.
 * Layer: tester/run/rubric. See rubric.h. */
#include "tester/run/rubric/rubric.h"

#include <string.h>

#include "tester/util/complain.h"
#include "tester/util/text.h"

static void warn_of_own_points(const struct rubric *rubric)
{
    const char *warned = "";
    for (size_t i = 0; i < rubric->count; i++) {
        const char *name = rubric->items[i].name;
        const char *row = member_text(rubric->without_points, name);
        if (row[0] != '\0' && strcmp(row, warned) != 0) {
            complain("warning: %s sets no points, so each of your own tests "
                     "there, such as %s, is worth 1 point; set \"points\" or "
                     "\"total\"",
                     row, name);
            warned = row;
        }
    }
}

/* Another row may have taken the test. */
static void warn_of_passed_over(const struct rubric *rubric)
{
    const char *name;
    json_t *row;
    json_object_foreach(rubric->passed_over, name, row)
    {
        if (!json_object_get(rubric->named, name)) {
            complain("warning: %s matches %s, which is not graded because it "
                     "has no points of its own; to grade it, name it in a row "
                     "with \"points\"",
                     json_string_value(row), name);
        }
    }
}

void rubric_warn(const struct rubric *rubric)
{
    warn_of_own_points(rubric);
    warn_of_passed_over(rubric);
}
