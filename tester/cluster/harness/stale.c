/* stale.c - the messages that wait until their disturbance ends.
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
    uint64_t number;
    sim_ns since, most, gap;
    size_t told;
} *waiting;

static sim_ns last_arrival;
static struct sim_mutex mutex;

void stale_keep(struct cluster *stream, const struct flow_message *message,
                sim_ns most, size_t told)
{
    struct stale *stale = lab_xmalloc(sizeof(*stale));
    *stale = (struct stale){
        .number = message->number,
        .since = sim_now(),
        .most = most,
        .told = told,
    };
    stale->gap = (sim_ns)chance_log(stream, GAP_UNITS) * GAP_UNIT_US * SIM_US;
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

sim_ns stale_release_all(void)
{
    sim_enter(&mutex);
    while (waiting) {
        release(waiting);
    }
    sim_leave(&mutex);
    return last_arrival;
}
