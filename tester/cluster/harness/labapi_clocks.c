/* labapi_clocks.c - the steps of labapi/test_clocks.h, and the clocks of
 * episodes. Layer: tester/cluster/harness. See own.h. */
#include "tester/cluster/harness/own.h"

#include "labapi/test_clocks.h"
#include "tester/cluster/harness/chance.h"
#include "tester/cluster/harness/control.h"
#include "tester/cluster/harness/flows.h"
#include "tester/cluster/harness/lab.h"

enum {
    JUMP_MS_MOST = 11 * 24 * 3600 * 1000,
    UPTIME_START_MS = 3600 * 1000, /* as in sim/calls/time.c */
};

/* How far each server has jumped forward [0] and back [1]. Shrinking may leave
 * out any of the jumps, so it is not enough to bound their balance. */
static int64_t jumped_ms[LAB_SERVERS_MAX][2];

void test_set_drift(struct cluster *c, int server, int per_1000)
{
    own_need_virtual_time(c);
    own_check_server(c, server);
    if (per_1000 < -1000 || per_1000 > 1000) {
        own_mistake(c, "set_clock_drift() takes a number from -1000 to 1000");
    }
    set_clock(c, server, (uint32_t)(1000 + per_1000), 1000);
}

void test_jump(struct cluster *c, int server, int64_t ms)
{
    own_need_virtual_time(c);
    own_check_server(c, server);
    if (ms < -JUMP_MS_MOST || ms > JUMP_MS_MOST) {
        own_mistake(c, "jump_time_of_day() takes at most 11 days");
    }
    jumped_ms[server][ms < 0] += ms < 0 ? -ms : ms;
    step_clock(c, server, ms);
}

uint64_t test_clock_ms(struct cluster *c, int server, bool of_day)
{
    own_need_virtual_time(c);
    own_check_server(c, server);
    const struct sim_node *node = lab_server(c->lab, server)->node;
    return of_day ? sim_node_time_of_day(node) / SIM_MS
                  : sim_node_time(node) / SIM_MS + UPTIME_START_MS;
}

/* Rates only matter against each other, and most at their bounds. */
void own_draw_drifts(struct cluster *c, const struct episode_plan *plan,
                     int victim)
{
    int most = plan->drift_per_1000;
    bool is_extreme = !chance_one_in(c, 8);
    int of_victim = chance_one_in(c, 3) ? most : -most;
    for (int i = 0; i < c->lab->count; i++) {
        int drift = !is_extreme   ? (int)lab_random(c, 2U * most + 1) - most
                    : i == victim ? of_victim
                                  : -of_victim;
        if (!(plan->spared & SERVER(i))) {
            test_set_drift(c, i, drift);
        }
    }
}

static void jump(struct cluster *c, int most_ms, int server, bool is_back)
{
    int64_t left = most_ms - jumped_ms[server][is_back];
    if (left > 0) {
        int64_t ms = chance_one_in(c, 4) ? chance_log(c, (int)left) : left;
        test_jump(c, server, is_back ? -ms : ms);
    }
}

void own_draw_jumps(struct cluster *c, const struct episode_plan *plan,
                    int victim)
{
    bool is_back = chance_one_in(c, 2), others_too = chance_one_in(c, 2);
    for (int i = 0; i < c->lab->count; i++) {
        if (i == victim || (others_too && !(plan->spared & SERVER(i)))) {
            jump(c, plan->jump_ms, i, is_back == (i == victim));
        }
    }
}
