/* tickets.c - the rules and tests of this lab. */
#include "labapi/test_all_rounds.h"
#include "labs/sample/sample.h"

SAFETY_RULE(sample_tickets_rise, "SAMPLE1",
            "each ticket is higher than all before it",
            "the server does not save its number before it replies");

static uint64_t highest;

/* This assumes one call at a time, since replies may overtake each other. */
TEST_WATCH(Take)
{
    if (reply) {
        REQUIRE(c, reply->number > highest, sample_tickets_rise,
                "server %d returned ticket %d after ticket %d", server,
                (int)reply->number, (int)highest);
        highest = reply->number;
    }
}

static void take(struct cluster *c)
{
    call_server(c, 0, Take, &(struct nothing){0}, &(struct ticket){0});
}

LAB_TEST(TestSampleRestarts, "tickets keep rising across crashes", .servers = 1,
         .kinds = {"sample"})
{
    take(c);
    restart(c, 0);
    use_all_rounds(c, .crashes_again = true);
    play_episode(c, .act = take, .settle = take, .timeout_ms = 100,
                 .crashes = 1);
}
