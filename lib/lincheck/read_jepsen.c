/* read_jepsen.c - Jepsen's text: history.txt and logs.
 * Layer: lincheck. An event is a line of history.txt, or one of the logger that
 * writes the operations, whose name depends on Jepsen's version:
 *
 *                         4 <tab> :invoke <tab> :cas <tab> [2 4]
 *     INFO  jepsen.util - 4 <tab> :invoke <tab> :cas <tab> [2 4]
 *
 * Other lines are skipped: those of other loggers, and further lines of a
 * message. If such a line looks like an event, there is a warning. */
#include <string.h>

#include "lincheck/events.h"

static bool is_blank(uint8_t byte)
{
    return byte == ' ' || byte == '\t';
}

/* The word that precedes *at on its line; move *at to its beginning. */
static struct bytes word_before(const uint8_t *begin, const uint8_t **at)
{
    while (*at > begin && is_blank((*at)[-1])) {
        --*at;
    }
    const uint8_t *end = *at;
    while (*at > begin && (*at)[-1] > ' ') {
        --*at;
    }
    return bytes_of(*at, (size_t)(end - *at));
}

/* The dotted name in "NAME - PROCESS :invoke", which may also have a colon or
 * nothing for the dash. Empty if there is none before this ":invoke". */
static struct bytes logger_before(const uint8_t *begin, const uint8_t *at)
{
    word_before(begin, &at);
    struct bytes name = word_before(begin, &at);
    if (name.size == 1 && *at == '-') {
        name = word_before(begin, &at);
    }
    name.size -= name.size > 0 && at[name.size - 1] == ':';
    bool is_name = name.size > 0 && (*at | 0x20) >= 'a' &&
                   (*at | 0x20) <= 'z' && memchr(at, '.', name.size);
    return bytes_of(at, is_name ? name.size : 0);
}

struct bytes jepsen_logger(const uint8_t *begin, const uint8_t *end)
{
    static const char invoke[] = ":invoke";
    const struct bytes classic = bytes_of_text("jepsen.util");
    struct bytes first = {NULL, 0};
    for (const uint8_t *at = begin;
         (at = memmem(at, (size_t)(end - at), invoke, sizeof(invoke) - 1));
         at++) {
        if (at > begin && is_blank(at[-1])) {
            struct bytes name = logger_before(begin, at);
            if (bytes_equal(name, classic)) {
                return classic;
            }
            first = first.size > 0 ? first : name;
        }
    }
    return first.size == 0 && memmem(begin, (size_t)(end - begin), classic.data,
                                     classic.size)
               ? classic
               : first;
}

/* Advance to the text after "LOGGER - "; the dash is optional. Return false if
 * the line is of another logger. */
static bool find_message(struct reader *line, struct bytes logger)
{
    size_t size = (size_t)(line->end - line->at);
    const uint8_t *at = memmem(line->at, size, logger.data, logger.size);
    if (!at) {
        return false;
    }
    bool is_word = at == line->at || is_blank(at[-1]);
    line->at = at + logger.size;
    if (!is_word || !edn_next(line)) {
        return false;
    }
    if (jepsen_begins_event(line->at, line->end) && line->at[-1] <= ' ') {
        return true;
    }
    if (*line->at != '-' && *line->at != ':') {
        return false;
    }
    line->at++;
    return edn_next(line);
}

/* Parse the next word, which must be a keyword. */
static bool read_keyword(struct reader *line, const char *what,
                         struct bytes *name)
{
    struct edn value = {.kind = EDN_NONE};
    if (!edn_next(line) || *line->at != ':') {
        return reader_fail(line, line->line, "expected :%s", what);
    }
    if (!edn_read(line, &value)) {
        return false;
    }
    *name = value.bytes;
    return value.kind == EDN_KEYWORD ||
           reader_fail(line, line->line, "expected :%s", what);
}

/* A number, or a name: reader, :reader or "reader". */
static bool read_process(struct reader *line, struct event *event)
{
    struct edn *process = &event->spelled;
    bool is_number = memchr("+-0123456789", *line->at, 12) != NULL;
    if (!edn_read(line, process)) {
        return false;
    }
    event->is_named = !is_number;
    event->name = process->bytes;
    return event->is_named ||
           (process->kind == EDN_NUMBER &&
            event_process_named(process->bytes, &event->process)) ||
           reader_fail(line, line->line,
                       "a process is a name or a number below 2^32, not %s",
                       shown(process->bytes).text);
}

static bool read_event(struct reader *line, struct event *event)
{
    struct bytes type;
    event->line = line->line;
    event->is_named = false;
    event->key.kind = EDN_NONE; /* only ever in the value */
    if (!read_process(line, event)) {
        return false;
    }
    if (!read_keyword(line, "invoke, :ok, :fail or :info", &type)) {
        return false;
    }
    if (!event_type_named(type, &event->type)) {
        return reader_fail(line, line->line,
                           ":%s is none of :invoke, :ok, :fail, :info",
                           shown(type).text);
    }
    if (!read_keyword(line, "read, :write or :cas", &event->function)) {
        return false;
    }
    return true;
}

static bool read_value(struct reader *line, struct event *event)
{
    if (!edn_next(line)) {
        return reader_fail(line, line->line, "the line ends before the value");
    }
    if (!edn_read(line, &event->value)) {
        return false;
    }
    /* :fail and :info may be followed by the reason. */
    if (event->type <= EVENT_OK && edn_next(line)) {
        return reader_fail(line, line->line, "unexpected text after the value");
    }
    return true;
}

bool jepsen_begins_event(const uint8_t *at, const uint8_t *end)
{
    enum event_type type;
    while (at<end && * at> ' ') {
        at++;
    }
    while (at < end && is_blank(*at)) {
        at++;
    }
    if (at == end || *at != ':') {
        return false;
    }
    const uint8_t *word = ++at;
    while (at < end && *at >= 'a' && *at <= 'z') {
        at++;
    }
    return event_type_named(bytes_of(word, (size_t)(at - word)), &type);
}

/* Does the line have a word that only the event of a client would have? */
static bool mentions_operation(const uint8_t *at, const uint8_t *end)
{
    static const char *const words[] = {":invoke", ":ok", ":fail"};
    if (memmem(at, (size_t)(end - at), "nemesis", 7)) {
        return false;
    }
    for (; (at = memchr(at, ':', (size_t)(end - at))) != NULL; at++) {
        for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
            size_t size = strlen(words[i]);
            if ((size_t)(end - at) > size && memcmp(at, words[i], size) == 0 &&
                (at[size] <= ' ' || at[size] == ',')) {
                return true;
            }
        }
    }
    return false;
}

/* Without a logger, the line is one of history.txt. */
static bool read_line(struct reader *reader, const uint8_t *end,
                      struct bytes logger, struct events *events,
                      struct event *event)
{
    struct reader line = *reader;
    line.end = end;
    bool is_log = logger.size > 0;
    bool has_text = is_log ? find_message(&line, logger) : edn_next(&line);
    if (!is_log && !has_text) {
        return true;
    }
    if (!has_text || !((*line.at >= '0' && *line.at <= '9') ||
                       jepsen_begins_event(line.at, line.end))) {
        if (mentions_operation(reader->at, end)) {
            reader_skip(reader, reader->line,
                        is_log ? "it is not an event logged by the same logger "
                                 "as the others"
                               : "it does not begin with a process");
        }
        return true;
    }
    if (!read_event(&line, event)) {
        return event_is_of_nemesis(event);
    }
    /* What the nemesis reports need not be EDN. */
    return !events_concern(events, event) ||
           (read_value(&line, event) && events_add(events, event));
}

bool read_jepsen(struct reader *reader)
{
    struct events events;
    struct event event = {.line = 0};
    bool good = true;
    while (reader->at < reader->end && *reader->at <= ' ') {
        reader->line += *reader->at++ == '\n';
    }
    bool is_log = !jepsen_begins_event(reader->at, reader->end);
    struct bytes logger =
        is_log ? jepsen_logger(reader->at, reader->end) : bytes_of(NULL, 0);
    events_init(&events, reader, logger.size > 0);
    while (good && reader->at < reader->end) {
        size_t left = (size_t)(reader->end - reader->at);
        const uint8_t *end = memchr(reader->at, '\n', left);
        end = end ? end : reader->end;
        good = read_line(reader, end, logger, &events, &event);
        reader->at = end + (end < reader->end);
        reader->line++;
    }
    events_release(&events);
    event_release(&event);
    return good;
}
