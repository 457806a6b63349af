/* text.h - strings on the heap, and the members of JSON objects.
 * Layer: tester/util. */
#ifndef TESTER_UTIL_TEXT_H
#define TESTER_UTIL_TEXT_H

#include <stdarg.h>
#include <stdbool.h>

#include "tester/util/checked_json.h"

/* A struct text of base/text.h that fills an array. */
#define TEXT_IN(array) ((struct text){(array), (array) + sizeof(array)})

/* In a function that ends with (format, ...): print these into an array. */
#define FORMAT_INTO(array, format)                                             \
    do {                                                                       \
        va_list arguments;                                                     \
        va_start(arguments, format);                                           \
        vsnprintf(array, sizeof(array), format, arguments);                    \
        va_end(arguments);                                                     \
    } while (0)

/* As sprintf(); the caller frees the result. */
char *text_of(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Append to a string on the heap, or to NULL. */
void text_add(char **text, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Replace each occurrence of `old`, which is not empty, in a string on the
 * heap. */
void text_replace(char **text, const char *old, const char *with);

/* open_memstream() that never returns NULL. The size may be NULL. */
FILE *text_stream(char **text, size_t *size);

/* Print each line of a text, which may be NULL, after a prefix. */
void text_print_lines(const char *prefix, const char *lines, FILE *to);

bool text_begins_with(const char *text, const char *start);
bool text_ends_with(const char *text, const char *end);

/* A copy after clean_line() of util/clean_text.h, for the caller to free. */
char *text_as_line(const char *text);

/* What follows the last slash; borrowed. */
const char *text_base_name(const char *path);

/* The word, quoted as a shell needs it; the caller frees the result. */
char *text_for_shell(const char *word);

/* Write clean text (util/clean_text.h) into XML or HTML, also as an attribute.
 */
void format_escaped(const char *text, FILE *to);

/* A member that is missing, or of another type, reads as "", 0 or false. */
const char *member_text(const json_t *object, const char *name);
double member_number(const json_t *object, const char *name);
bool member_flag(const json_t *object, const char *name);
bool member_is(const json_t *object, const char *name, const char *text);

/* An element of a member that is a list; borrowed, or NULL after the last. */
json_t *member_at(const json_t *object, const char *name, size_t index);

/* The first object of a list whose member has this text; borrowed, or NULL. */
json_t *element_with(const json_t *list, const char *name, const char *text);

/* A string of any bytes, converted by text_as_utf8() of base/text_file.h. */
json_t *text_json(const char *text);

/* Set a member to a converted and clean copy (util/clean_text.h), unless the
 * text is empty or NULL. */
void member_set_text(json_t *object, const char *name, const char *text);

/* A whole number is written without a fraction. */
void member_set_number(json_t *object, const char *name, double number);

/* Copy the members that exist; names ends with NULL. */
void members_copy(json_t *to, const json_t *from, const char *const *names);

/* Write JSON as all files of grading have it. Errors are left in the stream. */
void text_write_json(const json_t *json, FILE *to);

#endif
