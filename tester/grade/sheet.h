/* sheet.h - the marks of one submission: from counts of runs to points.
 * Layer: tester/grade. The rules: docs/grading.md. */
#ifndef TESTER_GRADE_SHEET_H
#define TESTER_GRADE_SHEET_H

#include "tester/grade/lateness.h"

enum mark_state {
    MARK_NOT_RUN,
    MARK_PASS,
    MARK_FAIL,
    MARK_NOT_JUDGED,
    MARK_NOT_APPLICABLE, /* see mark_is_inapplicable() */
    MARK_NOT_CHECKED,    /* staff gave no build for the race detector */
};

/* The runs that broke a safety rule, and those with a crash or a hang. */
struct capping_runs {
    uint64_t unsafe, crashed;
};

struct mark {
    const struct item *item;
    enum visibility shown; /* see rubric_shown() */
    /* Whoever runs the item fills in these: */
    uint64_t passed, failed, not_applicable, not_judged;
    struct capping_runs capping;
    uint64_t waived;  /* runs that are not asked of this submission */
    bool stopped;     /* a run had to be */
    bool lacks_code;  /* the submission has nothing for it to test */
    bool over_budget; /* so it was left out */
    bool reused;      /* from an earlier report */
    json_t *details;  /* more members for its row in the report */
    /* sheet_settle() and sheet_skip() fill in these: */
    enum mark_state state;
    bool holds;                 /* what needs its part may earn points */
    const struct mark *blocker; /* that cost it its points; or NULL */
    double earned, possible;    /* exact; a report rounds them (points.h) */
    double partial_points;      /* of a test that did not pass, if on time */
    double late_share;          /* of its points, lost by being late */
    char why[256]; /* points were lost; never words of the submission */
};

struct sheet {
    const struct rubric *rubric;
    const json_t *standing; /* borrowed; may be NULL */
    struct lateness *late;  /* one for each item */
    int late_days_left;
    struct mark *marks;     /* one for each item */
    const char *raft_below; /* a service: "own", "reference" or "none" */
    bool opts_out;          /* its sources have a name of intake/opt_out.h */
};

/* All marks begin as not run, with no points earned. */
void sheet_init(struct sheet *sheet, const struct rubric *rubric,
                const json_t *standing);
void sheet_free(struct sheet *sheet);

/* The runs of a mark have ended, after those of the part that it needs. */
void sheet_settle(struct sheet *sheet, struct mark *mark);

/* Fill in all marks from the runs of a report, whichever program made them. A
 * test that the report lacks is left out of the total. */
void sheet_restore(struct sheet *sheet, const json_t *report);

/* The first mark of a part that keeps what needs this part from earning points;
 * NULL if there is none, or if part is NULL. */
const struct mark *sheet_blocker(const struct sheet *sheet, const char *part);

/* Has the mark undecided runs that the staff have not accepted? */
bool sheet_awaits_decision(const struct sheet *sheet, const struct mark *mark);

/* Do its points wait because the sources may hide from the race detector? */
bool sheet_doubts(const struct sheet *sheet, const struct mark *mark);

/* It will not run. state: MARK_NOT_RUN or MARK_NOT_CHECKED. */
void sheet_skip(struct mark *mark, enum mark_state state, const char *why);

/* The number of runs that it is judged by. */
uint64_t mark_runs(const struct mark *mark);

/* Those of them that were not made. */
uint64_t mark_runs_left(const struct mark *mark);

/* Has it lost nothing by its runs, although most of them were not applicable?
 * Without "excused_tests", one run that passes still earns the points. */
bool mark_is_inapplicable(const struct mark *mark);

/* Has the course's test broken down in one of its runs? */
bool mark_has_test_fault(const struct mark *mark);

/* The row of a mark, and the report (docs/reports.md); the caller owns them. */
json_t *mark_row(const struct mark *mark);
json_t *sheet_report(const struct sheet *sheet);

/* The points that the runs of a report on this rubric earn with another
 * standing. The caller owns the result, which is as that of sheet_report(). */
json_t *sheet_rescored(const struct rubric *rubric, const json_t *standing,
                       const json_t *report);

/* The "points_earned" of a row before they were rounded. */
double row_exact_points(const json_t *row);

/* A sentence for the staff about the "unexplained_value" of a report, which the
 * caller frees; NULL if it has none. */
char *sheet_unexplained(const json_t *report);

/* The reverse of mark_row(): take over the runs of a row. */
void mark_restore(struct mark *mark, const json_t *row);

/* Wilson's score interval at 95 % for the chance that a run passes. */
struct interval {
    double low, high;
};
struct interval interval_of(uint64_t passed, uint64_t runs);

#endif
