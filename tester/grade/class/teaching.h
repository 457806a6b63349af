/* teaching.h - the sections of a class's pages that say what to teach next.
 * Layer: tester/grade/class. Thread-safe. Errors are left in the stream.
 *
 * They rank the mistakes and symptoms of troubles.h by the number of
 * submissions that have them. */
#ifndef TESTER_GRADE_CLASS_TEACHING_H
#define TESTER_GRADE_CLASS_TEACHING_H

#include <jansson.h>
#include <stdio.h>

/* The recorded stories of the playground, which must lie beside the pages. */
#define TEACHING_STORIES "stories.html"

/* The class sees no name, no hidden test, and no text from a submission's run:
 * only numbers, and the program's own sentences. */
enum audience { FOR_STAFF, FOR_CLASS };

/* The ranking, and how far the class has got in each part. */
void teaching_overview(const json_t *class, enum audience audience, FILE *to);

/* Each mistake and symptom, with its rule and an example. */
void teaching_details(const json_t *class, enum audience audience, FILE *to);

/* The story of the most common mistake that has one; static. NULL: the pages do
 * not need TEACHING_STORIES. */
const char *teaching_first_story(const json_t *class);

#endif
