/* selection.h - the tests that the names on the command line select.
 * Layer: tester/run/setup. */
#ifndef TESTER_RUN_SETUP_SELECTION_H
#define TESTER_RUN_SETUP_SELECTION_H

#include <stddef.h>

#include "tester/cluster/harness/test.h"
#include "tester/run/rubric/rubric.h"
#include "tester/run/setup/options.h"

struct selection {
    const struct lab_test **tests; /* in test order, each once; free() it */
    size_t count;
};

/* Select tests by name, part ("2A"), lab ("2"), pattern ('TestSnapshot*') or
 * beginning of a name; names and parts of other years work, too, and so do
 * scenario files (FILE.json). Without names
 * select all graded tests (list: all tests). False: a name selects nothing,
 * and one line with the nearest names was printed. */
bool selection_make(const struct options *options, struct selection *selection);

/* Make a scenario file known as a test of that name, unless there is one.
 * False: one line says what is wrong. */
bool selection_read(const char *word);

/* If the command line has no names, keep only the labs that a plug-in of these
 * roles (harness/impl.h) is for. */
void selection_keep(const struct options *options, unsigned roles,
                    struct selection *selection);

/* Is one of --lab, --rubric and --course given? */
bool selection_names_rubric(const struct options *options);

/* Read --rubric, or the rubric of --lab in --course, or the built-in one of
 * --lab, or those of all labs. A built-in one gets the dialect of the options.
 * False: one line says what is wrong. Free it in any case. */
bool selection_rubric(const struct options *options, struct rubric *rubric);

/* Does this word select any test? Prints nothing. */
bool selection_knows(const char *word);

#endif
