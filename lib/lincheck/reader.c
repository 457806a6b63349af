/* reader.c - what the readers of all formats share.
 * Layer: lincheck. */
#include "lincheck/reader.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"

/* Strings are numbered with 32 bits, and an operation has up to four. */
#define OP_COUNT_MAX (UINT32_C(1) << 29)

/* ---- Messages and memory -------------------------------------------------*/

bool reader_fail(struct reader *reader, uint32_t line, const char *format, ...)
{
    if (reader->failed) {
        return false;
    }
    reader->failed = true;
    reader->at = reader->end;
    char reason[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, sizeof(reason), format, arguments);
    va_end(arguments);
    snprintf(reader->error, reader->error_bytes, "%s:%u: %s", reader->name,
             line, reason);
    return false;
}

void reader_warn(struct reader *reader, uint32_t line, const char *format, ...)
{
    if (reader->warning[0] == '\0') {
        int used = snprintf(reader->warning, WARNING_BYTES, "line %u: ", line);
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(reader->warning + used, WARNING_BYTES - (size_t)used, format,
                  arguments);
        va_end(arguments);
    }
}

void reader_skip(struct reader *reader, uint32_t line, const char *why)
{
    if (reader->skipped++ == 0) {
        reader->skipped_line = line;
        reader->skipped_why = why;
    }
}

bool reader_call(struct reader *reader, const struct lin_request *request,
                 size_t *op)
{
    LAB_ASSERT(reader->history);
    if (lin_op_count(reader->history) == OP_COUNT_MAX) {
        return reader_fail(reader, request->line, "more than %u operations",
                           (unsigned)OP_COUNT_MAX);
    }
    *op = lin_call(reader->history, request);
    return true;
}

struct shown shown(struct bytes bytes)
{
    struct shown to;
    size_t most = sizeof(to.text) - 4; /* without "..." and the final zero */
    size_t size = bytes.size < most ? bytes.size : most;
    for (size_t i = 0; i < size; i++) {
        uint8_t c = bytes.data[i];
        to.text[i] = (char)(c < ' ' || c > '~' ? '?' : c);
    }
    memcpy(to.text + size, "...", 4);
    if (size == bytes.size) {
        to.text[size] = '\0';
    }
    return to;
}

uint8_t *scratch_extend(struct scratch *scratch, size_t bytes)
{
    if (bytes > scratch->capacity || !scratch->data) {
        scratch->capacity = bytes * 2 + 64;
        scratch->data = lab_xrealloc(scratch->data, scratch->capacity);
    }
    return scratch->data;
}

uint8_t *scratch_reserve(struct scratch *scratch, size_t bytes)
{
    if (bytes > scratch->capacity || !scratch->data) {
        scratch->capacity = bytes * 2 + 64;
        free(scratch->data); /* not realloc: the old content is not needed */
        scratch->data = lab_xmalloc(scratch->capacity);
    }
    return scratch->data;
}
