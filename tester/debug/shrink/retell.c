/* retell.c - the tape of a shrunk run, in sentences.
 * Layer: tester/debug/shrink. See retell.h. */
#include "tester/debug/shrink/retell.h"

#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "tester/cluster/harness/clients/ownership.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/own_episode.h"
#include "tester/debug/shrink/action_text.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/map.h"

enum { NAME_MOST = 48, FIELDS_MOST = 120 };

struct thread {
    bool is_of_test, begins_action;
    char handles[NAME_MOST]; /* the TESTER_RPC() that it answers, */
    int64_t caller;          /* and for which server */
};

struct clerk {
    char operation[NAME_MOST], method[NAME_MOST];
    uint8_t value[NAME_MOST]; /* the beginning of what it writes */
    size_t value_size;
    uint64_t open;  /* the call that a handler has and has not answered, */
    int server;     /* and where */
    bool has_begun; /* a server may have acted on a request of this operation */
    bool has_retried;
};

struct message {
    int from, to;
    char method[NAME_MOST], fields[FIELDS_MOST];
};

/* A call_server(). */
struct question {
    size_t line;
    struct record_type *reply;
};

struct reader {
    const struct actions *actions;
    struct retold told;
    const struct event *event;
    struct map *threads, *clerks, *messages, *asked;
    int servers, step, clerk_count;
    struct call last_told; /* without its bytes, */
    size_t last_line;      /* and where */
    bool has_begun;        /* the test's body */
    size_t change; /* the line of a join, leave or move, plus 1; 0: none */
    bool reads_messages;
    bool has_steps; /* they are printed, so the test's threads are not told, */
    bool in_own_code; /* unless they run its own code */
    unsigned shards;  /* of the keys in the actions, a bit for each */
    long owners[OWNED_SHARDS_MAX];
};

/* Both texts are valid until the next line is added. */
static struct text rest_of(struct retold_line *line)
{
    LAB_ASSERT(line);
    return (struct text){line->text + strlen(line->text),
                         line->text + sizeof(line->text)};
}

static struct text add_line(struct reader *in, enum retold_kind kind,
                            bool is_action)
{
    struct retold *told = &in->told;
    if ((told->count & (told->count - 1)) == 0) { /* 0, 1, 2, 4, ... */
        told->lines = lab_xrealloc(told->lines, (2 * told->count + 1) *
                                                    sizeof(*told->lines));
    }
    told->lines[told->count] = (struct retold_line){
        kind, is_action, in->step, in->event ? in->event->at : 0, ""};
    return rest_of(&told->lines[told->count++]);
}

static struct thread *thread_of(struct reader *in)
{
    return map_at(&in->threads, KEY(in->event->thread), sizeof(struct thread));
}

static struct clerk *clerk_at(struct reader *in, int number)
{
    return map_at(&in->clerks, KEY(number), sizeof(struct clerk));
}

static void keep_name(char name[NAME_MOST], const char *method)
{
    const char *dot = method ? strrchr(method, '.') : NULL;
    snprintf(name, NAME_MOST, "%s", dot ? dot + 1 : method ? method : "");
}

/* ---- Single messages -----------------------------------------------------*/

static void put_host(const struct reader *in, struct text *text, int64_t host)
{
    int servers = in->servers;
    text_put(text, host < servers ? "server %d" : "clerk %d",
             (int)(host < servers ? host : host - servers));
}

static void put_message(const struct reader *in, struct text *text,
                        const struct message *request, bool is_reply)
{
    if (is_reply) {
        text_put(text, "the reply of server %d to ", request->to);
    }
    put_host(in, text, request->from);
    text_put(text, "'s %s%s", request->method, request->fields);
    if (!is_reply) {
        text_put(text, " to server %d", request->to);
    }
}

static void tell_fault(struct reader *in, const struct message *request,
                       unsigned fault, sim_ns delay)
{
    struct text text = add_line(in, RETOLD_FAULT, true);
    if (fault == DELAY_TESTER) {
        text_put(&text, "the test's reply to server %d's %s", request->from,
                 request->method);
    } else {
        put_message(in, &text, request,
                    fault & (LOSE_REPLY | DELAY_REPLY | LATE_REPLY));
    }
    if (fault & (LOSE_REQUEST | LOSE_REPLY)) {
        text_put(&text, " is lost");
    } else if (fault == LATE_COPY && delay % 4 == 0) { /* see labrpc.c */
        text_put(&text, " arrives twice");
    } else {
        text_put(&text, " %s %.3f s",
                 fault & (REPEAT_REQUEST | LATE_COPY) ? "will come again in"
                 : fault == ORPHAN_REQUEST ? "fails, but will arrive in"
                                           : "is held for",
                 (double)delay / 1e9);
    }
}

static struct message *request_of(struct reader *in, uint64_t call)
{
    return map_at(&in->messages, KEY(call), sizeof(struct message));
}

static void read_struck(struct reader *in, const struct step_arg *args)
{
    struct step_facts facts = step_facts_of(-1, args);
    const struct step_arg *call = args;
    while (call->name && strcmp(call->name, "call") != 0) {
        call++;
    }
    if (call->name && in->actions->has_strikes) {
        struct message *request = request_of(in, (uint64_t)call->value);
        if (call->text) { /* the test is the callee */
            keep_name(request->method, call->text);
            request->from = (int)facts.args[0];
        }
        tell_fault(in, request, (unsigned)facts.args[2], (sim_ns)facts.args[5]);
    }
}

static void read_trapped(struct reader *in, const struct step_arg *args)
{
    struct step_facts facts = step_facts_of(-1, args);
    struct text text = add_line(in, RETOLD_FAULT, false);
    text_put(&text, "message %d is ", (int)facts.args[0]);
    put_message(in, &text, request_of(in, (uint64_t)facts.args[1]),
                facts.args[2] != 0);
}

static void read_message(struct reader *in, const struct labrpc_event *rpc)
{
    struct message *request = request_of(in, rpc->call);
    if (rpc->what == LABRPC_SENT) {
        *request = (struct message){.from = rpc->from, .to = rpc->to};
        keep_name(request->method, rpc->method);
        put_fields(
            &(struct text){request->fields, request->fields + FIELDS_MOST},
            rpc->type, rpc->content);
    } else if (rpc->why == LABRPC_LOST && in->actions->has_losses) {
        tell_fault(in, request, rpc->is_reply ? LOSE_REPLY : LOSE_REQUEST, 0);
    }
}

/* ---- Retries -------------------------------------------------------------*/

/* A clerk that looks for the leader also repeats its request. That matters
 * only after a leader has taken it, or a reply has gone missing. */
static void follow_clerk(struct reader *in, const struct labrpc_event *rpc)
{
    int number = rpc->from - in->servers;
    struct clerk *clerk = clerk_at(in, number);
    char method[NAME_MOST];
    keep_name(method, rpc->method);
    bool writes = clerk->value_size > 0 && rpc->content.size > 0 &&
                  memmem(rpc->content.data, rpc->content.size, clerk->value,
                         clerk->value_size);
    if (rpc->what == LABRPC_DELIVERED && writes && !clerk->has_begun) {
        keep_name(clerk->method, method);
        clerk->open = rpc->call;
        clerk->server = rpc->to;
    } else if (rpc->what == LABRPC_FAILED && rpc->call == clerk->open) {
        clerk->has_begun = true;
    } else if (rpc->what == LABRPC_RETURNED && rpc->call == clerk->open) {
        clerk->open = 0;
    } else if (rpc->what == LABRPC_SENT && clerk->has_begun &&
               !clerk->has_retried && writes &&
               strcmp(method, clerk->method) == 0) {
        struct text text = add_line(in, RETOLD_RETRY, false);
        text_put(&text,
                 "clerk %d retries its %s, which has already reached server %d",
                 number, clerk->operation, clerk->server);
        clerk->has_retried = true;
    }
}

static void follow_operations(struct reader *in, const struct event *event)
{
    enum lin_function function;
    int number = event->call.client;
    if (facts_clerk(event, &function) && number >= 0) {
        struct clerk *clerk = clerk_at(in, number);
        *clerk = (struct clerk){.open = 0};
        if (event->kind == EVENT_CALL && function != LIN_READ) {
            keep_name(clerk->operation,
                      function == LIN_APPEND ? "append" : "put");
            size_t size = event->call.value.size;
            clerk->value_size = size < NAME_MOST ? size : NAME_MOST;
            if (size > 0) {
                memcpy(clerk->value, event->call.value.data, clerk->value_size);
            }
        }
        in->clerk_count =
            number < in->clerk_count ? in->clerk_count : number + 1;
    } else if (event->kind == EVENT_RETURN && event->call.yes &&
               facts_calls(event, "raft_start")) {
        for (int i = 0; i < in->clerk_count && i < UINT16_MAX; i++) {
            struct clerk *clerk = clerk_at(in, i);
            clerk->has_begun |= clerk->open && clerk->server == event->server;
        }
    }
}

/* ---- Shards --------------------------------------------------------------*/

static void tell_change(struct reader *in, const struct call *call)
{
    const char *numbers = (const char *)call->key.data;
    const char *second = strchr(numbers, ' ');
    struct text text =
        add_line(in, in->has_steps ? RETOLD_ASIDE : RETOLD_FAULT, false);
    in->change = in->told.count;
    if (in->has_steps) {
        text_put(&text, "in the new configuration");
        return;
    }
    if (call->kind->kind == STEP_CTRLER_MOVE && second) {
        text_put(&text, "the test calls Move(%.*s,%s)", (int)(second - numbers),
                 numbers, second);
        return;
    }
    text_put(&text, second ? "groups " : "group ");
    for (const char *at = numbers; *at != '\0'; at++) {
        text_put(&text, *at == ' ' ? ", " : "%c", *at);
    }
    text_put(&text, " %s%s",
             call->kind->kind == STEP_CTRLER_JOIN ? "join" : "leave",
             second ? "" : "s");
}

static void read_configuration(struct reader *in, const struct step_arg *args)
{
    const char *at = args[0].name && args[1].name ? args[1].text : NULL;
    if (in->change == 0) {
        struct text text = add_line(in, RETOLD_FAULT, false);
        text_put(&text, "configuration %d is proposed", (int)args[0].value);
        in->change = in->told.count;
    }
    struct retold_line *line = &in->told.lines[in->change - 1];
    struct text text = rest_of(line);
    line->kind = in->shards || in->has_steps ? RETOLD_ASIDE : RETOLD_FAULT;
    in->change = 0;
    for (int shard = 0; at && *at != '\0' && shard < OWNED_SHARDS_MAX;
         shard++) {
        char *end;
        long before = in->owners[shard], owner = strtol(at, &end, 10);
        if (owner != before && (in->shards >> shard & 1)) {
            text_put(&text, "%s shard %d ",
                     line->kind == RETOLD_ASIDE ? ":" : ",", shard);
            text_put(&text, before ? "moves from group %ld" : "goes", before);
            text_put(&text, " to group %ld", owner);
            line->kind = RETOLD_FAULT;
        }
        in->owners[shard] = owner;
        at = end;
    }
}

/* The shards of the actions' keys, and the one that is stuck. */
static unsigned shards_of(const struct actions *actions)
{
    unsigned shards =
        actions->stuck_shard ? 1U << (actions->stuck_shard - 1) : 0;
    for (size_t i = 0; actions->test && i < actions->count; i++) {
        const struct role_info *service = role_info(actions->test->service);
        if (service->shard_of && is_workload(actions->calls[i])) {
            shards |= 1U << service->shard_of(actions->calls[i]->key);
        }
    }
    return shards;
}

/* ---- Steps ---------------------------------------------------------------*/

/* A restart is a crash, a start and a connection. Return the last line if it
 * is such a part of this one. */
static struct retold_line *part_before(struct reader *in, enum step_kind kind)
{
    const struct call *last = &in->last_told;
    return in->told.count == in->last_line + 1 && last->kind &&
                   last->kind->kind == kind &&
                   last->server == in->event->server &&
                   in->event->at - last->at < SIM_MS
               ? &in->told.lines[in->last_line]
               : NULL;
}

static void tell_action(struct reader *in, const struct call *call)
{
    struct thread *thread = thread_of(in);
    enum step_kind kind = call->kind->kind;
    bool is_action = thread->begins_action;
    struct retold_line *part =
        kind == STEP_RESTART   ? part_before(in, STEP_CRASH)
        : kind == STEP_CONNECT ? part_before(in, STEP_RESTART)
                               : NULL;
    thread->begins_action = false;
    if (part && kind == STEP_CONNECT && !is_action) {
        *strrchr(part->text, ',') = '\0'; /* it is cut off no more */
        return;
    }
    if (part && kind == STEP_RESTART && !(is_action && part->is_action)) {
        is_action |= part->is_action;
        in->told.count--;
    }
    struct text text =
        add_line(in, is_workload(call) ? RETOLD_CALL : RETOLD_FAULT, is_action);
    action_say(&text, call);
    in->last_told = (struct call){call->kind, call->server, .at = call->at};
    in->last_line = in->told.count - 1;
    if (thread->handles[0] != '\0') {
        text_put(&text, ", while the test handles server %d's %s",
                 (int)thread->caller, thread->handles);
    }
    if (kind == STEP_CALL_SERVER) {
        struct question *asked =
            map_at(&in->asked, KEY(in->event->call.number), sizeof(*asked));
        *asked = (struct question){in->told.count - 1, call->reply_type};
    }
}

static void expect_reply(struct reader *in, const struct call *call)
{
    struct question *asked =
        map_at(&in->asked, KEY(in->event->call.number), sizeof(*asked));
    *asked = (struct question){in->told.count, call->reply_type};
    add_line(in,
             in->actions->ending == ENDING_OWN ? RETOLD_ASIDE : RETOLD_REPLY,
             false);
}

static void read_call(struct reader *in)
{
    char error[128];
    struct call call;
    const struct thread *thread = thread_of(in);
    const struct actions *actions = in->actions;
    if (!call_of_event(in->event, in->servers, &call, error, sizeof(error)) ||
        !call.kind) {
        return;
    }
    enum step_kind kind = call.kind->kind;
    /* Other threads are handlers, or crash a server at its stop point. */
    bool is_told =
        !thread->is_of_test ? thread->handles[0] != '\0' ||
                                  (kind == STEP_CRASH && in->has_begun)
        : in->has_steps ? in->in_own_code
                        : thread->begins_action || kind == STEP_RESTART ||
                              actions->ending == ENDING_OWN;
    if (kind >= STEP_CTRLER_JOIN && kind <= STEP_CTRLER_MOVE) {
        tell_change(in, &call);
    } else if (kind == STEP_CALL_SERVER && in->has_steps && !is_told) {
        action_find_types(&call, actions->test);
        expect_reply(in, &call);
    } else if (is_told && call.kind->sentence && kind != STEP_ALLOW_LOSS &&
               !(actions->has_strikes && is_random_fault(&call))) {
        action_find_types(&call, actions->test);
        tell_action(in, &call);
    }
    call_release(&call);
}

static void read_reply(struct reader *in, const struct event_call *call)
{
    const struct question *asked = map_find(in->asked, KEY(call->number));
    if (asked) {
        struct text text = rest_of(&in->told.lines[asked->line]);
        bool is_alone = in->told.lines[asked->line].text[0] == '\0';
        if (!call->yes) {
            text_put(&text,
                     is_alone ? "it gets no reply" : ", and gets no reply");
        } else if (has_fields(asked->reply)) {
            text_put(&text, is_alone ? "it replies" : ", which replies");
            put_fields(&text, asked->reply, call->value);
        }
    }
}

/* False: the premise begins. */
static bool read_thread(struct reader *in, const struct event_step *step)
{
    const struct step_arg *args = step->args;
    struct thread *thread = thread_of(in);
    if (strcmp(step->name, "begin") == 0) {
        in->has_begun = thread->is_of_test = true;
    } else if (strcmp(step->name, "action") == 0) {
        thread->begins_action = true;
    } else if (strcmp(step->name, "operation") == 0) {
        thread->begins_action = false;
    } else if (strcmp(step->name, "scenario_step") == 0) {
        in->step = (int)args[0].value;
    } else if (strcmp(step->name, "round") == 0) {
        in->in_own_code = args[0].value == ROUND_CHECKS;
    } else if (strcmp(step->name, "configuration") == 0) {
        read_configuration(in, args);
    } else if (strcmp(step->name, "struck") == 0) {
        read_struck(in, args);
    } else if (strcmp(step->name, "trapped") == 0) {
        read_trapped(in, args);
    } else if (strcmp(step->name, "handler") == 0 && args[0].name &&
               args[1].name) {
        thread->caller = args[0].value;
        keep_name(thread->handles, args[1].text);
    }
    return strcmp(step->name, "premise") != 0;
}

static bool read_event(struct reader *in, const struct event *event)
{
    in->event = event;
    if (event->kind == EVENT_THREAD) {
        return read_thread(in, &event->step);
    }
    if (event->kind == EVENT_STEP || event->kind == EVENT_CALL) {
        read_call(in);
    } else if (event->kind == EVENT_RETURN) {
        read_reply(in, &event->call);
    } else if (event->kind == EVENT_RPC && in->reads_messages) {
        read_message(in, event->rpc);
    }
    if (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) {
        follow_operations(in, event);
    } else if (event->kind == EVENT_RPC && event->rpc->from >= in->servers) {
        follow_clerk(in, event->rpc);
    }
    return true;
}

static struct retold read_tape(FILE *file, struct reader in)
{
    const struct actions *actions = in.actions;
    struct tape *tape = probed_tape(file);
    if (!tape) {
        return (struct retold){NULL, 0};
    }
    in.servers = tape_head(tape)->servers;
    in.reads_messages =
        actions->loss_count > 0 || (actions->test && actions->test->own);
    if (actions->count > 0 && actions->calls[0] == &actions->unreliable) {
        struct text text = add_line(&in, RETOLD_FAULT, true);
        action_say(&text, &actions->unreliable);
    }
    const struct event *event;
    do {
        event = tape_next(tape);
    } while (event && read_event(&in, event));
    tape_close(tape);
    map_free(&in.threads);
    map_free(&in.clerks);
    map_free(&in.messages);
    map_free(&in.asked);
    return in.told;
}

struct retold retell(FILE *tape, const struct actions *actions)
{
    return read_tape(tape,
                     (struct reader){actions, .shards = shards_of(actions)});
}

struct retold retell_scenario(FILE *tape, const struct shrink_plan *plan)
{
    enum scenario_kind first = plan->steps[0].kind;
    bool has_body = first == LIKE_TEST || first == LIKE_EPISODE;
    struct actions actions = {plan->head.test,
                              .ending = has_body ? ENDING_OWN : ENDING_HISTORY};
    struct reader in = {&actions, .has_steps = true, .in_own_code = has_body};
    int (*shard_of)(struct bytes) =
        actions.test ? role_info(actions.test->service)->shard_of : NULL;
    for (size_t i = 0; shard_of && i < plan->count; i++) {
        const struct scenario_step *step = &plan->steps[i];
        if (step->kind >= LIKE_GET && step->kind <= LIKE_PUT_VERSION) {
            in.shards |= 1U << shard_of(step->key_bytes);
        } else if (step->kind == LIKE_DEMAND_SHARD) {
            in.shards |= 1U << step->numbers[0];
        }
    }
    return read_tape(tape, in);
}
