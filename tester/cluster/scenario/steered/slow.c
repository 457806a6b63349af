/* slow.c - the step that slows down a part of a server.
 * Layer: tester/cluster/scenario/steered. See slow.h. */
#include "tester/cluster/scenario/steered/slow.h"

#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/silences.h"
#include "tester/cluster/scenario/steered/steer.h"

/* Of this run: a process has one. */
static struct {
    unsigned servers;
    uint64_t most_ms;
} slowed;

void set_slow_part(struct cluster *c, int server, enum slow_part part,
                   uint64_t ms)
{
    if (part == SLOW_DISK) {
        set_disk(c, server, ms);
    } else if (part == SLOW_SERVICE) {
        delay_applier(c, server, ms);
    } else {
        set_slow(c, server,
                 (struct flow_delay){ms > 0 ? FLOW_UNIFORM : FLOW_NO_DELAY,
                                     ms * SIM_MS / 2, ms * SIM_MS});
    }
}

void slow_down_part(struct cluster *c, const struct scenario_step *step)
{
    uint64_t ms = (uint64_t)step->ms;
    slowed.servers |= SERVER(step->server);
    slowed.most_ms = ms > slowed.most_ms ? ms : slowed.most_ms;
    if (step->part == SLOW_DISK) {
        silences_excuse(step->server);
    }
    set_slow_part(c, step->server, step->part, ms);
}

bool end_slowness(struct cluster *c, int server)
{
    bool was_slow = is_in(slowed.servers, server);
    for (int part = 0; was_slow && part < SLOW_PARTS; part++) {
        set_slow_part(c, server, (enum slow_part)part, 0);
    }
    slowed.servers &= ~SERVER(server);
    return was_slow;
}

uint64_t slowness_most_ms(void)
{
    return 2 * slowed.most_ms; /* the delays of sender and receiver add up */
}
