/* reader.h - what the readers of the formats share.
 * Layer: lincheck, internal. */
#ifndef LINCHECK_READER_H
#define LINCHECK_READER_H

#include "lincheck/lincheck.h"

struct reader {
    const char *name; /* of the file, for messages */
    const uint8_t *at, *end;
    uint32_t line;                 /* of *at: 1, 2, ... */
    bool is_json;                  /* not EDN: see edn.h */
    bool failed;                   /* there is an error message */
    struct lin_history *history;   /* NULL until the model is known */
    const struct lin_model *model; /* of events: the one that is tried */
    size_t understood;             /* its functions found + its events added */
    struct types *types;
    char *error;
    size_t error_bytes;
    char *warning;  /* WARNING_BYTES; empty: none */
    size_t skipped; /* by reader_skip(); the others describe its first call */
    uint32_t skipped_line;
    const char *skipped_why;
};

enum { WARNING_BYTES = 512 };

/* Write the error message, with file and line; the first one counts. Return
 * false. The input ends here, so that loops over it end too. */
bool reader_fail(struct reader *reader, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Keep a warning, with the line; the first one counts. */
void reader_warn(struct reader *reader, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Count an event that is left out although it may be a client's. */
void reader_skip(struct reader *reader, uint32_t line, const char *why);

/* Call lin_call(), unless there are too many operations: then return false
 * after reader_fail(). */
bool reader_call(struct reader *reader, const struct lin_request *request,
                 size_t *op);

/* Return the first bytes of the input in printable form, for a message. */
struct shown {
    char text[40];
};
struct shown shown(struct bytes bytes);

/* Memory for a string that differs from its source text. */
struct scratch {
    uint8_t *data;
    size_t capacity;
};

/* Return space for this many bytes; the old content is lost. The owner frees
 * scratch->data. */
uint8_t *scratch_reserve(struct scratch *scratch, size_t bytes);

/* The same, but the old content is kept. */
uint8_t *scratch_extend(struct scratch *scratch, size_t bytes);

/* Parse the entire input. Return false after reader_fail(). Without operations
 * reader->history may stay NULL. */
bool read_jepsen(struct reader *reader);
bool read_edn(struct reader *reader);
bool read_json(struct reader *reader);

/* Does an event of Jepsen's text begin here: 4 <tab> :invoke? */
bool jepsen_begins_event(const uint8_t *at, const uint8_t *end);

/* The logger that writes a log's events: the first one that logs an invocation.
 * jepsen.util takes precedence, so that a log keeps the verdict that it got
 * when no other was known. Borrowed from the text, or static; empty: it is no
 * log. */
struct bytes jepsen_logger(const uint8_t *begin, const uint8_t *end);

/* What is this text, which is no history, and what to do with it? NULL: not
 * known. */
const char *mistaken_for_history(struct bytes text);

#endif
