/* excerpt.h - the statements that a turn has run, and what each has done.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_FOLLOW_EXCERPT_H
#define TESTER_DEBUG_FOLLOW_EXCERPT_H

#include "tester/debug/follow/explanation.h"
#include "tester/debug/follow/facts.h"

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
    uint32_t field;   /* the variable in question; 0: none */
    uint32_t peer; /* 1 + the server in question, in a loop over all; 0: none */
    const char *message;        /* that the turn fills in; may be NULL */
    const struct code_row *row; /* the anchor, if only its line is known */
    bool is_write;              /* the anchor is a change of a variable */
    bool is_execution;  /* of an entry, in which only replicated state counts */
    bool is_damage;     /* the trace proves that the anchor did the damage */
    bool shows_changes; /* the anchor passes on what the turn has changed */
    bool has_all_values; /* and not only those that are worth a screen's room */
};

/* The excerpt is empty unless the trace has the turn's moves. It has a mark
 * only if the aim is the damage, and just one statement can have made its
 * anchor. */
void excerpt_of(struct excerpt *excerpt, const struct facts *facts,
                const struct source_lines *sources, struct aim aim);

/* Add a statement of a row's function. NULL: the excerpt is full. */
struct quote *excerpt_add(struct excerpt *excerpt,
                          const struct source_lines *sources,
                          const struct code_row *row,
                          struct statement statement);

/* Put the quotes into the order of explanation.h. */
void excerpt_sort(struct excerpt *excerpt);

#endif
