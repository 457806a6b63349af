/* edn.h - parser for the EDN values that histories contain.
 * Layer: lincheck, internal. Functions parse at the reader's position and
 * advance it. No recursion: nesting may have any depth. All of EDN is
 * understood where it only has to be passed over, and what Clojure prints
 * beyond it (##Inf, #'name).
 *
 * JSON is read by the same functions, with reader->is_json: its colons are
 * white space, and its words are those of EDN, except null. */
#ifndef LINCHECK_EDN_H
#define LINCHECK_EDN_H

#include "lincheck/reader.h"

enum edn_kind {
    EDN_NONE, /* nothing was read */
    EDN_NIL,
    EDN_TEXT,
    EDN_NUMBER,   /* an integer of 64 bits; bytes: its digits */
    EDN_KEYWORD,  /* bytes: without the colon */
    EDN_SEQUENCE, /* a vector, list or set: see edn_inside() */
    EDN_RANGE,    /* an integer of more bits */
    EDN_OTHER,
};

/* A value. bytes point into the input, or into scratch where escapes were
 * resolved. Kinds without content of their own have their source text. */
struct edn {
    enum edn_kind kind;
    uint32_t line;
    struct bytes bytes;
    struct scratch scratch;
};

/* Skip white space, commas, comments and what #_ discards. Return false at the
 * end, and after reader_fail(). */
bool edn_next(struct reader *reader);

/* Parse the value that begins here. Return false after reader_fail(). */
bool edn_read(struct reader *reader, struct edn *value);

/* Skip a value of any kind. Return false after reader_fail(). */
bool edn_skip(struct reader *reader);

/* Return a reader of the elements of an EDN_SEQUENCE. */
struct reader edn_inside(const struct reader *reader, const struct edn *value);

/* Is it a sequence of two? Parse them. */
bool edn_pair(const struct reader *reader, const struct edn *value,
              struct edn pair[2]);

/* Return a value for a message. */
struct shown edn_shown(const struct edn *value);

/* Is it nil, a text or a number, which a register can hold? */
bool edn_is_plain(const struct edn *value);

#endif
