/* clean_text.h - makes bytes of the code under test fit to be shown.
 * Layer: tester/util; libc only. Any thread.
 *
 * Clean text is valid UTF-8, which JSON demands, without control characters
 * but tab and newline, so that it cannot command a terminal. A question mark
 * stands for each character, or byte, that had to go. */
#ifndef TESTER_UTIL_CLEAN_TEXT_H
#define TESTER_UTIL_CLEAN_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/* Is it a control character of ASCII, but no tab or newline, or one of U+0080
 * to U+009F? The character must be whole. */
bool clean_is_control(const unsigned char *at);

/* Clean `size` bytes in place and return how many are left. Sequences that set
 * colours stay (colours), or are left out without a question mark. */
size_t clean_bytes(char *bytes, size_t size, bool colours);

/* Clean the text in a buffer, which need not have a final zero. */
void clean_text(char *buffer, size_t size);

/* The same for a text that must be a single line: newlines go, too. */
void clean_line(char *buffer, size_t size);

/* Of bytes that arrive in pieces: how many at the end of this piece, at most
 * CLEAN_REST, may be the beginning of a character or of a colour. */
enum { CLEAN_REST = 15 };
size_t clean_rest(const char *bytes, size_t size);

#endif
