/* progress.h - the progress bar on the last line of a terminal.
 * Layer: tester/run/report. On standard error if that is a terminal. */
#ifndef TESTER_RUN_REPORT_PROGRESS_H
#define TESTER_RUN_REPORT_PROGRESS_H

#include "tester/run/report/print.h"

struct progress {
    bool on;
    bool drawn; /* it is visible */
    int columns;
    uint64_t total;
    int64_t began_ns, drawn_ns; /* real time */
    int logged_minutes;
    uint64_t done;   /* as progress_offer_interrupt() last saw it, */
    int64_t done_ns; /* and since when */
    bool has_offered;
};

void progress_init(struct progress *progress, const struct look *look,
                   uint64_t total);

/* Draw the bar, at most ten times a second. */
void progress_show(struct progress *progress, uint64_t done, uint64_t failed);

/* If this number has long stayed the same, say once that Ctrl-C describes the
 * oldest run. The caller keeps that promise if has_offered is set. */
void progress_offer_interrupt(struct progress *progress, uint64_t done);

/* For work of hours: without a terminal, print it as a line once a minute. */
void progress_log(struct progress *progress, uint64_t done, uint64_t failed);

/* The real time since progress_init(). */
double progress_elapsed_s(const struct progress *progress);

/* Remove the bar: before other lines are printed, and at the end. */
void progress_clear(struct progress *progress);

/* Write the bar for a terminal of this width, and return its length. */
int progress_text(char *text, size_t size, int columns, uint64_t done,
                  uint64_t total, uint64_t failed, double elapsed_s);

#endif
