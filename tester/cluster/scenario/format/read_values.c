/* read_values.c - reads the value of one key of a scenario.
 * Layer: tester/cluster/scenario/format. See reader.h. */
#include "tester/cluster/scenario/format/reader.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/scenario/format/aliases.h"
#include "tester/util/text.h"

bool reader_refuse(const struct reader *reader, const struct place *place,
                   const char *format, ...)
{
    char where[96], what[SCENARIO_ERROR_BYTES - 128];
    FORMAT_INTO(what, format);
    place_name(place, where, sizeof(where));
    snprintf(reader->error, SCENARIO_ERROR_BYTES, "%s:%d: %s%s", reader->name,
             place_line(place, reader->text), where, what);
    return false;
}

static bool read_count(const struct reader *reader, const struct place *place,
                       const json_t *from, int least, int most, int *to)
{
    json_int_t number = json_integer_value(from);
    if (!json_is_integer(from) || number < least || number > most) {
        return refuse(reader, place, "must be a whole number from %d to %d",
                      least, most);
    }
    *to = (int)number;
    return true;
}

static bool read_alias(const struct reader *reader, const struct place *place,
                       const json_t *from, int *to)
{
    *to = alias_of(json_string_value(from), json_string_length(from));
    if (*to < 0 || (*to == ALIAS_OTHERS && reader->step->kind != DO_LINKS)) {
        return refuse(
            reader, place,
            "must be the number of a server, \"leader\", "
            "\"old-leader\", \"follower\", \"follower2\" or the like");
    }
    return alias_exists(*to, reader->scenario->servers) ||
           refuse(reader, place,
                  "there are too few followers: name another, or raise "
                  "\"servers\"");
}

static bool read_server(const struct reader *reader, const struct place *place,
                        const json_t *from, int *to)
{
    struct scenario *scenario = reader->scenario;
    int last =
        (scenario->servers ? scenario_servers(scenario) : LIKE_SERVERS_MAX) - 1;
    json_int_t number = json_integer_value(from);
    bool is_timed = reads_form(reader, SCENARIO_TIMED);
    if (json_is_string(from) && reader->step && is_timed &&
        kind_is(reader->step->kind, ALIASED)) {
        return read_alias(reader, place, from, to);
    }
    if (json_is_string(from) && reader->step && !is_timed &&
        alias_of(json_string_value(from), json_string_length(from)) >= 0) {
        return refuse(reader, place,
                      "without \"at_ns\" a server is a number; for a word, %s",
                      SCENARIO_TIMED_ADVICE);
    }
    if (!json_is_integer(from)) {
        return refuse(reader, place, "must be the number of a server, 0 to %d",
                      last);
    }
    if (number < 0 || number > last) {
        return refuse(reader, place,
                      "there is no server %" JSON_INTEGER_FORMAT
                      "; the scenario has servers 0 to %d",
                      number, last);
    }
    *to = (int)number;
    if (*to >= scenario->servers_named) {
        scenario->servers_named = *to + 1;
    }
    return true;
}

static bool read_clerk(const struct reader *reader, const struct place *place,
                       const json_t *from, int *to)
{
    int clerks = reads_form(reader, SCENARIO_TIMED) ? SCENARIO_CLERKS_MAX
                                                    : reader->scenario->clerks;
    return clerks > 0
               ? read_count(reader, place, from, 0, clerks - 1, to)
               : refuse(reader, place, "add \"clerks\": 2 beside \"servers\"");
}

/* own: a server that must not be in the list; -1: none. */
static bool read_servers(const struct reader *reader, const struct place *place,
                         const json_t *from, int own, uint32_t *to)
{
    if (!json_is_array(from)) {
        return refuse(reader, place,
                      "must be a list of servers, such as "
                      "[1, 2]; [] for none");
    }
    for (size_t i = 0; i < json_array_size(from); i++) {
        struct place element = {.in = place, .index = i};
        int server = 0;
        if (!read_server(reader, &element, json_array_get(from, i), &server)) {
            return false;
        }
        if ((*to & 1U << server) && json_is_string(json_array_get(from, i))) {
            return refuse(reader, &element, "\"%s\" is in the list already",
                          alias_word(server));
        }
        if (*to & 1U << server) {
            return refuse(reader, &element, "server %d is in the list already",
                          server);
        }
        if (server == own) {
            return refuse(reader, &element,
                          "leave out server %d: the list has the other servers",
                          server);
        }
        *to |= 1U << server;
    }
    return true;
}

static bool read_members(const struct reader *reader, const struct place *place,
                         const json_t *from, uint32_t *to)
{
    if (reader->scenario->servers > SCENARIO_MEMBERS_MAX) {
        return refuse(reader, place,
                      "members can change among at most %d servers: lower "
                      "\"servers\"",
                      SCENARIO_MEMBERS_MAX);
    }
    return read_servers(reader, place, from, -1, to) &&
           (*to != 0 || refuse(reader, place, "must name at least one voter"));
}

static bool read_command(const struct reader *reader, const struct place *place,
                         const json_t *from, char *to)
{
    static const char allowed[] = "abcdefghijklmnopqrstuvwxyz"
                                  "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";
    const char *name = json_string_value(from);
    size_t length = name ? strlen(name) : 0;
    if (length == 0 || length >= SCENARIO_NAME_BYTES ||
        strspn(name, allowed) != length) {
        return refuse(reader, place,
                      "must be the name of a command: 1 to %d letters, digits, "
                      "- or _, in quotes",
                      SCENARIO_NAME_BYTES - 1);
    }
    memcpy(to, name, length + 1);
    return true;
}

static bool read_word(const struct reader *reader, const struct place *place,
                      const json_t *from, struct words words, int *to)
{
    const char *word = json_string_value(from);
    char all[600] = "";
    LAB_ASSERT(words.list);
    for (int i = 0; i < words.count; i++) {
        size_t used = strlen(all);
        if (word && strcmp(word, words.list[i]) == 0) {
            *to = words.first + i;
            return true;
        }
        snprintf(all + used, sizeof(all) - used, "%s\"%s\"",
                 used > 0 ? ", " : "", words.list[i]);
    }
    return refuse(reader, place, "must be one of: %s", all);
}

static bool read_time(const struct reader *reader, const struct place *place,
                      const json_t *from, int64_t *to)
{
    *to = json_integer_value(from);
    return (*to > 0 && *to <= TIME_MAX) ||
           refuse(reader, place,
                  "must be a whole number from 1 to %" PRId64 ", nanoseconds",
                  TIME_MAX);
}

/* Control characters could do anything to a terminal; beside those of ASCII
 * there are C1 ones, in UTF-8 C2 80 to C2 9F. */
static bool is_printable(const char *text)
{
    for (const unsigned char *at = (const unsigned char *)text; *at; at++) {
        if (*at < 0x20 || *at == 0x7f || (*at == 0xc2 && at[1] < 0xa0)) {
            return false;
        }
    }
    return true;
}

static bool read_text(const struct reader *reader, const struct place *place,
                      const json_t *from, char **to)
{
    const char *text = json_string_value(from);
    if (!text || !is_printable(text)) {
        return refuse(reader, place, "must be one line of text, in quotes");
    }
    *to = lab_xstrdup(text);
    return true;
}

static bool read_seed(const struct reader *reader, const struct place *place,
                      const json_t *from, uint64_t *to)
{
    const char *text = json_string_value(from);
    char *end = NULL;
    errno = 0;
    *to = text ? strtoull(text, &end, 10) : 0;
    if (!text || strspn(text, "0123456789") != strlen(text) || end == text ||
        errno != 0) {
        return refuse(reader, place,
                      "must be a number from 0 to %" PRIu64 ", in quotes",
                      UINT64_MAX);
    }
    return true;
}

static bool read_range(const struct reader *reader, const struct place *place,
                       const json_t *from, int to[2])
{
    if (json_array_size(from) != 2) {
        return refuse(reader, place,
                      "must be a list of two numbers: least and "
                      "most");
    }
    struct place least = {.in = place, .index = 0};
    struct place most = {.in = place, .index = 1};
    return read_count(reader, &least, json_array_get(from, 0), 1,
                      LATENCY_US_MAX, &to[0]) &&
           read_count(reader, &most, json_array_get(from, 1), to[0],
                      LATENCY_US_MAX, &to[1]);
}

static bool read_host(const struct reader *reader, const struct place *place,
                      const json_t *from, int *to)
{
    const char *text = json_string_value(from);
    bool is_caller = strcmp(place->key, "from") == 0;
    for (int i = 0; text && is_caller && i < LIKE_CLERKS_MAX; i++) {
        char name[16];
        snprintf(name, sizeof(name), "clerk %d", i);
        if (strcmp(text, name) == 0) {
            *to = HOST_CLERK(i);
            return true;
        }
    }
    if (text && is_caller) {
        return refuse(reader, place,
                      "must be the number of a server, or a clerk such as "
                      "\"clerk 0\"");
    }
    bool read = read_server(reader, place, from, to);
    *to = HOST_SERVER(*to);
    return read;
}

static bool read_method(const struct reader *reader, const struct place *place,
                        const json_t *from, char **to)
{
    const char *name = json_string_value(from);
    if (!name || name[0] == '\0' || !is_printable(name) ||
        strpbrk(name, ". ")) {
        return refuse(reader, place,
                      "must be the name of an RPC, such as \"Prepare\"");
    }
    *to = lab_xstrdup(name);
    return true;
}

bool bytes_of_json(const json_t *from, struct bytes *to)
{
    const char *text = json_string_value(from);
    size_t size = json_string_length(from);
    if (!text) {
        return false;
    }
    bool is_hex = size > 2 && size % 2 == 0 && strncmp(text, "0x", 2) == 0 &&
                  strspn(text + 2, "0123456789abcdef") == size - 2;
    *to =
        (struct bytes){lab_xcalloc(1, size + 1), is_hex ? size / 2 - 1 : size};
    for (size_t i = 0; i < to->size; i++) {
        to->data[i] = is_hex ? (uint8_t)strtol((char[]){text[2 * i + 2],
                                                        text[2 * i + 3], '\0'},
                                               NULL, 16)
                             : (uint8_t)text[i];
    }
    return true;
}

static bool read_list(const struct reader *reader, const struct place *place,
                      const json_t *from, enum key_type type, void *to)
{
    enum { ELEMENTS_MAX = LIKE_SERVERS_MAX, DIGITS_MAX = 9 };
    size_t count = json_array_size(from);
    struct bytes *list = to;
    if (count == 0 || count > ELEMENTS_MAX) {
        return refuse(reader, place, "must be a list of 1 to %d elements",
                      ELEMENTS_MAX);
    }
    if (type != KEY_FAULTS) {
        list->data = lab_xcalloc(count + 1, DIGITS_MAX);
    }
    for (size_t i = 0; i < count; i++) {
        struct place at = {.in = place, .index = i};
        const json_t *element = json_array_get(from, i);
        int number = 0;
        if (type == KEY_FAULTS
                ? !read_word(reader, &at, element, words_of(type), &number)
            : type == KEY_ORDER
                ? !read_server(reader, &at, element, &number)
                : !read_count(reader, &at, element, -1, COUNT_MAX, &number)) {
            return false;
        }
        if (type == KEY_FAULTS) {
            *(int *)to |= 1 << number;
        } else if (type == KEY_NUMBERS) {
            list->size +=
                (size_t)snprintf((char *)list->data + list->size, DIGITS_MAX,
                                 i > 0 ? " %d" : "%d", number);
        } else if (memchr(list->data, number, i)) {
            return refuse(reader, &at, "server %d is in the list already",
                          number);
        } else {
            list->data[list->size++] = (uint8_t)number;
        }
    }
    return true;
}

static bool read_groups(const struct reader *reader, const struct place *place,
                        const json_t *from, uint32_t *to)
{
    for (size_t i = 0; i < json_array_size(from); i++) {
        struct place at = {.in = place, .index = i};
        int group = 0;
        if (!read_count(reader, &at, json_array_get(from, i), 0,
                        LIKE_SERVERS_MAX - 1, &group)) {
            return false;
        }
        *to |= 1U << group;
    }
    return *to != 0 ||
           refuse(reader, place, "must be a list of groups, such as [1, 2]");
}

static bool read_format(const struct reader *reader, const struct place *place,
                        const json_t *from)
{
    const char *format = json_string_value(from);
    size_t stem = strcspn(SCENARIO_FORMAT, "/") + 1;
    if (format && strncmp(format, SCENARIO_FORMAT, stem) == 0 &&
        strtol(&format[stem], NULL, 10) >
            strtol(&SCENARIO_FORMAT[stem], NULL, 10)) {
        return refuse(
            reader, place,
            "needs a newer raftlab; this one reads up to \"" SCENARIO_FORMAT
            "\"");
    }
    return (format && strcmp(format, SCENARIO_FORMAT) == 0) ||
           refuse(reader, place,
                  "must be \"" SCENARIO_FORMAT
                  "\", the only format that this raftlab can read");
}

/* The types of like_steps.def, and words. */
static bool read_other(const struct reader *reader, const struct place *place,
                       const json_t *from, const struct key *key, void *to)
{
    switch (key->type) {
    case KEY_NUMBER:
    case KEY_DRIFT:
        return read_count(reader, place, from, key->least, key->most, to);
    case KEY_GROUP_SET:
        return read_groups(reader, place, from, to);
    case KEY_HOST:
        return read_host(reader, place, from, to);
    case KEY_METHOD:
        return read_method(reader, place, from, to);
    case KEY_RECORD:
        *(char **)to = json_dumps(from, JSON_ENSURE_ASCII);
        return json_is_object(from) ||
               refuse(reader, place, "must be an object, such as {\"id\": 1}");
    case KEY_BYTES:
        return bytes_of_json(from, to) ||
               refuse(reader, place, "must be text, in quotes");
    case KEY_NUMBERS:
    case KEY_ORDER:
    case KEY_FAULTS:
        return read_list(reader, place, from, key->type, to);
    default:
        return read_word(reader, place, from, words_of(key->type), to);
    }
}

bool read_value(const struct reader *reader, const struct place *place,
                json_t *from, const struct key *key, void *base)
{
    void *to = (char *)base + key->offset;
    switch (key->type) {
    case KEY_FORMAT:
        return read_format(reader, place, from);
    case KEY_SIZE:
        return read_count(reader, place, from, 1,
                          reads_form(reader, SCENARIO_LIKE)
                              ? LIKE_SERVERS_MAX
                              : SCENARIO_SERVERS_MAX,
                          to);
    case KEY_GROUPS:
        return read_count(
            reader, place, from, 1,
            SCENARIO_ALL_SERVERS_MAX / reader->scenario->servers - 1, to);
    case KEY_GROUP:
        return read_count(reader, place, from, 1, reader->scenario->groups, to);
    case KEY_CLERKS:
        return read_count(reader, place, from, 1, SCENARIO_CLERKS_MAX, to);
    case KEY_CLERK:
        return read_clerk(reader, place, from, to);
    case KEY_SHARD:
        return read_count(reader, place, from, 0, SCENARIO_SHARDS - 1, to);
    case KEY_DO:
        return true; /* read_kind() */
    case KEY_SERVER:
    case KEY_LEADER:
        return read_server(reader, place, from, to);
    case KEY_SERVERS:
        return read_servers(
            reader, place, from,
            step_key(reader->step->kind, "server") ? reader->step->server : -1,
            to);
    case KEY_SET:
        return read_servers(reader, place, from, -1, to);
    case KEY_MEMBERS:
        return read_members(reader, place, from, to);
    case KEY_COMMAND:
        return read_command(reader, place, from, to);
    case KEY_MS: /* a delay may be zero, but a duration may not */
        return read_count(reader, place, from,
                          strcmp(key->name, "after_ms") == 0 ? 0 : 1, COUNT_MAX,
                          to);
    case KEY_COUNT:
        return read_count(reader, place, from, 1, COUNT_MAX, to);
    case KEY_TIME:
        return read_time(reader, place, from, to);
    case KEY_FLAG:
        *(bool *)to = json_is_true(from);
        return json_is_boolean(from) ||
               refuse(reader, place, "must be true or false");
    case KEY_TEXT:
        return read_text(reader, place, from, to);
    case KEY_SEED:
        return read_seed(reader, place, from, to);
    case KEY_RANGE:
        return read_range(reader, place, from, to);
    default:
        return read_other(reader, place, from, key, to);
    }
}
