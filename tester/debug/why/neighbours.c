/* neighbours.c - the tests whose runs may be compared with a failing one.
 * Layer: tester/debug/why. See neighbours.h. */
#include "tester/debug/why/neighbours.h"

#include <string.h>

#include "tester/labs/registry.h"
#include "tester/run/rubric/course.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

static void note_visibility(json_t *shown, const struct rubric *rubric)
{
    for (size_t i = 0; i < rubric->count; i++) {
        const struct item *item = &rubric->items[i];
        for (size_t k = 0; item->kind != ITEM_RACES && k < item->test_count;
             k++) {
            const char *name = item->tests[k]->name;
            bool is_shown = item->visibility == VISIBLE ||
                            json_is_true(json_object_get(shown, name));
            json_object_set_new(shown, name, json_boolean(is_shown));
        }
    }
}

/* For the name of each test that a course uses: can its students see it? A
 * rubric that cannot be read adds no name. The caller releases the object. */
static json_t *tests_shown_by(const char *folder)
{
    json_t *shown = json_object();
    struct course course;
    bool is_open = course_open(&course, folder);

    for (void *at = is_open ? json_object_iter(course.labs) : NULL; at;
         at = json_object_iter_next(course.labs, at)) {
        struct rubric rubric = {.count = 0};
        if (course_rubric(&course, json_object_iter_key(at), &rubric)) {
            note_visibility(shown, &rubric);
        }
        rubric_free(&rubric);
    }

    course_free(&course);
    return shown;
}

/* A Raft with changing members also runs the tests of a plain one. */
static bool is_of_same_lab(const struct lab_test *test,
                           const struct lab_test *failing, unsigned roles)
{
    bool has_same_servers = role_is_own(failing->service)
                                ? role_is_own(test->service)
                                : test->service == failing->service;
    return has_same_servers && test->fixed_leader == failing->fixed_leader &&
           (test->voters == 0 || failing->voters != 0) &&
           (lab_test_roles(test) & ~(roles | lab_test_roles(failing))) == 0;
}

struct neighbours neighbours_of(const struct lab_test *failing, unsigned roles,
                                const char *course)
{
    /* A handout's program lacks the hidden tests, but the staff's has them. */
    json_auto_t *shown = course ? tests_shown_by(course) : NULL;
    struct neighbours found = {
        .has_seeds = !failing->tape && !failing->driven &&
                     !json_is_false(json_object_get(shown, failing->name))};

    /* A file or a first step has no place in the lab, and counts as first. */
    size_t count, place = 0;
    const struct lab_test *const *tests = lab_tests(&count);
    for (size_t i = 0; i < count && !text_ends_with(failing->name, ".json");
         i++) {
        place = tests[i] == failing ? i : place;
    }

    for (size_t turn = 0; turn < 2 * count; turn++) {
        bool is_earlier = turn % 2 == 1;
        size_t i = is_earlier ? place - turn / 2 - 1 : place + turn / 2;
        if (i < count && tests[i] != failing &&
            is_of_same_lab(tests[i], failing, roles) &&
            (!shown || json_is_true(json_object_get(shown, tests[i]->name)))) {
            *APPEND_TO(found.at, found.count) =
                (struct neighbour){tests[i], is_earlier};
        }
    }

    return found;
}
