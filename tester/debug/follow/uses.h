/* uses.h - the names in a statement's text, and what it does with each.
 * Layer: tester/debug/follow, internal. Nothing blocks or shares state. It does
 * not see through macros. */
#ifndef TESTER_DEBUG_FOLLOW_USES_H
#define TESTER_DEBUG_FOLLOW_USES_H

#include <stddef.h>

enum {
    USE_ASSIGNS = 1, /* x = 1 */
    USE_UPDATES = 2, /* x += 1, and x++ too */
    USE_COUNTS = 4,  /* x++ */
    USE_TAKES_ADDRESS = 8,
};

/* The length of the identifier or number with which a text begins. */
size_t word_length(const char *text);

/* The first name in a text, and the one after another; NULL: there is none.
 * Members and the words in literals are no names. */
const char *first_name(const char *text);
const char *next_name(const char *name);

/* The uses of the expression from begin to end, which lies in the text. */
unsigned use_at(const char *text, const char *begin, const char *end);

/* All uses in a text of the word with which `name` begins. */
unsigned use_of(const char *text, const char *name);

#endif
