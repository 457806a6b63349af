/* labapi_history.c - the steps of labapi/test_history.h, on a history of
 * lincheck. Layer: tester/cluster/harness. See own.h. */
#include "tester/cluster/harness/own.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "labapi/test_history.h"
#include "lincheck/anomaly.h"
#include "lincheck/explain.h"
#include "tester/cluster/harness/clients/history.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/subject.h"

enum {
    /* Each check begins anew. So a short history is checked at every return,
     * and a long one only when it has grown by a fraction. */
    SHORT_COUNT = 64,
    GROWTH_DIVISOR = 16,
    SENTENCE_BYTES = 512, /* as many as cluster_fail() keeps */
    SHOWN_BEFORE = 3,
};

struct operation {
    int64_t id, called, returned;
    int client;
    enum lin_function function;
    bool has_returned;
    struct history_step *steps; /* of a transaction */
    size_t count;
};

/* Operations have the same positions in `lin` and in `operations`. */
static struct {
    struct lin_history *lin;
    const struct lin_model *model;
    const struct test_rule *rule;
    const char *member;
    struct operation *operations;
    size_t count, unchecked;
    int64_t stamp;
    struct cluster recorder; /* the place of the last return */
} history;

void test_history_begin(struct cluster *c, const char *model,
                        const struct test_rule *rule, const char *member)
{
    if (history.lin) {
        own_mistake(c, "a run may call history_begin() only once");
    }
    history.model = model ? lin_model_named(model) : NULL;
    if (!history.model) {
        own_mistake(c, "labapi/test_history.h lists no model \"%s\"",
                    model ? model : "");
    }
    history.lin = lin_history_new(history.model);
    lin_set_client_word(history.lin, "clerk");
    history.rule = rule;
    history.member = member ? lab_xstrdup(member) : NULL;
}

/* ---- Checking ------------------------------------------------------------*/

static struct lin_label label_of(size_t position)
{
    const struct operation *own = &history.operations[position];
    return (struct lin_label){own->id, own->returned};
}

static void put_blocked(struct text *to, const struct lin_key_result *key)
{
    const struct operation *blocked = &history.operations[key->blocked];
    char words[128];
    if (history.model == &lin_registers) {
        text_put(to,
                 "no order of the transactions explains what T%" PRId64
                 " has read",
                 blocked->id);
        lin_transaction_put(to, history.lin, key->blocked, label_of);
        return;
    }
    if (key->key.size > 0) {
        lin_op_key_text(history.lin, key->blocked, words, sizeof(words));
        text_put(to, "key %s: ", words);
    }
    lin_op_brief(history.lin, key->blocked, words, sizeof(words));
    text_put(to,
             "clerk %d's %s, from %.3f s to %.3f s, fits no order of the "
             "operations",
             blocked->client, words, (double)blocked->called / 1e9,
             (double)blocked->returned / 1e9);
    size_t shown =
        key->prefix_count < SHOWN_BEFORE ? key->prefix_count : SHOWN_BEFORE;
    for (size_t i = key->prefix_count - shown; i < key->prefix_count; i++) {
        lin_op_brief(history.lin, key->prefix[i], words, sizeof(words));
        text_put(to, "%sclerk %d's %s",
                 i + shown == key->prefix_count
                     ? "\nthe last operations that fit: "
                     : "; ",
                 history.operations[key->prefix[i]].client, words);
    }
}

[[noreturn]] static void fail(struct cluster *c,
                              const struct lin_result *result)
{
    const struct lin_key_result *key = result->keys;
    while (key->verdict != LIN_NOT_LINEARIZABLE) {
        key++;
        LAB_ASSERT(key < result->keys + result->key_count);
    }
    char sentence[SENTENCE_BYTES];
    struct text text = {sentence, sentence + sizeof(sentence)};
    size_t last = key->prefix_count > 0 ? key->prefix[key->prefix_count - 1]
                                        : key->blocked;
    struct lin_anomaly anomaly = {.suspect = key->blocked, .witness = last};
    if (lin_anomaly_find(history.lin, key, &anomaly)) {
        lin_anomaly_put(&text, history.lin, &anomaly, label_of);
    } else {
        put_blocked(&text, key);
    }
    if (history.member) {
        test_about_number(history.member, label_of(anomaly.suspect).id);
        subject_is_operation(SUBJECT_WRONG_OPERATION,
                             label_of(anomaly.witness).id);
    }
    lin_anomaly_release(&anomaly);
    own_fail(c, history.rule, sentence);
}

void own_check_history(void)
{
    struct lin_result result;
    if (history.unchecked == 0) {
        return;
    }
    history.unchecked = 0;
    test_note_rule(history.rule);
    bool before = sim_set_course_code(false); /* the check may take long */
    history_decide(&history.recorder, history.lin, &result);
    if (result.verdict == LIN_NOT_LINEARIZABLE) {
        fail(&history.recorder, &result);
    }
    lin_result_release(&result);
    sim_set_course_code(before);
}

void own_note_subject(const struct test_rule *rule)
{
    const struct subject *subject = failure_subject();
    if (history.member && subject->kind == SUBJECT_NUMBER &&
        strcmp(subject->text, history.member) == 0) {
        subject_is_operation(rule->is_safety ? SUBJECT_WRONG_OPERATION
                                             : SUBJECT_STUCK_OPERATION,
                             subject->number);
    }
}

/* ---- Recording -----------------------------------------------------------*/

/* Events of one instant keep their order. */
static int64_t next_stamp(void)
{
    int64_t now = (int64_t)sim_now();
    history.stamp = now > history.stamp ? now : history.stamp + 1;
    return history.stamp;
}

/* NULL: it has not been called. */
static struct operation *operation_with(struct cluster *c, int64_t id)
{
    if (!history.lin) {
        own_mistake(c, "call history_begin() first, in the test's .setup");
    }
    for (size_t i = history.count; i-- > 0;) {
        if (history.operations[i].id == id) {
            return &history.operations[i];
        }
    }
    return NULL;
}

/* The caller frees the result. */
static struct bytes list_of_steps(const struct operation *own)
{
    static const char *const kinds[] = {"r", "w", "a"};
    struct bytes list = {0};
    for (size_t i = 0; i < own->count; i++) {
        lin_list_add(&list, bytes_of_text(kinds[own->steps[i].kind]));
        lin_list_add(&list, own->steps[i].key);
        lin_list_add(&list, own->steps[i].value);
    }
    return list;
}

static void copy_steps(struct cluster *c, struct operation *own,
                       const struct history_request *request)
{
    own->steps = lab_xcalloc(request->count + 1, sizeof(*own->steps));
    for (; own->count < request->count; own->count++) {
        struct history_step step = request->steps[own->count];
        if ((unsigned)step.kind > HISTORY_APPEND) {
            own_mistake(c, "a step of history_call() has no valid .kind");
        }
        step.key = bytes_copy(step.key);
        step.value = step.kind == HISTORY_READ ? bytes_of(NULL, 0)
                                               : bytes_copy(step.value);
        own->steps[own->count] = step;
    }
}

void test_history_call(struct cluster *c, const struct history_request *request)
{
    struct lin_request call = {.client = (uint32_t)request->client,
                               .key = request->key,
                               .value = request->value,
                               .expected = request->expected,
                               .version = request->version};
    const char *name = request->function ? request->function : "";
    const struct operation *known = operation_with(c, request->id);
    if (known && !known->has_returned) {
        return;
    }
    if (known) {
        own_mistake(c, "the operation with .id %" PRId64 " has returned before",
                    request->id);
    }
    if (!lin_model_function(history.model, name, &call.function)) {
        own_mistake(c, "the model %s has no .function \"%s\"",
                    lin_model_name(history.model), name);
    }
    if (call.function == LIN_ENQUEUE &&
        (!call.value || call.value->size == 0)) {
        own_mistake(c, "an empty .value cannot be told from an empty queue");
    }
    call.at = next_stamp();
    struct operation own = {
        .id = request->id, .client = request->client, .called = call.at};
    struct bytes steps = {0};
    if (call.function == LIN_TXN) {
        copy_steps(c, &own, request);
        steps = list_of_steps(&own);
        call.key = bytes_of(NULL, 0);
        call.value = &steps;
    }
    size_t position = lin_call(history.lin, &call);
    bytes_free(&steps);
    LAB_ASSERT(position == history.count);
    history.count++;
    history.operations =
        lab_xrealloc(history.operations, history.count * sizeof(own));
    own.function = call.function;
    history.operations[position] = own;
}

static void take_reads(struct cluster *c, struct operation *own,
                       const struct history_response *response)
{
    size_t reads = 0;
    for (size_t i = 0; i < own->count; i++) {
        if (own->steps[i].kind == HISTORY_READ && reads++ < response->count) {
            own->steps[i].value = bytes_copy(response->values[reads - 1]);
        }
    }
    if (reads != response->count) {
        own_mistake(c, "history_return() has %zu .values for %zu reads",
                    response->count, reads);
    }
}

static void add_response(struct cluster *c, size_t position,
                         const struct history_response *response)
{
    struct operation *own = &history.operations[position];
    enum lin_function function = own->function;
    struct bytes list = {0};
    struct lin_response own_response = {
        .at = own->returned,
        .outcome = response->outcome == HISTORY_OK         ? LIN_OK
                   : response->outcome == HISTORY_MISMATCH ? LIN_MISMATCH
                                                           : LIN_MAYBE,
        .value = response->value,
        .version = response->version,
    };
    if (response->outcome != HISTORY_OK && function != LIN_CAS &&
        !(function == LIN_WRITE && history.model == &lin_versioned)) {
        own_mistake(c, "this function's .outcome is HISTORY_OK or "
                       "HISTORY_NO_EFFECT");
    }
    if (function == LIN_TXN) {
        take_reads(c, own, response);
        list = list_of_steps(own);
        own_response.value = &list;
    } else if (history.model == &lin_list || history.model == &lin_set) {
        for (size_t i = 0; i < response->count; i++) {
            lin_list_add(&list, response->values[i]);
        }
        own_response.value = &list;
    }
    lin_return(history.lin, position, &own_response);
    bytes_free(&list);
}

void test_history_return(struct cluster *c,
                         const struct history_response *response)
{
    struct operation *own = operation_with(c, response->id);
    if (!own || own->has_returned) {
        own_mistake(c,
                    "history_return() has no open operation with .id %" PRId64,
                    response->id);
    }
    size_t position = (size_t)(own - history.operations);
    own->has_returned = true;
    own->returned = next_stamp();
    if (response->outcome == HISTORY_NO_EFFECT) {
        lin_withdraw(history.lin, position);
    } else {
        add_response(c, position, response);
    }
    history.recorder = *c;
    if (++history.unchecked > history.count / GROWTH_DIVISOR ||
        history.count <= SHORT_COUNT) {
        own_check_history();
    }
}
