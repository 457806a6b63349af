/* spared.c - stalls the threads of the servers that a plan spares.
 * Layer: tester/cluster/rounds. See round.h.
 *
 * Such a server mostly works when others fail, so a thread of the test stalls
 * it while the round strikes the victims. */
#include "tester/cluster/rounds/round.h"

#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/servers.h"

enum { STALLS = 12 /* in a round */, GAPS_MOST = 15, STALL_MS_MOST = 100000 };

static struct {
    int most_ms; /* 0: the test allows no stall */
    struct helper *thread;
    bool is_over;
} stalls;

void test_stall_spared(struct cluster *c, int most_ms)
{
    own_need_virtual_time(c);
    own_check_range(c, "the longest stall", most_ms, 0, STALL_MS_MOST);
    stalls.most_ms = most_ms;
}

/* The wait for the gap counts too, so no stall can exceed the limit. */
static void stall_once(struct cluster *c, int server)
{
    int ms = chance_one_in(c, 2)
                 ? stalls.most_ms
                 : 1 + (int)lab_random(c, (uint64_t)stalls.most_ms);
    hold_at(c, server, (uint64_t)chance_log(c, GAPS_MOST));
    sleep_ms((uint64_t)ms);
    release_held(c, server);
}

static void keep_stalling(struct cluster *c, void *argument)
{
    const struct round *r = argument;
    for (int i = 0; i < STALLS && !stalls.is_over; i++) {
        int server = chance_member(c, r->plan->spared);
        if (is_running(c, server)) {
            stall_once(c, server);
        }
        sleep_ms((uint64_t)chance_log(c, r->plan->timeout_ms));
    }
}

/* A test that has not asked for these stalls must not even draw for them. */
void round_begin_spared_stalls(struct round *r)
{
    if (stalls.most_ms > 0 && r->plan->spared != 0 && chance_one_in(r->c, 2)) {
        stalls.is_over = false;
        stalls.thread = spawn(r->c, keep_stalling, r);
    }
}

void round_end_spared_stalls(void)
{
    stalls.is_over = true;
    if (stalls.thread) {
        join(stalls.thread);
        stalls.thread = NULL;
    }
}
