/* statements.h - the statements of a solution's sources, as they are quoted.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state.
 *
 * The text only decides what is worth quoting, so no parser is needed. */
#ifndef TESTER_DEBUG_FOLLOW_STATEMENTS_H
#define TESTER_DEBUG_FOLLOW_STATEMENTS_H

#include "tester/debug/variables/views.h"

enum { STATEMENT_BYTES = 280 };

enum statement_kind {
    STATEMENT_ROUTINE, /* punctuation, locks, assertions and the like */
    STATEMENT_UNLOCK,
    STATEMENT_PLAIN,
    STATEMENT_JUMP,       /* return, break, continue or goto, and no more */
    STATEMENT_LOOP,       /* for */
    STATEMENT_COMPARISON, /* it computes a truth value */
    STATEMENT_DISPATCH,   /* a switch, or an if that compares with a constant or
                             tests a pointer */
    STATEMENT_CONDITION,  /* any other if or while */
};

struct statement {
    uint16_t file;
    uint32_t first, last; /* lines */
    size_t indent;
    enum statement_kind kind;
    char text[STATEMENT_BYTES]; /* printable ASCII, without comments */
};

static inline bool statement_decides(const struct statement *statement)
{
    return statement->kind >= STATEMENT_COMPARISON;
}

/* The lines of the sources, and their code. */
struct source_lines {
    const struct code_map *code;
    JOURNAL_LIST(const char *) files[CODE_FILES]; /* where each line begins */
    bool is_below[CODE_FILES];                    /* see layers.h */
};

/* It borrows from the variables. */
void source_lines_open(struct source_lines *all,
                       const struct variables *variables);
void source_lines_close(struct source_lines *all);

/* A line as it stands in its file, or "". The caller frees it. */
char *source_line(const struct source_lines *all, uint16_t file, uint32_t line);

/* Does the text have this identifier? */
bool has_word(const char *text, const char *word);

/* The statement to which a line belongs; an empty routine one if unknown. */
struct statement statement_at(const struct source_lines *all, uint16_t file,
                              uint32_t line);

#endif
