/* test_traffic.h - measures what a protocol costs: messages, bytes and time.
 * Layer: labapi; public to labs. The guide: docs/own-labs.md. test.h, which
 * this header includes, says how threads and errors work.
 *
 *     set_link_latency(c, EVERY_SERVER, EVERY_SERVER, 100);
 *     ... 50 operations ...
 *     uint64_t bytes = traffic_between(c, SERVER(0), EVERY_SERVER).bytes;
 *     report_figure(c, bytes / 50.0, "bytes from server 0 per operation");
 *
 * Calls between the test and a server are local, so no step here concerns them.
 * Only await_arrival() waits. */
#ifndef LABAPI_TEST_TRAFFIC_H
#define LABAPI_TEST_TRAFFIC_H

#include "labapi/test_more.h"

/* Two further sets, beside those of SERVER(). No step takes an empty one. */
#define EVERY_SERVER 0x7fffffffU
#define EVERY_CLERK  0x80000000U

struct traffic_sent {
    uint64_t requests, replies;
    uint64_t bytes; /* of both, as packed records */
};

/* Return what one set has sent to another in the whole run, across restarts.
 * Messages count even if they were lost or their link was cut. The network's
 * own copies do not count, nor does the reply to a call that has failed. */
#define traffic_between(c, senders, receivers)                                 \
    test_traffic(TEST_AT(c), senders, receivers)

/* From now on, each request or reply from one set of servers to another takes
 * exactly so long, which is at most 10 s. Faults add their delays to that, and
 * neither a restart nor an episode changes it. 0 restores the usual latency. */
#define set_link_latency(c, senders, receivers, ms)                            \
    test_set_latency(TEST_AT(c), senders, receivers, ms)

/* Wait until more than `seen` requests and replies have reached a server in the
 * whole run, or for most_ms. Return their number. A server can learn news only
 * from a message, so this is the time to ask it:
 *
 *     for (uint64_t seen = 0; !has_value(c, server);) {
 *         seen = await_arrival(c, server, seen, 100);
 *     }
 *
 * Keep most_ms short if a server may queue a message before it acts on it. */
#define await_arrival(c, server, seen, most_ms)                                \
    test_await_arrival(TEST_AT(c), server, seen, most_ms)

/* If the run passes, print the number and its unit, and add them to the JSON
 * report. The unit is copied, and has at most 47 bytes. A run may report six
 * figures. Of several runs, that with the lowest seed is shown. */
#define report_figure(c, number, unit) test_figure(TEST_AT(c), number, unit)

/* ---- What these macros expand to. Use only the macros. -------------------*/

struct traffic_sent test_traffic(struct cluster *c, unsigned senders,
                                 unsigned receivers);
void test_set_latency(struct cluster *c, unsigned senders, unsigned receivers,
                      int ms);
uint64_t test_await_arrival(struct cluster *c, int server, uint64_t seen,
                            int most_ms);
void test_figure(struct cluster *c, double number, const char *unit);

#endif
