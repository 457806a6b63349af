/* intake.h - takes the uploads of a deadline into the record.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why.
 *
 * The sources and the grade book are copied under the hashes of their contents,
 * which changes nothing that the record has. The new deadline is only handed
 * over. It replaces the recorded one once it has been graded. */
#ifndef TESTER_GRADE_TERM_INTAKE_H
#define TESTER_GRADE_TERM_INTAKE_H

#include "tester/grade/class/records.h"
#include "tester/grade/term/term.h"

#define STEP_INTAKE "intake"

/* Has a deadline's folder in the record an undamaged copy of this upload? The
 * latter may also be the facts of a submission. */
bool intake_has_sources(const json_t *upload, const char *folder);

/* The same for a deadline's "book". */
bool intake_has_book(const json_t *book, const char *folder);

/* Have the deadline's folder or the course changed since they were last read,
 * or does the record lack sources that the folder can supply?
 */
bool intake_has_news(const struct term *term, const struct due *due);

/* Do that for each deadline of a lab that has news. It needs the lab's program.
 */
[[nodiscard]] bool intake_lab(const struct term *term, const char *lab);

/* Copy a submission, whose facts name its content, into a deadline's folder. */
[[nodiscard]] bool intake_keep_sources(const struct student *student,
                                       const char *folder);

/* Copy the grade book that has been read, and set the deadline's "book". */
[[nodiscard]] bool intake_keep_book(const struct gradebook *book,
                                    const struct options *options,
                                    const char *folder, json_t *deadline);

/* The heading that the course or the deadline's "book" gives its scores, or
 * NULL; borrowed. */
const char *intake_column(const struct term *term, const struct due *due,
                          const json_t *deadline);

#endif
