/* pace.c - slows a test's clients down while no fault is near.
 * Layer: tester/labs. See pace.h. */
#include "tester/labs/pace.h"

#include "sim/sim.h"
#include "tester/cluster/harness/test_thread.h"

enum { PERIOD_MS = 250, NEAR_MS = 30 };

static uint64_t now_ms(void)
{
    return sim_now() / SIM_MS;
}

struct pace pace_for(uint64_t duration_ms, int burst)
{
    return (struct pace){.burst = burst, .end = now_ms() + duration_ms};
}

void pace_call(struct pace *pace)
{
    uint64_t now = now_ms();
    if (now / PERIOD_MS != pace->period) {
        pace->period = now / PERIOD_MS;
        pace->calls = 0;
    }
    uint64_t fault = pace->next_fault >= now && pace->next_fault < pace->end
                         ? pace->next_fault
                         : pace->end;
    if (pace->burst == 0 || ++pace->calls <= pace->burst ||
        now <= pace->last_fault + NEAR_MS || now + NEAR_MS >= fault) {
        return;
    }
    uint64_t next_burst = (pace->period + 1) * PERIOD_MS;
    sleep_ms((next_burst < fault - NEAR_MS ? next_burst : fault - NEAR_MS) -
             now);
}

void pace_until_fault(struct pace *pace, uint64_t duration_ms)
{
    pace->last_fault = now_ms();
    pace->next_fault = pace->last_fault + duration_ms;
    sleep_ms(duration_ms);
}
