/* troubles.h - the mistakes and symptoms of one submission, and how far it got.
 * Layer: tester/grade/class. Thread-safe; nothing blocks. */
#ifndef TESTER_GRADE_CLASS_TROUBLES_H
#define TESTER_GRADE_CLASS_TROUBLES_H

#include <jansson.h>

/* Add these objects to the summary of a report:
 *
 *     mistakes  by the name of each kind that was diagnosed
 *     symptoms  by the code of each broken rule, unless a mistake has explained
 *               one of its failures
 *     progress  by part: how many of its "tests" applied, and have "passed"
 *
 * A mistake or symptom has the "points" that it cost, and the "test", "code"
 * and "what" of one failure. It may have that failure's "diagnosis", and its
 * "picture", as a path within the report's folder. "is_public" says whether
 * students know the test. */
void troubles_add(json_t *summary, const json_t *report);

/* May a page for the whole class name the test of this row of a report? */
bool troubles_is_public(const json_t *test);

#endif
