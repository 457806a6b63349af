/* announce.h - tells the staff which files of a term they must import.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk.
 *
 * record/scores.json has the tally and the remarks of each deadline when a
 * command last reached its end, with the hashes of the files for the platform.
 * No score is derived from it. It changes last, so that an interruption hides
 * no change from the staff. */
#ifndef TESTER_GRADE_TERM_ANNOUNCE_H
#define TESTER_GRADE_TERM_ANNOUNCE_H

#include "tester/grade/term/term.h"

#define STEP_RESULTS "results"

/* A member of the results, from gradebook_file_advice(). It is not recorded. */
#define RESULTS_ADVICE "advice"

/* The last results of a deadline, which the caller owns. They may be empty. */
json_t *announce_last(const struct term *term, const struct due *due);

/* Once all deadlines have handed over their results, name the files that have
 * changed, and record that. False: a line says why that failed. */
[[nodiscard]] bool announce(const struct term *term);

/* Only record them. An import hands over those of class/results.h instead,
 * which the conversion then reads. */
[[nodiscard]] bool announce_silently(const struct term *term);

#endif
