/* events.c - histories given as a sequence of events of processes.
 * Layer: lincheck. */
#include "lincheck/events.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/event_value.h"
#include "lincheck/types.h"

/* ---- Words ---------------------------------------------------------------*/

static const char *const type_names[] = {
    [EVENT_INVOKE] = "invoke",
    [EVENT_OK] = "ok",
    [EVENT_FAIL] = "fail",
    [EVENT_INFO] = "info",
};

bool event_type_named(struct bytes name, enum event_type *type)
{
    for (enum event_type t = EVENT_INVOKE; t <= EVENT_INFO; t++) {
        if (bytes_equal(name, bytes_of_text(type_names[t]))) {
            *type = t;
            return true;
        }
    }
    return false;
}

bool event_process_named(struct bytes digits, uint32_t *process)
{
    uint64_t number = 0; /* cannot overflow: it stops above 32 bits */
    for (size_t i = 0; i < digits.size && number <= UINT32_MAX; i++) {
        if (digits.data[i] < '0' || digits.data[i] > '9') {
            return false;
        }
        number = number * 10 + (digits.data[i] - '0');
    }
    *process = (uint32_t)number;
    return digits.size > 0 && number <= UINT32_MAX;
}

void event_release(struct event *event)
{
    free(event->key.scratch.data);
    free(event->value.scratch.data);
    free(event->list.scratch.data);
    free(event->spelled.scratch.data);
    for (int i = 0; i < 3; i++) {
        free(event->marked[i].scratch.data);
    }
    for (int i = 0; i < 2; i++) {
        free(event->pair[i].scratch.data);
        free(event->keyed[i].scratch.data);
    }
}

/* ---- Processes -----------------------------------------------------------*/

void events_init(struct events *events, struct reader *reader,
                 bool has_mismatches)
{
    *events = (struct events){
        .reader = reader,
        .has_mismatches = has_mismatches,
        .capacity = 64,
        .processes = lab_xcalloc(64, sizeof(*events->processes)),
    };
}

void events_release(struct events *events)
{
    free(events->processes);
}

static struct process *slot_of(struct events *events, uint64_t id)
{
    uint64_t hash = (id ^ id >> 32) * UINT64_C(0x9e3779b97f4a7c15);
    size_t i = (size_t)(hash >> 32) & (events->capacity - 1);
    while (events->processes[i].is_used && events->processes[i].id != id) {
        i = (i + 1) & (events->capacity - 1);
    }
    return &events->processes[i];
}

static void grow(struct events *events)
{
    struct process *old = events->processes;
    size_t capacity = events->capacity;
    events->capacity *= 2;
    events->processes =
        lab_xcalloc(events->capacity, sizeof(*events->processes));
    for (size_t i = 0; i < capacity; i++) {
        if (old[i].is_used) {
            *slot_of(events, old[i].id) = old[i];
        }
    }
    free(old);
}

static struct process *process_of(struct events *events, uint64_t id)
{
    LAB_ASSERT(events->count <= events->capacity / 2);
    struct process *process = slot_of(events, id);
    if (!process->is_used) {
        if (events->count == events->capacity / 2) {
            grow(events);
            process = slot_of(events, id);
        }
        *process = (struct process){.id = id, .is_used = true};
        events->count++;
    }
    return process;
}

static uint32_t name_of(const struct reader *reader, const struct event *event)
{
    return event->is_named ? values_intern(reader->history->values, event->name)
                           : VALUE_NIL;
}

static uint64_t id_of(const struct reader *reader, const struct event *event)
{
    return event->is_named ? (uint64_t)name_of(reader, event) << 32
                           : event->process;
}

static struct shown process_shown(const struct event *event)
{
    struct shown number;
    snprintf(number.text, sizeof(number.text), "%u", event->process);
    return event->is_named ? shown(event->name) : number;
}

/* ---- Keys ----------------------------------------------------------------*/

static bool is_key(const struct edn *value)
{
    return value->kind == EDN_TEXT || value->kind == EDN_NUMBER ||
           value->kind == EDN_KEYWORD;
}

static bool is_given(const struct edn *value)
{
    return value->kind != EDN_NONE && value->kind != EDN_NIL;
}

/* Is the value [key value]? A compare-and-set without a key has a pair, too:
 * [key [expected new]] and [expected new]. So may the read of a list. */
static bool is_keyed(const struct reader *reader, struct event *event,
                     const struct lin_signature *signature)
{
    if (!edn_pair(reader, &event->value, event->keyed) ||
        !is_key(&event->keyed[0])) {
        return false;
    }
    enum edn_kind second = event->keyed[1].kind;
    return second == EDN_SEQUENCE ||
           (signature->returns == LIN_LIST ? second == EDN_NIL
                                           : signature->takes != LIN_CHANGE);
}

/* In histories of many registers, Jepsen writes the key into the value: move
 * it from there. All values have one, or none, except where it is not known:
 * in a call that has no value yet, and after an error. */
static bool find_key(struct events *events, struct event *event,
                     const struct lin_signature *signature)
{
    bool has_value = is_given(&event->value) && event->type <= EVENT_OK;
    if (event->key.kind != EDN_NONE) {
        return true;
    }
    bool keyed = is_keyed(events->reader, event, signature);
    if (has_value && events->keys_line == 0) {
        events->keys_line = event->line;
        events->has_keys = keyed;
    }
    if (has_value && keyed != events->has_keys) {
        return reader_fail(
            events->reader, event->line,
            keyed ? ":%s of [key value], but line %u has a value without a key"
                  : ":%s without a key, but line %u has one: [key value]",
            shown(event->function).text, events->keys_line);
    }
    if (keyed && events->has_keys) {
        struct edn pair = event->value;
        event->key = event->keyed[0];
        event->value = event->keyed[1];
        event->keyed[0] = (struct edn){.kind = EDN_NONE};
        event->keyed[1] = pair; /* each keeps its memory */
    }
    return true;
}

static bool take_key(struct events *events, struct event *event,
                     struct bytes *key)
{
    struct reader *reader = events->reader;
    *key = bytes_of(NULL, 0);
    if (event->key.kind == EDN_NONE) {
        return !reader->history->model->needs_key ||
               reader_fail(reader, event->line, ":%s without a :key",
                           shown(event->function).text);
    }
    if (!is_key(&event->key)) {
        return reader_fail(reader, event->line,
                           "a :key is a string or a whole number, not %s",
                           edn_shown(&event->key).text);
    }
    *key = event_typed(reader, ROLE_OF_KEY, &event->key,
                       &event->marked[2].scratch);
    return true;
}

/* ---- Calls ---------------------------------------------------------------*/

/* :invoke: the process calls an operation. */
static bool begin(struct events *events, struct event *event,
                  enum lin_function function, struct process *process)
{
    struct reader *reader = events->reader;
    LAB_ASSERT(event->type == EVENT_INVOKE);
    if (process->pending > 0) {
        return reader_fail(
            reader, event->line,
            "process %s invokes :%s, but its operation of line %u has not "
            "returned",
            process_shown(event).text, shown(event->function).text,
            reader->history->ops[process->pending - 1].line);
    }
    enum lin_shape takes = reader->history->model->functions[function].takes;
    struct lin_request request = {
        .at = events->at,
        .client = event->process,
        .line = event->line,
        .function = function,
    };
    struct taken taken;
    size_t op;
    if (!take_key(events, event, &request.key)) {
        return false;
    }
    /* An owner must not be passed over: it makes a lock of a mutex. */
    bool has_owner = reader->model == &lin_mutex && is_given(&event->value);
    if (has_owner || !event_value_take(reader, event, takes, &taken)) {
        return event_value_refuse(reader, event, "takes", takes);
    }
    request.value = taken.value;
    request.expected = taken.expected;
    if (!reader_call(reader, &request, &op)) {
        return false;
    }
    reader->history->ops[op].client_name = name_of(reader, event);
    reader->history->ops[op].forms = taken.forms;
    process->pending = op + 1;
    process->knows_key = event->key.kind != EDN_NONE;
    return true;
}

/* ---- Returns -------------------------------------------------------------*/

static bool has_number(struct lin_history *history, uint32_t number,
                       const struct bytes *value)
{
    return number == (value ? values_intern(history->values, *value)
                            : history->model->nil);
}

/* Is the value absent, nil or that of the call? */
static bool repeats_value(const struct reader *reader, const struct lin_op *op,
                          struct event *event)
{
    enum lin_shape takes = signature_of(reader->history->model, op)->takes;
    struct taken taken;
    return !is_given(&event->value) ||
           (event_value_take(reader, event, takes, &taken) &&
            has_number(reader->history, op->value, taken.value) &&
            (takes != LIN_CHANGE ||
             has_number(reader->history, op->expected, taken.expected)));
}

/* Check that the event belongs to this operation. A read may learn its key
 * only now. */
static bool fits(struct events *events, struct event *event,
                 enum lin_function function, const struct process *process)
{
    struct reader *reader = events->reader;
    struct lin_op *op = &reader->history->ops[process->pending - 1];
    if (op->function != function) {
        return reader_fail(reader, event->line,
                           "process %s returns from :%s, but line %u invoked "
                           ":%s",
                           process_shown(event).text,
                           shown(event->function).text, op->line,
                           signature_of(reader->history->model, op)->name);
    }
    if (event->key.kind == EDN_NONE) {
        return true;
    }
    struct bytes name;
    if (!take_key(events, event, &name)) {
        return false;
    }
    uint32_t key = values_intern(reader->history->values, name);
    op->key = process->knows_key ? op->key : key;
    return key == op->key ||
           reader_fail(reader, event->line, ":key differs from that of line %u",
                       op->line);
}

/* The operation has a response. */
static bool succeed(struct events *events, struct event *event,
                    enum lin_outcome outcome, size_t number)
{
    struct reader *reader = events->reader;
    const struct lin_op *op = &reader->history->ops[number];
    enum lin_shape returns = signature_of(reader->history->model, op)->returns;
    struct lin_response response = {
        .at = events->at, .line = event->line, .outcome = outcome};
    struct taken taken;
    if (!event_value_take(reader, event, returns, &taken)) {
        return event_value_refuse(reader, event, "returns", returns);
    }
    response.value = taken.value;
    if (!returns && !repeats_value(reader, op, event)) {
        return reader_fail(reader, event->line,
                           ":value differs from that of line %u: %s", op->line,
                           edn_shown(&event->value).text);
    }
    lin_return(reader->history, number, &response);
    reader->history->ops[number].forms = taken.forms;
    return true;
}

/* :ok, :fail or :info: the process is free for its next operation. */
static bool finish(struct events *events, struct event *event,
                   enum lin_function function, struct process *process)
{
    struct lin_history *history = events->reader->history;
    if (process->pending == 0) {
        return reader_fail(events->reader, event->line,
                           "process %s returns from :%s without having "
                           "invoked it",
                           process_shown(event).text,
                           shown(event->function).text);
    }
    size_t number = process->pending - 1;
    LAB_ASSERT(number < history->count);
    if (!fits(events, event, function, process)) {
        return false;
    }
    process->pending = 0;
    struct taken taken;
    switch (event->type) {
    case EVENT_OK:
        return succeed(events, event, LIN_OK, number);
    case EVENT_FAIL:
        if (events->has_mismatches && function == LIN_CAS &&
            event_value_take(events->reader, event, LIN_CHANGE, &taken)) {
            return succeed(events, event, LIN_MISMATCH, number);
        }
        lin_withdraw(history, number);
        return true;
    default: /* EVENT_INFO: the operation stays open */
        return true;
    }
}

/* ---- Events --------------------------------------------------------------*/

/* Jepsen's long-fork workload names a transaction after the kind of its steps.
 * An event that reports an error may lack the steps. */
static struct bytes function_name(const struct reader *reader,
                                  const struct event *event)
{
    bool is_transaction =
        reader->model == &lin_registers &&
        (event->value.kind == EDN_SEQUENCE || event->type > EVENT_OK) &&
        (bytes_equal(event->function, bytes_of_text("read")) ||
         bytes_equal(event->function, bytes_of_text("write")));
    return is_transaction ? bytes_of_text("txn") : event->function;
}

/* Find the function in the model that is being tried. */
static bool take_function(struct reader *reader, const struct event *event,
                          enum lin_function *function)
{
    if (lin_function_named(reader->model, function_name(reader, event),
                           function)) {
        if (!reader->history) {
            reader->history = lin_history_new(reader->model);
        }
        reader->understood++;
        return true;
    }
    for (size_t i = 0; lin_models[i]; i++) {
        if (lin_function_named(lin_models[i], event->function, function)) {
            return reader_fail(reader, event->line,
                               ":%s does not belong to the model of earlier "
                               "operations (%s)",
                               shown(event->function).text,
                               reader->model->name);
        }
    }
    return reader_fail(
        reader, event->line,
        "unknown :f :%s (docs/lincheck.md, Models, lists the known ones)%s",
        shown(event->function).text,
        event->is_named ? "; if its process injects faults, name it :nemesis"
                        : "");
}

bool event_is_of_nemesis(const struct event *event)
{
    return event->is_named &&
           bytes_equal(event->name, bytes_of_text("nemesis"));
}

static bool any_model_has(struct bytes name)
{
    enum lin_function function;
    size_t i = 0;
    while (lin_models[i] &&
           !lin_function_named(lin_models[i], name, &function)) {
        i++;
    }
    return lin_models[i] != NULL;
}

/* A process with a name may be a client, or may inject faults. It is a client
 * if it invokes operations of a model, or returns a result, which must never go
 * unchecked. The nemesis must not decide the model: it may :add a server during
 * the test of a register. */
bool events_concern(struct events *events, const struct event *event)
{
    if (!event->is_named) {
        return true;
    }
    struct reader *reader = events->reader;
    enum lin_function function;
    bool is_nemesis = event_is_of_nemesis(event);
    bool is_operation = any_model_has(event->function);
    const struct process *process =
        reader->history ? slot_of(events, id_of(reader, event)) : NULL;
    if (process && process->pending > 0 && is_operation) {
        return true;
    }
    if (event->type != EVENT_INFO && !is_nemesis &&
        (is_operation || event->type == EVENT_OK ||
         (process && process->is_used))) {
        return true;
    }
    if (event->type == EVENT_INVOKE &&
        lin_function_named(reader->model, event->function, &function)) {
        return true;
    }
    if (!is_nemesis || (is_operation && event->type != EVENT_INFO)) {
        reader_skip(reader, event->line,
                    "its process has a name and invokes no operation of the "
                    "model");
    }
    return false;
}

bool events_add(struct events *events, struct event *event)
{
    enum lin_function function;
    if (!take_function(events->reader, event, &function) ||
        !find_key(events, event,
                  &events->reader->history->model->functions[function])) {
        return false;
    }
    struct process *process = process_of(events, id_of(events->reader, event));
    events->at++; /* later than the event before, even in the same line */
    if (events->at < event->line) {
        events->at = event->line;
    }
    bool added = event->type == EVENT_INVOKE
                     ? begin(events, event, function, process)
                     : finish(events, event, function, process);
    events->reader->understood += added;
    return added;
}
