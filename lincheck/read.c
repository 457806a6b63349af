/* read.c - histories from files: recognizes the format.
 * Layer: lincheck. */
#include "lincheck/read.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/reader.h"

/* ---- Which model ---------------------------------------------------------*/

/* Events do not name their model, and the first ones may not tell it: a set and
 * a counter differ only in what a read returns. So read them as each model in
 * turn; most give up at the first event. If none reads all, the error is that
 * of the one that came furthest. */
static bool read_events(struct reader *reader, bool (*read)(struct reader *))
{
    size_t furthest = 0;
    reader->model = lin_models[0];
    for (size_t i = 0; lin_models[i]; i++) {
        struct reader trial = *reader;
        trial.model = lin_models[i];
        if (trial.model == &lin_versioned) {
            continue; /* events have no versions */
        }
        if (read(&trial)) {
            *reader = trial;
            return true;
        }
        lin_history_free(trial.history);
        if (trial.understood > furthest) {
            furthest = trial.understood;
            reader->model = trial.model;
        }
    }
    return read(reader);
}

/* ---- Which format --------------------------------------------------------*/

/* Return the first byte that is not white space; commas and comments of EDN
 * count as such. */
static const uint8_t *first_of(const uint8_t *at, const uint8_t *end)
{
    bool in_comment = false;
    for (; at < end; at++) {
        if (in_comment || *at == ';') {
            in_comment = *at != '\n';
        } else if (!memchr(" \t\r\n\f,", *at, 6)) {
            break;
        }
    }
    return at;
}

/* Does a list or vector of maps begin here, or a tagged map? */
static bool begins_list(const uint8_t *first, const uint8_t *end)
{
    if (*first == '[' || *first == '(') {
        first = first_of(first + 1, end);
        return first == end || memchr("{#])", *first, 4);
    }
    return *first == '#';
}

/* Is this string the key of a JSON object? In EDN a key may be a string too,
 * and a colon behind it begins a keyword: {"a" :b}. */
static bool is_json_key(const uint8_t *at, const uint8_t *end)
{
    LAB_ASSERT(*at == '"');
    for (at++; at < end && *at != '"'; at++) {
        at += *at == '\\' && at + 1 < end;
    }
    const uint8_t *colon = first_of(at + (at < end), end);
    return colon == end ||
           (*colon == ':' && (colon == at + 1 || colon + 1 == end ||
                              memchr(" \t\n\"[{", colon[1], 6)));
}

/* Return the first key of the first map, or end. */
static const uint8_t *first_key(const uint8_t *first, const uint8_t *end)
{
    if (*first == '[' || *first == '(') {
        first = first_of(first + 1, end);
    }
    return first < end && *first == '{' ? first_of(first + 1, end) : end;
}

/* JSON objects are operations of raftlab's own format, or events of Jepsen. */
static bool read_objects(struct reader *reader, const uint8_t *first)
{
    size_t left = (size_t)(reader->end - first);
    const uint8_t *close = memchr(first, '}', left);
    size_t size = close ? (size_t)(close - first) : left;
    reader->is_json = memmem(first, size, "\"process\"", 9) != NULL;
    return reader->is_json ? read_events(reader, read_edn) : read_json(reader);
}

static bool read_by_content(struct reader *reader)
{
    static const uint8_t byte_order_mark[] = {0xef, 0xbb, 0xbf};
    if (reader->end - reader->at >= 3 &&
        memcmp(reader->at, byte_order_mark, 3) == 0) {
        reader->at += 3;
    }
    const uint8_t *first = first_of(reader->at, reader->end);
    if (first == reader->end) {
        return reader_fail(reader, 1, "the input is empty");
    }
    const uint8_t *key = first_key(first, reader->end);
    if (key < reader->end && *key == '"' && is_json_key(key, reader->end)) {
        return read_objects(reader, first);
    }
    if (*first == '{' || begins_list(first, reader->end)) {
        return read_events(reader, read_edn);
    }
    size_t left = (size_t)(reader->end - first);
    if (jepsen_begins_event(first, reader->end) ||
        memmem(first, left, "jepsen.util", 11)) {
        return read_events(reader, read_jepsen);
    }
    return reader_fail(reader, 1,
                       "not a history: neither EDN maps, nor Jepsen's text or "
                       "JSON, nor raftlab's JSON ('raftlab help lincheck')");
}

/* Return the history, with what there is to say about it. */
static struct lin_history *finished(struct reader *reader)
{
    if (!reader->history || lin_op_count(reader->history) == 0) {
        reader->warning[0] = '\0';
        reader_warn(reader, reader->line,
                    "the input ends without an operation");
    }
    if (!reader->history) {
        reader->history = lin_history_new(&lin_register);
    }
    if (reader->warning[0] != '\0') {
        reader->history->warning = lab_xstrdup(reader->warning);
    }
    if (reader->error_bytes > 0) {
        reader->error[0] = '\0';
    }
    return reader->history;
}

struct lin_history *lin_parse(const char *name, struct bytes text, char *error,
                              size_t error_bytes)
{
    /* Never NULL, so that pointers can be compared. */
    const uint8_t *start = text.size > 0 ? text.data : (const uint8_t *)"";
    char warning[WARNING_BYTES] = "";
    struct reader reader = {
        .name = name,
        .at = start,
        .end = start + text.size,
        .line = 1,
        .error = error,
        .error_bytes = error_bytes,
        .warning = warning,
    };
    if (read_by_content(&reader)) {
        return finished(&reader);
    }
    const char *mistaken =
        reader.history ? NULL
                       : mistaken_for_history(bytes_of(start, text.size));
    if (mistaken) {
        snprintf(error, error_bytes, "%s:1: this looks like %s", name,
                 mistaken);
    }
    lin_history_free(reader.history);
    return NULL;
}

const char *lin_warning(const struct lin_history *history)
{
    return history->warning;
}

/* ---- Files ---------------------------------------------------------------*/

/* Read the entire file. Return false with errno set. */
static bool read_all(FILE *file, struct bytes *all)
{
    size_t capacity = 65536;
    *all = (struct bytes){lab_xmalloc(capacity), 0};
    size_t got;
    while ((got = fread(all->data + all->size, 1, capacity - all->size, file)) >
           0) {
        all->size += got;
        if (all->size == capacity) {
            capacity *= 2;
            all->data = lab_xrealloc(all->data, capacity);
        }
    }
    return !ferror(file);
}

struct lin_history *lin_read(const char *path, char *error, size_t error_bytes)
{
    bool is_stdin = strcmp(path, "-") == 0;
    const char *name = is_stdin ? "stdin" : path;
    FILE *file = is_stdin ? stdin : fopen(path, "rb");
    struct bytes text = {NULL, 0};
    struct lin_history *history = NULL;
    if (file && read_all(file, &text)) {
        history = lin_parse(name, text, error, error_bytes);
    } else {
        snprintf(error, error_bytes, "%s: %s", name, strerror(errno));
    }
    if (file && !is_stdin) {
        fclose(file);
    }
    bytes_free(&text);
    return history;
}
