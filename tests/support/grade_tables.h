/* grade_tables.h - the notation of the tables in tests/unit/tester/grade.
 * Layer: tests. A mistake in a table fails the test. The caller owns each
 * result.
 *
 * A table gives a JSON object without its outer braces, and writes ' for ".
 * NULL is the empty object. $a to $e stand for the first five tests of Raft, in
 * the order of the registry, and $k for a test of the key/value service. */
#ifndef TESTS_SUPPORT_GRADE_TABLES_H
#define TESTS_SUPPORT_GRADE_TABLES_H

#include "tester/run/rubric/rubric.h"
#include "tests/support/rows.h"

char *example_text(const char *text);
json_t *example_json(const char *members);

/* The document of a rubric. `parts` has a list of rows for each part, in which
 * '$a' is short for {'test': '$a'}. Unless `top` says otherwise, an item has 4
 * seeds and 1 point. */
json_t *example_document(const char *top, const char *parts);
struct rubric example_rubric(const char *top, const char *parts);

/* What a worker reports for a test, given a letter for each run:
 *
 *     p  passed               n  not applicable
 *     f  failed               t  the test broke down
 *     u  broke a safety rule  ?  undecided
 *     c  crashed              !  undecided, since it had to be stopped
 *     h  hung, and so failed and had to be stopped
 *     i  an internal error    -  left out
 *     m  broke a rule of form
 *
 * A space ends the letters, too. */
json_t *example_result(const char *runs);

/* Fail the test, with the name of the row, unless `actual` has these members.
 * Objects may have more members at any depth, and null means "absent". */
void example_expect(const char *row, const json_t *actual, const char *members);

/* A fixture: work in a new folder, which also takes the last failure and all
 * that is printed. */
void example_enter_folder(void);
void example_leave_folder(void);

/* Has anything been printed there since the last call? */
bool example_has_printed(void);

/* Write a file in that folder. Takes over the JSON. */
void example_write(const char *path, json_t *json);

#endif
