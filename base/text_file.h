/* text_file.h - reads text as editors, shells and spreadsheets save it.
 * Layer: base; not installed. Any thread; nothing is shared. */
#ifndef BASE_TEXT_FILE_H
#define BASE_TEXT_FILE_H

#include <stddef.h>

#include "base/bytes.h"

/* Return a zero-terminated copy of raw, which the caller frees, and store its
 * length in *size unless size is NULL. A byte order mark is dropped, UTF-16
 * (with a mark, or mostly ASCII without one) and UTF-32 (with a mark) become
 * UTF-8, and CRLF and a lone CR become LF. A broken UTF-16 or UTF-32 character
 * becomes U+FFFD. All other bytes stay as they are, so the result may contain
 * zeros and need not be valid UTF-8.
 *
 * Opens no file. Ends the run if there is no memory, so limit raw first. */
char *text_decode(struct bytes raw, size_t *size);

/* Return a copy that is valid UTF-8, which the caller frees. Each byte that is
 * not part of a UTF-8 character is read as Windows-1252, and the five bytes
 * that mean nothing there become U+FFFD. */
char *text_as_utf8(const char *text);

/* Read a file or a pipe to its end, or standard input if path is "-", and
 * decode it like text_decode(). The caller frees the result.
 *
 * Returns NULL if the input cannot be read, has more than limit_bytes bytes,
 * or does not fit in memory. Then error holds one sentence that begins with
 * the file's name. `kind` names the format in it, as in "a rubric". */
char *text_file_read(const char *path, const char *kind, size_t limit_bytes,
                     size_t *size, char *error, size_t error_bytes);

/* The same without decoding. The caller frees raw->data. False: error says why,
 * and there is nothing to free. */
[[nodiscard]] bool text_file_read_raw(const char *path, const char *kind,
                                      size_t limit_bytes, struct bytes *raw,
                                      char *error, size_t error_bytes);

/* Remove the spaces and tabs at the end of each line, in place. The text has
 * `size` bytes and a final zero. Returns the new size. */
size_t text_trim_lines(char *text, size_t size);

#endif
