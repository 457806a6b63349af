/* observe.c - shows each event of a call to the observer, and stamps messages.
 * Layer: labrpc. Guarded by the mutex of the network. See observe.h, stamp.h.
 */
#include "labrpc/observe.h"

#include <stdlib.h>

#include "base/assert.h"
#include "labrpc/call.h"

void (*call_observer)(const struct labrpc_event *event);

void labrpc_observe(void (*observer)(const struct labrpc_event *event))
{
    call_observer = observer;
}

void (*call_leaves)(int host, struct labrpc_stamp *stamp);
void (*call_arrives)(int host, const struct labrpc_stamp *stamp);

void labrpc_stamp(void (*leaves)(int host, struct labrpc_stamp *stamp),
                  void (*arrives)(int host, const struct labrpc_stamp *stamp))
{
    call_leaves = leaves;
    call_arrives = arrives;
}

void call_show(const struct call *call, enum labrpc_what what,
               enum labrpc_why why)
{
    struct labrpc_event event = {
        .what = what,
        .why = why,
        .call = call->id,
        .from = call->end->from,
        .to = call->end->to,
        .method = call->method->text,
        .awaited = call_is_awaited(call),
        .is_reply = call->is_reply,
        .type = call->is_reply ? call->reply_type : call->args_type,
        .content = {call->content, call->size},
    };
    call_observer(&event);
}

void call_show_dead(struct labrpc_event *event, const void *args)
{
    LAB_ASSERT(event->what == LABRPC_SENT);
    if (args) { /* a puppet has none */
        event->content = record_pack(event->type, args);
    }
    call_observer(event);
    bytes_free(&event->content);
}

/* Marks framework code; the network may have been freed meanwhile. */
static struct sim_mutex mutex;

void call_show_dead_fails(struct labrpc_event *event)
{
    event->what = LABRPC_FAILED;
    sim_enter(&mutex);
    call_observer(event);
    sim_leave(&mutex);
}

char *labrpc_print(const struct labrpc_event *event)
{
    return event->type ? record_print_packed(event->type, event->content)
                       : NULL;
}

static const struct call *served_here(const struct labrpc_network *net)
{
    for (const struct call *call = net->serving; call; call = call->next) {
        if (call->handler == sim_thread_id()) {
            return call;
        }
    }
    return NULL;
}

uint64_t labrpc_served_here(const struct labrpc_network *net)
{
    const struct call *call = served_here(net);
    return call && !call->end->is_direct ? call->id : 0;
}

uint64_t labrpc_any_served_here(const struct labrpc_network *net)
{
    const struct call *call = served_here(net);
    return call ? call->id : 0;
}

const char *labrpc_method_of(const struct labrpc_network *net, uint32_t digest)
{
    const struct method_name *name = net->methods;
    while (name && (uint32_t)name->digest != digest) {
        name = name->hh.next;
    }
    return name ? name->text : NULL;
}

const char *labrpc_method_served(const struct labrpc_network *net)
{
    const struct call *call = served_here(net);
    return call ? call->method->text : NULL;
}
