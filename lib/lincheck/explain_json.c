/* explain_json.c - why a history is not linearizable, as JSON.
 * Layer: lincheck. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/anomaly_text.h"
#include "lincheck/diagnosis.h"
#include "lincheck/explain.h"
#include "lincheck/list.h"
#include "lincheck/model.h"
#include "lincheck/txn_text.h"
#include "lincheck/types.h"

static json_t *number(uint64_t value)
{
    if (value <= INT64_MAX) {
        return json_integer((json_int_t)value);
    }
    char text[24]; /* as in lin_write(): many parsers do not read larger ones */
    snprintf(text, sizeof(text), "%" PRIu64, value);
    return json_string(text);
}

/* ---- One operation -------------------------------------------------------*/

static json_t *hex_of(struct bytes bytes)
{
    static const char digits[] = "0123456789abcdef";
    char *text = lab_xmalloc(2 * bytes.size + 1);
    for (size_t i = 0; i < bytes.size; i++) {
        text[2 * i] = digits[bytes.data[i] >> 4];
        text[2 * i + 1] = digits[bytes.data[i] & 15];
    }
    text[2 * bytes.size] = '\0';
    json_t *hex = json_pack("{s:s}", "hex", text);
    LAB_ASSERT(hex);
    free(text);
    return hex;
}

/* A string if the bytes are UTF-8, else {"hex": ...}. */
static json_t *bytes_json(struct bytes bytes)
{
    const char *data = bytes.size > 0 ? (const char *)bytes.data : "";
    json_t *text = json_stringn(data, bytes.size);
    return text ? text : hex_of(bytes);
}

static json_t *marked_json(struct bytes marked)
{
    struct bytes spelling;
    enum value_type type = types_unmark(marked, &spelling);
    json_t *json =
        type == TYPE_NUMBER
            ? json_integer(strtoll((const char *)spelling.data, NULL, 10))
        : type == TYPE_KEYWORD
            ? json_pack("{s:o}", "keyword", bytes_json(spelling))
            : bytes_json(spelling);
    bytes_free(&spelling);
    return json;
}

static json_t *shaped_json(const struct lin_history *history,
                           struct bytes bytes, enum lin_shape shape)
{
    if (!history->has_marks) {
        return bytes_json(bytes);
    }
    if (shape < LIN_LIST) {
        return bytes.size == 0 && lin_tells_empty_from_nil(history->model)
                   ? json_null()
                   : marked_json(bytes);
    }
    json_t *array = json_array();
    for (struct bytes element; list_next(&bytes, &element);) {
        struct bytes plain = list_unescaped(element);
        json_array_append_new(array,
                              plain.size ? marked_json(plain) : json_null());
        bytes_free(&plain);
    }
    return array;
}

static json_t *key_json(const struct lin_history *history, struct bytes key)
{
    return history->has_marks ? marked_json(key) : bytes_json(key);
}

static void put_key(json_t *line, const struct lin_history *history,
                    uint32_t key)
{
    json_object_set_new(line, "key",
                        key_json(history, values_bytes(history->values, key)));
}

static void put_value(json_t *line, const char *name,
                      const struct lin_history *history, uint32_t value,
                      enum lin_shape shape)
{
    json_object_set_new(line, name,
                        value == VALUE_NIL
                            ? json_null()
                            : shaped_json(history,
                                          values_bytes(history->values, value),
                                          shape));
}

static void put_line(json_t *line, const char *name, uint32_t value)
{
    if (value > 0) {
        json_object_set_new(line, name, number(value));
    }
}

static json_t *op_json(const struct lin_history *history,
                       const struct lin_op *op)
{
    static const char *const outcomes[] = {"ok", "mismatch", "maybe"};
    json_t *line = json_object();
    bool returned = op->ret != LIN_OPEN;
    const struct lin_signature *signature = signature_of(history->model, op);
    bool has_value = signature->takes || (signature->returns && returned);
    json_object_set_new(line, "client", number(op->client));
    json_object_set_new(line, "call", json_integer(op->call));
    json_object_set_new(line, "f", json_string(signature->name));
    if (op->client_name != VALUE_NIL) {
        json_object_set_new(
            line, "client_name",
            bytes_json(values_bytes(history->values, op->client_name)));
    }
    put_key(line, history, op->key);
    put_line(line, "line", op->line);
    put_line(line, "return_line", op->ret_line);
    if (returned) {
        json_object_set_new(line, "return", json_integer(op->ret));
    }
    if (has_value) {
        put_value(line, "value", history, op->value,
                  signature->takes ? signature->takes : signature->returns);
    }
    if (signature->takes == LIN_CHANGE) {
        put_value(line, "expected", history, op->expected, LIN_PLAIN);
    }
    if (history->model == &lin_versioned && has_value) {
        json_object_set_new(line, "version", number(op->version));
    }
    if (op->outcome != LIN_OK) {
        json_object_set_new(line, "outcome",
                            json_string(outcomes[op->outcome]));
    }
    return line;
}

/* ---- The proof for transactions ------------------------------------------*/

static void put_register(json_t *object, const struct lin_history *history,
                         uint32_t name)
{
    struct bytes plain = list_unescaped(values_bytes(history->values, name));
    json_object_set_new(object, "register", key_json(history, plain));
    bytes_free(&plain);
}

static json_t *dependency_json(const struct lin_history *history,
                               const struct lin_dependency *edge)
{
    static const char *const kinds[] = {
        [LIN_WRITE_READ] = "write-read", [LIN_WRITE_WRITE] = "write-write",
        [LIN_READ_WRITE] = "read-write", [LIN_OVERWRITTEN] = "overwritten",
        [LIN_REAL_TIME] = "real-time",
    };
    char text[ANOMALY_SENTENCE_BYTES];
    anomaly_put_dependency(&(struct text){text, text + sizeof(text)}, history,
                           edge);
    json_t *object =
        json_pack("{s:s, s:o, s:o, s:s}", "kind", kinds[edge->kind], "from",
                  number(edge->from), "to", number(edge->to), "text", text);
    LAB_ASSERT(object);
    if (edge->kind != LIN_REAL_TIME) {
        json_object_set_new(object, "reader", number(edge->reader));
        put_register(object, history, edge->name);
    }
    return object;
}

static json_t *anomaly_json(const struct lin_history *history,
                            const struct lin_anomaly *anomaly)
{
    static const char *const kinds[] = {
        [LIN_CYCLE] = "cycle",
        [LIN_INTERNAL_READ] = "internal-read",
        [LIN_UNWRITTEN_READ] = "unwritten-read",
        [LIN_ABORTED_READ] = "aborted-read",
        [LIN_FUTURE_READ] = "future-read",
        [LIN_DUPLICATE_READ] = "duplicate-read",
    };
    json_t *object = json_pack("{s:s}", "kind", kinds[anomaly->kind]);
    LAB_ASSERT(object);
    if (anomaly->kind == LIN_CYCLE) {
        json_t *cycle = json_array();
        for (size_t i = 0; i < anomaly->length; i++) {
            json_array_append_new(cycle,
                                  dependency_json(history, &anomaly->cycle[i]));
        }
        json_object_set_new(object, "cycle", cycle);
        return object;
    }
    char text[ANOMALY_SENTENCE_BYTES];
    anomaly_put_read(&(struct text){text, text + sizeof(text)}, history,
                     anomaly);
    json_object_set_new(object, "text", json_string(text));
    json_object_set_new(object, "reader", number(anomaly->witness));
    if (anomaly->suspect != anomaly->witness) {
        json_object_set_new(object, "writer", number(anomaly->suspect));
    }
    put_register(object, history, anomaly->name);
    return object;
}

/* ---- One key -------------------------------------------------------------*/

static json_t *id_of(const struct diagnosis *diagnosis, const struct lin_op *op)
{
    uint64_t id = (uint64_t)(op - diagnosis->history->ops);
    LAB_ASSERT(id < diagnosis->history->count);
    return number(id);
}

/* All operations on the key, and those of the prefix, each with its number in
 * the history. */
static json_t *operations(const struct diagnosis *diagnosis)
{
    const struct lin_history *history = diagnosis->history;
    json_t *array = json_array();
    for (size_t i = 0; i < history->count; i++) {
        const struct lin_op *op = &history->ops[i];
        if ((op->key == diagnosis->blocked->key && !op->withdrawn) ||
            diagnosis->position[i] > 0) {
            json_t *object = op_json(history, op);
            json_object_set_new(object, "id", number(i));
            if (history->model == &lin_registers) {
                char text[1024];
                txn_put_steps(&(struct text){text, text + sizeof(text)},
                              history, op);
                json_object_set_new(object, "text",
                                    bytes_json(bytes_of_text(text)));
            }
            json_array_append_new(array, object);
        }
    }
    return array;
}

static json_t *reason_json(const struct diagnosis *diagnosis,
                           struct reason reason)
{
    static const char *const texts[] = {
        [REASON_LATER] = "later",
        [REASON_OVERWRITTEN] = "overwritten",
        [REASON_FOLLOWED] = "followed",
        [REASON_LAST] = "placed",
        [REASON_NOT_PLACED] = "not placed",
    };
    json_t *object = json_pack("{s:s}", "why", texts[reason.kind]);
    LAB_ASSERT(object);
    if (reason.by) {
        json_object_set_new(object, "by", id_of(diagnosis, reason.by));
    }
    return object;
}

/* The initial state has no "id". */
static json_t *sources(const struct diagnosis *diagnosis)
{
    const struct lin_history *history = diagnosis->history;
    json_t *array = json_array();
    if (diagnosis_initial_is_source(diagnosis)) {
        json_array_append_new(
            array, reason_json(diagnosis, diagnosis_initial_reason(diagnosis)));
    }
    for (size_t i = 0; i < history->count; i++) {
        if (diagnosis_is_source(diagnosis, &history->ops[i])) {
            json_t *object = reason_json(
                diagnosis, diagnosis_reason(diagnosis, &history->ops[i]));
            json_object_set_new(object, "id", number(i));
            json_array_append_new(array, object);
        }
    }
    return array;
}

static json_t *pending(const struct diagnosis *diagnosis)
{
    json_t *array = json_array();
    for (size_t i = 0; i < diagnosis->history->count; i++) {
        if (diagnosis_is_pending(diagnosis, &diagnosis->history->ops[i])) {
            json_array_append_new(array, number(i));
        }
    }
    return array;
}

static void put_state(json_t *object, const struct diagnosis *diagnosis)
{
    const struct lin_model *model = diagnosis->history->model;
    uint32_t value = diagnosis->state;
    uint64_t version;
    if (model->split) {
        model->split(diagnosis->history->values, diagnosis->state, &version,
                     &value);
        json_object_set_new(object, "state_version", number(version));
    }
    put_value(object, "state", diagnosis->history, value,
              lin_state_shape(model));
}

static json_t *explain_key(const struct lin_history *history,
                           const struct lin_key_result *key)
{
    struct diagnosis diagnosis;
    diagnosis_init(&diagnosis, history, key);
    json_t *object = json_object();
    json_t *order = json_array();
    for (size_t i = 0; i < key->prefix_count; i++) {
        json_array_append_new(order, number(key->prefix[i]));
    }
    put_key(object, history, diagnosis.blocked->key);
    json_object_set_new(object, "blocked", number(key->blocked));
    json_object_set_new(object, "certain", json_boolean(key->is_certain));
    json_object_set_new(object, "order", order);
    put_state(object, &diagnosis);
    json_object_set_new(object, "could_give", sources(&diagnosis));
    json_object_set_new(object, "pending", pending(&diagnosis));
    json_object_set_new(object, "operations", operations(&diagnosis));
    struct lin_anomaly anomaly;
    if (lin_anomaly_find(history, key, &anomaly)) {
        json_object_set_new(object, "anomaly", anomaly_json(history, &anomaly));
        lin_anomaly_release(&anomaly);
    }
    diagnosis_release(&diagnosis);
    return object;
}

/* ---- The document --------------------------------------------------------*/

/* The verdict of each key; key is null if all were checked together. */
static json_t *verdicts(const struct lin_history *history,
                        const struct lin_result *result)
{
    json_t *array = json_array();
    for (size_t i = 0; i < result->key_count; i++) {
        const struct lin_key_result *key = &result->keys[i];
        json_t *name =
            key->key.data ? key_json(history, key->key) : json_null();
        json_array_append_new(
            array, json_pack("{s:o, s:s, s:o}", "key", name, "verdict",
                             lin_verdict_text(key->verdict), "operations",
                             number(key->op_count)));
        if (key->is_skipped) {
            json_object_set_new(json_array_get(array, i), "skipped",
                                json_true());
        }
    }
    return array;
}

json_t *lin_explain_json(const struct lin_history *history,
                         const struct lin_result *result)
{
    json_object_seed(1);
    json_t *keys = json_array();
    for (size_t i = 0; i < result->key_count; i++) {
        if (result->keys[i].verdict == LIN_NOT_LINEARIZABLE) {
            json_array_append_new(keys, explain_key(history, &result->keys[i]));
        }
    }
    json_t *root = json_pack(
        "{s:i, s:s, s:s, s:o, s:o, s:o, s:o}", "version", 1, "model",
        history->model->name, "verdict", lin_verdict_text(result->verdict),
        "operations", number(history->count), "steps", number(result->steps),
        "keys", verdicts(history, result), "violations", keys);
    LAB_ASSERT(root);
    return root;
}
