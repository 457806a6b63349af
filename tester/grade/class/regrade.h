/* regrade.h - grades one submission of a class, reusing what is still valid.
 * Layer: tester/grade/class. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_CLASS_REGRADE_H
#define TESTER_GRADE_CLASS_REGRADE_H

#include "tester/grade/class/roster.h"
#include "tester/grade/terms.h"

/* Which runs of an upload's earlier report are made again. */
enum reruns {
    RERUN_DOUBTFUL, /* those of another program, and the undecided ones */
    RERUN_LAZILY, /* the same, but the latter only if the report must change */
    RERUN_NONE,
};

struct regrading {
    struct terms *terms;
    const struct roster *roster;
    const struct student *student;
    enum reruns reruns;
    bool is_preview; /* nothing in OUT changes */
    const json_t
        *recorded; /* in a term: the deadline as last graded, or NULL */
};

/* For a process of its own: it redirects the output, changes the terms, frees
 * nothing, and returns when the grade is on disk.
 *
 * Return the summary (summary.h) of the report in OUT/reports/NAME, or NULL if
 * there is no report. It also has:
 *
 *     work     "kept", "rescored" (no test ran) or "graded"
 *     again    why tests ran although there was a grade
 *     members  by their number in the roster, for those with a standing of
 *              their own: their "score", "parts", "corrections" and
 *              "late_days_left", or in a term their whole summary
 *
 * In a term, a report's folder has an inventory (grade/inventory.h), and is set
 * aside if it no longer matches that. If a write has failed there, or runs are
 * lost that cannot be repeated, the result has only REGRADE_OBSTACLE. That is a
 * line for the caller to print, or "" if it has been printed. */
#define REGRADE_OBSTACLE "obstacle"
json_t *regrade(const struct regrading *task);

/* The same if nothing has changed since regrade() last returned, which takes no
 * process and parses no report. Otherwise NULL. The caller owns it. */
json_t *regrade_recall(const struct regrading *task);

#endif
