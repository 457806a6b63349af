/* json_text.h - turns JSON as people write it by hand into strict JSON.
 * Layer: base; not installed. Any thread; nothing blocks or is allocated. */
#ifndef BASE_JSON_TEXT_H
#define BASE_JSON_TEXT_H

#include <stddef.h>

/* Overwrite with spaces: comments in either style of C, a comma between the
 * last value and its closing bracket, and the fraction of a whole number such
 * as 3.0. Everything else keeps its place, so a parser reports the right line,
 * and still refuses all other mistakes. The text needs no final zero. */
void json_text_make_strict(char *text, size_t size);

#endif
