/* facts.c - what pages and exports ask of an event.
 * Layer: tester/debug/view. See facts.h. */
#include "tester/debug/view/facts.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

int facts_servers(const struct tape *tape)
{
    int servers = tape_head(tape)->servers;
    return servers < VIEW_SERVERS_MAX ? servers : VIEW_SERVERS_MAX;
}

int facts_host(const struct event *event, int servers)
{
    enum lin_function function;
    int host = facts_clerk(event, &function) ? servers : event->server;
    if (event->kind == EVENT_RPC) {
        enum labrpc_what what = event->rpc->what;
        bool at_callee = what == LABRPC_DELIVERED || what == LABRPC_ANSWERED ||
                         what == LABRPC_LATE;
        host = at_callee ? event->rpc->to : event->rpc->from;
    }
    return host < 0 ? -1 : host < servers ? host : servers;
}

bool facts_calls(const struct event *event, const char *function)
{
    return (event->kind == EVENT_CALL || event->kind == EVENT_RETURN) &&
           strcmp(event->call.function, function) == 0;
}

bool facts_versioned(const struct event *event)
{
    return facts_calls(event, "versioned_get") ||
           facts_calls(event, "versioned_put");
}

bool facts_clerk(const struct event *event, enum lin_function *function)
{
    if (facts_versioned(event)) {
        *function = facts_calls(event, "versioned_put") ? LIN_WRITE : LIN_READ;
        return true;
    }
    *function = facts_calls(event, "clerk_put")      ? LIN_WRITE
                : facts_calls(event, "clerk_append") ? LIN_APPEND
                                                     : LIN_READ;
    return *function != LIN_READ || facts_calls(event, "clerk_get");
}

bool facts_state(struct known_state *known, const struct event *event)
{
    struct known_state old = *known;
    if (event->kind == EVENT_STATE) {
        *known = (struct known_state){*event->state, true, true};
        if ((unsigned)known->now.role > LAB_LEADER) {
            known->now.role = LAB_FOLLOWER;
        }
    } else if (event->kind == EVENT_RETURN && !known->reported &&
               facts_calls(event, "raft_get_state")) {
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

/* ---- Words ---------------------------------------------------------------*/

static void add(char *words, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
static void add(char *words, const char *format, ...)
{
    size_t used = strlen(words);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(words + used, VIEW_WORDS_BYTES - used, format, arguments);
    va_end(arguments);
    for (char *c = words + used; *c != '\0'; c++) {
        *c = *c < ' ' || *c > '~' ? '?' : *c;
    }
}

static void add_step(char *words, const struct event_step *step)
{
    add(words, "%s", step->name);
    for (const struct step_arg *arg = step->args; arg->name; arg++) {
        if (arg->text && arg->text[0] != '\0') {
            add(words, " %s %s", arg->name, arg->text);
        } else {
            add(words, " %s %" PRId64, arg->name, arg->value);
        }
    }
}

bool facts_words(const struct event *event, char words[VIEW_WORDS_BYTES])
{
    static const char *const verbs[] = {"send",
                                        "receive",
                                        "answer",
                                        "delay the reply to",
                                        "receive the reply to",
                                        "lose"};
    words[0] = '\0';
    switch (event->kind) {
    case EVENT_STEP:
        add_step(words, &event->step);
        break;
    case EVENT_CALL:
    case EVENT_RETURN:
        add(words, "%s%s", event->call.function,
            event->kind == EVENT_RETURN ? " returns" : "");
        return !facts_calls(event, "raft_get_state");
    case EVENT_RPC:
        add(words, "%s %s", verbs[event->rpc->what], event->rpc->method);
        break;
    case EVENT_SAVE:
        add(words, "save %zu bytes", event->save->state.size);
        break;
    case EVENT_APPLY:
        add(words, "apply %s %" PRIu64,
            event->apply.msg->is_snapshot ? "a snapshot up to" : "index",
            event->apply.msg->index);
        return event->apply.what != APPLY_PUT;
    case EVENT_STATE:
        add(words, "%s in term %" PRIu64 ", commit index %" PRIu64,
            event->state->role == LAB_LEADER      ? "leader"
            : event->state->role == LAB_CANDIDATE ? "candidate"
                                                  : "follower",
            event->state->term, event->state->commit_index);
        break;
    case EVENT_LOG:
        add(words, "%s: %s", event->log.topic, event->log.text);
        break;
    case EVENT_STALL:
        add(words, "%s stalls for %" PRIu64 " us",
            event->stall.whole ? "the server" : "a thread",
            event->stall.ns / SIM_US);
        break;
    case EVENT_FAIL:
        add(words, "%s: %s", event->fail.rule, event->fail.sentence);
        break;
    case EVENT_THREAD:
    case EVENT_END:
        return false;
    }
    return true;
}
