/* page.h - runs as one HTML page, which needs no other file and no network.
 * Layer: tester/debug/view; includes tester/cluster/tape. See
 * docs/variables.md.
 *
 *     struct page page = {.whole = {.tape = tape}};
 *     page_write(&page, file);
 *
 * A tape may come from anywhere: the page shows what is on it as text only. */
#ifndef TESTER_DEBUG_VIEW_PAGE_H
#define TESTER_DEBUG_VIEW_PAGE_H

#include "lincheck/lincheck.h"
#include "tester/cluster/tape/read.h"
#include "tester/debug/view/passages.h"

struct findings;  /* tester/cluster/harness/verdict.h */
struct variables; /* tester/debug/variables/views.h */

/* What `why` has printed about a run. All is borrowed. */
struct page_explanation {
    struct passages *passages; /* NULL: the run was not explained */
    const struct listed_code *code;
    const char *sentence;      /* about its first wrong moment; NULL: none */
    uint64_t at;               /* that moment, in virtual nanoseconds */
    struct told_turn turn;     /* in which it lies; zeros: none */
    bool is_numbered; /* its commands are c1, c2, ..., whatever a step says */
};

/* One tab of the page. All is borrowed; texts may be NULL. */
struct page_run {
    struct tape *tape; /* just opened; NULL: no such tab. The tape of a scenario
                          holds its steps, which the page numbers */
    const char *again; /* the command that repeats the run */
    const char *shrink; /* and the one that shrinks it */
    const char *mark;   /* a sentence on the moment at which the tab opens */
    uint64_t mark_ns;   /* that moment, in virtual time */
    /* The tab opens at its forbidden step instead, or at that of the tape. */
    const struct findings *diagnosis;
    struct page_explanation explanation;
    const struct variables *variables; /* of this run; may be NULL */
};

struct page {
    struct page_run shrunk, whole; /* at least one */
    const char *title; /* in place of the test's name; may be NULL */
    /* As they were typed, for further commands. Without a program, the page
     * offers none. Without a solution, they run the reference. */
    const char *program, *impl;
    const char *rule_says; /* the broken rule in words; may be NULL */
};

/* Read the tapes to their ends, and write the page. Errors are left in the
 * stream and in the tapes (tape_wrong). */
void page_write(const struct page *page, FILE *to);

/* Write what page_write() says about the runs, as the members "rule_says" and
 * "runs" of a JSON object. */
void page_write_runs(const struct page *page, FILE *to);

/* Return the page without runs, which it then asks of the playground's server.
 * members: its data, as members of a JSON object that contain no "<". The
 * caller frees the page. */
char *page_live(const char *members, size_t size);

/* Write the page of a history that was checked. */
void page_write_history(const char *name, const struct lin_history *history,
                        const struct lin_result *result, FILE *to);

#endif
