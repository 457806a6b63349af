/* event_text.c - says in one line what happened in a run.
 * Layer: tester/run/report. Runs as framework code of a simulated run: the
 * state is that of the process. See event_text.h. */
#include "tester/run/report/event_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/text.h"
#include "tester/cluster/harness/clients/versions.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/oracle/command.h"
#include "tester/cluster/oracle/oracle_members.h"
#include "tester/cluster/oracle/oracle_names.h"
#include "tester/run/report/rules.h"

/* What the log has said last of a server's state. */
struct known {
    struct known_state state;
    unsigned offered, refused; /* commands, by number: the last ones */
};

static struct {
    int servers;
    struct known *known;         /* by server */
    const struct oracle *oracle; /* that numbers the commands of this event */
} here;

void event_text_begin(int servers)
{
    here.servers = servers;
    here.known = lab_xcalloc((size_t)servers, sizeof(here.known[0]));
}

static const struct oracle *oracle_at(int host)
{
    const struct lab *lab = lab_running();
    return host >= 0 && host < lab->count ? lab_oracle(lab, host) : lab->oracle;
}

/* ---- Text ----------------------------------------------------------------*/

static void add_host(struct text *to, int host)
{
    if (host < here.servers) {
        text_put(to, "S%d", host);
    } else {
        text_put(to, "C%d", host - here.servers);
    }
}

/* ---- Commands and other bytes --------------------------------------------*/

/* Random bytes say nothing: write a command as its number, texts as they are,
 * and of others how many there are. */
static void add_bytes(struct text *to, struct bytes bytes)
{
    enum { SHOWN = 64 };
    unsigned command = oracle_number(here.oracle, bytes);
    size_t readable = 0;
    while (readable < bytes.size && bytes.data[readable] >= 0x20 &&
           bytes.data[readable] <= 0x7e) {
        readable++;
    }
    if (command) {
        text_put(to, "c%u", command);
    } else if (readable == bytes.size && readable <= SHOWN) {
        text_put(to, "\"%.*s\"", (int)readable, (const char *)bytes.data);
    } else {
        text_put(to, "(%zu bytes)", bytes.size);
    }
}

/* ---- Records -------------------------------------------------------------*/

static unsigned digit_value(char digit)
{
    return (unsigned)(digit <= '9' ? digit - '0' : digit - 'a' + 10);
}

/* Write bytes that record_print() has printed as digits. They are decoded in
 * place. */
static void add_digits(struct text *to, char *digits, size_t count)
{
    uint8_t *bytes = (uint8_t *)digits;
    for (size_t i = 0; i < count / 2; i++) {
        bytes[i] = (uint8_t)(digit_value(digits[2 * i]) << 4 |
                             digit_value(digits[2 * i + 1]));
    }
    add_bytes(to, (struct bytes){bytes, count / 2});
}

/* The length of a JSON string behind its first quote. */
static size_t string_length(const char *from)
{
    size_t length = 0;
    while (from[length] != '"') {
        length += from[length] == '\\' ? 2 : 1;
    }
    return length;
}

/* Write a record of JSON for people: {term:2, entries:[{command:c1}]}. */
static void add_record(struct text *to, char *json)
{
    while (*json != '\0' && to->at + 1 < to->end) {
        if (*json != '"') {
            size_t plain = strcspn(json, "\",");
            text_put(to, "%.*s", (int)plain, json);
            json += plain;
            if (*json == ',') {
                text_put(to, ", ");
                json++;
            }
            continue;
        }
        size_t length = string_length(json + 1);
        char *after = json + 1 + length + 1;
        if (*after == ':') {
            text_put(to, "%.*s", (int)length, json + 1);
        } else if (strncmp(json, "\"0x", 3) == 0) {
            add_digits(to, json + 3, length - 2);
        } else {
            text_put(to, "%.*s", (int)length + 2, json);
        }
        json = after;
    }
}

/* ---- The network ---------------------------------------------------------*/

static const char *reason(const struct labrpc_event *rpc)
{
    switch (rpc->why) {
    case LABRPC_UNREACHABLE:
        return "out of reach";
    case LABRPC_LOST:
        return rpc->is_reply ? "reply lost" : "request lost";
    case LABRPC_DROPPED:
        return rpc->is_reply ? "reply dropped by the test"
                             : "request dropped by the test";
    case LABRPC_GONE:
        return "server crashed or cut off";
    case LABRPC_CALLER_GONE:
        return "caller crashed";
    case LABRPC_FINE:
        break;
    }
    return "";
}

/* "to" or "from" a host, and the fields of the message. */
static void add_message(struct text *to, const char *preposition, int host,
                        const struct labrpc_event *rpc)
{
    text_put(to, " %s ", preposition);
    add_host(to, host);
    char *json = labrpc_print(rpc);
    text_put(to, " ");
    add_record(to, json);
    free(json);
}

static void add_rpc(struct text *to, const struct labrpc_event *rpc)
{
    const char *dot = strrchr(rpc->method, '.');
    text_put(to, "%s #%" PRIu64, dot ? dot + 1 : rpc->method, rpc->call);
    switch (rpc->what) {
    case LABRPC_SENT:
        add_message(to, "to", rpc->to, rpc);
        if (rpc->why == LABRPC_UNREACHABLE) {
            text_put(to, ", %s", reason(rpc));
        }
        break;
    case LABRPC_DELIVERED:
        add_message(to, "from", rpc->from, rpc);
        break;
    case LABRPC_ANSWERED:
        if (rpc->awaited) {
            add_message(to, "reply to", rpc->from, rpc);
        } else {
            text_put(to, " handled, nobody awaits a reply");
        }
        break;
    case LABRPC_LATE:
        text_put(to, " reply will be late");
        break;
    case LABRPC_RETURNED:
        add_message(to, "reply from", rpc->to, rpc);
        break;
    case LABRPC_FAILED:
        text_put(to, " to ");
        add_host(to, rpc->to);
        text_put(to, " fails: %s", reason(rpc));
        break;
    }
}

/* ---- Other events --------------------------------------------------------*/

static void add_step(struct text *to, const struct event_step *step)
{
    text_put(to, "%s", step->name);
    for (const struct step_arg *arg = step->args; arg->name; arg++) {
        if (arg->text) {
            text_put(to, " %s %s", arg->name, arg->text);
        } else {
            text_put(to, " %s %" PRId64, arg->name, arg->value);
        }
    }
}

static void add_set(struct text *to, const char *before, uint64_t servers)
{
    for (int i = 0; servers >> i != 0; i++) {
        if (servers >> i & 1) {
            text_put(to, "%s %d", before, i);
            before = "";
        }
    }
}

/* Listeners hear of raft_change() as of raft_start() with a special command. */
static void add_function(struct text *to, const struct event_call *call)
{
    struct command command;
    struct raft_members members;
    if (command_unpack(call->value, &command) &&
        change_of_value(command.value, &members)) {
        add_set(to, "raft_change to voters", members.voters);
        add_set(to, ", learners", members.learners);
        text_put(to, ", by");
    } else {
        text_put(to, "%s", call->function);
    }
    if (call->key.size > 0) {
        text_put(to, " ");
        add_bytes(to, call->key);
    }
}

static void add_call(struct text *to, const struct event_call *call)
{
    add_function(to, call);
    if (strcmp(call->function, "versioned_put") == 0) {
        text_put(to, " at version %" PRIu64, call->index);
    } else if (strcmp(call->function, "raft_transfer") == 0) {
        text_put(to, " to server %" PRIu64, call->index);
    } else if (call->index > 0 && call->client >= 0) {
        text_put(to, " number %" PRIu64, call->index);
    } else if (call->index > 0) {
        text_put(to, " up to index %" PRIu64, call->index);
    }
    if (call->value.size > 0) {
        text_put(to, " ");
        add_bytes(to, call->value);
    }
}

static void add_return(struct text *to, const struct event_call *call)
{
    add_function(to, call);
    if (strcmp(call->function, "raft_start") != 0) {
        text_put(to, " returns");
        if (strcmp(call->function, "rsm_submit") == 0 && !call->yes) {
            text_put(to, ": not executed");
        } else if (strcmp(call->function, "raft_read") == 0) {
            text_put(to, call->yes ? " index %" PRIu64 : " false", call->index);
        } else if (strcmp(call->function, "versioned_put") == 0) {
            text_put(to, " %s", status_name(call->status));
        } else if (strcmp(call->function, "versioned_get") == 0) {
            text_put(to, " version %" PRIu64 " ", call->index);
            add_bytes(to, call->value);
        } else if (call->value.data) {
            text_put(to, " ");
            add_bytes(to, call->value);
        }
        return;
    }
    text_put(to, " ");
    add_bytes(to, call->value);
    if (call->yes) {
        text_put(to, ": index %" PRIu64 ", term %" PRIu64, call->index,
                 call->term);
    } else {
        text_put(to, ": not the leader");
    }
}

static void add_apply(struct text *to, const struct apply_msg *msg)
{
    text_put(to, "%s index %" PRIu64 ", term %" PRIu64 ": ",
             msg->is_snapshot ? "snapshot up to" : "command at", msg->index,
             msg->term);
    add_bytes(to, msg->bytes);
}

static void add_save(struct text *to, const struct persister_event *save)
{
    text_put(to, "%zu bytes of state", save->state.size);
    if (save->same > 0) {
        text_put(to, ", new from byte %zu on", save->same);
    }
    if (save->has_snapshot) {
        text_put(to, "; %zu of snapshot", save->snapshot.size);
    }
}

static void add_state(struct text *to, const struct known *known)
{
    static const char *const roles[] = {"follower", "candidate", "leader"};
    const struct lab_state_report *state = &known->state.now;
    bool has_role = state->role >= LAB_FOLLOWER && state->role <= LAB_LEADER;
    if (!known->state.reported) {
        text_put(to, "%s in term %" PRIu64,
                 state->role == LAB_LEADER ? "leader" : "not leader",
                 state->term);
        return;
    }
    text_put(to,
             "%s in term %" PRIu64 ", commit index %" PRIu64 ", last %" PRIu64,
             has_role ? roles[state->role] : "no known role", state->term,
             state->commit_index, state->last_index);
}

/* ---- Topics --------------------------------------------------------------*/

/* Tests ask for the state all the time. lab_state() says more, and earlier. */
bool event_follow_state(struct known_state *known, const struct event *event)
{
    struct known_state old = *known;
    if (event->kind == EVENT_STATE) {
        *known = (struct known_state){*event->state, true, true};
    } else if (event->kind == EVENT_RETURN && !known->reported &&
               strcmp(event->call.function, "raft_get_state") == 0) {
        known->any = true;
        known->now.term = event->call.term;
        known->now.role = event->call.yes ? LAB_LEADER : LAB_FOLLOWER;
    } else if (event->kind == EVENT_STEP &&
               strcmp(event->step.name, "start") == 0) {
        *known = (struct known_state){.any = false};
    }
    return known->any && (!old.any || old.now.role != known->now.role ||
                          old.now.term != known->now.term ||
                          old.now.commit_index != known->now.commit_index ||
                          old.now.last_index != known->now.last_index);
}

static bool offers_command(const struct event_call *call)
{
    return strcmp(call->function, "raft_start") == 0 ||
           strcmp(call->function, "rsm_submit") == 0;
}

/* Tests offer a command to each server, again and again, until one takes it.
 * Once is enough for the log. */
static bool is_refused_again(const struct event *event)
{
    const struct event_call *call = &event->call;
    if (!offers_command(call)) {
        return false;
    }
    struct known *known = &here.known[event->server];
    if (event->kind == EVENT_CALL) {
        known->offered = oracle_number(oracle_at(event->server), call->value);
    }
    bool again = known->refused == known->offered && !call->yes &&
                 known->state.now.role != LAB_LEADER;
    if (event->kind == EVENT_RETURN) {
        known->refused = call->yes ? 0 : known->offered;
    }
    return again;
}

static const char *topic_of_state(const struct event *event)
{
    LAB_ASSERT(event->server >= 0 && event->server < here.servers);
    struct known_state *known = &here.known[event->server].state;
    return event_follow_state(known, event) ? "state" : NULL;
}

const char *event_topic(const struct event *event)
{
    switch (event->kind) {
    case EVENT_STEP:
        if (event->server >= 0 && strcmp(event->step.name, "start") == 0) {
            here.known[event->server] = (struct known){.offered = 0};
        }
        /* The start that follows says all that an announcement does. */
        return strcmp(event->step.name, "expect") == 0 ? NULL : "faults";
    case EVENT_THREAD:
        if (event->server >= 0) {
            return "save";
        }
        return strcmp(event->step.name, "group") == 0 ||
                       strcmp(event->step.name, "configuration") == 0
                   ? "faults"
                   : NULL;
    case EVENT_END:
        return NULL;
    case EVENT_STALL:
    case EVENT_FAIL:
        return "faults";
    case EVENT_CALL:
    case EVENT_RETURN:
        return strcmp(event->call.function, "raft_get_state") == 0
                   ? topic_of_state(event)
               : is_refused_again(event) ? NULL
                                         : "calls";
    case EVENT_RPC:
        return "net";
    case EVENT_SAVE:
        return "save";
    case EVENT_APPLY: /* what is put is taken soon */
        return event->apply.what == APPLY_PUT ? NULL : "apply";
    case EVENT_STATE:
        return topic_of_state(event);
    case EVENT_LOG:
        return event->log.topic;
    }
    return NULL;
}

/* ---- Events --------------------------------------------------------------*/

static int place_of(const struct event *event)
{
    bool is_call = event->kind == EVENT_CALL || event->kind == EVENT_RETURN;
    if (is_call && event->call.client >= 0) {
        return here.servers + event->call.client;
    }
    if (event->kind == EVENT_RPC) {
        const struct labrpc_event *rpc = event->rpc;
        bool at_callee = rpc->what == LABRPC_DELIVERED ||
                         rpc->what == LABRPC_ANSWERED ||
                         rpc->what == LABRPC_LATE;
        return at_callee ? rpc->to : rpc->from;
    }
    /* All clerks run on one node, whose number is behind the servers'. */
    return event->server < here.servers ? event->server : -1;
}

int event_describe(const struct event *event, char *text, size_t size)
{
    struct text to = {text, text + size};
    int where = place_of(event);
    LAB_ASSERT(size > 3);
    here.oracle = oracle_at(where);
    text[0] = '\0';
    switch (event->kind) {
    case EVENT_STEP:
    case EVENT_THREAD:
        if (event->kind == EVENT_THREAD && event->server >= 0) {
            struct step_facts facts =
                step_facts_of(event->server, event->step.args);
            step_say(&to, step_type_of(event->step.name), &facts);
        } else {
            add_step(&to, &event->step);
        }
        break;
    case EVENT_CALL:
        add_call(&to, &event->call);
        break;
    case EVENT_RETURN:
        if (event->server >= 0 &&
            strcmp(event->call.function, "raft_get_state") == 0) {
            add_state(&to, &here.known[event->server]);
        } else {
            add_return(&to, &event->call);
        }
        break;
    case EVENT_RPC:
        add_rpc(&to, event->rpc);
        break;
    case EVENT_SAVE:
        add_save(&to, event->save);
        break;
    case EVENT_APPLY:
        add_apply(&to, event->apply.msg);
        break;
    case EVENT_STATE:
        add_state(&to, &here.known[event->server]);
        break;
    case EVENT_LOG:
        text_put(&to, "%s", event->log.text);
        break;
    case EVENT_STALL:
        text_put(&to, "%s is paused for %.3f ms",
                 event->stall.whole ? "the server" : "a thread",
                 (double)event->stall.ns / SIM_MS);
        break;
    case EVENT_FAIL:
        text_put(&to, "the test fails: %s: %.*s",
                 rule_as_broken(event->fail.rule).text,
                 (int)strcspn(event->fail.sentence, "\n"),
                 event->fail.sentence);
        break;
    case EVENT_END:
        text_put(&to, "the run is over");
        break;
    }
    if (to.at + 1 == to.end) {
        memcpy(to.end - 4, "...", 4);
    }
    return where;
}
