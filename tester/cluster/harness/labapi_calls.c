/* labapi_calls.c - RPCs between a course's own test and its servers.
 * Layer: tester/cluster/harness. See own.h and labapi/test.h.
 *
 * They travel on direct ends (labrpc/network.h), so they pass the door like any
 * RPC. Listeners hear of them as calls and as lines of the log, since messages
 * have servers or clerks at both ends. */
#include "tester/cluster/harness/own.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "base/random.h"
#include "raftapi/service.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/observe.h"
#include "tester/cluster/harness/servers.h"

void (*own_listener)(int server, bool to_server, struct record_type *type,
                     const void *record);

static void tell_record(int server, bool to_server, struct record_type *type,
                        const void *record)
{
    if (own_listener) {
        own_listener(server, to_server, type, record);
    }
}

static void log_call(const char *who, int server, const struct test_rpc *rpc,
                     const void *args, const void *reply)
{
    if (!lab_log_shows("tester") || door_replays()) {
        return;
    }
    OWNED char *asked = record_print(rpc->args, args);
    OWNED char *answer = reply ? record_print(rpc->reply, reply) : NULL;
    lab_log("tester", "%s server %d: %s %.200s%s%.200s", who, server,
            strchr(rpc->name, '.') + 1, asked, answer ? " -> " : "",
            answer ? answer : "");
}

/* ---- A server calls the test ---------------------------------------------*/

static void handle(void *receiver, const void *args, void *reply)
{
    static uint64_t requests;
    struct server *server = receiver;
    struct lab *lab = server->lab;
    const char *method = labrpc_method_served(lab->net);
    const struct test_entry *entry =
        own_find(ENTRY_HANDLER, lab->test->own->lab, strchr(method, '.') + 1);
    if (!entry) {
        entry = own_find(ENTRY_RPC, lab->test->own->lab, method);
        own_mistake(&(struct cluster){.lab = lab,
                                      .file = entry->file,
                                      .line = entry->line},
                    "server %d has called %s, but no TESTER_HANDLER() answers "
                    "this TESTER_RPC()",
                    server->index, strchr(method, '.') + 1);
    }
    const struct test_hook *hook = entry->data;
    struct cluster c = {
        .lab = lab,
        .file = entry->file,
        .line = entry->line,
        .key = random_key(random_key_text(lab->seed, "handler"), requests++),
    };
    tell_thread("handler", ARGS(NUMBER("server", server->index),
                                WORD("method", 0, method)));
    tell_record(server->index, false, hook->rpc->args, args);
    log_call("from", server->index, hook->rpc, args, NULL);
    sim_set_course_code(true); /* also while its reply is packed and freed */
    sim_node_excuse(server->node, true);
    hook->run(&c, server->index, args, reply);
    disturb_tester_reply(lab, server->index);
    sim_node_excuse(server->node, false);
    log_call("answers", server->index, hook->rpc, args, reply);
    tell_record(server->index, true, hook->rpc->reply, reply);
}

static bool is_of_kind(const struct test_rpc *rpc, const char *kind)
{
    size_t length = strlen(kind);
    return strncmp(rpc->name, kind, length) == 0 && rpc->name[length] == '.';
}

/* The list is never freed: there is one for each server of the run. */
static const struct labrpc_method *const *handlers_of(const char *lab)
{
    const struct labrpc_method **list = lab_xcalloc(1, sizeof(*list));
    const struct test_entry *entry;
    size_t count = 0;
    for (size_t i = 0; (entry = own_entry(i)) != NULL; i++) {
        if (entry->kind == ENTRY_RPC && is_of_kind(entry->data, "tester") &&
            own_find(ENTRY_RPC, lab, entry->name) == entry) {
            const struct test_rpc *rpc = entry->data;
            struct labrpc_method *method = lab_xmalloc(sizeof(*method));
            *method = (struct labrpc_method){strchr(rpc->name, '.') + 1,
                                             rpc->args, rpc->reply, handle};
            list = lab_xrealloc(list, (count + 2) * sizeof(*list));
            list[count++] = method;
            list[count] = NULL;
        }
    }
    return list;
}

static struct labrpc_end *direct_end(struct labrpc_network *net,
                                     const char *name, const char *to, int from)
{
    struct labrpc_end *end = labrpc_end_new(net, name);
    labrpc_assign_end(net, name, from, -1);
    labrpc_make_direct(end);
    labrpc_connect(net, name, to);
    labrpc_enable(net, name, true);
    return end;
}

void own_connect(struct server *server)
{
    struct labrpc_network *net = server->lab->net;
    char host[NAME_BYTES], name[2 * NAME_BYTES];
    snprintf(host, sizeof(host), "tester%d", server->index);
    if (!server->from_tester) {
        struct labrpc_server *tester = labrpc_server_new(NULL);
        labrpc_server_add(tester, "tester", server,
                          handlers_of(server->lab->test->own->lab));
        labrpc_add_server(net, host, tester);
        snprintf(name, sizeof(name), "tester-%d", server->index);
        server->from_tester = direct_end(net, name, server->wired.name, -1);
        snprintf(name, sizeof(name), "%d-tester", server->index);
        server->to_tester = direct_end(net, name, host, server->index);
    }
    server->embedded = (struct server_part){.kind = NULL};
}

/* ---- The test calls a server ---------------------------------------------*/

static void watch(struct own_call *call, const void *args, void *reply)
{
    struct cluster own = *call->c; /* checks must not move the caller's line */
    const struct test_entry *entry = own_find(
        ENTRY_WATCH, own.lab->test->own->lab, strchr(call->rpc->name, '.') + 1);
    if (entry) {
        const struct test_hook *hook = entry->data;
        own.watched = call;
        bool before = sim_set_course_code(true); /* a tape has no body */
        hook->run(&own, call->server, args, reply);
        sim_set_course_code(before);
    }
}

static bool call(struct cluster *c, struct deadline deadline, int index,
                 const struct test_rpc *rpc, const void *args, void *reply)
{
    static uint64_t calls;
    const struct server *server = lab_server(c->lab, index);
    struct own_call open = {c,        index,   rpc,
                            deadline, ++calls, .called = sim_now()};
    struct event_call event = {
        .function = "call_server",
        .client = -1,
        .key = bytes_of_text(rpc->name),
        .value = record_pack(rpc->args, args),
    };
    tell_call(server->index, &event);
    tell_record(server->index, true, rpc->args, args);
    bytes_free(&event.value);
    watch(&open, args, NULL);
    own_deadline_begin(&open);
    event.yes =
        server_runs(server) && labrpc_call(server->from_tester, rpc->name,
                                           rpc->args, args, rpc->reply, reply);
    own_deadline_end(&open);
    if (event.yes && observe_listeners > 0) {
        event.value = record_pack(rpc->reply, reply);
    }
    tell_return(server->index, &event);
    bytes_free(&event.value);
    log_call("calls", server->index, rpc, args, event.yes ? reply : NULL);
    if (event.yes) {
        tell_record(server->index, false, rpc->reply, reply);
        open.returned = sim_now();
        watch(&open, args, reply);
    }
    own_end_updates(&open);
    return event.yes;
}

/* A solution that fails to embed a kind must not pass for a mistake of the
 * test, so the reference decides which kinds a server may be asked for. */
static void check_kind(struct cluster *c, const struct server *server,
                       const struct test_rpc *rpc)
{
    const struct test_entry *embedded =
        own_find(RAFTLAB_ENTRY_EMBEDDED, c->lab->test->own->lab, "");
    const char *kind = role_info(server->group->role)->rpc_name;
    const char *part = server->embedded.kind;
    if (is_of_kind(rpc, kind) || !server_runs(server)) {
        return;
    }
    for (const char *const *at = embedded ? embedded->data : NULL; at && *at;
         at++) {
        if (is_of_kind(rpc, *at)) {
            return;
        }
    }
    if (!door_number(part && is_of_kind(rpc, part))) {
        own_mistake(
            c, "call_server() cannot send %s to server %d, whose kind is %s",
            rpc->name, server->index, kind);
    }
}

void (*own_before_call)(struct cluster *c, int server);

bool test_call(struct cluster *c, int server, const struct test_rpc *rpc,
               const void *args, void *reply)
{
    return own_call(c, (struct deadline){0}, server, rpc, args, reply);
}

bool own_call(struct cluster *c, struct deadline deadline, int server,
              const struct test_rpc *rpc, const void *args, void *reply)
{
    if (!c->lab->test->own->lab) {
        own_mistake(c, "call_server() is for the tests of your own lab");
    }
    own_check_server(c, server);
    if (record_first_set(rpc->reply, reply)) {
        own_mistake(c, "the reply of call_server() must be empty");
    }
    check_kind(c, lab_server(c->lab, server), rpc);
    if (own_before_call) {
        own_before_call(c, server);
    }
    return call(c, deadline, server, rpc, args, reply);
}

void own_repeat_call(struct cluster *c, int server, const char *method,
                     struct bytes packed)
{
    const struct test_entry *test = c->lab->test->own;
    const struct test_entry *entry =
        test ? own_find(ENTRY_RPC, test->lab, method) : NULL;
    if (!entry) {
        return;
    }
    const struct test_rpc *rpc = entry->data;
    OWNED void *args = lab_xcalloc(1, rpc->args->size);
    OWNED void *reply = lab_xcalloc(1, rpc->reply->size);
    if (record_unpack(rpc->args, packed, args) == LAB_OK) {
        call(c, (struct deadline){0}, server, rpc, args, reply);
    }
    record_free(rpc->args, args);
    record_free(rpc->reply, reply);
}

/* Its own stream of random numbers: a tape repeats it, but not the body. */
void own_setup(struct cluster *c)
{
    struct cluster own = {.lab = c->lab,
                          .key = random_key_text(c->lab->own_seed, "setup")};
    void (*setup)(struct cluster *) = own_settings(c->lab->test)->setup;
    if (sim_is_real()) {
        lab_not_applicable(c->lab, "begin",
                           "the servers of this lab cannot be ended on real "
                           "threads");
    }
    if (setup) {
        sim_set_course_code(true);
        setup(&own);
        sim_set_course_code(false);
    }
}
