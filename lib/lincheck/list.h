/* list.h - lists as texts, which are values like all others.
 * Layer: lincheck, internal.
 *
 * Each element is followed by a space: "1 2 ". A backslash precedes spaces and
 * backslashes that belong to an element. So lists are equal if their texts are,
 * and appending to a list is appending to its text. */
#ifndef LINCHECK_LIST_H
#define LINCHECK_LIST_H

#include "lincheck/values.h"

/* Append an element to the text, which has space for 2 * size + 1 more bytes.
 */
void list_add(struct bytes *to, struct bytes element);

/* Return the number of the list with this value as its only element. */
uint32_t list_of(struct values *values, uint32_t element);

/* Take the first element off the list, as it is written there, without the
 * space. Return false if there is none, or no space after it. */
bool list_next(struct bytes *list, struct bytes *element);

/* Return a copy of such an element without the backslashes that list_add() put
 * into it. The caller frees it. */
struct bytes list_unescaped(struct bytes element);

/* Exchange spaces and commas in place. That turns a list into a value that is
 * one element of another list without backslashes, "1,2,", and back. */
void list_swap_separators(struct bytes list);

/* Order two elements by their bytes, as strcmp() does. */
int list_compare(struct bytes a, struct bytes b);

/* A step of a transaction. Name and value are elements, still escaped. */
struct list_step {
    char kind; /* 'r', 'w' or 'a' */
    struct bytes name, value;
};

/* Take the first step off the list. Return false if there is none. */
bool list_next_step(struct bytes *list, struct list_step *step);

/* An element that list_add() never writes, and that names no register. */
#define LIST_RESERVED "\\*"

/* Is this text a list? Are its elements "r", "w" or "a", register, value, and
 * so on?
 */
bool list_is_valid(struct bytes text);
bool list_is_steps(struct bytes text);

#endif
