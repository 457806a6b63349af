/* sparing.c - gives the costly tests of a lab fewer seeds than the others.
 * Layer: tester/suite. See sparing.h. */
#include "tester/suite/sparing.h"

#include <stdlib.h>

#include "base/assert.h"
#include "tester/util/text.h"

enum { COSTLY_SEEDS_MOST = 2 };

/* "raftlab next" runs a suite for each task, so it is read only once. */
static struct rubric rubric;

bool sparing_read(const struct options *options)
{
    const char *name = options->spare;
    if (!name || rubric.count > 0) {
        return true;
    }

    bool read = text_ends_with(name, ".json") ? rubric_add_file(&rubric, name)
                                              : rubric_add_lab(&rubric, name);
    if (!read) {
        complain("%s", rubric.error);
    }
    return read;
}

/* NULL: the test is an ordinary one. */
static const struct item *costly_item(const struct lab_test *test)
{
    const struct item *item = rubric_find(&rubric, test);
    bool is_costly = item && item->seeds <= COSTLY_SEEDS_MOST &&
                     item->seeds < item->usual_seeds;
    return is_costly ? item : NULL;
}

uint64_t sparing_seeds(const struct lab_test *test, uint64_t asked)
{
    const struct item *item = costly_item(test);
    if (!item) {
        return asked;
    }

    uint64_t seeds =
        (asked * item->seeds + item->usual_seeds - 1) / item->usual_seeds;
    LAB_ASSERT(seeds >= 1 && seeds <= asked);
    return seeds;
}

static bool is_graded_for_races(const struct lab_test *test)
{
    for (size_t i = 0; i < rubric.count; i++) {
        const struct item *item = &rubric.items[i];
        for (size_t k = 0; k < item->test_count; k++) {
            if (item->kind == ITEM_RACES && item->tests[k] == test) {
                return true;
            }
        }
    }
    return false;
}

char *sparing_leave_out(struct selection *selection)
{
    char *names = NULL;
    size_t kept = 0;
    for (size_t i = 0; i < selection->count; i++) {
        const struct lab_test *test = selection->tests[i];
        if (costly_item(test) && !is_graded_for_races(test)) {
            text_add(&names, "%s%s", names ? ", " : "", test->name);
        } else {
            selection->tests[kept++] = test;
        }
    }

    if (kept == 0) {
        free(names);
        return NULL;
    }
    selection->count = kept;
    return names;
}
