/* course_strict.c - the deadlines of a course that is read strictly.
 * Layer: tester/run/rubric. See course.h. */
#include "tester/run/rubric/course.h"

#include <string.h>

#include "base/owned.h"
#include "tester/util/text.h"

/* A date has no colon, so the first one stands before the minutes. */
static bool ends_at_minutes(const char *text)
{
    const char *colon = strchr(text, ':');
    return colon && colon[1 + strspn(colon + 1, "0123456789")] != ':';
}

time_t rubric_last_second(const struct rubric *rubric, const char *text,
                          time_t when)
{
    return rubric->is_strict && ends_at_minutes(text) ? when + 59 : when;
}

bool course_check_penalties(const struct course *course, const char *lab,
                            struct rubric *rubric)
{
    const struct item *item = rubric->items, *end = item + rubric->count;
    while (item < end && (item->deadline == 0 || item->has_stated_penalty)) {
        item++;
    }
    if (!course->is_strict || item == end) {
        return true;
    }

    const char *file = json_string_value(json_object_get(course->labs, lab));
    OWNED char *place =
        file ? text_of("at the top level of %s", file) : text_of("in the lab");
    snprintf(rubric->error, sizeof(rubric->error),
             "%s: .labs.%s: part %s has a deadline, but no \"late_penalty\"; "
             "set one %s, such as 0.1 for 10 %% a day, 0 for no penalty, or 1 "
             "if late work earns nothing",
             course->path, lab, item->part, place);
    return false;
}
