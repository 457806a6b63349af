/* excerpt.h - ranks the statements that a turn has run.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_EXCERPT_H
#define TESTER_DEBUG_FOLLOW_EXCERPT_H

#include "tester/debug/follow/facts.h"
#include "tester/debug/follow/statements.h"

enum { QUOTES_MAX = 160, QUOTE_LOADS = 2, SCORE_LEAST = 8 /* to be quoted */ };

/* What an excerpt should explain. Orders are those of the trace. */
struct aim {
    uint32_t turn; /* 0: there is nothing to quote */
    enum {
        AIM_DECISIONS,
        AIM_DATA,   /* what it copied to or fro */
        AIM_GUARDS, /* what let it reach the anchor, which is a detail */
    } style;
    uint32_t from;    /* 0: the turn's beginning */
    uint32_t anchor;  /* the event to which it leads; 0: none, take the rest */
    const char *word; /* that the anchor's statement contains; may be NULL */
    uint32_t field;   /* whose loads and stores count most; 0: none */
    const char *message;        /* whose members count more; may be NULL */
    const struct code_row *row; /* the anchor, if only its line is known */
};

struct quote {
    struct statement statement;
    uint16_t function;
    int score;
    uint32_t loads[QUOTE_LOADS]; /* writes whose values it has read; 0: none */
    uint32_t store;              /* the write of a number that it has made */
    bool is_anchor;              /* or it fills in the message */
    bool is_chosen, is_too_long; /* for the screen */
};

/* In the order in which they ran. */
struct excerpt {
    size_t count;
    struct quote at[QUOTES_MAX];
};

/* The excerpt is empty unless the trace has the turn's moves. */
void excerpt_of(struct excerpt *excerpt, const struct facts *facts,
                const struct source_lines *sources, struct aim aim);

/* A line of the source, and those before it: explain_places.c. */
void excerpt_around(struct excerpt *excerpt, const struct source_lines *sources,
                    const struct code_row *row);

#endif
