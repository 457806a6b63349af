/* history.h - the operations of a history.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_HISTORY_H
#define LINCHECK_HISTORY_H

#include <uthash.h>

#include "lincheck/lincheck.h"
#include "lincheck/values.h"

/* The return time of open operations. */
#define LIN_OPEN INT64_MAX

/* How an event spells a step of a transaction. */
enum step_form {
    FORM_WHOLE_WORD = 1, /* :read instead of :r */
    FORM_NO_VALUE = 2,   /* [:r :x] */
    FORM_NESTED = 4,     /* the value is kept as a list within a list */
    FORM_BRACKETS = 8,   /* and was a list in the file, not just one element */
};

/* How a file spells what the models see as bytes. All zeros: as JSON strings.
 */
struct notation {
    bool is_edn;
    bool has_lists;    /* some step has FORM_NESTED */
    unsigned types[2]; /* `seen` of types.h */
};

struct lin_op {
    int64_t call, ret; /* LIN_OPEN: none */
    uint32_t key;      /* key, value, expected: numbers of values.h */
    uint32_t value;    /* to write, or read */
    uint32_t expected; /* by cas */
    uint32_t client;
    uint32_t client_name;    /* in values.h; VALUE_NIL: it has only a number */
    uint32_t line, ret_line; /* of call and return; 0: none */
    uint32_t forms;   /* in values.h: a byte for each step; or VALUE_NIL */
    uint8_t function; /* enum lin_function */
    uint8_t outcome;  /* enum lin_outcome */
    bool withdrawn;
    uint32_t response_name; /* in values.h; VALUE_NIL: it has none */
    uint64_t version;       /* expected by a put, or read */
};

/* The last text read of a key, as number and bytes. Where texts grow by
 * appends, the next one read is mostly a little longer or shorter, and is kept
 * as its difference. */
struct lin_recent {
    uint32_t key, value;
    size_t size, capacity;
    uint8_t *bytes;
    UT_hash_handle hh;
};

struct lin_history {
    const struct lin_model *model;
    struct values *values;
    struct lin_recent *recent; /* by key */
    struct lin_op *ops;
    size_t count, capacity;
    bool has_initial; /* lin_set_initial() was called, with this value */
    uint32_t initial;
    bool has_marks; /* keys and values are marked with their types: types.h */
    char *warning;  /* by the reader; NULL: none */
    struct notation notation;
    const char *client_word; /* precedes the number of a client */
};

/* Return the state of a key before the first operation. */
uint32_t history_initial(const struct lin_history *history);

/* Does the operation tell nothing? See lin_set_initial(). */
bool history_ignores(const struct lin_history *history,
                     const struct lin_op *op);

#endif
