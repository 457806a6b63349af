/* ladder.h - the steps of a lab, in the order in which its text explains them.
 * Layer: tester/suite. docs/own-labs.md describes their format. */
#ifndef TESTER_SUITE_LADDER_H
#define TESTER_SUITE_LADDER_H

#include <jansson.h>

#include "tester/run/setup/options.h"
#include "tester/run/setup/selection.h"

/* The steps of --lab, a list that the caller releases with json_decref().
 * NULL: one line says what is wrong. */
json_t *ladder_read(const struct options *options);

/* The number of the line at which a lab text explains a step: the line of its
 * section that has its phrase, or else the heading. 0: there is no such
 * heading, as in a text that a course has rewritten. */
int ladder_line(const json_t *step, const char *text);

/* What the runs of one step have shown. Tests are static, and NULL if there is
 * no such test. */
struct step_result {
    size_t passed, not_applicable; /* tests; a test passes if some seed does */
    const struct lab_test *failed; /* the first that failed, or was unsafe */
    uint64_t seed;                 /* of that run */
};

/* Run those tests of a step that `tried` lacks, until one fails, and add them
 * to it. The caller begins with an empty selection, and frees its tests. The
 * warnings of runs that pass are added to a list, as by warnings_collect().
 * Prints only errors. Returns the exit status that "test" would, but
 * STATUS_FAILED for an unsafe run, too. Not thread-safe. */
int ladder_try(const json_t *step, struct selection *tried, json_t *warnings,
               const struct options *options, struct step_result *result);

#endif
