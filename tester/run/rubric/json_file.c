/* json_file.c - reads the hand-written JSON of rubrics, courses and labs.
 * Layer: tester/run/rubric. See rubric.h. */
#include "tester/run/rubric/rubric.h"

#include <string.h>

#include "base/json_text.h"
#include "base/owned.h"
#include "base/text_file.h"

json_t *rubric_parse(const char *path, const char *text, char *error,
                     size_t error_bytes)
{
    json_error_t flaw;
    OWNED char *strict = text_as_utf8(text);
    json_text_make_strict(strict, strlen(strict));
    json_t *top = json_loads(strict, JSON_REJECT_DUPLICATES, &flaw);
    if (!top) {
        snprintf(error, error_bytes, "%s:%d:%d: %s", path, flaw.line,
                 flaw.column, flaw.text);
    }
    return top;
}

json_t *rubric_load(const char *path, const char *kind, const char *shape,
                    char *error, size_t error_bytes)
{
    enum { FILE_BYTES_MAX = 1 << 20 };
    size_t size;
    json_t *top = NULL;
    OWNED char *text =
        text_file_read(path, kind, FILE_BYTES_MAX, &size, error, error_bytes);
    if (text && strlen(text) < size) {
        snprintf(error, error_bytes,
                 "%s: the file contains a zero byte, but %s is JSON text", path,
                 kind);
    } else if (text && strspn(text, " \t\n") == size) {
        snprintf(error, error_bytes, "%s: the file is empty; %s is %s", path,
                 kind, shape);
    } else if (text) {
        top = rubric_parse(path, text, error, error_bytes);
    }
    return top;
}
