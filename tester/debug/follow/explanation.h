/* explanation.h - what a failing run did, in sentences and quoted statements.
 * Layer: tester/debug/follow. Except for its listed code, it is plain data
 * without pointers, whose texts are printable ASCII. Its times are virtual
 * microseconds. */
#ifndef TESTER_DEBUG_FOLLOW_EXPLANATION_H
#define TESTER_DEBUG_FOLLOW_EXPLANATION_H

#include "tester/cluster/harness/steps.h"
#include "tester/debug/follow/crash_facts.h"
#include "tester/debug/follow/statements.h"
#include "tester/debug/view/passages.h"

enum {
    ITEMS_MAX = 40,
    CONDITIONS_MAX = 3,
    QUOTES_MAX = 160,
    QUOTE_LOADS = 2,
    CHANGES_NAMED = 2,
    SENTENCE_BYTES = 400,
    QUOTED_NAME_BYTES = 64,
};

/* What a statement has to do with its item's event. A screen quotes statements
 * in this order, which says nothing about where the bug is. */
enum bearing {
    MAKES_EVENT,
    SUPPLIES_DATA,    /* it fills in the message, or uses the variable */
    GUARDS_EVENT,     /* a condition or a loop's head before it, in its call */
    PASSES_ARGUMENTS, /* to that call */
    ANSWERS_TEST,     /* it decides what a helper returns to one of these */
    SETS_INPUT,       /* it writes a value that one of these uses */
    GUARDS_CALL,      /* a condition or a loop's head in a caller */
    USES_STATE,       /* it tests or copies the server's variables */
    DECIDES,          /* any other decision */
    LEADS_TO_EVENT,   /* a call on the way, or a change of a variable */
    RAN_BESIDE,       /* it is quoted only with another line of its function */
    IS_INCIDENTAL,    /* it only manages memory or a lock */
};

struct quote {
    struct statement statement;
    char function[QUOTED_NAME_BYTES], file[QUOTED_NAME_BYTES];
    char values[160];   /* "term is 3", "votes becomes 2" or "" */
    bool is_unreadable; /* they say instead which variable cannot be read */
    bool is_below;      /* it is in a lab on which the tested one is built */
    enum bearing bearing;
    /* Its first and last place in the turn, in its function's last call. */
    uint32_t began, ran;
    uint32_t frame; /* the number of that call in the turn */
    struct {
        uint32_t frame, line; /* line 0: the turn began in this call */
        uint16_t file;
    } caller;
    uint32_t row;                /* of the code map */
    uint32_t loads[QUOTE_LOADS]; /* the trace's writes that it has read */
    uint32_t store;              /* the write of a number that it has made */
    bool changes_state;          /* itself, and not through a callee */
    /* It has made the first or the second change that the sentence names. */
    bool makes_change[CHANGES_NAMED];
    bool is_marked; /* the trace proves that this statement did the damage */
};

/* A statement of a row's function, of which nothing else is known yet. */
struct quote quote_at(const struct source_lines *sources,
                      const struct code_row *row, struct statement statement);

/* By bearing, and within one bearing the latest first. */
struct excerpt {
    size_t count;
    struct quote at[QUOTES_MAX];
    struct crash_values values;      /* only the excerpt of a crash has any */
    uint8_t rows_run[CODE_ROWS / 8]; /* bits, also for lines without a quote */
};

static inline bool excerpt_has_run(const struct excerpt *excerpt, uint32_t row)
{
    return excerpt->rows_run[row / 8] >> row % 8 & 1;
}

/* Append the values of a crash for a statement, or else the arguments that go
 * with it, as long as each fits whole. */
void crash_values_put(struct text *to, const struct crash_values *values,
                      const struct statement *statement, bool are_arguments);

/* A screen gives its rows to items in this order. */
enum part {
    WENT_WRONG,  /* the first wrong moment, or a stall's last repetition */
    CAME_BEFORE, /* the last right moment, or the origin of an input */
    BACKGROUND,
    PARTS,
};

/* Bytes of a sentence, without the one at `end`. */
struct clause {
    size_t begin, end;
};

struct item {
    enum part part;
    uint32_t order; /* in the run */
    bool has_time;
    uint64_t at;
    struct told_turn turn; /* that it quotes; zeros: none */
    bool needs_code;       /* without a quote, its sentence says too little */
    bool is_of_read; /* its sentence is short, and its code says everything */
    uint32_t
        input; /* the write that it is about, if another item has read it */
    char sentence[SENTENCE_BYTES];
    struct clause second_change; /* goes if its statement gets no row */
    struct excerpt excerpt;
    struct excerpt whole_turn; /* with all values, also after the event */
};

struct run_counts {
    uint32_t failing, passing;
};

/* The result of why/contrast.h, the most telling condition first. */
struct conditions {
    struct run_counts runs; /* that were compared */
    size_t count;
    struct condition {
        struct quote quote;     /* its values say which way it went */
        struct run_counts took; /* that way, at least once */
    } at[CONDITIONS_MAX];
};

/* Large: not for the stack. */
struct explanation {
    char heading[SENTENCE_BYTES];
    bool is_of_cost; /* a course's rule about traffic or latency was broken */
    struct in_hand in_hand; /* of the thread that has crashed */
    bool has_faults;
    struct steps faults; /* the last ones before the operation that failed */
    size_t item_count;
    struct item items[ITEMS_MAX]; /* by part */
    struct conditions conditions;
    struct listed_code code; /* of the items */
};

#endif
