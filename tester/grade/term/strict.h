/* strict.h - where a deadline stops instead of guessing.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. docs/deadlines.md.
 *
 * Earlier releases guessed, and their grades must not change. So these rules
 * hold only for a deadline that this release was the first to grade:
 *
 *   - It needs a late_penalty, and includes its last minute (struct course).
 *   - Each row of its times.csv must fit somebody (class/staff_tables.h).
 *   - The three rules of the functions below. */
#ifndef TESTER_GRADE_TERM_STRICT_H
#define TESTER_GRADE_TERM_STRICT_H

#include "tester/grade/class/records.h"
#include "tester/grade/term/term.h"

/* Is it a new deadline, or has its record the member "is_strict"? */
bool due_is_strict(const struct due *due);

/* Note that in the deadline that will be recorded, and which column of the
 * grade book gets its scores. */
void strict_record(const struct due *due, const struct gradebook *book,
                   json_t *deadline);

/* Must an upload for this rubric bring its own Raft? It must if the course
 * assigns Raft, and does not say on which Raft a service runs. */
bool strict_needs_raft(const struct term *term, const struct due *due,
                       const struct rubric *rubric);

/* False: the column was chosen by its title, and has somebody else's scores. */
[[nodiscard]] bool strict_check_column(const struct due *due,
                                       const struct records *records,
                                       const struct options *options);

/* Call it after the times are read, and the lab's earlier deadlines are taken
 * in. False: another of its deadlines has had all the uploads of a download,
 * and the staff have not confirmed that. */
[[nodiscard]] bool strict_check_downloads(const struct term *term,
                                          const struct due *due,
                                          const struct roster *roster);

#endif
