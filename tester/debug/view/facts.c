/* facts.c - what pages and exports ask of an event.
 * Layer: tester/debug/view. See facts.h. */
#include "tester/debug/view/facts.h"

#include <inttypes.h>
#include <string.h>

#include "base/text.h"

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
    bool has_changed = event_follow_state(known, event);
    if ((unsigned)known->now.role > LAB_LEADER) {
        known->now.role = LAB_FOLLOWER;
    }
    return has_changed;
}

/* ---- Words ---------------------------------------------------------------*/

static void add_step(struct text *to, const struct event_step *step)
{
    text_put(to, "%s", step->name);
    for (const struct step_arg *arg = step->args; arg->name; arg++) {
        if (arg->text && arg->text[0] != '\0') {
            text_put(to, " %s %s", arg->name, arg->text);
        } else {
            text_put(to, " %s %" PRId64, arg->name, arg->value);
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
    struct text *to = &(struct text){words, words + VIEW_WORDS_BYTES};
    bool is_told = true;
    words[0] = '\0';
    switch (event->kind) {
    case EVENT_STEP:
        add_step(to, &event->step);
        break;
    case EVENT_CALL:
    case EVENT_RETURN:
        text_put(to, "%s%s", event->call.function,
                 event->kind == EVENT_RETURN ? " returns" : "");
        is_told = !facts_calls(event, "raft_get_state");
        break;
    case EVENT_RPC:
        text_put(to, "%s %s", verbs[event->rpc->what], event->rpc->method);
        break;
    case EVENT_SAVE:
        text_put(to, "save %zu bytes", event->save->state.size);
        break;
    case EVENT_APPLY:
        text_put(to, "apply %s %" PRIu64,
                 event->apply.msg->is_snapshot ? "a snapshot up to" : "index",
                 event->apply.msg->index);
        is_told = event->apply.what != APPLY_PUT;
        break;
    case EVENT_STATE:
        text_put(to, "%s in term %" PRIu64 ", commit index %" PRIu64,
                 event->state->role == LAB_LEADER      ? "leader"
                 : event->state->role == LAB_CANDIDATE ? "candidate"
                                                       : "follower",
                 event->state->term, event->state->commit_index);
        break;
    case EVENT_LOG:
        text_put(to, "%s: %s", event->log.topic, event->log.text);
        break;
    case EVENT_STALL:
        text_put(to, "%s stalls for %" PRIu64 " us",
                 event->stall.whole ? "the server" : "a thread",
                 event->stall.ns / SIM_US);
        break;
    case EVENT_FAIL:
        text_put(to, "%s: %s", event->fail.rule, event->fail.sentence);
        break;
    case EVENT_THREAD:
    case EVENT_END:
        return false;
    }
    for (char *c = words; *c != '\0'; c++) {
        *c = *c < ' ' || *c > '~' ? '?' : *c;
    }
    return is_told;
}
