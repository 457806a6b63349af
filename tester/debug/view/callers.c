/* callers.c - what the test and its clerks ask of the servers, for a sheet.
 * Layer: tester/debug/view. See callers.h. */
#include "tester/debug/view/callers.h"

#include <string.h>

#include "tester/debug/view/facts.h"
#include "tester/debug/view/quote.h"

enum {
    KEPT_BYTES = 32,
    METHOD_BYTES = 80,
    KEY_COLUMNS = 10,
    VALUE_COLUMNS = 8
};

/* ---- Operations of clerks ------------------------------------------------*/

struct operation {
    char name[VIEW_WORDS_BYTES];   /* "": none is open */
    uint8_t begins[2][KEPT_BYTES]; /* of its key and its value */
    size_t sizes[2];
    bool writes;
    struct row *row; /* NULL: it has none, or gets one from the history */
};

static void add_argument(struct operation *op, int i, struct bytes bytes,
                         struct text *name)
{
    op->sizes[i] = bytes.size < KEPT_BYTES ? bytes.size : KEPT_BYTES;
    memcpy(op->begins[i], bytes.size > 0 ? bytes.data : (uint8_t *)"",
           op->sizes[i]);
    /* A scenario ends each piece with a blank. */
    bytes.size -= i > 0 && bytes.size > 1 && bytes.data[bytes.size - 1] == ' ';
    text_put(name, i == 0 ? "(" : ", ");
    put_brief(name, bytes, i == 0 ? KEY_COLUMNS : VALUE_COLUMNS);
}

static bool holds(struct bytes command, const struct operation *op, int i)
{
    return op->sizes[i] == 0 ||
           (command.size > 0 &&
            memmem(command.data, command.size, op->begins[i], op->sizes[i]));
}

static void read_operation(struct callers *callers, const struct event *event)
{
    const struct event_call *call = &event->call;
    enum lin_function function;
    int64_t clerk = call->client, now = (int64_t)(event->at / SIM_US);
    struct operation *op =
        map_at(&callers->operations, KEY(clerk), sizeof(*op));
    if (op->row && event->kind == EVENT_RETURN) {
        op->row->number[0] = now - op->row->at + 1;
    }
    *op = (struct operation){.name = ""};
    bool has_key = facts_clerk(event, &function);
    if (event->kind != EVENT_CALL ||
        !(has_key || strncmp(call->function, "ctrler_", 7) == 0 ||
          strncmp(call->function, "kvlock_", 7) == 0)) {
        return;
    }
    struct text name = {op->name, op->name + sizeof(op->name)};
    text_put(&name, "%s", strchr(call->function, '_') + 1);
    add_argument(op, 0, call->key, &name);
    op->writes = function != LIN_READ;
    if (op->writes) {
        add_argument(op, 1, call->value, &name);
    }
    text_put(&name, ")");
    /* A controller's numbers are text on the tape only. */
    op->sizes[0] *= has_key;
    if (!has_key && !callers->has_groups) {
        struct view_item *words = sheet_text(callers->sheet, op->name);
        op->row = sheet_add(
            callers->sheet,
            (struct row){.kind = ROW_OP,
                         .rank = RANK_DATA,
                         .at = now,
                         .lane = callers->servers + clerk,
                         .item = {words, sheet_text(callers->sheet, "")}});
    }
}

void callers_name(const struct callers *callers, int64_t lane,
                  struct bytes command, struct row *submit)
{
    int64_t clerk = lane - callers->servers;
    const struct operation *op = map_find(callers->operations, KEY(clerk));
    if (op && op->name[0] != '\0' && holds(command, op, 0) &&
        holds(command, op, 1)) {
        submit->item[0] = sheet_text(callers->sheet, op->name);
        submit->number[4] = op->writes ? lane : 0;
    }
}

/* ---- Calls between the test and a server ---------------------------------*/

static struct row *add_call(struct callers *callers, const struct event *event,
                            int64_t server, struct bytes method)
{
    if (server < 0 || server >= callers->servers) {
        return NULL;
    }
    method.size = method.size < METHOD_BYTES ? method.size : METHOD_BYTES;
    quote_bytes(method, sheet_draft(callers->sheet));
    struct view_item *name = sheet_item(callers->sheet, NULL);
    return sheet_add(
        callers->sheet,
        (struct row){.kind = ROW_CALL,
                     .rank = RANK_DATA,
                     .at = (int64_t)(event->at / SIM_US),
                     .lane = server,
                     .item = {name, sheet_text(callers->sheet, "")},
                     .number = {event->kind == EVENT_THREAD}});
}

static void read_call(struct callers *callers, const struct event *event)
{
    bool is_logged = facts_calls(event, "call_server");
    struct row **row =
        map_at(&callers->calls, KEY(event->call.number), sizeof(*row));
    if (event->kind == EVENT_CALL) {
        *row = add_call(callers, event, event->server,
                        is_logged ? event->call.key
                                  : bytes_of_text(event->call.function));
    } else if (*row) {
        (*row)->number[1] = (int64_t)(event->at / SIM_US) - (*row)->at;
        callers->call = is_logged ? *row : NULL;
    }
}

/* The types of these calls are on no tape, but labapi_calls.c logs each at
 * once. A poll is dull while its answer stays the same. */
static void end_call(struct callers *callers, const char *text)
{
    struct row *call = callers->call;
    int64_t kind[] = {call->lane, (int64_t)call->item[0]->number};
    struct view_item **last = map_at(&callers->seen, KEY(kind), sizeof(*last));
    call->item[1] = sheet_text(callers->sheet, text);
    call->rank = *last == call->item[1] ? RANK_DULL : RANK_DATA;
    *last = call->item[1];
    callers->call = NULL;
}

static void read_thread(struct callers *callers, const struct event *event)
{
    const struct step_arg *args = event->step.args;
    if (!args[0].name || !args[1].name) {
        return;
    }
    if (strcmp(event->step.name, "handler") == 0 && args[1].text) {
        callers->call = add_call(callers, event, args[0].value,
                                 bytes_of_text(args[1].text));
    } else if (strcmp(event->step.name, "without_raft") == 0) {
        sheet_add(
            callers->sheet,
            (struct row){.kind = ROW_KIND,
                         .lane = -1,
                         .item = {sheet_text(callers->sheet, args[0].text)},
                         .number = {args[0].value, args[1].value}});
    }
}

void callers_read(struct callers *callers, const struct event *event)
{
    if (event->kind == EVENT_THREAD) {
        read_thread(callers, event);
    } else if (event->kind == EVENT_LOG && callers->call &&
               strcmp(event->log.topic, "tester") == 0) {
        end_call(callers, event->log.text);
    } else if (facts_calls(event, "call_server") ||
               facts_calls(event, "rsm_submit")) {
        read_call(callers, event);
    } else if ((event->kind == EVENT_CALL || event->kind == EVENT_RETURN) &&
               event->call.client >= 0) {
        read_operation(callers, event);
    }
}

void callers_release(struct callers *callers)
{
    map_free(&callers->operations);
    map_free(&callers->calls);
    map_free(&callers->seen);
}
