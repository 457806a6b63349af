/* read_edn.c - histories as EDN maps.
 * Layer: lincheck. One map after the other, or one vector or list of them; also
 * as JSON objects, which Jepsen writes for other programs. */
#include <stdlib.h>
#include <string.h>

#include "lincheck/events.h"

/* The keys that describe an operation. */
enum map_key { PROCESS, TYPE, F, KEY, VALUE, MAP_KEY_COUNT };

static const char *const map_keys[MAP_KEY_COUNT] = {"process", "type", "f",
                                                    "key", "value"};

/* Fields of Jepsen's maps that do not matter here. Others may: a key of the
 * test's own, say, which should have been :key. */
static const char *const passed_over[] = {
    "index",         "time", "error", "node",   "exception", "debug",
    "clock-offsets", "via",  "msg",   "final?", "op-index",
};

/* A map while it is parsed. */
struct map {
    uint32_t line;
    uint32_t unnamed_line; /* of the first map, if that names no process */
    bool has[MAP_KEY_COUNT];
    struct event event;
    struct edn key, word; /* the last key; the value of :type */
    struct edn process;   /* the memory of event.name */
    struct edn function;  /* the memory of event.function */
};

/* ---- One map -------------------------------------------------------------*/

static enum map_key map_key_named(struct bytes name)
{
    enum map_key key = PROCESS;
    while (key < MAP_KEY_COUNT &&
           !bytes_equal(name, bytes_of_text(map_keys[key]))) {
        key++;
    }
    return key;
}

/* Is it a keyword? JSON has strings instead. */
static bool is_name(const struct reader *reader, const struct edn *value)
{
    return value->kind == (reader->is_json ? EDN_TEXT : EDN_KEYWORD);
}

/* :process is a number or a name. */
static bool take_process(struct reader *reader, struct map *map)
{
    const struct edn *value = &map->process;
    map->event.is_named = value->kind == EDN_TEXT || value->kind == EDN_KEYWORD;
    map->event.name = value->bytes;
    return map->event.is_named ||
           (value->kind == EDN_NUMBER &&
            event_process_named(value->bytes, &map->event.process)) ||
           reader_fail(reader, reader->line,
                       ":process is a name or a number below 2^32, not %s",
                       edn_shown(value).text);
}

static bool take_type(struct reader *reader, struct map *map)
{
    const struct edn *value = &map->word;
    return (is_name(reader, value) &&
            event_type_named(value->bytes, &map->event.type)) ||
           reader_fail(reader, reader->line,
                       ":type is :invoke, :ok, :fail or :info, not %s",
                       edn_shown(value).text);
}

static bool take_f(struct reader *reader, struct map *map)
{
    map->event.function = map->function.bytes;
    return is_name(reader, &map->function) ||
           reader_fail(reader, map->function.line, ":f is a keyword, not %s",
                       edn_shown(&map->function).text);
}

/* Parse the value of a key that describes the operation. */
static bool read_entry(struct reader *reader, struct map *map, enum map_key key)
{
    struct edn *const to[MAP_KEY_COUNT] = {&map->process, &map->word,
                                           &map->function, &map->event.key,
                                           &map->event.value};
    if (map->has[key]) {
        return reader_fail(reader, reader->line, "duplicate :%s in a map",
                           map_keys[key]);
    }
    map->has[key] = true;
    return edn_read(reader, to[key]) &&
           (key == PROCESS ? take_process(reader, map)
            : key == TYPE  ? take_type(reader, map)
                           : true);
}

/* Pass over a field, with a warning if it is not a usual one. */
static bool pass_over(struct reader *reader, const struct edn *key)
{
    bool is_usual = !is_name(reader, key);
    for (size_t i = 0; i < sizeof(passed_over) / sizeof(passed_over[0]); i++) {
        is_usual =
            is_usual || bytes_equal(key->bytes, bytes_of_text(passed_over[i]));
    }
    if (!is_usual) {
        reader_warn(reader, reader->line,
                    ":%s is passed over (the key of an operation is its :key, "
                    "or in its :value, [key value])",
                    shown(key->bytes).text);
    }
    return edn_skip(reader);
}

static bool read_entries(struct reader *reader, struct map *map)
{
    while (edn_next(reader) && *reader->at != '}') {
        if (!edn_read(reader, &map->key)) {
            return false;
        }
        enum map_key key = is_name(reader, &map->key)
                               ? map_key_named(map->key.bytes)
                               : MAP_KEY_COUNT; /* legal, too */
        if (key == MAP_KEY_COUNT ? !pass_over(reader, &map->key)
                                 : !read_entry(reader, map, key)) {
            return false;
        }
    }
    if (reader->at == reader->end) {
        return reader_fail(reader, map->line, "unterminated map");
    }
    reader->at++;
    return true;
}

/* Parse a map, and add its event. The buffers of the map before are reused. */
static bool read_map(struct reader *reader, struct events *events,
                     struct map *map)
{
    bool is_first = map->line == 0;
    map->line = map->event.line = reader->line;
    map->event.is_named = false;
    memset(map->has, 0, sizeof(map->has));
    map->event.key.kind = EDN_NONE;
    map->event.value.kind = EDN_NONE;
    reader->at++;
    if (!read_entries(reader, map)) {
        return false;
    }
    if (!map->has[F] && map->event.value.kind == EDN_SEQUENCE) {
        map->has[F] =
            true; /* Elle has one function, and needs no name for it */
        map->function.kind = reader->is_json ? EDN_TEXT : EDN_KEYWORD;
        map->function.bytes = bytes_of_text("txn");
        /* Nor do its examples name the process, if they have only one. */
        if (is_first && !map->has[PROCESS]) {
            map->unnamed_line = map->line;
        }
    }
    if (map->unnamed_line > 0 && map->has[PROCESS]) {
        return reader_fail(reader, map->unnamed_line, "a map without :process");
    }
    map->has[PROCESS] |= map->unnamed_line > 0;
    if (map->event.is_named &&
        !(map->has[TYPE] && map->has[F] && is_name(reader, &map->function))) {
        if (event_is_of_nemesis(&map->event)) {
            return true;
        }
        if (map->has[TYPE] && map->event.type == EVENT_INFO) {
            reader_skip(reader, map->line, "it lacks an :f");
            return true;
        }
    }
    for (enum map_key key = PROCESS; key <= F; key++) {
        if (!map->has[key]) {
            return reader_fail(reader, map->line, "a map without :%s",
                               map_keys[key]);
        }
    }
    return take_f(reader, map) && (!events_concern(events, &map->event) ||
                                   events_add(events, &map->event));
}

/* ---- All maps ------------------------------------------------------------*/

/* Jepsen may tag its maps: #jepsen.history.Op{...}. */
static void skip_tag(struct reader *reader)
{
    while (reader->at < reader->end && !memchr("{ \n", *reader->at, 3)) {
        reader->at++;
    }
}

/* Parse maps, alone or inside one vector or list. */
static bool read_maps(struct reader *reader, struct events *events,
                      struct map *map)
{
    uint32_t line = reader->line;
    uint8_t end = 0; /* closing bracket of the vector or list; 0: none */
    if (edn_next(reader) && (*reader->at == '[' || *reader->at == '(')) {
        line = reader->line;
        end = *reader->at++ == '[' ? ']' : ')';
    }
    while (edn_next(reader) && (end == 0 || *reader->at != end)) {
        if (*reader->at == '#') {
            skip_tag(reader);
        }
        if (!edn_next(reader) || *reader->at != '{') {
            return reader_fail(reader, reader->line, "expected a map");
        }
        if (!read_map(reader, events, map)) {
            return false;
        }
    }
    if (end != 0 && reader->at == reader->end) {
        return reader_fail(reader, line, "the '%c' in this line is not closed",
                           end == ']' ? '[' : '(');
    }
    reader->at += end != 0;
    if (edn_next(reader)) {
        return reader_fail(reader, reader->line,
                           "unexpected text after the end");
    }
    return !reader->failed; /* in what #_ discards */
}

bool read_edn(struct reader *reader)
{
    struct events events;
    struct map map = {.line = 0};
    events_init(&events, reader, false);
    bool good = read_maps(reader, &events, &map);
    events_release(&events);
    event_release(&map.event);
    free(map.key.scratch.data);
    free(map.word.scratch.data);
    free(map.process.scratch.data);
    free(map.function.scratch.data);
    return good;
}
