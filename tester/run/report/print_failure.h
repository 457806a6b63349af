/* print_failure.h - the text about a failed run.
 * Layer: tester/run/report. At most 12 lines beside its details, its
 * diagnosis and its story, or with
 * --verbose all that is known. */
#ifndef TESTER_RUN_REPORT_PRINT_FAILURE_H
#define TESTER_RUN_REPORT_PRINT_FAILURE_H

#include "tester/run/report/print.h"

/* How much to print. */
enum detail {
    DETAIL_SENTENCE, /* the rule, what was seen, the place */
    DETAIL_STATE,    /* also servers, threads and places that matter */
    DETAIL_OUTPUT,   /* also what the code printed */
};

/* Print what is known of a failed run, and the commands that repeat and explain
 * it. heading: test, seed and verdict, if the line before does not name them.
 */
void print_failure(const struct look *look, const struct options *options,
                   const struct lab_test *test, const struct outcome *outcome,
                   enum detail detail, bool heading);

/* Does a warning add anything to the failure's text and its findings, which may
 * be NULL? */
bool is_also_found(const struct note *note, const char *what,
                   const struct findings *findings);

/* Print advice (verdict.h): what breaks no rule but is hardly intended. */
void print_advice(const char *text);

/* Print where the page of a failure is, if it has one. */
void print_picture(const struct failure *failure);

/* Can a run be shrunk? Not if the run passes, takes minutes, or says nothing
 * about the code. */
static inline bool story_is_possible(enum verdict_kind kind)
{
    return !verdict_passed(kind) && !verdict_is_costly(kind) &&
           kind != VERDICT_MEMORY && kind != VERDICT_UNKNOWN &&
           kind != VERDICT_NONDETERMINISTIC && kind != VERDICT_INTERNAL &&
           kind != VERDICT_UNCONFIRMED;
}

/* Why a run with this verdict was not recorded, as a clause. */
static inline const char *why_not_recorded(enum verdict_kind kind)
{
    return verdict_is_costly(kind) || kind == VERDICT_MEMORY
               ? "such a run costs too much to record"
               : "this run cannot be recorded again";
}

/* The checked fact, its details, and the findings, which may be NULL. They get
 * `most` lines, at least 6, or SIZE_MAX. Returns the number that they took. */
size_t print_fact(const char *rule, const char *what,
                  const struct findings *findings, size_t most);

/* The source line of a forbidden step, if it is known. Returns 1 or 0. */
size_t print_step_place(const struct findings *findings);

/* What matters most of a failure, in at most 18 lines, for print_fitting(). */
void print_screen(const struct lab_test *test, const struct outcome *outcome,
                  size_t rows_above);

/* Print at most `most` lines of a text, indented, and if there are more say so
 * in the last one, unless it is the only one. Return how many were printed. */
size_t print_lines(const char *text, int indent, size_t most);

/* The same without an indent. On a terminal it prints only so many lines that
 * a command fits after them, and the other rows stay on the screen. */
void print_fitting(const char *text, size_t most, size_t other_rows);

#endif
