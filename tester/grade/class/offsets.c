/* offsets.c - finds deadlines whose offset contradicts the zone.
 * Layer: tester/grade/class. See offsets.h. */
#include "tester/grade/class/offsets.h"

#include <fnmatch.h>
#include <string.h>

#include "tester/grade/remarks.h"
#include "tester/run/rubric/course.h"
#include "tester/util/text.h"
#include "tester/util/timestamp.h"

/* Add each text of a member "deadline", at any depth, to a set. */
static void collect(json_t *value, json_t *deadlines)
{
    if (member_text(value, "deadline")[0] != '\0') {
        json_object_set_new(deadlines, member_text(value, "deadline"),
                            json_true());
    }

    for (size_t i = 0; i < json_array_size(value); i++) {
        collect(json_array_get(value, i), deadlines);
    }
    for (void *at = json_object_iter(value); at;
         at = json_object_iter_next(value, at)) {
        collect(json_object_iter_value(at), deadlines);
    }
}

/* A term may have moved a deadline to the end of its minute. */
static bool is_graded(const struct rubric *rubric, time_t deadline)
{
    bool is = false;
    for (size_t i = 0; i < rubric->count; i++) {
        is |= rubric->items[i].deadline / 60 == deadline / 60;
    }
    return is;
}

static void check(const struct terms *terms, const char *text)
{
    enum { OFFSET_BYTES = sizeof("-05:00") - 1 };
    const char *zone = terms->options.grade.zone;
    time_t when;
    if (fnmatch("*[-+][0-9][0-9]:[0-9][0-9]", text, 0) != 0 ||
        text_ends_with(text, "00:00") || !timestamp_read(text, &when) ||
        !is_graded(&terms->rubric, when)) {
        return;
    }

    const char *local = timestamp_text_in(when, zone);
    if (!text_ends_with(local, text + strlen(text) - OFFSET_BYTES)) {
        remark(REMARK_INPUT, NULL,
               "the deadline %s is %s in %s; if you meant the local time, "
               "correct its offset",
               text, local, zone);
    }
}

void offsets_remark(const struct terms *terms)
{
    if (!terms->options.grade.zone) {
        return;
    }

    struct course course = {.folder = NULL};
    json_auto_t *deadlines = json_object();
    const char *folder = terms->options.grade.course;
    if (folder && course_open(&course, folder)) {
        collect(course.labs, deadlines);
    }
    collect(terms->rubric.documents, deadlines);

    for (void *at = json_object_iter(deadlines); at;
         at = json_object_iter_next(deadlines, at)) {
        check(terms, json_object_iter_key(at));
    }
    course_free(&course);
}
