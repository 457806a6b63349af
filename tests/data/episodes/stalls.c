/* stalls.c - the slow saves and stalled threads of labapi/test_all_rounds.h, as
 * tests of the lab of course/new-lab. Its server must be probe.c. */
#include "labapi/test_all_rounds.h"
#include "labapi/test_answers.h"
#include "labs/sample/sample.h"

LAB_RULE(delays_obey, "ST1", "slow saves and stalls keep to the plan",
         "a mistake of raftlab");
LAB_RULE(deadline_waits, "ST2", "they do not count against a deadline",
         "a mistake of raftlab");

enum { TIMEOUT_MS = 200, TICK_MS = 10, SPARED = 1, GAPS_MOST = 31 };

static uint64_t longest_save_ms, longest_stall_ms;
static uint64_t spared_ms, longest_spared_ms; /* allowed, and seen */
static bool is_settling;

TEST_WATCH(Take)
{
    if (!reply) {
        return;
    }

    bool saves = args->unused;
    bool is_victim = server != SPARED && !is_settling;
    uint64_t most_ms = is_victim ? (saves ? 1 : 4) * TIMEOUT_MS : 0;
    if (server == SPARED && !is_settling) {
        most_ms = spared_ms;
        longest_spared_ms = reply->number > longest_spared_ms
                                ? reply->number
                                : longest_spared_ms;
    }
    REQUIRE(c, reply->number <= most_ms + TICK_MS, delays_obey,
            "a %s of server %d took %d ms", saves ? "save" : "stall", server,
            (int)reply->number);

    uint64_t *longest = saves ? &longest_save_ms : &longest_stall_ms;
    *longest = reply->number > *longest ? reply->number : *longest;
}

static void probe(struct cluster *c, int server)
{
    for (int i = 0; i < GAPS_MOST; i++) {
        call_server(c, server, Take, &(struct nothing){i % 8 == 0},
                    &(struct ticket){0});
    }
}

static void probe_for_a_while(struct cluster *c)
{
    for (int i = 0; i < 4; i++) {
        sleep_ms(TICK_MS);
        ask_each_server(c, probe);
    }
}

/* The probe passes enough gaps to meet a stall that is still planned. */
static void require_speed(struct cluster *c)
{
    is_settling = true;
    ask_each_server(c, probe);
    is_settling = false;
}

static void begin(struct cluster *c)
{
    demand_answers(c, TICK_MS, deadline_waits);
}

static void play(struct cluster *c)
{
    play_episode(c, .act = probe_for_a_while, .settle = require_speed,
                 .timeout_ms = TIMEOUT_MS, .rounds = 60,
                 .spared = SERVER(SPARED));
}

#define TEST(name)                                                             \
    LAB_TEST(name, "", .servers = 2, .kinds = {"sample"}, .setup = begin)

TEST(TestDelays)
{
    use_all_rounds(c, .late_ms = 100);
    play(c);
    REQUIRE(c, longest_save_ms > TIMEOUT_MS / 4, delays_obey,
            "the longest save took %d ms", (int)longest_save_ms);
    REQUIRE(c, longest_stall_ms > TIMEOUT_MS / 4, delays_obey,
            "the longest stall took %d ms", (int)longest_stall_ms);
}

static void begin_with_spared_stalls(struct cluster *c)
{
    spared_ms = TIMEOUT_MS / 2;
    begin(c);
}

LAB_TEST(TestSparedStalls, "", .servers = 2, .kinds = {"sample"},
         .setup = begin_with_spared_stalls)
{
    lab_stall_spared(c, (int)spared_ms);
    play(c);
    REQUIRE(c, longest_spared_ms > spared_ms / 2, delays_obey,
            "the longest stall of the spared server took %d ms",
            (int)longest_spared_ms);
}

/* It fails where role 1 falls to the last of three. */
TEST(TestRoles)
{
    REQUIRE(c, lab_role(c, 1, 3) != 2, delays_obey, "role 2 falls to %d",
            lab_role(c, 2, 3));
}

TEST(TestNoDelays)
{
    play(c);
    use_dense_rounds(c, .late_ms = 100);
    play(c);
    REQUIRE(c, longest_save_ms + longest_stall_ms <= 2 * TICK_MS, delays_obey,
            "a test that has not asked for them has met delays");
}

/* Scenarios borrow this one, whose body demands no particular fault. */
TEST(TestEpisode)
{
    play(c);
}
