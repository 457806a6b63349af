/* print.h - output for people: terminal, colours, notes.
 * Layer: tester/run/report. Standard output is a terminal, a file or a pipe;
 * colours and the width are for terminals only. */
#ifndef TESTER_RUN_REPORT_PRINT_H
#define TESTER_RUN_REPORT_PRINT_H

#include "tester/run/report/results.h"
#include "tester/run/setup/options.h"

struct look {
    bool colour;         /* on standard output */
    bool terminal;       /* standard output is one */
    bool error_terminal; /* standard error is one: progress is shown */
    int columns;         /* of the terminal; 0: it is none, or unknown */
    int error_columns;
};

/* Look at the terminals, NO_COLOR, TERM and --no-color. */
struct look look_now(const struct options *options);

/* Print a verdict in green if it passed, else in red, padded to width. */
void print_verdict(const struct look *look, enum verdict_kind kind, int width);
void print_word_of_verdict(const struct look *look, const char *word,
                           bool is_good, int width);

/* Print a note as one line, with the code of its rule. */
void print_note(const char *before, const struct note *note);

/* The last line of test and grade. */
void print_summary(const struct results *results);

#endif
