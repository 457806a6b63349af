/* stale.c - releases late messages at the moments when they may do harm.
 * Layer: tester/cluster/harness. See stale.h. */
#include "tester/cluster/harness/stale.h"

#include <stdlib.h>
#include <utlist.h>

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/observe.h"

/* From less than one message's way to that of a few dozen. */
enum { GAP_UNIT_US = 100, GAP_UNITS = 127 };

static struct stale {
    struct stale *next;
    uint64_t number, method;
    int caller, callee;
    enum stale_event awaits;
    int skips; /* of those events */
    sim_ns since, least, most, gap;
    size_t told;
} * waiting;

static sim_ns last_arrival;
static struct sim_mutex mutex;

void stale_keep(struct cluster *stream, const struct flow_message *message,
                sim_ns least, sim_ns most, size_t told)
{
    struct stale *stale = lab_xmalloc(sizeof(*stale));
    *stale = (struct stale){
        .number = message->number,
        .method = message->method,
        .caller = message->is_reply ? message->to : message->from,
        .callee = message->is_reply ? message->from : message->to,
        .awaits = (enum stale_event)lab_random(stream, STALE_EVENTS),
        .since = sim_now(),
        .least = least,
        .most = most,
        .told = told,
    };
    stale->gap = (sim_ns)chance_log(stream, GAP_UNITS) * GAP_UNIT_US * SIM_US;
    stale->skips = chance_log(stream, 3) - 1;
    LL_PREPEND(waiting, stale);
}

static void release(struct stale *stale)
{
    sim_ns delay = sim_now() + stale->gap - stale->since;
    if (delay < stale->most &&
        flow_reschedule(lab_running()->net, stale->number, stale->gap)) {
        tell_network("hastened", ARGS(NUMBER("struck", stale->told),
                                      NUMBER("delay_ns", delay)));
    }
    last_arrival = sim_now() + (sim_ns)GAP_UNITS * GAP_UNIT_US * SIM_US;
    LL_DELETE(waiting, stale);
    free(stale);
}

/* request is NULL for an event that is no message. */
static bool is_due(const struct stale *stale, enum stale_event event,
                   int server, const struct flow_message *request)
{
    if (sim_now() < stale->since + stale->least ||
        (server != stale->caller && server != stale->callee)) {
        return false;
    }
    if (request && stale->awaits == STALE_OTHER_CALL) {
        return request->from + server == stale->caller + stale->callee;
    }
    if (request && stale->awaits == STALE_SAME_CALL) {
        return request->from == stale->caller &&
               request->method == stale->method;
    }
    return stale->awaits == event;
}

static void release_due(enum stale_event event, int server,
                        const struct flow_message *request)
{
    struct stale *stale, *next;
    LL_FOREACH_SAFE(waiting, stale, next)
    {
        if (sim_now() >= stale->since + stale->most ||
            (is_due(stale, event, server, request) && stale->skips-- == 0)) {
            release(stale);
        }
    }
}

void stale_see_message(const struct flow_message *message)
{
    if (waiting && !message->is_reply) {
        bool of_clerk = message->from >= lab_running()->count;
        release_due(of_clerk ? STALE_CLIENT_CALL : STALE_OTHER_CALL,
                    message->to, message);
    }
}

void stale_see(enum stale_event event, int server)
{
    if (waiting) {
        sim_enter(&mutex);
        release_due(event, server, NULL);
        sim_leave(&mutex);
    }
}

sim_ns stale_release_all(void)
{
    sim_enter(&mutex);
    while (waiting) {
        release(waiting);
    }
    sim_leave(&mutex);
    return last_arrival;
}
