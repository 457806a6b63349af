/* ladder.h - the steps of a lab, in the order in which its text explains them.
 * Layer: tester/suite. docs/own-labs.md describes their format. */
#ifndef TESTER_SUITE_LADDER_H
#define TESTER_SUITE_LADDER_H

#include <jansson.h>

#include "tester/run/setup/options.h"
#include "tester/run/setup/selection.h"

struct suite;

/* The steps of --lab, a list that the caller releases with json_decref().
 * NULL: one line says what is wrong. */
json_t *ladder_read(const struct options *options);

/* A handout keeps the place of a step whose tests it lacks, so that the others
 * have the numbers of the text. */
static inline bool ladder_is_withheld(const json_t *step)
{
    return json_object_size(step) == 0;
}

/* The number of the line at which a lab text explains the step with this index:
 * the line of its section that has its phrase, which is "**Task N:" by default,
 * or else the heading. 0: there is no such heading, as in a text that a course
 * has rewritten. */
int ladder_line(const json_t *steps, size_t index, const char *text);

/* What the runs of one step have shown. Tests are static, and NULL if there is
 * no such test. */
struct step_result {
    size_t passed, not_applicable; /* tests; a test passes if some seed does */
    const struct lab_test *failed; /* the first that failed, or was unsafe */
    uint64_t seed;                 /* of that run */
};

/* What lasts from one step to the next. The caller frees `tried.tests`. */
struct ladder {
    const struct options *options;
    struct selection tried; /* begins empty */
    json_t *warnings; /* of runs that pass: a list, as by warnings_collect() */
    /* Gets the suite of a step that has failed. Its failure is diagnosed, and
     * becomes the last failure. NULL: neither happens. */
    void (*show)(struct suite *suite);
    /* Gets the suite of any other step. May be NULL. */
    void (*review)(const struct suite *suite);
};

/* Run those tests of a step that have not been tried, until one fails. Prints
 * only errors. Returns the exit status that "test" would, but STATUS_FAILED for
 * an unsafe run, too. Not thread-safe. */
int ladder_try(struct ladder *ladder, const json_t *step,
               struct step_result *result);

#endif
