/* json.c - a tape as lines of JSON.
 * Layer: tester/cluster/tape. See json.h. Each kind of line is a record,
 * because record_print() writes any text and any number so that JSON readers
 * agree. */
#include "tester/cluster/tape/json.h"

#include <stdlib.h>
#include <string.h>

RECORD(arg_line, TEXT(name) I64(value) TEXT(text));
RECORD(step_line, U64(t) TEXT(kind) INT(server) U64(thread) TEXT(name)
                      LIST(arg_line, args));
RECORD(call_line,
       U64(t) TEXT(kind) INT(server) U64(thread) U64(number) TEXT(function)
           INT(client) BYTES(key) BYTES(value) BOOL(yes) U64(index) U64(term));
RECORD(rpc_line, U64(t) TEXT(kind) TEXT(what) TEXT(why) U64(call) INT(from)
                     INT(to) TEXT(method) BOOL(is_reply) BOOL(awaited));
RECORD(save_line, U64(t) TEXT(kind) INT(server) U64(same) BYTES(new)
                      BOOL(has_snapshot) BYTES(snapshot));
RECORD(apply_line, U64(t) TEXT(kind) INT(server) TEXT(what) BOOL(is_snapshot)
                       U64(index) U64(term) BYTES(bytes));
RECORD(state_line, U64(t) TEXT(kind) INT(server) TEXT(role) U64(term)
                       U64(commit_index) U64(last_index));
RECORD(text_line, U64(t) TEXT(kind) INT(server) TEXT(topic) TEXT(text));
RECORD(stall_line, U64(t) TEXT(kind) INT(server) U64(ns) BOOL(whole));
RECORD(end_line, U64(t) TEXT(kind));

/* Records own their texts, but these are only read. */
static char *text_of(const char *text)
{
    return (char *)(uintptr_t)text;
}

static char *print_step(const struct event *event, const char *kind)
{
    enum { MOST = 16 };
    struct arg_line args[MOST];
    struct step_line line = {.t = event->at,
                             .kind = text_of(kind),
                             .server = event->server,
                             .thread = event->thread,
                             .name = text_of(event->step.name),
                             .args = args};
    for (const struct step_arg *arg = event->step.args;
         arg->name && line.args_count < MOST; arg++) {
        args[line.args_count++] = (struct arg_line){
            text_of(arg->name), arg->value, text_of(arg->text)};
    }
    return record_print(&record_step_line, &line);
}

static char *print_call(const struct event *event, const char *kind)
{
    const struct event_call *call = &event->call;
    struct call_line line = {.t = event->at,
                             .kind = text_of(kind),
                             .server = event->server,
                             .thread = event->thread,
                             .number = call->number,
                             .function = text_of(call->function),
                             .client = call->client,
                             .key = call->key,
                             .value = call->value,
                             .yes = call->yes,
                             .index = call->index,
                             .term = call->term};
    return record_print(&record_call_line, &line);
}

/* The message as a member of the line, because it is a record of its own. */
static char *add_message(char *line, const struct labrpc_event *rpc)
{
    char *message =
        rpc->type ? record_print_packed(rpc->type, rpc->content) : NULL;
    if (message) {
        size_t size = strlen(line) - 1; /* without the last brace */
        size_t room = size + strlen(message) + sizeof(",\"message\":}");
        line = lab_xrealloc(line, room);
        snprintf(line + size, room - size, ",\"message\":%s}", message);
        free(message);
    }
    return line;
}

static char *print_rpc(const struct event *event)
{
    static const char *const whats[] = {"sent", "delivered", "answered",
                                        "late", "returned",  "failed"};
    static const char *const whys[] = {"",        "unreachable", "lost",
                                       "dropped", "gone",        "caller gone"};
    const struct labrpc_event *rpc = event->rpc;
    struct rpc_line line = {.t = event->at,
                            .kind = text_of("rpc"),
                            .what = text_of(whats[rpc->what]),
                            .why = text_of(whys[rpc->why]),
                            .call = rpc->call,
                            .from = rpc->from,
                            .to = rpc->to,
                            .method = text_of(rpc->method),
                            .is_reply = rpc->is_reply,
                            .awaited = rpc->awaited};
    return add_message(record_print(&record_rpc_line, &line), rpc);
}

static char *print_save(const struct event *event)
{
    const struct persister_event *save = event->save;
    struct save_line line = {
        .t = event->at,
        .kind = text_of("save"),
        .server = event->server,
        .same = save->same,
        .new = {save->state.data + save->same, save->state.size - save->same},
        .has_snapshot = save->has_snapshot,
        .snapshot = save->snapshot};
    return record_print(&record_save_line, &line);
}

static char *print_apply(const struct event *event)
{
    static const char *const whats[] = {"put", "taken", "taken by tester"};
    const struct apply_msg *msg = event->apply.msg;
    struct apply_line line = {.t = event->at,
                              .kind = text_of("apply"),
                              .server = event->server,
                              .what = text_of(whats[event->apply.what]),
                              .is_snapshot = msg->is_snapshot,
                              .index = msg->index,
                              .term = msg->term,
                              .bytes = msg->bytes};
    return record_print(&record_apply_line, &line);
}

static char *print_state(const struct event *event)
{
    static const char *const roles[] = {"follower", "candidate", "leader"};
    const struct lab_state_report *state = event->state;
    bool has_role = state->role >= LAB_FOLLOWER && state->role <= LAB_LEADER;
    struct state_line line = {
        .t = event->at,
        .kind = text_of("state"),
        .server = event->server,
        .role = text_of(has_role ? roles[state->role] : "unknown"),
        .term = state->term,
        .commit_index = state->commit_index,
        .last_index = state->last_index};
    return record_print(&record_state_line, &line);
}

static char *print_text(const struct event *event, const char *kind,
                        const char *topic, const char *text)
{
    struct text_line line = {event->at, text_of(kind), event->server,
                             text_of(topic), text_of(text)};
    return record_print(&record_text_line, &line);
}

static char *print_stall(const struct event *event)
{
    struct stall_line line = {event->at, text_of("stall"), event->server,
                              event->stall.ns, event->stall.whole};
    return record_print(&record_stall_line, &line);
}

char *json_event(const struct event *event)
{
    switch (event->kind) {
    case EVENT_STEP:
        return print_step(event, "step");
    case EVENT_THREAD:
        return print_step(event, "thread");
    case EVENT_CALL:
        return print_call(event, "call");
    case EVENT_RETURN:
        return print_call(event, "return");
    case EVENT_RPC:
        return print_rpc(event);
    case EVENT_SAVE:
        return print_save(event);
    case EVENT_APPLY:
        return print_apply(event);
    case EVENT_STATE:
        return print_state(event);
    case EVENT_LOG:
        return print_text(event, "log", event->log.topic, event->log.text);
    case EVENT_STALL:
        return print_stall(event);
    case EVENT_FAIL:
        return print_text(event, "fail", event->fail.rule,
                          event->fail.sentence);
    case EVENT_END:
        break;
    }
    struct end_line line = {event->at, text_of("end")};
    return record_print(&record_end_line, &line);
}

static bool write_line(char *line, FILE *to)
{
    bool written = fputs(line, to) >= 0 && putc('\n', to) != EOF;
    free(line);
    return written;
}

bool json_write(struct tape *tape, FILE *to)
{
    struct tape_head head = *tape_head(tape);
    bool written = write_line(record_print(&record_tape_head, &head), to);
    const struct event *event;
    while (written && (event = tape_next(tape))) {
        written = write_line(json_event(event), to);
    }
    return written && fflush(to) == 0;
}
