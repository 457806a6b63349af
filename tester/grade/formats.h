/* formats.h - grades in the formats of other programs.
 * Layer: tester/grade. docs/reports.md. Errors are left in the stream. */
#ifndef TESTER_GRADE_FORMATS_H
#define TESTER_GRADE_FORMATS_H

#include <jansson.h>

/* Of one submission, from feedback_of(). */
void format_text(const json_t *feedback, FILE *to);
void format_junit(const json_t *feedback, FILE *to);
void format_tap(const json_t *feedback, FILE *to);

/* From feedback_in_stages(). The feedback may also have FORMAT_EXTENSION, the
 * seconds by which Gradescope has moved this student's due date. They go into
 * "extra_data", from where an export of the submissions carries them on. */
#define FORMAT_EXTENSION "extension_s"
void format_gradescope(const json_t *feedback, FILE *to);

/* Also reads the clock, and who has submitted from the environment. */
void format_classroom(const json_t *feedback, FILE *to);

#endif
