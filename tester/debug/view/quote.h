/* quote.h - any bytes as a string of JSON or EDN.
 * Layer: tester/debug/view. */
#ifndef TESTER_DEBUG_VIEW_QUOTE_H
#define TESTER_DEBUG_VIEW_QUOTE_H

#include <stdio.h>

#include "base/text.h"

/* Write one character for each byte, in ASCII and without "<", so that the
 * string cannot end an element of HTML. */
void quote_bytes(struct bytes bytes, FILE *to);

/* The same for a text, of which `most` bytes are kept. NULL is "". */
void quote_text(const char *text, size_t most, FILE *to);

/* Write a comma, and then the text as a member of a JSON object. */
void quote_member(const char *name, const char *text, size_t most, FILE *to);

/* Append a key or a value as quoted() of util/quoted.h has it, but without its
 * quotation marks. */
void put_brief(struct text *text, struct bytes bytes, size_t columns);

#endif
