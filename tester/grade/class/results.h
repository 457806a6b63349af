/* results.h - the results of the last batch that finished in a folder, and how
 * those of this batch differ from them.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk, and prints
 * remarks (remarks.h).
 *
 * A regrade replaces the reports one by one, so after an interruption they no
 * longer show what the staff have seen. Results change only when a batch ends.
 * They are a JSON object, which is empty until the first one does:
 *
 *     terms        the stamp of terms_stamp(), and whether the grades had
 *                  "secret_seeds" and were "sealed"
 *     submissions  by name: the "score", if there is one, and whether the
 *                  submission was "removed" from the download
 *     people       by "ID/NAME": the score of somebody with a row of their own
 *     remarks      as in remarks.h
 *     is_estimate  they were taken from the reports of an earlier release,
 *                  whose last batch did not finish
 *
 * Up to 0.8 they also had "extensions" and "times", which the importer reads.
 */
#ifndef TESTER_GRADE_CLASS_RESULTS_H
#define TESTER_GRADE_CLASS_RESULTS_H

#include "tester/grade/class/roster.h"
#include "tester/grade/terms.h"

/* Those of a folder, which need not exist. The caller owns them. */
json_t *results_read(const char *out);

struct results {
    const char *out; /* borrowed */
    json_t *last, *now;
    bool has_book;
};

/* For a class on these terms, which name the folder of its reports. It takes
 * over the last results. */
struct results results_begin(const struct terms *terms, json_t *last);
void results_free(struct results *results);

/* Note a score, and remark on it if it has changed. The rows are summaries
 * (outputs.h), and are borrowed. */
void results_add_submission(struct results *results, const json_t *row);
void results_add_person(struct results *results, const struct person *person,
                        const json_t *row, bool is_own_row);

/* After all submissions, remark on those that only the last batch had. */
void results_add_removed(struct results *results);

/* Make them the folder's results. Call it last, when all other files have been
 * written. False: a line says why that failed, and the old ones remain. */
[[nodiscard]] bool results_keep(struct results *results);

#endif
