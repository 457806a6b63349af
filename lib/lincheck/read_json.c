/* read_json.c - raftlab's own histories: JSON, one object per line.
 * Layer: lincheck. Unknown fields are errors: a misspelled "return" would leave
 * an operation open and silently change the verdict. */
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/json_text.h"
#include "lincheck/list.h"
#include "lincheck/model.h"
#include "lincheck/reader.h"
#include "lincheck/types.h"

/* jansson needs up to 80 times the size of a line to parse it. */
enum { LINE_MIB_MAX = 8 };

/* Fields of an operation. */
enum field {
    CLIENT,
    CALL,
    RETURN,
    F,
    KEY,
    VALUE,
    EXPECTED,
    VERSION,
    OUTCOME,
    FIELD_COUNT
};

static const char *const field_names[FIELD_COUNT] = {
    "client", "call",     "return",  "f",       "key",
    "value",  "expected", "version", "outcome",
};

/* The content of a field. */
struct content {
    const struct bytes *at; /* &bytes; NULL: nil */
    struct bytes bytes;
    struct scratch scratch, marked;
};

struct json_reader {
    struct reader *reader;
    uint32_t line;
    json_t *field[FIELD_COUNT]; /* borrowed from the object of the line */
    struct lin_request request;
    bool is_open;
    struct lin_response response;
    struct content key, value, expected;
};

static const struct lin_signature *signature(const struct json_reader *json)
{
    return &json->reader->history->model->functions[json->request.function];
}

/* ---- Values --------------------------------------------------------------*/

/* Fail with a message about a field. */
static bool wrong(struct json_reader *json, enum field field,
                  const char *wanted)
{
    return reader_fail(json->reader, json->line, "\"%s\" is not %s",
                       field_names[field], wanted);
}

static int hex_digit(char c)
{
    return c >= '0' && c <= '9'   ? c - '0'
           : c >= 'a' && c <= 'f' ? c - 'a' + 10
           : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                  : -1;
}

/* {"hex": "c0ff"} */
static bool take_hex(const json_t *object, struct content *to)
{
    const json_t *hex = json_object_get(object, "hex");
    if (!json_is_string(hex) || json_object_size(object) != 1 ||
        json_string_length(hex) % 2 != 0) {
        return false;
    }
    const char *digits = json_string_value(hex);
    size_t size = json_string_length(hex) / 2;
    uint8_t *data = scratch_reserve(&to->scratch, size);
    for (size_t i = 0; i < size; i++) {
        int high = hex_digit(digits[2 * i]);
        int low = hex_digit(digits[2 * i + 1]);
        if (high < 0 || low < 0) {
            return false;
        }
        data[i] = (uint8_t)(high * 16 + low);
    }
    to->bytes = bytes_of(data, size);
    return true;
}

/* Read a key or a value without its type; only a value may be null. */
static bool take_spelling(struct json_reader *json, enum field field,
                          struct content *to)
{
    const json_t *from = json->field[field];
    to->at = &to->bytes;
    if (json_is_string(from)) {
        to->bytes = bytes_of(json_string_value(from), json_string_length(from));
        return true;
    }
    if (json_is_integer(from)) {
        char *digits = (char *)scratch_reserve(&to->scratch, 24);
        int size = snprintf(digits, 24, "%" JSON_INTEGER_FORMAT,
                            json_integer_value(from));
        to->bytes = bytes_of(digits, (size_t)size);
        return true;
    }
    if (json_is_null(from) && field != KEY) {
        to->at = NULL;
        return true;
    }
    return (json_is_object(from) && take_hex(from, to)) ||
           wrong(json, field,
                 field == KEY ? "a string, a whole number or {\"hex\": \"...\"}"
                              : "a string, a whole number, null or "
                                "{\"hex\": \"...\"}");
}

static enum value_type type_of(const json_t *value)
{
    return json_is_integer(value) ? TYPE_NUMBER
           : json_is_null(value)  ? TYPE_NIL
                                  : TYPE_STRING;
}

static bool take_content(struct json_reader *json, enum field field,
                         struct content *to)
{
    if (!take_spelling(json, field, to)) {
        return false;
    }
    to->bytes =
        types_take(json->reader, field == KEY ? ROLE_OF_KEY : ROLE_OF_VALUE,
                   type_of(json->field[field]), to->bytes, &to->marked);
    return true;
}

/* Append the elements of an array to a list. The steps of a transaction may be
 * in arrays of their own; *count is the number of elements so far. */
static bool add_elements(struct json_reader *json, const json_t *array,
                         size_t *count, bool may_nest)
{
    struct content *list = &json->value;
    bool is_steps = json->request.function == LIN_TXN, appends = false;
    size_t i;
    json_t *from;
    json_array_foreach(array, i, from)
    {
        char digits[24];
        struct bytes element = bytes_of(digits, 0); /* null */
        if (json_is_array(from) && may_nest) {
            if (!add_elements(json, from, count, false)) {
                return false;
            }
            continue;
        }
        if (json_is_string(from)) {
            element =
                bytes_of(json_string_value(from), json_string_length(from));
        } else if (json_is_integer(from)) {
            element.size = (size_t)snprintf(digits, sizeof(digits),
                                            "%" JSON_INTEGER_FORMAT,
                                            json_integer_value(from));
        } else if (!json_is_null(from)) {
            return false;
        }
        size_t place = is_steps ? (*count)++ % 3 : 2;
        if (place == 0) {
            appends = bytes_equal(element, bytes_of_text("a"));
        } else if (place == 1 || !appends || element.size > 0) {
            /* What a step appends becomes part of a string. */
            element = types_take(
                json->reader, place == 1 ? ROLE_OF_KEY : ROLE_OF_VALUE,
                place == 2 && appends ? TYPE_STRING : type_of(from), element,
                &list->marked);
        }
        list->bytes.data = scratch_extend(
            &list->scratch, list->bytes.size + 2 * element.size + 1);
        list_add(&list->bytes, element);
    }
    return true;
}

/* lin_write() writes the numbers of a counter as strings, so either is
 * accepted, but not both in one history. */
static bool take_count(struct json_reader *json, struct content *to)
{
    const struct reader *reader = json->reader;
    enum value_type type = type_of(json->field[VALUE]);
    if (!take_spelling(json, VALUE, to)) {
        return false;
    }
    types_take(reader, ROLE_OF_VALUE, type, to->bytes, &to->marked);
    return type != TYPE_STRING || !types_clash(reader->types, ROLE_OF_VALUE) ||
           wrong(json, VALUE, "a number, unlike those of other operations");
}

static bool is_digits(struct bytes text)
{
    size_t i = text.size > 0 && text.data[0] == '-';
    bool good = text.size > i && text.size <= 19;
    for (; i < text.size; i++) {
        good = good && text.data[i] >= '0' && text.data[i] <= '9';
    }
    return good;
}

/* Read the value of an operation, in the shape that its function has. */
static bool take_value(struct json_reader *json)
{
    const json_t *from = json->field[VALUE];
    enum lin_shape shape = signature(json)->takes ? signature(json)->takes
                                                  : signature(json)->returns;
    struct content *to = &json->value;
    bool is_list = shape == LIN_LIST || shape == LIN_STEPS;
    if (json_is_null(from) && signature(json)->returns == LIN_COUNT) {
        return take_spelling(json, VALUE, to);
    }
    if (json_is_array(from) && is_list) {
        size_t count = 0;
        to->bytes = bytes_of(NULL, 0);
        to->at = &to->bytes;
        if (!add_elements(json, from, &count, shape == LIN_STEPS)) {
            return wrong(json, VALUE, "an array of strings and whole numbers");
        }
    } else if (shape == LIN_COUNT ? !take_count(json, to)
               : is_list          ? !take_spelling(json, VALUE, to)
                                  : !take_content(json, VALUE, to)) {
        return false;
    }
    struct bytes text = to->at ? *to->at : bytes_of(NULL, 0);
    switch (shape) {
    case LIN_COUNT:
        return is_digits(text) || wrong(json, VALUE, "a whole number");
    case LIN_LIST:
        return list_is_valid(text) || wrong(json, VALUE, "an array");
    case LIN_STEPS:
        return list_is_steps(text) ||
               wrong(json, VALUE,
                     "an array of [\"r\", \"w\" or \"a\", register, value]");
    default:
        return true;
    }
}

static bool take_time(struct json_reader *json, enum field field, int64_t *to)
{
    *to = json_integer_value(json->field[field]);
    if (field == RETURN && *to == INT64_MAX) {
        return reader_fail(json->reader, json->line,
                           "\"return\" is too large; for a call that never "
                           "returned, leave out \"return\"");
    }
    return (json_is_integer(json->field[field]) && *to < INT64_MAX) ||
           wrong(json, field, "a whole number below 2^63 - 1");
}

static bool take_client(struct json_reader *json)
{
    const json_t *from = json->field[CLIENT];
    json_int_t client = json_integer_value(from); /* 0 if absent */
    json->request.client = (uint32_t)client;
    return !from || json_is_string(from) ||
           (json_is_integer(from) && client >= 0 && client <= UINT32_MAX) ||
           wrong(json, CLIENT, "a name, or a whole number from 0 to 2^32 - 1");
}

/* jansson reads integers below 2^63; larger ones are strings. */
static bool take_version(struct json_reader *json, uint64_t *to)
{
    const json_t *from = json->field[VERSION];
    if (json_is_integer(from) && json_integer_value(from) >= 0) {
        *to = (uint64_t)json_integer_value(from);
        return true;
    }
    const char *at = json_string_value(from);
    bool good = at && *at;
    for (*to = 0; good && *at; at++) {
        good = *at >= '0' && *at <= '9' &&
               !__builtin_mul_overflow(*to, 10, to) &&
               !__builtin_add_overflow(*to, (uint64_t)(*at - '0'), to);
    }
    return good || wrong(json, VERSION, "a whole number from 0 to 2^64 - 1");
}

static bool take_outcome(struct json_reader *json, enum lin_outcome *to)
{
    const json_t *from = json->field[OUTCOME];
    const char *text = json_string_value(from);
    *to = LIN_OK;
    if (!from || (text && strcmp(text, "ok") == 0)) {
        return true;
    }
    if (text && strcmp(text, "mismatch") == 0) {
        *to = LIN_MISMATCH;
    } else if (text && strcmp(text, "maybe") == 0) {
        *to = LIN_MAYBE;
    } else {
        return wrong(json, OUTCOME, "\"ok\", \"mismatch\" or \"maybe\"");
    }
    return signature(json)->has_outcomes ||
           wrong(json, OUTCOME, "\"ok\", the only one of this function");
}

/* ---- Operations ----------------------------------------------------------*/

/* Sort the members of an object by field. */
static bool take_fields(struct json_reader *json, json_t *object)
{
    const char *name;
    json_t *value;
    memset(json->field, 0, sizeof(json->field));
    json_object_foreach(object, name, value)
    {
        enum field field = CLIENT;
        while (field < FIELD_COUNT && strcmp(name, field_names[field]) != 0) {
            field++;
        }
        if (field == FIELD_COUNT) {
            return reader_fail(json->reader, json->line, "unknown field \"%s\"",
                               shown(bytes_of_text(name)).text);
        }
        LAB_ASSERT(!json->field[field]); /* duplicates are errors of jansson */
        json->field[field] = value;
    }
    return true;
}

static bool take_function(struct json_reader *json)
{
    const struct lin_model *model = lin_history_model(json->reader->history);
    const json_t *f = json->field[F];
    if (!json_is_string(f)) {
        return f ? wrong(json, F, "a string")
                 : reader_fail(json->reader, json->line,
                               "an operation without \"f\"");
    }
    struct bytes name = bytes_of(json_string_value(f), json_string_length(f));
    return lin_function_named(model, name, &json->request.function) ||
           reader_fail(json->reader, json->line,
                       "the model \"%s\" has no function \"%s\"",
                       lin_model_name(model), shown(name).text);
}

/* Return a bit for each field that the operation must have, and may have. */
static void fields_of(const struct json_reader *json, unsigned *must,
                      unsigned *may)
{
    const struct lin_model *model = lin_history_model(json->reader->history);
    const struct lin_signature *own = signature(json);
    *may = 1u << F | 1u << CLIENT | 1u << RETURN;
    *must = 1u << CALL;
    *(model->needs_key ? must : may) |= 1u << KEY;
    if (own->takes || (own->returns && !json->is_open)) {
        *must |= 1u << VALUE;
        *must |= own->takes == LIN_CHANGE ? 1u << EXPECTED : 0;
        *must |= model == &lin_versioned ? 1u << VERSION : 0;
    }
    if (!json->is_open) {
        *may |= 1u << OUTCOME;
    }
}

/* Check that the operation has all fields it must have, and no others. */
static bool check_fields(struct json_reader *json)
{
    unsigned must, may;
    json->is_open = !json->field[RETURN];
    fields_of(json, &must, &may);
    for (enum field field = CLIENT; field < FIELD_COUNT; field++) {
        bool is_there = json->field[field] != NULL;
        if (is_there ? !((must | may) >> field & 1) : must >> field & 1) {
            return reader_fail(
                json->reader, json->line, "%s %s %s \"%s\"",
                signature(json)->name,
                json->is_open ? "without \"return\"" : "with \"return\"",
                is_there ? "may not have" : "must have", field_names[field]);
        }
    }
    return true;
}

static bool take_request(struct json_reader *json)
{
    struct lin_request *request = &json->request;
    *request = (struct lin_request){.line = json->line};
    if (!take_function(json) || !check_fields(json) || !take_client(json) ||
        !take_time(json, CALL, &request->at)) {
        return false;
    }
    json->key.bytes = bytes_of(NULL, 0);
    if (json->field[KEY] && !take_content(json, KEY, &json->key)) {
        return false;
    }
    request->key = json->key.bytes;
    json->value.at = json->expected.at = NULL;
    if ((json->field[VALUE] && !take_value(json)) ||
        (json->field[EXPECTED] &&
         !take_content(json, EXPECTED, &json->expected)) ||
        (json->field[VERSION] && !take_version(json, &request->version))) {
        return false;
    }
    request->expected = json->expected.at;
    return true;
}

static bool take_response(struct json_reader *json)
{
    struct lin_response *response = &json->response;
    *response = (struct lin_response){.line = json->line};
    if (json->is_open) {
        return true;
    }
    if (!take_time(json, RETURN, &response->at) ||
        !take_outcome(json, &response->outcome)) {
        return false;
    }
    return response->at >= json->request.at ||
           reader_fail(json->reader, json->line,
                       "\"return\" is before \"call\"");
}

static bool read_op(struct json_reader *json, json_t *object)
{
    size_t op;
    if (!take_fields(json, object) || !take_request(json) ||
        !take_response(json)) {
        return false;
    }
    /* Value and version of a read belong to the response. */
    if (signature(json)->returns) {
        json->response.value = json->value.at;
        json->response.version = json->request.version;
    }
    if (signature(json)->takes) {
        json->request.value = json->value.at;
    }
    if (!reader_call(json->reader, &json->request, &op)) {
        return false;
    }
    const json_t *client = json->field[CLIENT];
    if (json_is_string(client)) {
        struct lin_history *history = json->reader->history;
        history->ops[op].client_name = values_intern(
            history->values,
            bytes_of(json_string_value(client), json_string_length(client)));
    }
    if (!json->is_open) {
        lin_return(json->reader->history, op, &json->response);
    }
    return true;
}

/* ---- Lines ---------------------------------------------------------------*/

/* {"history": "raftlab", "version": 1, "model": "kv"}, perhaps with
 * "initial": "x". Other fields are ignored. */
static bool read_header(struct json_reader *json, json_t *object)
{
    struct reader *reader = json->reader;
    const char *kind = json_string_value(json_object_get(object, "history"));
    if (!kind || strcmp(kind, "raftlab") != 0) {
        return reader_fail(reader, json->line,
                           "the first line is not {\"history\": \"raftlab\", "
                           "\"version\": 1, \"model\": ...}");
    }
    const json_t *version = json_object_get(object, "version");
    if (!json_is_integer(version) || json_integer_value(version) != 1) {
        return reader_fail(reader, json->line, "\"version\" must be 1");
    }
    const char *name = json_string_value(json_object_get(object, "model"));
    const struct lin_model *model = name ? lin_model_named(name) : NULL;
    if (!model) {
        return reader_fail(reader, json->line,
                           "\"model\" must be register, kv, versioned, mutex, "
                           "lock, queue, list, set, counter or registers");
    }
    reader->history = lin_history_new(model);
    reader->types->empty_is_nil |= !reader->types->marks;
    if (json_object_get(object, "call")) {
        reader_skip(reader, json->line, "the header cannot be an operation");
    }
    json->field[VALUE] = json_object_get(object, "initial");
    if (!json->field[VALUE]) {
        return true;
    }
    return (take_content(json, VALUE, &json->value) &&
            lin_set_initial(reader->history, json->value.at)) ||
           reader_fail(reader, json->line, "\"initial\" is not for this model");
}

static bool is_blank(const uint8_t *at, const uint8_t *end)
{
    while (at < end && memchr(" \t\r", *at, 3)) {
        at++;
    }
    return at == end;
}

static bool read_object(struct json_reader *json, struct bytes line)
{
    json_error_t error;
    json_t *object =
        json_loadb((const char *)line.data, line.size,
                   JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, &error);
    if (!object) {
        for (char *c = error.text; *c; c++) {
            *c = *c < ' ' || *c > '~' ? '?' : *c;
        }
        if (json_error_code(&error) == json_error_numeric_overflow) {
            return reader_fail(
                json->reader, json->line,
                "%s: numbers must fit in a signed 64-bit integer; write a "
                "larger key or value as a string",
                error.text);
        }
        return reader_fail(json->reader, json->line, "not a JSON object: %s",
                           error.text[0] ? error.text : "out of memory");
    }
    bool good;
    if (!json_is_object(object)) {
        good = reader_fail(json->reader, json->line, "not a JSON object");
    } else if (!json->reader->history) {
        good = read_header(json, object);
    } else {
        good = read_op(json, object);
    }
    json_decref(object);
    return good;
}

static bool read_line(struct json_reader *json, struct bytes line)
{
    if (line.size > (size_t)LINE_MIB_MAX << 20) {
        return reader_fail(json->reader, json->line,
                           "the line is longer than %d MiB, the limit for one "
                           "operation; write one JSON object per line",
                           LINE_MIB_MAX);
    }
    uint8_t *strict = malloc(line.size);
    if (!strict) {
        return reader_fail(json->reader, json->line, "out of memory");
    }
    memcpy(strict, line.data, line.size);
    json_text_make_strict((char *)strict, line.size);
    bool good = is_blank(strict, strict + line.size) ||
                read_object(json, bytes_of(strict, line.size));
    free(strict);
    return good;
}

bool read_json(struct reader *reader)
{
    struct json_reader json = {.reader = reader};
    bool good = true;
    while (good && reader->at < reader->end) {
        size_t left = (size_t)(reader->end - reader->at);
        const uint8_t *end = memchr(reader->at, '\n', left);
        end = end ? end : reader->end;
        json.line = reader->line;
        good =
            is_blank(reader->at, end) ||
            read_line(&json, bytes_of(reader->at, (size_t)(end - reader->at)));
        reader->at = end + (end < reader->end);
        reader->line++;
    }
    free(json.key.marked.data);
    free(json.value.marked.data);
    free(json.expected.marked.data);
    free(json.key.scratch.data);
    free(json.value.scratch.data);
    free(json.expected.scratch.data);
    return good;
}
