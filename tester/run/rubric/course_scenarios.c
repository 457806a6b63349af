/* course_scenarios.c - checks that a course's scenarios can be handed out.
 * Layer: tester/run/rubric. See course.h. */
#include "tester/run/rubric/course.h"

#include <string.h>

#include "base/owned.h"
#include "tester/util/text.h"

/* Forgetting a "visibility" must not publish a scenario. */
static bool check_hidden(const struct course *course, struct rubric *rubric)
{
    OWNED char *given = text_of("%s/hidden", course->folder);
    OWNED char *folder = realpath(given, NULL);
    for (size_t i = 0; folder && i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        const char *path =
            item->kind == ITEM_SCENARIO ? item->tests[0]->name : "";
        if (item->visibility == VISIBLE && text_begins_with(path, folder) &&
            path[strlen(folder)] == '/') {
            snprintf(rubric->error, sizeof(rubric->error),
                     "%s%s is visible in part %s; give that part a "
                     "\"visibility\", or move the file out of hidden/",
                     given, path + strlen(folder), item->part);
            return false;
        }
    }
    return true;
}

/* A handout has only the visible tests, and an autograder only the graded. */
static bool check_like(const struct item *item, struct rubric *rubric)
{
    const struct lab_test *like = item->tests[0]->like;
    const struct item *row = like ? rubric_find(rubric, like) : NULL;
    bool is_visible = item->visibility == VISIBLE;
    if (like && (!row || (is_visible && row->visibility != VISIBLE))) {
        snprintf(rubric->error, sizeof(rubric->error),
                 "%s is like %s, which is not %s; name another test with the "
                 "same servers in its \"like\"",
                 item->tests[0]->name, like->name,
                 row ? "visible" : "in this rubric");
        return false;
    }
    return true;
}

bool course_check_scenarios(const struct course *course, struct rubric *rubric)
{
    bool ok = check_hidden(course, rubric);
    for (size_t i = 0; ok && i < rubric->count; i++) {
        ok = rubric->items[i].kind != ITEM_SCENARIO ||
             check_like(&rubric->items[i], rubric);
    }
    return ok;
}
