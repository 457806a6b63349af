/* rounds.c - labapi/test_rounds.h and test_all_rounds.h: rounds reach their
 * limits, and keep them. */
#include "labapi/test_all_rounds.h"

LAB_RULE(limits_are_kept, "RO1", "a round reaches its limits, and keeps them",
         "a mistake of raftlab");

static uint64_t commands, most_commands, most_crashes, most_ms;

static void offer(struct cluster *c)
{
    submit(c, 0, ++commands);
}

static void keep_largest(uint64_t *most, uint64_t *before, uint64_t now)
{
    *most = now - *before > *most ? now - *before : *most;
    *before = now;
}

static void measure(struct cluster *c)
{
    static uint64_t offered, lives = 2, ms;
    REQUIRE(c, life_of_server(c, 0) == 1, limits_are_kept,
            "server 0 has crashed");
    REQUIRE(c, is_running(c, 1) && is_running(c, 2), limits_are_kept,
            "a server is still down");
    keep_largest(&most_commands, &offered, commands);
    keep_largest(&most_crashes, &lives,
                 life_of_server(c, 1) + life_of_server(c, 2));
    keep_largest(&most_ms, &ms, now_ms());
}

static void play(struct cluster *c)
{
    play_episode(c, .act = offer, .settle = measure, .timeout_ms = 500,
                 .rounds = 30, .spared = SERVER(0), .crashes = 1);
}

LAB_TEST(TestCrashesOnce, "", .part = "limits", .servers = 3,
         .time_limit_s = 900)
{
    use_dense_rounds(c, .late_ms = 100);
    play(c);
    REQUIRE(c, most_crashes == 1, limits_are_kept, "a round had %d crashes",
            (int)most_crashes);
}

LAB_TEST(TestCrashesAgain, "", .part = "limits", .servers = 3,
         .time_limit_s = 900)
{
    use_dense_rounds(c, .crashes_again = true);
    play(c);
    REQUIRE(c, most_crashes > 2 && most_crashes <= 48, limits_are_kept,
            "a round had %d crashes", (int)most_crashes);
}

LAB_TEST(TestManyOperations, "", .part = "limits", .servers = 3)
{
    use_long_rounds(c, .operations = 100);
    play(c);
    REQUIRE(c, most_commands >= 100 && most_commands < 105, limits_are_kept,
            "a round had %d commands", (int)most_commands);
}

static void measure_time(struct cluster *c)
{
    static uint64_t ms;
    keep_largest(&most_ms, &ms, now_ms());
    agree(c, ++commands, ALL_SERVERS, RETRY);
}

/* The outages take far more than the time limit of 300 s. */
LAB_TEST(TestAnHour, "", .part = "limits", .servers = 3)
{
    use_long_rounds(c, .late_ms = 3600000, .outage_s = 3600);
    play_episode(c, .settle = measure_time, .timeout_ms = 500, .rounds = 30);
    sleep_ms(1000);
    REQUIRE(c, most_ms >= 3600000 && most_ms < 3660000, limits_are_kept,
            "the longest round took %d ms", (int)most_ms);
}

LAB_TEST(TestAllCrashOnce, "", .part = "limits", .servers = 3,
         .time_limit_s = 900)
{
    use_all_rounds(c, .late_ms = 100);
    play(c);
    REQUIRE(c, most_crashes == 1, limits_are_kept, "a round had %d crashes",
            (int)most_crashes);
    REQUIRE(c, most_ms <= 80 * 500, limits_are_kept,
            "without .outage_s, a round took %d ms", (int)most_ms);
}

/* Only a dense round crashes a server again, and only a long one is long. */
LAB_TEST(TestAllKinds, "", .part = "limits", .servers = 3, .time_limit_s = 3600)
{
    use_all_rounds(c, .crashes_again = true, .outage_s = 3600);
    for (int i = 0; i < 20 && (most_crashes <= 2 || most_ms < 100000); i++) {
        play(c);
    }
    REQUIRE(c, most_crashes > 2 && most_crashes <= 48, limits_are_kept,
            "a round had %d crashes", (int)most_crashes);
    REQUIRE(c, most_ms >= 100000 && most_ms < 3660000, limits_are_kept,
            "the longest round took %d ms", (int)most_ms);
}

static void require_first_lives(struct cluster *c)
{
    for (int i = 0; i < cluster_size(c); i++) {
        REQUIRE(c, life_of_server(c, i) == 1, limits_are_kept,
                "server %d has crashed", i);
    }
}

LAB_TEST(TestAllWithoutCrashes, "", .part = "limits", .servers = 3,
         .time_limit_s = 900)
{
    use_all_rounds(c, .late_ms = 100, .operations = 20);
    play_episode(c, .act = offer, .settle = require_first_lives,
                 .timeout_ms = 500, .rounds = 30);
}

LAB_TEST(TestTooLong, "", .part = "misused", .servers = 3)
{
    use_long_rounds(c, .outage_s = 3601);
}

LAB_TEST(TestNoLength, "", .part = "misused", .servers = 3)
{
    use_long_rounds(c, .late_ms = 10);
}

LAB_TEST(TestNoCrashes, "", .part = "misused", .servers = 3)
{
    use_dense_rounds(c, .crashes_again = true);
    play_episode(c, .settle = measure, .timeout_ms = 500);
}

LAB_TEST(TestNoClocks, "", .part = "misused", .servers = 3)
{
    use_long_rounds(c, .outage_s = 1);
    play_episode(c, .settle = measure, .timeout_ms = 500, .jump_ms = 10);
}
