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

/* Is this text a list? Are its elements "r", "w" or "a", register, value, and
 * so on?
 */
bool list_is_valid(struct bytes text);
bool list_is_steps(struct bytes text);

#endif
