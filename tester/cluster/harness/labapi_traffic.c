/* labapi_traffic.c - the steps of labapi/test_traffic.h.
 * Layer: tester/cluster/harness. See own.h. */
#include "tester/cluster/harness/own.h"

#include <math.h>
#include <string.h>

#include "labrpc/links.h"
#include "tester/cluster/harness/lab.h"
#include "tester/cluster/harness/message_faults.h"
#include "tester/cluster/harness/observe.h"

/* A scenario may take these steps in a built-in test, which counts nothing. */
static struct labrpc_network *net_of(struct cluster *c)
{
    own_need_virtual_time(c);
    links_begin(c->lab->net, c->lab->count);
    return c->lab->net;
}

static void check_sets(struct cluster *c, unsigned senders, unsigned receivers)
{
    if (senders == 0 || receivers == 0) {
        own_mistake(c, "this step takes sets, so write SERVER(0) for server 0");
    }
}

struct traffic_sent test_traffic(struct cluster *c, unsigned senders,
                                 unsigned receivers)
{
    check_sets(c, senders, receivers);
    c->lab->counted_at = sim_now();
    struct link_traffic sent = links_traffic(net_of(c), senders, receivers);
    return (struct traffic_sent){sent.requests, sent.replies, sent.bytes};
}

void test_set_latency(struct cluster *c, unsigned senders, unsigned receivers,
                      int ms)
{
    unsigned all = ((UINT64_C(1) << c->lab->count) - 1) & EVERY_SERVER;
    check_sets(c, senders & all, receivers & all);
    own_check_range(c, "the latency", ms, 0, LINK_MS_MOST);
    tell_step("link_latency", -1,
              ARGS(NUMBER("senders", senders & all),
                   NUMBER("receivers", receivers & all), NUMBER("ms", ms)));
    links_set_latency(net_of(c), senders & all, receivers & all,
                      (sim_ns)ms * SIM_MS);
}

uint64_t test_await_arrival(struct cluster *c, int server, uint64_t seen,
                            int most_ms)
{
    own_check_server(c, server);
    own_check_range(c, "most_ms", most_ms, 0, LATE_MS_MOST);
    tell_thread("await_arrival",
                ARGS(NUMBER("at", server), NUMBER("seen", seen),
                     NUMBER("ms", most_ms)));
    return links_await(net_of(c), server, seen,
                       sim_now() + (sim_ns)most_ms * SIM_MS);
}

void test_figure(struct cluster *c, double number, const char *unit)
{
    struct run_figures *figures = &c->lab->verdict->figures;
    if (figures->count >= FIGURES_MAX || !isfinite(number) ||
        strlen(unit) >= sizeof(figures->at->unit)) {
        own_mistake(c, "report_figure() takes at most six finite numbers, each "
                       "with a unit of at most 47 bytes");
    }
    figures->at[figures->count].number = number;
    strcpy(figures->at[figures->count++].unit, unit);
}
