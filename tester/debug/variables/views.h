/* views.h - shows recorded variables as text and JSON.
 * Layer: tester/debug/variables. Nothing shares state. Errors are left in the
 * stream. The output is bounded, and has no control characters but newlines. */
#ifndef TESTER_DEBUG_VARIABLES_VIEWS_H
#define TESTER_DEBUG_VARIABLES_VIEWS_H

#include <stdio.h>

#include "tester/debug/variables/code_map.h"
#include "tester/debug/variables/journal.h"

/* The results of variables_take(). */
struct variables {
    const char *note; /* a sentence on what is missing and why; may be NULL */
    struct journal journal;
    int servers;                   /* of the test */
    int gids[JOURNAL_SERVERS_MAX]; /* of their groups; 0: it holds no shards */
    bool is_cut;                   /* the run began long before the journal */
    struct code_map *code;         /* NULL: lines are not known */
    char *sources[CODE_FILES];     /* the texts of its files; NULL: not known */
    /* Not 0: the instrumented build has run differently, and one of its basic
     * blocks begins here. */
    uint32_t unrepeated_block;
};

static inline bool variables_exist(const struct variables *variables)
{
    return variables->journal.cells.count > 1;
}

/* Print the note, if there is one. */
void variables_print_note(const struct variables *variables, int indent,
                          FILE *to);

/* Print a table of the final values. A brief one has at most 25 lines, and
 * includes the server `focus` (-1: none) if not all of them fit. */
void variables_print_final(const struct variables *variables, bool brief,
                           int focus, FILE *to);

/* Print them in at most so many lines, at least 3, without an offer of more. */
void variables_print_some(const struct variables *variables, size_t lines,
                          int focus, FILE *to);

/* Print the last `most` writes of the variables that a name such as "term",
 * "next[2]" or "log" selects, and store how many were left out. False: it
 * selects none, and nothing was printed. */
bool variables_print_history(const struct variables *variables,
                             const char *name, int server, size_t most,
                             size_t *left_out, FILE *to);

/* Append the names of all rows, as many as fit. */
void variables_put_names(struct text *to, const struct variables *variables);

/* Write the object of docs/variables.md, without "<" and in about `most` bytes
 * at most. It keeps the latest writes, and has no source text. */
void variables_write_json(const struct variables *variables, size_t most,
                          FILE *to);

#endif
