/* conversion.h - keeps the totals of a term that 0.10 or its batches began.
 * Layer: tester/grade/term. Not thread-safe; blocks on the disk. Functions that
 * return false have printed why. The rules: docs/compatibility.md.
 *
 * Such a deadline scored the whole lab so far, by the history of each student.
 * Now it scores only the tests that it was the first to grade. For each person,
 * record/converted.json has the difference between the total that was published
 * and the sum of those scores. That file is written once, and the deadline's
 * own files stay readable for 0.10. */
#ifndef TESTER_GRADE_TERM_CONVERSION_H
#define TESTER_GRADE_TERM_CONVERSION_H

#include "tester/grade/term/scorebook.h"

#define CONVERSION_FILE "converted.json"
#define STEP_CONVERTED  "converted"

/* For term_open(): set `tests` and `conversion` of the recorded deadlines. */
[[nodiscard]] bool conversion_read(struct term *term);

/* Has the term a deadline that must still be converted? Then each lab is scored
 * from its record alone, and hands over its tallies as STEP_CONVERTED. */
bool conversion_is_pending(const struct term *term);

/* In that step, before a page is scored: has 0.10 seen its corrections? A newer
 * one would vanish in the difference. */
[[nodiscard]] bool conversion_has_no_news(const struct scorebook *scorebook,
                                          size_t page,
                                          const struct roster *roster);

/* In that step, once a page has its scores, set the differences. `is_total`:
 * its published scores included the lab's earlier deadlines. */
[[nodiscard]] bool conversion_compare(const struct scorebook *scorebook,
                                      size_t page, bool is_total);

/* After that step, list the differences, and write the file. A preview writes
 * it only to the scratch folder. */
[[nodiscard]] bool conversion_finish(const struct term *term);

/* In any other step, give the results of a page the differences in force. */
void conversion_recall(const struct scorebook *scorebook, size_t page);

#endif
