/* steps.c - labapi/test_answers.h and test_traffic.h keep their words. */
#include "labapi/test_convergence.h"
#include "labapi/test_traffic.h"

#include "../relay.h"

LAB_RULE(in_time, "R1", "a server answers in time", "it is slow");
LAB_RULE(as_stated, "R2", "a step does what its header says", "a bug");

#define RELAY_TEST(test, of)                                                   \
    LAB_TEST(test, "", .part = (of), .servers = 3, .kinds = {"relay"})
#define HOLDS(fact) REQUIRE(c, fact, as_stated, "%s", #fact)
#define RUN(server, ...)                                                       \
    call_server(c, server, Run, (&(struct errand){__VA_ARGS__}),               \
                &(struct errand){0})

TESTER_HANDLER(Wait)
{
    sleep_ms((uint64_t)args->tester_ms);
}

/* The request has ten bytes. */
static void send_text(struct cluster *c, void *unused)
{
    (void)unused;
    RUN(0, .text = bytes_of_text("12345678"));
}

static void pause_a_minute(struct cluster *c, void *server)
{
    sleep_ms(5);
    pause_server(c, *(int *)server);
    sleep_ms(60000);
    resume_server(c, *(int *)server);
}

RELAY_TEST(TestExcused, "right")
{
    demand_answers(c, 20, in_time);
    HOLDS(RUN(0, .own_ms = 20));
    HOLDS(RUN(0, .tester_ms = 5000));
    spawn(c, pause_a_minute, &(int){0});
    HOLDS(RUN(0, .own_ms = 10) && now_ms() > 60000);
    HOLDS(call_server_within(c, 500, in_time, 0, Run,
                             &(struct errand){.own_ms = 400},
                             &(struct errand){0}));
    crash_at_point(c, 0, CRASH_BEFORE_REPLY, 1);
    HOLDS(!RUN(0, 0));
}

LAB_TEST(TestStalled, "", .part = "stalled", .servers = 1, .kinds = {"relay"},
         .stalls = true)
{
    int stalled = 0;
    demand_answers(c, 1, in_time);
    for (int i = 0; i < 2000; i++) {
        uint64_t began = now_ms();
        RUN(0, .locks = 20);
        stalled += now_ms() > began + 9;
    }
    HOLDS(stalled > 0);
}

static unsigned asked;
static void ask(struct cluster *c, int server)
{
    RUN(server, .own_ms = 100);
    asked |= SERVER(server);
}

RELAY_TEST(TestEach, "right")
{
    disconnect(c, 0);
    ask_each_server(c, ask);
    HOLDS(asked == 7 && now_ms() < 200);
    asked = 0;
    pause_server(c, 1);
    crash(c, 2);
    ask_each_server(c, ask);
    HOLDS(asked == 1);
}

RELAY_TEST(TestCounts, "right")
{
    send_text(c, NULL);
    restart(c, 0);
    restart(c, 1);
    send_text(c, NULL);
    disconnect(c, 1);
    send_text(c, NULL);
    struct traffic_sent there = traffic_between(c, SERVER(0), SERVER(1));
    struct traffic_sent back = traffic_between(c, SERVER(1), SERVER(0));
    HOLDS(there.requests == 3 && there.replies == 0 && there.bytes == 30);
    HOLDS(back.requests == 0 && back.replies == 2 && back.bytes == 4);
    HOLDS(traffic_between(c, ~0U, ~0U).bytes == 34);
    connect_all(c);
    set_reliable(c, false);
    for (int i = 0; i < 97; i++) {
        send_text(c, NULL);
    }
    there = traffic_between(c, EVERY_SERVER, EVERY_SERVER);
    HOLDS(there.requests == 100 && there.replies < 99);
    report_figure(c, (double)there.requests / 8, "eighths");
}

RELAY_TEST(TestArrival, "right")
{
    set_link_latency(c, SERVER(0), EVERY_SERVER, 700);
    set_link_latency(c, SERVER(1), SERVER(0), 200);
    restart(c, 0);
    spawn(c, send_text, NULL);
    HOLDS(await_arrival(c, 1, 0, 100) == 0 && now_ms() == 100);
    HOLDS(await_arrival(c, 1, 0, 5000) == 1 && now_ms() - 700 <= 2);
    HOLDS(await_arrival(c, 0, 0, 5000) == 1 && now_ms() - 900 <= 2);
    HOLDS(await_arrival(c, 1, 0, 5000) == 1 && now_ms() - 900 <= 2);
    set_link_latency(c, EVERY_SERVER, EVERY_SERVER, 0);
    send_text(c, NULL);
    HOLDS(now_ms() < 920);
}

RELAY_TEST(TestSlow, "wrong")
{
    call_server_within(c, 20, in_time, 0, Run, &(struct errand){.own_ms = 25},
                       &(struct errand){0});
}

RELAY_TEST(TestWaitsForPeer, "wrong")
{
    demand_answers(c, 20, in_time);
    pause_server(c, 1);
    send_text(c, NULL);
}

RELAY_TEST(TestSlowAfterPause, "wrong")
{
    demand_answers(c, 20, in_time);
    spawn(c, pause_a_minute, &(int){0});
    RUN(0, .own_ms = 60030);
}

RELAY_TEST(TestPausedForGood, "stuck")
{
    demand_answers(c, 20, in_time);
    pause_server(c, 0);
    RUN(0, 0);
}

static enum { UNWATCHED, EARLY, REFUSED, LATE } recording;

/* The server forgets each amount, since every read returns 0. */
TEST_WATCH(Run)
{
    if (recording && args->locks > 0 &&
        (reply != NULL) == (recording == LATE)) {
        record_amount(c, args->locks);
    } else if (recording == REFUSED && args->locks > 0) {
        record_refusal(c);
    } else if (recording && args->locks == 0 && reply) {
        record_sum(c, 0);
    }
}

static void add_and_read(struct cluster *c, int how)
{
    recording = how;
    converging_counter(c, in_time, as_stated);
    converges_within(c, 1000, ask, in_time);
    RUN(0, .locks = 1);
    await_convergence(c);
}

RELAY_TEST(TestRefused, "right")
{
    add_and_read(c, REFUSED);
}

RELAY_TEST(TestForgets, "wrong")
{
    add_and_read(c, EARLY);
}

RELAY_TEST(TestRecordsLate, "misused")
{
    add_and_read(c, LATE);
}

RELAY_TEST(TestStillCut, "misused")
{
    disconnect(c, 1);
    add_and_read(c, REFUSED);
}

RELAY_TEST(TestNoSet, "misused")
{
    traffic_between(c, 0, 1);
}

RELAY_TEST(TestNoDeadline, "misused")
{
    demand_answers(c, 0, in_time);
}

RELAY_TEST(TestNoWatch, "misused")
{
    converging_counter(c, as_stated, as_stated);
    record_amount(c, 1);
}

RELAY_TEST(TestNoReads, "misused")
{
    converging_counter(c, as_stated, as_stated);
    converges_within(c, 1000, ask, in_time);
    await_convergence(c);
}
